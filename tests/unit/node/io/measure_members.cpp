// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of measuring members' round-trip times.
#include <peerkit/node/io/measure_members.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

using namespace net_test;

TEST_CASE("after measuring, a node knows the round trip time of every member") {
    three_nodes s;
    node d = make(s.loop.get_executor(), quick("d", {s.a.local()}));
    REQUIRE(d.start());
    REQUIRE(eventually(s.loop, [&] { return d.alive_count() == 4; }));
    CHECK(*result_of(s.loop, d.measure({}, 20s)) == 0);
    for (auto const& member : d.nearest(3)) CHECK(member.round_trip);
}

TEST_CASE("on timeout, measure returns the number of members that have not replied") {
    asio::io_context loop, paused;
    auto const tolerant = [](std::string name, std::vector<ip_endpoint> seeds) {
        node_config config = quick(std::move(name), std::move(seeds));
        config.tunables = peerkit::gossip::wan();
        return config;
    };
    node a = make(loop.get_executor(), tolerant("a", {}));
    node silent = make(paused.get_executor(), tolerant("silent", {a.local()}));
    node b = make(loop.get_executor(), tolerant("b", {a.local()}));
    CHECK(result_of(loop, b.measure({}, 1s)).error() == peerkit::net::net_error::not_started);
    REQUIRE(a.start());
    REQUIRE(silent.start());
    REQUIRE(eventually(loop, [&] {
        paused.poll();
        return a.alive_count() == 2;
    }));
    REQUIRE(b.start());
    REQUIRE(eventually(loop, [&] { return b.alive_count() == 3; }));
    CHECK(*result_of(loop, b.measure({.name = "silent"}, 50ms)) == 1);
}
