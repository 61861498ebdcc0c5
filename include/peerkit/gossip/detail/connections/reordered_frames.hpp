// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tells new frames from replayed ones when a faster path has overtaken them.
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

/// The first frames on a direct path overtake all that are still on their way through a relay. A busy sender has more
/// of those than the replay window of a member holds, so members that send through a relay get a wider one beside it.
/// So does the relay: it sends for many members, and a frame that is a few milliseconds late is far behind.
class reordered_frames {
public:
    /// The number of counters that a window remembers. A sender has one counter for all its receivers.
    static constexpr std::uint64_t width = crypto::replay_window::farthest_overtaking;
    /// How long a window is kept after the latest call of `watch`.
    static constexpr duration kept_for = std::chrono::seconds{15};

    /// True in most clusters.
    [[nodiscard]] bool empty() const noexcept { return windows_.empty(); }

    /// Keeps a window for a sender. A new window counts all frames up to the highest of `so_far` as received.
    PEERKIT_DECL void watch(short_id sender, crypto::replay_window const& so_far, time_point now);
    /// Notes a frame. True if the sender is watched, and it is certain that this frame was not noted before.
    [[nodiscard]] PEERKIT_DECL bool note(short_id sender, std::uint64_t session, std::uint64_t counter) noexcept;
    PEERKIT_DECL void expire(time_point now) noexcept;

private:
    static constexpr std::uint64_t word_bits = 64;
    static constexpr std::uint64_t words = width / word_bits + 1;

    struct window {
        short_id sender{};
        time_point until{};
        std::uint64_t session = 0;
        std::uint64_t highest = 0;
        std::array<std::uint64_t, words> received{}; ///< a ring with one bit for each counter
    };

    /// The index of the first window whose sender is not below this one.
    [[nodiscard]] PEERKIT_DECL std::size_t place(short_id sender) const noexcept;
    PEERKIT_DECL static void restart(window& one, std::uint64_t session, std::uint64_t counter) noexcept;

    membership::detail::plain_vector<window> windows_; ///< sorted by sender
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/connections/reordered_frames.ipp>
#endif

#endif
