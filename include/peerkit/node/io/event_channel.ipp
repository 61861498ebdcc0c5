// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/event_channel.hpp.
#ifndef PEERKIT_NODE_IO_EVENT_CHANNEL_IPP
#define PEERKIT_NODE_IO_EVENT_CHANNEL_IPP

#include <peerkit/net/async_run.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/node/io/subscription_queue.hpp>

#include <asio/system_error.hpp>
#include <asio/this_coro.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL event_subscription::event_subscription(std::shared_ptr<event_channel> from) noexcept
    : channel_{std::move(from)} {}

PEERKIT_DECL asio::awaitable<std::optional<gossip::event>> event_subscription::next() { return read(channel_); }

PEERKIT_DECL asio::awaitable<std::optional<gossip::event>> event_subscription::read(
    std::shared_ptr<event_channel> channel) {
    if (!channel->is_ready()) {
        auto const wait = [channel] { return event_channel::wait(channel); };
        auto const executor = co_await asio::this_coro::executor;
        // Without a hop, a consumer sees a node's last events before the node's owner learns that it has left.
        auto wake_up =
            executor == channel->executor() ? wait() : async_run(channel->executor(), wait, asio::use_awaitable);
        auto const woken = co_await std::move(wake_up);
        if (!woken) throw asio::system_error{asio::error::operation_aborted};
    }
    co_return co_await channel->pop();
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
