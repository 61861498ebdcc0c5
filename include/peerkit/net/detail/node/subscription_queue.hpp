// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The queue behind one event subscription.
#ifndef PEERKIT_NET_DETAIL_NODE_SUBSCRIPTION_QUEUE_HPP
#define PEERKIT_NET_DETAIL_NODE_SUBSCRIPTION_QUEUE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/event_queue.hpp>
#include <peerkit/net/cancellation.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/error.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The node's end of an `event_subscription`: a bounded queue, with a timer as its condition variable. Call all
/// functions on the node's executor.
class event_channel {
public:
    event_channel(asio::any_io_executor const& executor, std::size_t capacity)
        : executor_{executor}, timer_{executor}, queue_{capacity} {}

    void push(gossip::event const& event) {
        queue_.push(event);
        timer_.cancel();
    }
    void close() {
        closed_ = true;
        timer_.cancel();
    }
    [[nodiscard]] asio::any_io_executor const& executor() const noexcept { return executor_; }
    /// Waits for the next event. Returns none once the channel is closed and drained.
    [[nodiscard]] static asio::awaitable<std::optional<gossip::event>> next(std::shared_ptr<event_channel> self) {
        asio::error_code ignored;
        while (self->queue_.empty() && !self->closed_) {
            co_await self->timer_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
        }
        co_return self->queue_.pop();
    }

private:
    asio::any_io_executor executor_;
    node_timer timer_;
    gossip::event_queue queue_;
    bool closed_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
