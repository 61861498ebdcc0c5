// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A wide replay window for frames that a faster path has overtaken.
#ifndef PEERKIT_GOSSIP_DETAIL_CONNECTIONS_REORDERED_FRAMES_HPP
#define PEERKIT_GOSSIP_DETAIL_CONNECTIONS_REORDERED_FRAMES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/replay_window.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A sliding-window replay filter, as in IPsec, but much wider than the one in a member's row.
///
/// After hole punching, the first direct frames overtake all those still in flight through the relay, which for a busy
/// sender is more than the usual window holds. The relay itself needs a wide window too: it uses one counter for many
/// members, so a frame that is a few milliseconds late is far behind. A frame is never reported as new twice.
class reordered_frames {
public:
    /// The size of a window, in counters. A sender uses one counter for all receivers.
    static constexpr std::uint64_t width = crypto::replay_window::farthest_overtaking;
    /// How long a window is kept after the latest call of `watch`.
    static constexpr duration lifetime = std::chrono::seconds{15};

    /// True in most clusters.
    [[nodiscard]] bool empty() const noexcept { return windows_.empty(); }

    /// Creates or renews the window for a sender. A new one treats everything up to the highest counter of `current` as
    /// received.
    PEERKIT_DECL void watch(short_id sender, crypto::replay_window const& current, time_point now);
    /// Records a frame. Returns true if the sender is watched and the frame is certainly new.
    [[nodiscard]] PEERKIT_DECL bool note(short_id sender, std::uint64_t session, std::uint64_t counter) noexcept;
    PEERKIT_DECL void expire(time_point now) noexcept;

private:
    static constexpr std::uint64_t word_bits = 64;
    static constexpr std::uint64_t words = width / word_bits + 1;

    struct window {
        short_id sender{};
        time_point expires{};
        std::uint64_t session = 0;
        std::uint64_t highest = 0;
        std::array<std::uint64_t, words> received{}; ///< a circular bitmap with one bit per counter
    };

    [[nodiscard]] PEERKIT_DECL std::size_t lower_bound(short_id sender) const noexcept;
    PEERKIT_DECL static void restart(window& w, std::uint64_t session, std::uint64_t counter) noexcept;

    membership::detail::plain_vector<window> windows_; ///< sorted by sender
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/connections/reordered_frames.ipp>
#endif

#endif
