// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/connections/reordered_frames.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_REORDERED_FRAMES_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_REORDERED_FRAMES_IPP

#include <peerkit/gossip/detail/connections/reordered_frames.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL std::size_t reordered_frames::place(short_id sender) const noexcept {
    auto const is_before = [&](window const& one) { return one.sender < sender; };
    return static_cast<std::size_t>(std::partition_point(windows_.begin(), windows_.end(), is_before) -
                                    windows_.begin());
}

/// From now on, only the frames after this one are new.
PEERKIT_DECL void reordered_frames::restart(window& one, std::uint64_t session, std::uint64_t counter) noexcept {
    one.session = session;
    one.highest = counter;
    one.received.fill(~std::uint64_t{0});
    one.received[counter / word_bits % words] >>= word_bits - 1 - counter % word_bits;
}

PEERKIT_DECL void reordered_frames::watch(short_id sender, crypto::replay_window const& so_far, time_point now) {
    std::size_t const at = place(sender);
    if (at == windows_.size() || windows_[at].sender != sender)
        restart(windows_.insert(at, {.sender = sender}), so_far.session, so_far.highest);
    windows_[at].until = now + kept_for;
}

PEERKIT_DECL bool reordered_frames::note(short_id sender, std::uint64_t session, std::uint64_t counter) noexcept {
    std::size_t const at = place(sender);
    if (at == windows_.size() || windows_[at].sender != sender) return false;
    window& one = windows_[at];
    if (session > one.session) {
        restart(one, session, counter);
        return true;
    }
    if (session < one.session || (counter < one.highest && one.highest - counter >= width)) return false;
    if (counter > one.highest) {
        std::uint64_t const entered = std::min(counter / word_bits - one.highest / word_bits, words);
        for (std::uint64_t i = 0; i < entered; ++i) one.received[(counter / word_bits - i) % words] = 0;
        one.highest = counter;
    }
    std::uint64_t& word = one.received[counter / word_bits % words];
    std::uint64_t const bit = std::uint64_t{1} << counter % word_bits;
    bool const is_new = (word & bit) == 0;
    word |= bit;
    return is_new;
}

PEERKIT_DECL void reordered_frames::expire(time_point now) noexcept {
    windows_.erase_if([&](window const& one) { return one.until <= now; });
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
