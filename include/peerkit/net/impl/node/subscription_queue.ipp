// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/subscription_queue.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_SUBSCRIPTION_QUEUE_IPP
#define PEERKIT_NET_IMPL_NODE_SUBSCRIPTION_QUEUE_IPP

#include <peerkit/net/detail/node/subscription_queue.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL asio::awaitable<std::optional<gossip::event>> event_channel::next(std::shared_ptr<event_channel> self) {
    asio::error_code ignored;
    while (self->queue_.empty() && !self->closed_) {
        co_await self->timer_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
    }
    co_return self->queue_.pop();
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
