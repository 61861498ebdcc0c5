// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A wide replay window for frames that a faster path has overtaken.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_REORDERED_FRAMES_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_REORDERED_FRAMES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/replay_window.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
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
    void watch(short_id sender, crypto::replay_window const& current, time_point now) {
        std::size_t const at = lower_bound(sender);
        if (at == windows_.size() || windows_[at].sender != sender)
            restart(windows_.insert(at, {.sender = sender}), current.session, current.highest);
        windows_[at].expires = now + lifetime;
    }
    /// Records a frame. Returns true if the sender is watched and the frame is certainly new.
    [[nodiscard]] bool note(short_id sender, std::uint64_t session, std::uint64_t counter) noexcept {
        std::size_t const at = lower_bound(sender);
        if (at == windows_.size() || windows_[at].sender != sender) return false;
        window& w = windows_[at];
        if (session > w.session) {
            restart(w, session, counter);
            return true;
        }
        if (session < w.session || (counter < w.highest && w.highest - counter >= width)) return false;
        if (counter > w.highest) {
            std::uint64_t const new_words = std::min(counter / word_bits - w.highest / word_bits, words);
            for (std::uint64_t i = 0; i < new_words; ++i) w.received[(counter / word_bits - i) % words] = 0;
            w.highest = counter;
        }
        std::uint64_t& word = w.received[counter / word_bits % words];
        std::uint64_t const bit = std::uint64_t{1} << counter % word_bits;
        bool const is_new = (word & bit) == 0;
        word |= bit;
        return is_new;
    }
    void expire(time_point now) noexcept {
        windows_.erase_if([&](window const& w) { return w.expires <= now; });
    }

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

    [[nodiscard]] std::size_t lower_bound(short_id sender) const noexcept {
        auto const is_before = [&](window const& w) { return w.sender < sender; };
        return static_cast<std::size_t>(std::partition_point(windows_.begin(), windows_.end(), is_before) -
                                        windows_.begin());
    }
    /// Marks everything up to and including `counter` as received.
    static void restart(window& w, std::uint64_t session, std::uint64_t counter) noexcept {
        w.session = session;
        w.highest = counter;
        w.received.fill(~std::uint64_t{0});
        w.received[counter / word_bits % words] >>= word_bits - 1 - counter % word_bits;
    }

    membership::detail::plain_vector<window> windows_; ///< sorted by sender
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
