// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Recent connectivity problems by address, with rate limiting for the log.
#ifndef PEERKIT_GOSSIP_DETAIL_CONTACT_NOTES_HPP
#define PEERKIT_GOSSIP_DETAIL_CONTACT_NOTES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/wire/envelope.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Returns a received frame's protocol version if it is unsupported. Returns 0 if it is supported, or if the bytes are
/// not a frame.
[[nodiscard]] PEERKIT_DECL std::uint8_t foreign_version(byte_view frame) noexcept;

/// Returns why this node cannot decrypt a frame, as a `contact_error` about its sender. Returns nothing if the frame is
/// damaged or may have been meant for another node.
/// @param suite the cipher suite of this node's sealing policy
/// @param why   the error from `crypto::open_frame`
/// @param frame the frame as received
[[nodiscard]] PEERKIT_DECL std::optional<error> cause_of_unopened(std::uint8_t suite, error const& why,
                                                                  byte_view frame) noexcept;

/// The latest connectivity problem for each of up to `most` addresses, with LRU eviction. Anybody who can send a packet
/// can cause a note about it, so such notes are only for diagnostics and never for decisions. Applications read them
/// through `net::node::troubles` or `node_core::for_each_trouble`.
///
/// Logging is rate limited to a burst of `burst` notes, then one per `gap`. The same note is logged at most once per
/// `repeat`.
///
/// @par Example
/// @code
/// gossip::contact_notes notes;
/// notes.add(where, error{gossip::contact_error::other_network_key}, now);
/// notes.for_each(now, [](gossip::contact_notes::note const& n) { log(n.where.to_string(), n.why->message()); });
/// @endcode
class contact_notes {
public:
    static constexpr std::size_t most = 16;
    static constexpr int burst = 4;
    static constexpr duration gap = std::chrono::minutes{1};
    static constexpr duration repeat = std::chrono::minutes{10};
    /// How long a note stays valid after its latest occurrence.
    static constexpr duration memory = std::chrono::minutes{5};

    /// The note for one address.
    struct note {
        ip_endpoint where{}; ///< the port is 0 if unknown, as for an incoming TCP connection
        std::optional<error> why{};
        std::uint32_t times = 0; ///< consecutive occurrences of this error
        time_point last{};       ///< the latest occurrence
        time_point reported{};   ///< when it last became due for logging; zero if never
    };

    /// Adds or renews the note for an address. It becomes due for logging after `min_occurrences`.
    PEERKIT_DECL void add(ip_endpoint const& where, error const& why, time_point now,
                          std::uint32_t min_occurrences = 1) noexcept;
    /// Removes the note for an address.
    PEERKIT_DECL void erase(ip_endpoint const& where) noexcept;

    /// Returns the note for an address, or null if there is none younger than `memory`. Valid until the next change.
    [[nodiscard]] PEERKIT_DECL note const* find(ip_endpoint const& where, time_point now) const noexcept;
    /// Calls `f(note const&)` for each note younger than `memory`.
    template <typename F>
    void for_each(time_point now, F&& f) const {
        for (note const& n : notes_) {
            if (is_fresh(n, now)) f(n);
        }
    }
    /// Returns when a note last became due for logging, or zero if none has.
    [[nodiscard]] time_point last_report() const noexcept { return last_report_; }

private:
    [[nodiscard]] static bool is_fresh(note const& n, time_point now) noexcept {
        return n.why && now - n.last < memory;
    }
    [[nodiscard]] PEERKIT_DECL note& find_or_evict(ip_endpoint const& where, error const& why) noexcept;

    std::array<note, most> notes_{};
    time_point last_report_{};
    time_point next_report_{};
};

namespace detail {

/// When a limit of this node was reached, remembered and logged like one of the `contact_notes`.
struct limit_log {
    std::uint32_t times = 0;
    time_point last{};
    time_point reported{}; ///< when it last became due for logging

    void add(time_point now) noexcept {
        if (!is_recent(now)) times = 0;
        if (times++ == 0 || now - reported >= contact_notes::repeat) reported = now;
        last = now;
    }
    [[nodiscard]] bool is_recent(time_point now) const noexcept {
        return times != 0 && now - last < contact_notes::memory;
    }
};

} // namespace detail
} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/contact_notes.ipp>
#endif

#endif
