// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/detection/watch_list.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DETECTION_WATCH_LIST_IPP
#define PEERKIT_GOSSIP_IMPL_DETECTION_WATCH_LIST_IPP

#include <peerkit/gossip/detail/detection/ring.hpp>
#include <peerkit/gossip/detail/detection/watch_list.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void watch_list::rebuild(membership::member_table const& table, short_id self, time_point now) noexcept {
    watch_list const before = *this;
    *this = {};
    std::uint64_t const own = ring_place(self, 0);
    table.for_each([&](membership::slot, membership::member const& row) {
        if (row.key == self || row.state > membership::member_state::suspect) return;
        std::uint64_t const place = ring_place(row.key, 0);
        watchers_.offer(row.key, own - place);
        watched_.offer(row.key, place - own);
    });
    heard_.fill(now);
    for (std::size_t i = 0; i < before.watched_.size(); ++i) heard(before.watched_[i], before.heard_[i]);
    known_ = true;
}

PEERKIT_DECL void watch_list::heard(short_id key, time_point now) noexcept {
    for (std::size_t i = 0; i < watched_.size(); ++i) {
        if (watched_[i] == key) heard_[i] = now;
    }
}

PEERKIT_DECL void watch_list::postpone(duration gap) noexcept {
    for (time_point& last : heard_) last = saturating_add(last, gap);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
