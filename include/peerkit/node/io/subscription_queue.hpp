// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The queue behind one event subscription.
#ifndef PEERKIT_NODE_IO_SUBSCRIPTION_QUEUE_HPP
#define PEERKIT_NODE_IO_SUBSCRIPTION_QUEUE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/node/io/event_queue.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/error.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <memory>
#include <mutex>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The node's end of an `event_subscription`: a bounded queue, with a timer as its condition variable. Waiting
/// takes no event, so a cancelled consumer loses none. Call `push`, `close` and `wait` on the node's executor.
class event_channel {
public:
    event_channel(asio::any_io_executor const& executor, detail::event_capacity capacity)
        : executor_{executor}, timer_{executor}, queue_{capacity} {}

    void push(gossip::event const& event) {
        std::scoped_lock const lock{mutex_};
        queue_.push(event);
        timer_.cancel();
    }
    void close() {
        std::scoped_lock const lock{mutex_};
        closed_ = true;
        timer_.cancel();
    }
    [[nodiscard]] asio::any_io_executor const& executor() const noexcept { return executor_; }
    /// Whether there is an event, or the channel is closed.
    [[nodiscard]] bool is_ready() const {
        std::scoped_lock const lock{mutex_};
        return !queue_.empty() || closed_;
    }
    /// Waits until the channel is ready, or the wait is cancelled.
    [[nodiscard]] static asio::awaitable<result<void>> wait(std::shared_ptr<event_channel> self) {
        asio::error_code ignored;
        if (!self->is_ready()) co_await self->timer_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
        co_return self->is_ready() ? result<void>{} : fail(net_error::cancelled);
    }
    /// Takes the next event, if any. It is a coroutine so that Asio throws instead if the caller has been cancelled.
    [[nodiscard]] asio::awaitable<std::optional<gossip::event>> pop() {
        std::scoped_lock const lock{mutex_};
        co_return queue_.pop();
    }

private:
    asio::any_io_executor executor_;
    node_timer timer_;
    mutable std::mutex mutex_; ///< guards the next two
    detail::event_queue queue_;
    bool closed_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
