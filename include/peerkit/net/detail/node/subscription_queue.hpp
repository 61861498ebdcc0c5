// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The queue in which events wait for one subscription.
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

/// The node's part of an `event_subscription`. Call all functions on the node's executor.
class event_channel {
public:
    event_channel(asio::any_io_executor const& executor, std::size_t most)
        : executor_{executor}, timer_{executor}, queue_{most} {}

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
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<std::optional<gossip::event>> next(
        std::shared_ptr<event_channel> self);

private:
    asio::any_io_executor executor_;
    node_timer timer_;
    gossip::event_queue queue_;
    bool closed_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/subscription_queue.ipp>
#endif

#endif
