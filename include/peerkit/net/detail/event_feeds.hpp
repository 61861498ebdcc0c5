// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The node's part of its subscriptions to events: a queue for each, and the batch of changed members.
#ifndef PEERKIT_NET_DETAIL_EVENT_FEEDS_HPP
#define PEERKIT_NET_DETAIL_EVENT_FEEDS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/event_queue.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/convert.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/co_spawn.hpp>
#include <asio/error.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The node's part of an `event_subscription`. Call all functions on the node's executor.
class event_channel {
public:
    event_channel(asio::any_io_executor const& executor, std::size_t most)
        : executor_{executor}, timer_{executor, std::chrono::steady_clock::time_point::max()}, queue_{most} {}

    void push(gossip::event const& e) {
        queue_.push(e);
        timer_.cancel();
    }
    void close() {
        closed_ = true;
        timer_.cancel();
    }
    [[nodiscard]] asio::any_io_executor const& executor() const noexcept { return executor_; }
    /// Waits for the next event. Returns none after `close`, when all events were read.
    [[nodiscard]] static asio::awaitable<std::optional<gossip::event>> next(std::shared_ptr<event_channel> self) {
        asio::error_code ignored;
        while (self->queue_.empty() && !self->closed_) {
            co_await self->timer_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
        }
        co_return self->queue_.pop();
    }

private:
    asio::any_io_executor executor_;
    timer_of<asio::any_io_executor> timer_;
    gossip::event_queue queue_;
    bool closed_ = false;
};

/// Calls a handler with batches of changed members, until `close`.
class change_feed : public std::enable_shared_from_this<change_feed> {
public:
    using handler = std::function<void(std::span<gossip::member_change const>)>; ///< `changes_handler`

    change_feed(asio::any_io_executor const& executor, handler tell, gossip::member_changes::options const& chosen)
        : timer_{executor}, tell_{std::move(tell)}, changes_{chosen} {}

    void push(gossip::event const& e) {
        changes_.add(e, clock_.now());
        if (changes_.due() != never && !waiting_) wait();
    }
    void close() {
        tell_ = nullptr;
        timer_.cancel();
    }

private:
    void wait() {
        waiting_ = true;
        timer_.expires_at(to_steady(changes_.due()));
        timer_.async_wait([self = shared_from_this()](asio::error_code) { self->look(); });
    }
    void look() {
        waiting_ = false;
        if (!tell_) return;
        if (changes_.due() > clock_.now()) return wait();
        auto const batch = changes_.take();
        auto const tell = tell_; // it may replace itself
        if (!batch.empty()) tell(batch);
    }

    timer_of<asio::any_io_executor> timer_;
    handler tell_;
    gossip::member_changes changes_;
    system_steady_clock clock_;
    bool waiting_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
