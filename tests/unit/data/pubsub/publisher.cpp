// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of fan-out, backpressure and eviction, including slow and dead subscribers.
#include <peerkit/data/pubsub/publisher.hpp>

#include <peerkit/data/pubsub/pubsub_machine.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string>

#include <support/data_clusters.hpp>
#include <support/lone_host.hpp>

using namespace std::chrono_literals;
using tests::node_index;
using tests::topic_cluster;

namespace {

constexpr peerkit::data::topic_options small_queue{.queue_bytes = std::size_t{256} << 10U};

/// The subscriber with the lowest id, which forwards batches to others.
node_index first_parent(topic_cluster& c) { return c.index_of(c.topics(0).subscribers("t/a").front()); }

} // namespace

TEST_CASE("a member without a subscription gets no request") {
    topic_cluster c{3};
    c.apps[2].subscriptions.clear();
    c.run_for(5s);
    c.publish_now(1'000);
    REQUIRE(c.has_all(1));
    CHECK(c.bytes_received[1] > 1'000 * 100);
    CHECK(c.bytes_received[2] == 0);
}

TEST_CASE("the fan-out tree offloads most traffic from the publisher") {
    topic_cluster c{41};
    c.publish(2'000);
    for (node_index i = 1; i <= 40; ++i) REQUIRE(c.has_all(i));
    CHECK(c.topics(0).counters().sent_bytes < 12 * 2'000'000);
}

TEST_CASE("children lose nothing when their parent dies") {
    topic_cluster c{25, small_queue};
    node_index const parent = first_parent(c);
    c.publish(500);
    c.power_off(parent);
    c.publish(500);
    for (node_index i = 1; i < 25; ++i) CHECK((i == parent || c.has_all(i)));
}

TEST_CASE("children bypass a slow parent") {
    topic_cluster c{25};
    node_index const parent = first_parent(c);
    c.apps[parent].time_per_batch = 1s;
    c.publish_now(2'000, 1'000);
    c.run_for(1s);
    for (node_index i = 1; i < 25; ++i) CHECK((i == parent || c.has_all(i, 0s)));
}

TEST_CASE("backpressure keeps a slow subscriber from losing messages") {
    topic_cluster c{2, small_queue};
    c.apps[1].time_per_batch = 500ms;
    c.publish(2'560);
    CHECK(c.has_all(1));
}

TEST_CASE("backpressure loses nothing when overlapping prefixes reach total_bytes") {
    // The limit must fall between two copies of one message, so try every remainder of their size.
    for (std::size_t const size : {0U, 10U}) {
        for (std::size_t extra = 0; extra < 2 * size + 5; ++extra) {
            CAPTURE(size);
            CAPTURE(extra);
            tests::lone_host host;
            peerkit::data::detail::pubsub_machine topics{
                host, {.queue_bytes = 128 << 10, .total_bytes = (128 << 10) + extra}, [](auto const&) {}};
            REQUIRE(topics.subscribe("t/"));
            REQUIRE(topics.subscribe("t/a"));
            // Nothing is acknowledged, so the queues may only grow until a call has to wait.
            bool was_queued = true, has_shrunk = false;
            while (was_queued && !has_shrunk) {
                std::size_t const before = topics.counters().queued_bytes;
                was_queued = false;
                topics.publish("t/a", tests::lone_host::bytes(size), 5s,
                               {[&](auto outcome) { was_queued = outcome.has_value(); }});
                has_shrunk = topics.counters().queued_bytes < before;
            }
            CHECK_FALSE(has_shrunk);
            CHECK(topics.counters().queued_bytes > 127 << 10);
        }
    }
}

TEST_CASE("publish_now evicts the oldest messages and reports the exact gap") {
    topic_cluster c{2, small_queue};
    c.publish_now(2'560, 1'000);
    auto const& received = c.apps[1];
    REQUIRE(c.eventually([&] { return received.payloads.size() + received.lost == 2'560; }));
    CHECK(received.lost > 2'000);
    CHECK(received.payloads.back() == c.published.back());
}

TEST_CASE("a subscriber loses nothing, however long it takes over a batch") {
    for (peerkit::duration const time_per_batch : {3s, 20s, 100s}) {
        topic_cluster c{2, small_queue};
        c.apps[1].time_per_batch = time_per_batch;
        for (int i = 0; i < 600; ++i)
            REQUIRE(c.run(0, c.topics(0).publish("t/a", c.next_payload(1'000), 10min), 11min));
        CHECK(c.has_all(1, 1h));
    }
}

TEST_CASE("a stuck subscriber makes both kinds of publish fail, and is named") {
    topic_cluster c{2, small_queue};
    std::string notices;
    c[0].on_notice([&](peerkit::discovery::notice const& notice) { notices += notice.text; });
    c.apps[1].time_per_batch = 5min;
    peerkit::result<void> outcome;
    for (int i = 0; outcome && i < 1'000; ++i) outcome = c.run(0, c.topics(0).publish("t/a", c.next_payload(1'000)));
    REQUIRE_FALSE(outcome);
    CHECK(outcome.error() == peerkit::data::data_error::queue_full);
    CHECK(notices.find("bytes behind on \"t/\"") != std::string::npos);
    c.published.pop_back();
    CHECK_FALSE(c.topics(0).publish_now("t/a", std::string(1'000, '.')));
    c.apps[1].time_per_batch = 0s;
    CHECK(c.has_all(1, 10min));
    c.publish_now(1'000, 1'000);
    c[0].on_notice(nullptr);
}

TEST_CASE("with a stall_timeout, a stalled subscriber stops exerting backpressure") {
    topic_cluster c{3, {.queue_bytes = small_queue.queue_bytes, .stall_timeout = 2s}};
    c.apps[2].time_per_batch = 1h;
    auto const start = c.elapsed();
    c.publish(2'560);
    CHECK(c.elapsed() - start < 3s);
    CHECK(c.has_all(1));
}

TEST_CASE("a subscriber that was declared dead catches up on retained messages") {
    topic_cluster c{3};
    c.net().partition({{2}});
    c.run_for(15s);
    c.publish_now(100);
    c.run_for(15s);
    c.net().heal();
    CHECK(c.has_all(2));
}

TEST_CASE("a subscriber learns of a trailing gap after a long outage") {
    topic_cluster c{3};
    c.net().partition({{2}});
    c.publish_now(100);
    c.run_for(3min);
    c.net().heal();
    CHECK(c.eventually([&] { return c.apps[2].lost == 100; }));
}

TEST_CASE("a restarted subscriber receives no earlier messages") {
    topic_cluster c{2};
    c.crash(1);
    c.publish_now(5);
    c.restart(1);
    c.run_for(10s);
    c.published.clear();
    c.publish_now(1, 7);
    CHECK(c.has_all(1));
    CHECK(c.apps[1].lost == 0);
}

TEST_CASE("a queue is freed when its last subscriber unsubscribes") {
    topic_cluster c{2};
    c.apps[1].time_per_batch = 1h;
    c.publish_now(100);
    c.run_for(1s);
    REQUIRE(c.topics(0).counters().queued_bytes != 0);
    c.apps[1].subscriptions.clear();
    c.run_for(5s);
    CHECK(c.topics(0).counters().queued_bytes == 0);
}

TEST_CASE("total_bytes bounds all queues together") {
    topic_cluster c{2, {.queue_bytes = std::size_t{256} << 10U, .total_bytes = std::size_t{300} << 10U}};
    c.apps[1].subscribe("t/a");
    c.run_for(5s);
    c.publish_now(1'000, 1'000);
    CHECK(c.topics(0).counters().queued_bytes <= std::size_t{301} << 10U);
}

TEST_CASE("a subscriber that grants no credit gets one batch at a time") {
    using namespace peerkit::data::detail;
    tests::lone_host host;
    pubsub_machine topics{host, {}, [](auto const&) {}};
    REQUIRE(topics.subscribe("t"));
    for (int i = 0; i < 20; ++i) REQUIRE(topics.publish_now("t", bytes(50'000)));
    topics.on_tick();
    for (std::size_t acked = 1; acked <= 5; ++acked) {
        REQUIRE(host.requests.size() == acked);
        peerkit::byte_sink response = group::begin_response();
        msg::batch_response{acked, acked == 5 ? 2U : 0U}.write(response);
        host.requests.back().then(response.take());
    }
    CHECK(host.requests.size() > 6);
}
