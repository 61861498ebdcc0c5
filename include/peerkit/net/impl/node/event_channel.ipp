// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/event_channel.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_EVENT_CHANNEL_IPP
#define PEERKIT_NET_IMPL_NODE_EVENT_CHANNEL_IPP

#include <peerkit/net/detail/io/file_read.hpp>
#include <peerkit/net/detail/node/subscription_queue.hpp>
#include <peerkit/net/event_channel.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL event_subscription::event_subscription(std::shared_ptr<event_channel> from) noexcept
    : channel_{std::move(from)} {}

PEERKIT_DECL asio::awaitable<std::optional<gossip::event>> event_subscription::next() { return read(channel_); }

PEERKIT_DECL asio::awaitable<std::optional<gossip::event>> event_subscription::read(
    std::shared_ptr<event_channel> channel) {
    // Asio compiles much less code for a coroutine that returns nothing.
    std::optional<gossip::event> taken;
    auto const take = [&]() -> asio::awaitable<void> { taken = co_await event_channel::next(channel); };
    co_await asio::co_spawn(channel->executor(), take(), asio::use_awaitable);
    co_return taken;
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
