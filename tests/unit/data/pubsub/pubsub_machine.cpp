// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of publish calls and their options.
#include <peerkit/data/pubsub/pubsub_machine.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;

TEST_CASE("a subscription receives matching topics in order, even from its own node") {
    tests::topic_cluster c{2};
    for (std::string_view const topic : {"t/b", "u/a", "t/a", "t"}) REQUIRE(c.topics(1).publish_now(topic, topic));
    c.run_for(1s);
    CHECK(c.apps[1].payloads == std::vector<std::string>{"t/b", "t/a"});
}

TEST_CASE("a message that times out waiting for space is not published") {
    tests::topic_cluster c{2, {.queue_bytes = std::size_t{128} << 10U, .stall_timeout = 1min}};
    c.apps[1].time_per_batch = 5s;
    c.publish(2, 60'000);
    auto const outcome = c.run(0, c.topics(0).publish("t/a", std::string(60'000, 'x'), 1s), 1min);
    c.run_for(1min);
    CHECK(outcome.error() == data_error::queue_full);
    CHECK(c.has_all(1));
}

TEST_CASE("the backlog counts the messages that a subscriber has not acknowledged") {
    tests::topic_cluster c{2};
    // `flush` reports the backlog only once earlier requests have ended, so time out during the second batch.
    c.apps[1].time_per_batch = 200ms;
    c.publish_now(1);
    c.run_for(10ms);
    c.publish_now(30);
    auto const flushed = c.run(0, c[0].flush(300ms));
    REQUIRE_FALSE(flushed);
    CHECK(flushed.error().field() == "backlog");
    CHECK(flushed.error().position() == 30);
    CHECK(c.run(0, c[0].flush(1min)));
}

TEST_CASE("invalid pub/sub options are rejected") {
    using peerkit::data::detail::pubsub_machine;
    CHECK(pubsub_machine::check({.queue_bytes = 1'000}).error().field() == "queue_bytes");
    CHECK(pubsub_machine::check({.total_bytes = 1'000}).error().field() == "total_bytes");
    CHECK(pubsub_machine::check({.stall_timeout = 0s}).error().field() == "stall_timeout");
}

TEST_CASE("a coroutine that publishes in a loop yields only now and then") {
    tests::topic_cluster c{2};
    auto const count_yields = [&]() -> asio::awaitable<int> {
        auto const turns = std::make_shared<int>(0);
        int yields = 0;
        for (int i = 0; i < 1'000; ++i) {
            int const before = *turns;
            asio::post(c[0].executor(), [turns] { ++*turns; });
            peerkit::net::or_throw(co_await c.topics(0).publish("t/a", c.next_payload(1'000)));
            if (*turns != before) ++yields;
        }
        co_return yields;
    };
    int const yields = c.run(0, count_yields());
    CHECK(yields > 2);
    CHECK(yields < 20);
    CHECK(c.has_all(1));
}
