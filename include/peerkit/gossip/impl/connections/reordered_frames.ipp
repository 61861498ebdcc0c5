// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/connections/reordered_frames.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_REORDERED_FRAMES_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_REORDERED_FRAMES_IPP

#include <peerkit/gossip/detail/connections/reordered_frames.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL std::size_t reordered_frames::lower_bound(short_id sender) const noexcept {
    auto const is_before = [&](window const& w) { return w.sender < sender; };
    return static_cast<std::size_t>(std::partition_point(windows_.begin(), windows_.end(), is_before) -
                                    windows_.begin());
}

/// Marks everything up to and including `counter` as received.
PEERKIT_DECL void reordered_frames::restart(window& w, std::uint64_t session, std::uint64_t counter) noexcept {
    w.session = session;
    w.highest = counter;
    w.received.fill(~std::uint64_t{0});
    w.received[counter / word_bits % words] >>= word_bits - 1 - counter % word_bits;
}

PEERKIT_DECL void reordered_frames::watch(short_id sender, crypto::replay_window const& current, time_point now) {
    std::size_t const at = lower_bound(sender);
    if (at == windows_.size() || windows_[at].sender != sender)
        restart(windows_.insert(at, {.sender = sender}), current.session, current.highest);
    windows_[at].expires = now + lifetime;
}

PEERKIT_DECL bool reordered_frames::note(short_id sender, std::uint64_t session, std::uint64_t counter) noexcept {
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

PEERKIT_DECL void reordered_frames::expire(time_point now) noexcept {
    windows_.erase_if([&](window const& w) { return w.expires <= now; });
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
