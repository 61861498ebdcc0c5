// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a partitioned map on a node's own thread.
#include <peerkit/net/thread_partitioned_map.hpp>

#include <doctest/doctest.h>

#include <optional>
#include <string>

#include "unit/net/threads.hpp"

using namespace net_test;
using peerkit::net::thread_partitioned_map;

TEST_CASE("one thread reads what another has set or erased in a partitioned map") {
    pair_of_threads s;
    auto of_a = thread_partitioned_map::open(s.a, "m", {.timeout = 1min}).value();
    auto of_b = thread_partitioned_map::open(s.b, "m", {.timeout = 1min}).value();
    REQUIRE(of_a.set("k", "v"));
    CHECK(of_b.get("k").value() == "v");
    REQUIRE(of_b.erase("k"));
    CHECK(of_a.get("k").value() == std::nullopt);
}

TEST_CASE("one thread lists and counts what another has written into a partitioned map") {
    pair_of_threads s;
    auto of_a = thread_partitioned_map::open(s.a, "m", {.timeout = 1min}).value();
    auto of_b = thread_partitioned_map::open(s.b, "m", {.timeout = 1min}).value();
    REQUIRE(of_a.set("k", "v", {.with_writer = true}));
    REQUIRE(of_a.add("k", 3));
    CHECK(of_b.list("").value() == peerkit::net::partitioned_map::values{{"k", "v"}});
    CHECK(of_b.count("k").value() == 3);
}

TEST_CASE("poll calls the watcher of a partitioned map") {
    pair_of_threads s;
    auto of_a = thread_partitioned_map::open(s.a, "m", {.timeout = 1min}).value();
    auto of_b = thread_partitioned_map::open(s.b, "m", {.timeout = 1min}).value();
    std::string told;
    auto const watcher = of_b.watch("", [&](auto const& change) { told = change.key + change.value.value(); }).value();
    REQUIRE(of_a.set("k", "=v"));
    CHECK(polled_until({&s.b}, [&] { return told == "k=v"; }));
}

TEST_CASE("a partitioned map with one copy takes a TTL as a duration") {
    node_thread host = start_thread(quick("a"));
    auto map = peerkit::net::thread_partitioned_map::open(host, "m", {.copies = 1}).value();
    REQUIRE(map.set("long", "v", 1h));
    REQUIRE(map.set("short", "v", 20ms));
    CHECK(becomes_true([&] { return !map.get("short").value(); }));
    CHECK(map.get("long").value() == "v");
}
