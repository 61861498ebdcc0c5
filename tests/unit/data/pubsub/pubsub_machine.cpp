// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of publish calls and their options.
#include <peerkit/data/pubsub/pubsub_machine.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <support/allocations.hpp>
#include <support/data_clusters.hpp>
#include <support/lone_host.hpp>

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

TEST_CASE("a change of one subscription allocates as little among 3,000 as among 300") {
    using peerkit::data::detail::pubsub_machine;
    auto const allocations = [](int subscriptions) {
        tests::lone_host near, far;
        far.self = tests::numbered_id(1);
        far.members[far.self] = far.members[near.self];
        pubsub_machine subscriber{near, {}, [](auto const&) {}}, publisher{far, {}, [](auto const&) {}};
        auto const gossip = [&] {
            near.pass(1s);
            subscriber.on_tick();
            far.all_entries = near.all_entries;
            publisher.on_event({.kind = peerkit::gossip::event_kind::member_updated, .subject = near.self});
        };
        for (int i = 0; i < subscriptions; ++i) REQUIRE(subscriber.subscribe("p/" + std::to_string(i) + '/'));
        gossip();
        std::uint64_t const before = tests::allocations::count();
        subscriber.unsubscribe("p/7/");
        gossip();
        CHECK(publisher.subscribers("p/7/a").empty());
        REQUIRE(subscriber.subscribe("p/7/"));
        gossip();
        CHECK(publisher.subscribers("p/7/a").size() == 1);
        std::uint64_t const used = tests::allocations::count() - before;
        CHECK(publisher.check_invariants().empty());
        CHECK(subscriber.check_invariants().empty());
        return used;
    };
    // Each entry of about a hundred prefixes is still copied.
    CHECK(allocations(3'000) < allocations(300) + 1'000);
}

TEST_CASE("a prefix that is announced in two entries lasts until it has left both") {
    tests::lone_host host;
    peerkit::data::detail::pubsub_machine topics{host, {}, [](auto const&) {}};
    peerkit::node_id const peer = tests::numbered_id(1);
    auto const event = host.add_member(peer, 1, peerkit::as_bytes("\1t"));
    auto const entry = host.all_entries.begin()->second;
    host.all_entries[{peer, host.name + "/1"}] = {peer, host.name + "/1", entry.value, 2};
    for (std::size_t const subscribers : {1U, 1U, 0U}) {
        topics.on_event(event);
        CHECK(topics.subscribers("t").size() == subscribers);
        CHECK(topics.check_invariants().empty());
        if (!host.all_entries.empty()) host.all_entries.erase(host.all_entries.begin());
    }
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
