// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Readiness paces rollouts, and the problems of a map reach its node.
#include <peerkit/data/maps/partition/replication_monitor.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::node_index;
using tests::partitioned_cluster;

TEST_CASE("a rollout that kills each node once its predecessor is ready loses nothing, at 100 ms RTT") {
    for (std::size_t const nodes : {2U, 4U}) {
        partitioned_cluster c{nodes};
        c.set_seeds({0, 1});
        c.fill(0, 1'000, "v");
        c.net().set_profile(peerkit::sim::link_profile::intercontinental);
        for (node_index i = 0; i < nodes; ++i) {
            c.crash(i);
            c.restart(i, peerkit::sim::memory::lost);
            REQUIRE(c.eventually([&] { return c.ready(i); }));
        }
        CHECK(c.count_of(0, 1'000, "v") == 1'000);
    }
}

TEST_CASE("a replicated map keeps its node from being ready until it has synced") {
    tests::replicated_cluster c{2};
    c.fill(0, 20'000);
    c.net().set_profile(peerkit::sim::link_profile::intercontinental);
    node_index const joiner = c.spawn();
    REQUIRE(c.eventually([&] { return c.ready(joiner); }));
    CHECK(c.map(joiner).status().keys == 20'000);
}

TEST_CASE("a node stays ready when another one crashes") {
    partitioned_cluster c{3, {}, {.directory = "maps"}};
    c.fill(0, 200, "v");
    c.power_off(2);
    CHECK_FALSE(c.eventually([&] { return !c.ready(0); }, 30s));
    CHECK_FALSE(c.map(0).replication().is_synced);
    CHECK(c.map(0).overview().stop_risk == "some partitions are not fully replicated");
}

TEST_CASE("too few nodes are a trouble until enough have joined") {
    partitioned_cluster c{1, {.copies = 3}};
    CHECK(c.has_trouble(0, data_error::too_few_owners));
    c.spawn();
    c.run_for(5s);
    CHECK(c.has_trouble(0, data_error::under_replicated));
    c.spawn();
    c.run_for(5s);
    CHECK(c[0].troubles().empty());
}

TEST_CASE("the count of under-replicated partitions is described as this node's") {
    partitioned_cluster c{2, {.copies = 3}};
    c.run_for(5s);
    CHECK(std::ranges::any_of(c[0].troubles(), [](auto const& problem) {
        return problem.message().ends_with(" partitions on this node with fewer than 3 replicas; start more nodes");
    }));
}

TEST_CASE("a map's problem refers to another node by name and id") {
    partitioned_cluster const c{
        3, [](node_index i) { return peerkit::data::partition_options{.copies = i == 0 ? 3U : 2U}; }};
    std::string const other = " on node " + c[0].self().name + " (" + to_string(c[0].id().short_id()) + ");";
    CHECK(std::ranges::any_of(c[1].troubles(),
                              [&](auto const& problem) { return problem.message().find(other) != std::string::npos; }));
}

TEST_CASE("different replication factors are a trouble on both sides") {
    partitioned_cluster const c{
        3, [](node_index i) { return peerkit::data::partition_options{.copies = i == 0 ? 3U : 2U}; }};
    CHECK(c.all([&](node_index i) { return c.has_trouble(i, data_error::options_differ); }));
}

TEST_CASE("a name that is used for both kinds of map is a trouble, unless one node opens both") {
    partitioned_cluster c{2};
    auto const other = peerkit::net::replicated_map::open(c[1], "test");
    c.run_for(5s);
    CHECK_FALSE(c.has_trouble(0, data_error::options_differ));
    { auto const closed = std::move(c.apps[1].map); }
    c.run_for(5s);
    CHECK(c.all([&](node_index i) { return c.has_trouble(i, data_error::options_differ); }));
}

TEST_CASE("a full map is a trouble until it has room again") {
    tests::replicated_cluster const c{1, {.max_bytes = 1'000}};
    REQUIRE(c.map(0).set("a", std::string(800, 'v')));
    REQUIRE_FALSE(c.map(0).set("b", std::string(800, 'v')));
    CHECK(c.has_trouble(0, data_error::map_full));
    REQUIRE(c.map(0).erase("a"));
    CHECK(c[0].troubles().empty());
}

TEST_CASE("a rollout that kills each node once it is safe to stop loses nothing") {
    partitioned_cluster c{3};
    c.set_seeds({0, 1});
    c.fill(0, 1'000, "v");
    c.net().set_profile(peerkit::sim::link_profile::intercontinental);
    for (node_index i = 0; i < 3; ++i) {
        REQUIRE(c.eventually([&] { return c.map(i).overview().stop_risk.empty(); }));
        c.crash(i);
        c.restart(i, peerkit::sim::memory::lost);
        REQUIRE(c.eventually([&] { return !c.map((i + 1) % 3).overview().stop_risk.empty(); }));
        REQUIRE(c.eventually([&] { return c[i].ready(); })); // as the manual requires after a crash
    }
    CHECK(c.count_of(0, 1'000, "v") == 1'000);
}

TEST_CASE("a node is not safe to stop if it has the only copy, or is needed for the write quorum") {
    partitioned_cluster single_copy{3, {.copies = 1}}, pair{2};
    CHECK(single_copy.eventually([&] { return single_copy.map(0).overview().stop_risk.ends_with("drain it first"); }));
    CHECK(pair.eventually([&] { return pair.map(0).overview().stop_risk.ends_with("write quorum"); }));
}

TEST_CASE("the only replica of a map is safe to stop once another has all its keys") {
    tests::replicated_cluster c{1};
    c.fill(0, 20'000);
    c.net().set_profile(peerkit::sim::link_profile::intercontinental);
    node_index const joiner = c.spawn();
    REQUIRE(c.eventually([&] { return c.map(0).overview().stop_risk.empty(); }));
    CHECK(c.map(joiner).status().keys == 20'000);
    c.crash(joiner);
    CHECK(c.eventually([&] { return !c.map(0).overview().stop_risk.empty(); }));
}
