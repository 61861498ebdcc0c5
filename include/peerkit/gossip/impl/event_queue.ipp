// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/event_queue.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_EVENT_QUEUE_IPP
#define PEERKIT_GOSSIP_IMPL_EVENT_QUEUE_IPP

#include <peerkit/gossip/event_queue.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void event_queue::push(event const& e) {
    if (waiting_.size() >= most_) {
        waiting_.pop_front();
        if (dropped_ != std::numeric_limits<std::uint32_t>::max()) ++dropped_;
    }
    waiting_.push_back(e);
}

PEERKIT_DECL std::optional<event> event_queue::pop() {
    if (waiting_.empty()) return std::nullopt;
    event next;
    if (dropped_ != 0) {
        next.kind = event_kind::lagged;
        next.count = dropped_;
        dropped_ = 0;
        return next;
    }
    next = waiting_.front();
    waiting_.pop_front();
    return next;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
