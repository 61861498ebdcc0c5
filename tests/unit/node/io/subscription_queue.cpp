// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the queue of a subscription, without a node.
#include <peerkit/node/io/subscription_queue.hpp>

#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <vector>

using namespace std::chrono_literals;
using namespace peerkit::net;
using peerkit::gossip::event;
using peerkit::gossip::event_kind;

TEST_CASE("a channel returns its events in order, and none once closed") {
    asio::io_context loop;
    auto const channel =
        std::make_shared<event_channel>(loop.get_executor(), peerkit::net::detail::event_capacity{8, 8});
    channel->push({.kind = event_kind::member_up});
    channel->push({.kind = event_kind::member_dead});
    std::vector<event_kind> read;
    bool over = false;
    auto const consume = [&]() -> asio::awaitable<void> {
        for (;;) {
            co_await event_channel::wait(channel);
            auto const next = co_await channel->pop();
            if (!next) break;
            read.push_back(next->kind);
        }
        over = true;
    };
    net_test::spawn_on(loop, consume());
    net_test::run_ready(loop);
    CHECK(read == std::vector{event_kind::member_up, event_kind::member_dead});
    CHECK_FALSE(over);
    channel->close();
    CHECK(net_test::runs_out(loop));
    CHECK(over);
}
