// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a replicated map on a node's own thread.
#include <peerkit/net/thread_replicated_map.hpp>

#include <doctest/doctest.h>

#include <string>
#include <thread>
#include <vector>

#include "unit/net/threads.hpp"

using namespace net_test;
using peerkit::net::thread_replicated_map;

TEST_CASE("poll reports the latest value of a key of a replicated map") {
    pair_of_threads s;
    auto of_a = thread_replicated_map::open(s.a, "m").value(), of_b = thread_replicated_map::open(s.b, "m").value();
    REQUIRE(of_b.wait_ready(1min));
    std::vector<std::string> seen;
    auto const watching =
        of_b.watch("", [&](auto const& change) { seen.push_back(change.key + change.value.value()); });
    for (char const* value : {"=1", "=2"}) {
        REQUIRE(of_a.set("key", value));
        REQUIRE(of_a.confirm(1, 1min));
    }
    REQUIRE(of_b.get("key") == "=2");
    CHECK(seen.empty());
    s.b.poll();
    CHECK(seen == std::vector<std::string>{"key=2"});
}

TEST_CASE("threads that add to one counter lose nothing") {
    node_thread own = start_thread(quick("own"));
    auto map = thread_replicated_map::open(own, "m").value();
    auto const add = [&] {
        for (int i = 0; i < 200; ++i) CHECK(map.add("hits", 1));
    };
    std::thread other{add};
    add();
    other.join();
    CHECK(map.count("hits") == 400);
}

TEST_CASE("a replicated map takes a TTL as a duration") {
    node_thread host = start_thread(quick("a"));
    auto map = peerkit::net::thread_replicated_map::open(host, "m").value();
    REQUIRE(map.set("long", "v", 1h));
    REQUIRE(map.set("short", "v", 20ms));
    CHECK(becomes_true([&] { return !map.get("short"); }));
    CHECK(map.get("long") == "v");
}
