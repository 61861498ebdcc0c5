// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/backpressure_queue.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_BACKPRESSURE_QUEUE_IPP
#define PEERKIT_NET_IMPL_NODE_BACKPRESSURE_QUEUE_IPP

#include <peerkit/net/detail/node/backpressure_queue.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void backpressure_queue::add(outgoing_request what, caller by, time_point now) {
    std::size_t const bytes = what.payload.size() + overhead;
    if (!queue_.fits(bytes)) return by->finish({fail(gossip::gossip_error::too_many_requests, 0, "max_waiting_bytes")});
    using std::chrono::milliseconds;
    time_point const deadline =
        now + std::clamp<duration>(what.timeout, milliseconds{1}, milliseconds{limits::patience});
    short_id const to = what.to.short_id();
    auto const ticket = queue_.push({to, by->reserved_places}, bytes, deadline, {std::move(what), by, deadline});
    by->on_cancel([this, ticket] { (void)queue_.take(ticket); });
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
