// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The number of allocations per operation on hot paths, from a node to itself.
#include <peerkit/net/async_call.hpp>

#include "support/allocations.hpp"
#include "unit/net/nodes.hpp"

#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/streams.hpp>

#include <asio/awaitable.hpp>
#include <asio/bind_cancellation_slot.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

// The budgets are those of libstdc++, and exclude Asio's own blocks, which bypass `operator new` in this configuration.
#if defined(__GLIBCXX__) && defined(ASIO_HAS_STD_ALIGNED_ALLOC)

using namespace net_test;
namespace net = peerkit::net;

namespace {

using operation = std::function<asio::awaitable<bool>()>;

struct lone_node {
    lone_node() { REQUIRE(self.start()); }

    /// The minimum, so that neither the node's timers nor growing buffers count.
    std::uint64_t allocations_per(operation const& attempt) {
        std::array<std::uint64_t, 200> counts{};
        int successes = 0;
        auto const measure = [&]() -> asio::awaitable<void> {
            for (std::uint64_t& count : counts) {
                auto const before = tests::allocations::count();
                bool const succeeded = co_await attempt();
                count = tests::allocations::count() - before;
                if (succeeded) ++successes;
            }
            loop.stop();
        };
        spawn_on(loop, measure());
        REQUIRE(runs_out(loop));
        CHECK(successes == std::ssize(counts));
        return std::ranges::min(counts);
    }

    asio::io_context loop;
    node self = make(loop.get_executor(), quick("self"));
};

} // namespace

TEST_CASE("a request stays within its allocation budget") {
    lone_node s;
    s.self.on_topic("echo", [](peerkit::gossip::incoming const&) { return "pong"; });
    s.self.on_topic("slow", [](net::message) -> asio::awaitable<std::string> { co_return "pong"; });
    char const* topic = "echo";
    operation const request = [&]() -> asio::awaitable<bool> {
        co_return (co_await s.self.request(s.self.id(), topic, "ping", 1min)).has_value();
    };
    CHECK(s.allocations_per(request) <= 4);
    topic = "slow";
    CHECK(s.allocations_per(request) <= 5);
}

TEST_CASE("map calls stay within their allocation budget") {
    lone_node s;
    auto map = net::partitioned_map::open(s.self, "m", {.copies = 1, .confirmations = 1}).value();
    REQUIRE(eventually(s.loop, [&] { return s.self.ready(); }));
    operation const set = [&]() -> asio::awaitable<bool> { co_return (co_await map.set("k", "v")).has_value(); };
    operation const get = [&]() -> asio::awaitable<bool> { co_return (co_await map.get("k")).has_value(); };
    CHECK(s.allocations_per(set) <= 23);
    CHECK(s.allocations_per(get) <= 4);
}

TEST_CASE("publishing stays within its allocation budget") {
    lone_node s;
    auto topics = net::pubsub::open(s.self).value();
    int undelivered = 0;
    auto const subscribed = topics.subscribe("t", [&](peerkit::data::topic_message const&) { --undelivered; }).value();
    char const* topic = "unheard";
    operation const publish_with_token = [&]() -> asio::awaitable<bool> {
        auto token = asio::bind_cancellation_slot(asio::cancellation_slot{}, asio::use_awaitable);
        co_return (co_await topics.publish(topic, "v", 1min, std::move(token))).has_value();
    };
    // Waiting for each message keeps the machine's speed from deciding how many share a batch.
    operation const deliver = [&]() -> asio::awaitable<bool> {
        undelivered = 1;
        bool const is_queued = co_await publish_with_token();
        while (is_queued && undelivered != 0) co_await asio::post(s.loop, asio::use_awaitable);
        co_return is_queued;
    };
    operation const publish = [&]() -> asio::awaitable<bool> {
        co_return (co_await topics.publish("t", "v", 1min)).has_value();
    };
    CHECK(s.allocations_per(publish_with_token) <= 4);
    topic = "t";
    CHECK(s.allocations_per(deliver) <= 22);
    CHECK(s.allocations_per(publish) <= 1);
}

TEST_CASE("a stream's writes and reads stay within their allocation budget") {
    lone_node s;
    auto transfers = net::streams::open(s.self).value();
    auto listener = transfers.listen("self").value();
    auto outgoing = result_of(s.loop, transfers.connect(s.self.id(), "self")).value();
    auto incoming = result_of(s.loop, listener.accept()).value();
    std::array<std::byte, 1> block{};
    operation const transfer = [&]() -> asio::awaitable<bool> {
        auto const sent = co_await outgoing.send_some(block);
        auto const received = co_await incoming.receive_some(block);
        co_return sent&& received;
    };
    CHECK(s.allocations_per(transfer) <= 18);
}

#endif
