// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Notes about other nodes that this one cannot work with, and the reasons.
#ifndef PEERKIT_GOSSIP_CONTACT_NOTES_HPP
#define PEERKIT_GOSSIP_CONTACT_NOTES_HPP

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

/// Returns the protocol version of a received frame if this node does not speak it. Returns 0 if it does, or if the
/// bytes are no frame.
[[nodiscard]] PEERKIT_DECL std::uint8_t foreign_version(byte_view frame) noexcept;

/// Returns why this node cannot decrypt a frame, as a `contact_error` about its sender. Returns nothing if the frame is
/// damaged or may have been meant for another node.
/// @param suite `suite` of this node's sealing policy
/// @param why   error of `crypto::open_frame`
/// @param frame the frame as it was received
[[nodiscard]] PEERKIT_DECL std::optional<error> cause_of_unopened(std::uint8_t suite, error const& why,
                                                                  byte_view frame) noexcept;

/// Remembers why up to `most` addresses are not in contact with this node. A new address replaces the oldest note. The
/// notes are for people: any sender can cause some, so no decision of a program may depend on them. Programs read them
/// through `net::node::troubles`, or `node_core::for_each_trouble`.
///
/// The notes also say when to write them to a log: at most `burst` at once, then one per `gap`, and each again after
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
    /// How long a note is valid after it was added last.
    static constexpr duration memory = std::chrono::minutes{5};

    /// The note for one address.
    struct note {
        ip_endpoint where{}; ///< port 0: not known, because the other node connected to this one
        std::optional<error> why{};
        std::uint32_t times = 0; ///< how often it was added for this reason
        time_point last{};       ///< when it was added last
        time_point reported{};   ///< when it was due for a log; zero: not yet
    };

    /// Adds or renews the note for an address. It is due for a log once it was added `patience` times.
    PEERKIT_DECL void add(ip_endpoint const& where, error const& why, time_point now,
                          std::uint32_t patience = 1) noexcept;
    /// Removes the note for an address.
    PEERKIT_DECL void erase(ip_endpoint const& where) noexcept;

    /// Returns the note for an address; null if there is none, or it is older than `memory`. Valid until the next
    /// change.
    [[nodiscard]] PEERKIT_DECL note const* find(ip_endpoint const& where, time_point now) const noexcept;
    /// Calls `f(note const&)` for each note that is not older than `memory`.
    template <typename F>
    void for_each(time_point now, F&& f) const {
        for (note const& n : notes_) {
            if (current(n, now)) f(n);
        }
    }
    /// Returns when a note was last due for a log; zero if none was.
    [[nodiscard]] time_point last_report() const noexcept { return last_report_; }

private:
    [[nodiscard]] static bool current(note const& n, time_point now) noexcept { return n.why && now - n.last < memory; }
    [[nodiscard]] PEERKIT_DECL note& row_of(ip_endpoint const& where) noexcept;

    std::array<note, most> notes_{};
    time_point last_report_{};
    time_point next_report_{};
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/contact_notes.ipp>
#endif

#endif
