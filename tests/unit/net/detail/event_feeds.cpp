// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what a node keeps of its subscriptions, without a node.
#include <peerkit/net/detail/event_feeds.hpp>

#include "unit/net/support.hpp"

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <memory>
#include <vector>

using namespace std::chrono_literals;
using namespace peerkit::net;
using peerkit::gossip::event;
using peerkit::gossip::event_kind;

TEST_CASE("a channel returns its events in order, and none after it was closed") {
    asio::io_context loop;
    auto const channel = std::make_shared<event_channel>(loop.get_executor(), 8);
    channel->push({.kind = event_kind::member_up});
    channel->push({.kind = event_kind::member_dead});
    std::vector<event_kind> read;
    bool over = false;
    auto const consume = [&]() -> asio::awaitable<void> {
        while (auto const e = co_await event_channel::next(channel)) read.push_back(e->kind);
        over = true;
    };
    asio::co_spawn(loop, consume(), asio::detached);
    net_test::run_ready(loop);
    CHECK(read == std::vector{event_kind::member_up, event_kind::member_dead});
    CHECK_FALSE(over);
    channel->close();
    CHECK(net_test::runs_out(loop));
    CHECK(over);
}

TEST_CASE("a feed calls its handler once for several changes, and not after it was closed") {
    asio::io_context loop;
    std::vector<std::size_t> batches;
    auto const feed = std::make_shared<change_feed>(
        loop.get_executor(), [&](auto batch) { batches.push_back(batch.size()); },
        peerkit::gossip::member_changes::options{.quiet = 20ms});
    std::array<std::byte, peerkit::node_id::size> key{};
    for (int i = 1; i <= 3; ++i) {
        key[0] = static_cast<std::byte>(i);
        feed->push({.kind = event_kind::member_up, .subject = peerkit::node_id::from_bytes(key)});
    }
    CHECK(net_test::runs_out(loop));
    CHECK(batches == std::vector<std::size_t>{3});
    feed->push({.kind = event_kind::member_dead, .subject = peerkit::node_id::from_bytes(key)});
    feed->close();
    CHECK(net_test::runs_out(loop));
    CHECK(batches.size() == 1);
}
