// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of when a replica of a replicated map is safe to stop.
#include <peerkit/data/maps/replica/successor_watch.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::node_index;

TEST_CASE("a replica stops being safe to stop when its successor falls behind") {
    tests::replicated_cluster c{
        2, [](node_index i) { return peerkit::data::map_options{.max_bytes = i == 0 ? 1'000'000U : 10'000U}; }};
    c.fill(0, 10);
    REQUIRE(c.eventually([&] { return c.map(0).overview().stop_risk.empty(); }));
    c.fill(0, 200);
    c.run_for(10s);
    CHECK(c.map(0).overview().has_sole_copy);
    CHECK(c.map(0).overview().stop_risk.ends_with("of 200 records"));
}

TEST_CASE("a draining replica is no successor until its drain is cancelled") {
    tests::replicated_cluster c{2};
    c.fill(0, 10);
    REQUIRE(c.map(1).start_drain());
    c.run_for(10s);
    CHECK(c.map(0).overview().has_sole_copy);
    REQUIRE(c.map(1).cancel_drain());
    CHECK(c.eventually([&] { return c.map(0).overview().stop_risk.empty(); }));
}

TEST_CASE("a replica whose disk is full is no successor until it has stored everything") {
    tests::replicated_cluster c{2, {.directory = "maps"}};
    c.disk_of(1).fill();
    c.fill(0, 10);
    REQUIRE(c.map(0).start_drain());
    c.run_for(10s);
    CHECK(c.map(1).status().keys == 10);
    CHECK(c.map(0).overview().has_sole_copy);
    c.disk_of(1).capacity = peerkit::sim::disk::unlimited;
    CHECK(c.eventually([&] { return c.map(0).overview().stop_risk.empty(); }));
    CHECK_FALSE(c.map(1).status().disk);
}

TEST_CASE("a replica stays safe to stop under a steady write load") {
    tests::replicated_cluster c{3};
    c.net().set_profile(peerkit::sim::link_profile::intercontinental);
    for (std::size_t i = 0; i < 600; ++i) {
        REQUIRE(c.map(static_cast<node_index>(i % 3)).set(std::to_string(i), "v"));
        c.run_for(20ms);
        REQUIRE(c.map(0).overview().stop_risk.empty());
    }
}

TEST_CASE("the only replica of a counter is not safe to stop") {
    tests::replicated_cluster c{1};
    CHECK(c.map(0).overview().stop_risk.empty());
    REQUIRE(c.map(0).add("hits", 1));
    CHECK(c.map(0).overview().has_sole_copy);
    CHECK(c.map(0).overview().successors == 0);
}

TEST_CASE("leave waits for a successor to load what other nodes wrote") {
    tests::replicated_cluster c{2};
    for (int i = 0; i < 300; ++i) REQUIRE(c.map(1).set(std::to_string(i), std::string(2'000, 'v')));
    c.leave(1);
    REQUIRE(c.eventually([&] { return !c.up(1); }));
    c.net().set_uplink(0, {256'000, 30'000}); // the sync outlasts `leave_patience`
    c.spawn_many(1);
    REQUIRE(c.eventually([&] { return c.map(0).status().holders == 2; }));
    c.leave(0);
    REQUIRE(c.eventually([&] { return !c.up(0); }));
    CHECK(c.map(2).status().keys == 300);
}

TEST_CASE("a drain waits until its successor's disk has stored everything") {
    tests::replicated_cluster c{2, {.directory = "maps"}};
    c.disk_of(1).latency = 30s;
    c.fill(0, 10);
    REQUIRE(c.map(0).start_drain());
    c.run_for(20s);
    CHECK(c.map(1).status().keys == 10);
    CHECK(c.map(0).overview().has_sole_copy);
    c.disk_of(1).latency = 2ms;
    CHECK(c.eventually([&] { return c.map(0).overview().stop_risk.empty(); }));
}
