// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of topics on a node's own thread.
#include <peerkit/net/thread_pubsub.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <numeric>
#include <string>
#include <thread>
#include <vector>

#include "unit/net/threads.hpp"

using namespace net_test;
using peerkit::net::thread_pubsub;

TEST_CASE("poll gets all messages of a thread that publishes faster, in their order") {
    pair_of_threads s;
    auto of_a = thread_pubsub::open(s.a, {.queue_bytes = std::size_t{128} << 10U, .stall_timeout = 1h}).value();
    auto of_b = thread_pubsub::open(s.b).value();
    std::vector<int> got, expected(1'280);
    std::iota(expected.begin(), expected.end(), 0);
    auto const subscribed =
        of_b.subscribe("t", [&](auto const& m) { got.push_back(std::stoi(std::string{m.text()})); }).value();
    REQUIRE(becomes_true([&] { return !of_a.subscribers("t").empty(); }));
    std::thread publishing{[&] {
        for (int const i : expected) CHECK(of_a.publish("t", std::to_string(i) + std::string(1'000, ' '), 1min));
    }};
    CHECK(polled_until({&s.b}, [&] { return got.size() == expected.size(); }));
    publishing.join();
    CHECK(got == expected);
}

TEST_CASE("poll calls no handler of a subscription that has ended") {
    node_thread own = start_thread(quick("own"));
    auto topics = thread_pubsub::open(own).value();
    int calls = 0;
    auto subscribed = topics.subscribe("t", [&](auto const&) { ++calls; }).value();
    REQUIRE(topics.publish_now("t", ""));
    REQUIRE(becomes_true([&] { return topics.counters().received == 1; }));
    subscribed.reset();
    own.poll();
    CHECK(calls == 0);
}
