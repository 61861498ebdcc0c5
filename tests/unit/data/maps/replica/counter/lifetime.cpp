// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counters keep their size across restarts, and can be erased.
#include <peerkit/data/maps/replica/counter.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::node_index;

TEST_CASE("a replicated counter does not grow when its writers restart") {
    peerkit::data::map_options options;
    SUBCASE("in memory") {}
    SUBCASE("with a directory") { options.directory = "maps"; }
    tests::replicated_cluster c{3, options};
    for (node_index i = 0; i < 3; ++i) REQUIRE(c.map(i).add("hits", 1));
    c.run_for(1s);
    std::size_t const size = c.map(0).status().bytes;
    for (node_index turn = 0; turn < 6; ++turn) {
        c.crash(1 + turn % 2);
        c.restart(1 + turn % 2);
        c.run_for(5s);
        REQUIRE(c.map(1 + turn % 2).add("hits", 10));
        c.run_for(1s);
    }
    CHECK(c.map(0).count("hits") == 63);
    CHECK(c.map(0).status().bytes == size);
}

TEST_CASE("a restarted node does not continue a replicated total that may be stale") {
    tests::replicated_cluster c{3};
    REQUIRE(c.map(1).add("hits", 1));
    c.run_for(1s);
    c.pause(0);
    c.net().set_ingress_loss(0, 1'000'000);
    REQUIRE(c.map(1).add("hits", 10));
    REQUIRE(c.confirm(1, 1));
    c.crash(1);
    c.pause(2);
    c.run_for(100ms);
    c.net().set_ingress_loss(0, 0);
    c.resume(0);
    c.restart(1);
    REQUIRE(c.eventually([&] { return c.map(1).status().is_ready; }));
    REQUIRE(c.map(1).count("hits") == 1);
    REQUIRE(c.map(1).add("hits", 100));
    c.resume(2);
    CHECK(c.eventually([&] { return c.all([&](node_index i) { return c.map(i).count("hits") == 111; }); }));
}

TEST_CASE("an erased replicated counter frees its memory and restarts from zero") {
    tests::replicated_cluster c{2, {.keep_erasures = 5s}};
    for (node_index const i : {0U, 1U}) REQUIRE(c.map(i).add("hits", 5));
    c.run_for(1s);
    REQUIRE(c.map(0).erase_counter("hits"));
    c.run_for(10s);
    CHECK(c.map(1).status().bytes == 0);
    REQUIRE(c.map(1).add("hits", 1));
    CHECK(c.map(1).count("hits") == 1);
}

TEST_CASE("a partitioned counter does not grow when its writer restarts") {
    tests::partitioned_cluster c{
        3, [](node_index i) { return peerkit::data::partition_options{.weight = i == 2 ? 0U : 1U}; }};
    REQUIRE(c.add(2, 3, 1) == 3);
    std::size_t const size = c.map(0).status().bytes;
    for (int turn = 0; turn < 4; ++turn) {
        c.crash(2);
        c.restart(2);
        REQUIRE(c.eventually([&] { return c.ready(2); }));
        REQUIRE(c.add(2, 2, 10) == 2);
    }
    CHECK(c.hits(0).value() == 83);
    CHECK(c.map(0).status().bytes == size);
}

TEST_CASE("the next increment does not revive an erased partitioned counter") {
    tests::partitioned_cluster c{3, {}, {.keep_erasures = 5s}};
    for (node_index const i : {0U, 1U, 2U}) REQUIRE(c.add(i, 2, 5) == 2);
    REQUIRE(c.run(0, c.map(0).erase_counter("hits")));
    CHECK(c.hits(1).value() == 0);
    SUBCASE("while it has tombstones") {}
    SUBCASE("after they are collected") {
        c.run_for(20s);
        CHECK(c.all([&](node_index i) { return c.map(i).status().bytes == 0; }));
    }
    for (node_index const i : {0U, 1U}) REQUIRE(c.add(i, 3, 1) == 3);
    CHECK(c.hits(2).value() == 6);
}

TEST_CASE("a client counts correctly with more counters than it has memory for") {
    auto const memory = [](node_index i) {
        return peerkit::data::map_options{.max_bytes = i == 0 ? 2'000U : 1'000'000U};
    };
    tests::partitioned_cluster c{3, tests::partitioned_cluster::first_is_client, memory};
    for (int i = 0; i < 150; ++i) REQUIRE(c.run(0, c.map(0).add(std::to_string(i % 50), 1)));
    for (int i = 0; i < 50; ++i) CHECK(c.run(1, c.map(1).count(std::to_string(i))) == 3);
    CHECK(c.map(1).status().bytes < 50 * 120);
}
