// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of flow control, alone and under topics and maps on distant and slow links.
#include <peerkit/data/detail/pipeline.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "support/data_clusters.hpp"
#include "support/lone_host.hpp"

using namespace std::chrono_literals;
using peerkit::data::detail::pipeline;
using peerkit::sim::link_profile;

namespace {

struct lone_pipeline {
    /// Sends as many requests as fit, and answers them in turn after `delay`. Returns how many that were.
    std::size_t round_trip(peerkit::duration delay, std::size_t request_size, std::size_t response_size = 0) {
        std::vector<tests::lone_host::response_handler> handlers;
        for (; pipe->has_room(); --host.spare) handlers.emplace_back(pipe->track(request_size, [](auto const&) {}));
        host.pass(delay);
        host.spare += handlers.size();
        for (auto const& handler : handlers) {
            host.pass(service_time);
            handler(tests::lone_host::bytes(response_size));
        }
        return handlers.size();
    }

    peerkit::duration service_time{}; ///< per request
    tests::lone_host host;
    std::shared_ptr<pipeline> pipe = std::make_shared<pipeline>(host, pipeline::options{});
};

} // namespace

TEST_CASE("a pipeline triples per round trip, and shrinks in proportion once requests queue") {
    lone_pipeline s;
    for (std::size_t const expected : {1U, 3U, 9U}) CHECK(s.round_trip(100ms, 60'000) == expected);
    s.service_time = 50ms;
    CHECK(s.round_trip(100ms, 60'000) == 27);
    CHECK(s.round_trip(100ms, 60'000) == 8); // 27 took 1,450 ms, and the target is 400 ms
}

TEST_CASE("a pipeline counts responses, and leaves half of the spare slots to others") {
    lone_pipeline s;
    CHECK(s.round_trip(100ms, 10) == 64);
    s.round_trip(3s, 10, 60'000);
    CHECK(s.round_trip(3s, 10, 60'000) == 1);
}

// At 50 Mbit/s, 12 MB take two seconds. Connecting and opening the window take about ten round trips more.

TEST_CASE("a topic fills a link with 100 ms RTT") {
    tests::topic_cluster c{2, {.queue_bytes = std::size_t{16} << 20U}};
    c.net().set_profile(link_profile::intercontinental);
    c.publish_now(1'200, 10'000);
    CHECK(c.has_all(1, 3200ms));
    CHECK(c.topics(0).counters().sent_bytes < 12'100'000);
}

TEST_CASE("an initial sync fills a link with 100 ms RTT") {
    tests::replicated_cluster c{1};
    c.net().set_profile(link_profile::intercontinental);
    for (int i = 0; i < 6'000; ++i) REQUIRE(c.map(0).set(std::to_string(i), std::string(2'000, 'v')));
    c.spawn_many(1);
    REQUIRE(c.eventually([&] { return c.up(1) && c.map(1).status().keys != 0; }));
    CHECK(c.eventually([&] { return c.map(1).status().keys == 6'000; }, 3200ms));
}

TEST_CASE("partitioned calls exceed 10,000 per second at 100 ms RTT") {
    tests::partitioned_cluster c{3, tests::partitioned_cluster::first_is_client};
    std::string const value(100, 'v');
    c.fill(0, 10'000, value);
    c.net().set_profile(link_profile::intercontinental);
    auto const start = c.elapsed();
    CHECK(c.count_of(0, 10'000, value) == 10'000);
    CHECK(c.elapsed() - start < 1s);
}

TEST_CASE("subscribers behind a slow uplink are not mistaken for stalled") {
    tests::topic_cluster c{13, {.queue_bytes = std::size_t{256} << 10U}};
    c.net().set_uplink(0, {.bits_per_second = 2'000'000, .queue_bytes = 25'000});
    c.publish(80, 10'000);
    for (tests::node_index i = 1; i < 13; ++i) CHECK(c.has_all(i));
}

TEST_CASE("a distant parent does not delay nearby subscribers") {
    tests::topic_cluster c{19};
    c.net().set_default({25ms, 25ms});
    tests::node_index const distant = c.index_of(c.topics(0).subscribers("t/a").front());
    for (tests::node_index i = 0; i < 19; ++i) {
        c.net().set_link(i, distant, {125ms, 125ms});
        c.net().set_link(distant, i, {125ms, 125ms});
    }
    for (int i = 0; i < 100; ++i) {
        c.publish_now(1, 2'000);
        c.run_for(50ms);
    }
    c.run_for(100ms);
    for (tests::node_index i = 1; i < 19; ++i) CHECK(c.has_all(i, 0s));
}

TEST_CASE("pipelined batches stay in order through loss, reordering and a dead connection") {
    tests::topic_cluster c{2};
    c.net().set_default({.latency_min = 20ms, .latency_max = 60ms, .loss = 50'000});
    for (std::size_t i = 0; i < 600; ++i) {
        c.publish_now(1, i % 7 == 0 ? 5'000 : 50);
        c.run_for(5ms);
        if (i == 300) c.silence_streams(1);
    }
    CHECK(c.has_all(1));
}
