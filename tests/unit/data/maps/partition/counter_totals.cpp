// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of counters in a partitioned map.
#include <peerkit/data/maps/partition/counter_totals.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::partitioned_cluster;

TEST_CASE("increments count exactly once while the primary fails and a node joins") {
    partitioned_cluster c{5};
    CHECK(c.add(0, 500, 1) == 500);
    tests::node_index const failing = c.index_of(c.map(0).owners("hits").at(0));
    tests::node_index const user = failing == 1 ? 2 : 1;
    c.crash(failing);
    c.spawn();
    CHECK(c.add(user, 500, 3) == 500);
    CHECK(c.hits(user).value() == 2'000);
}

TEST_CASE("the next write excludes a failed increment") {
    partitioned_cluster c{2};
    REQUIRE(c.add(0, 1, 1) == 1);
    c.pause(1);
    REQUIRE(c.add(0, 1, 10) == 0);
    c.resume(1);
    c.run_for(20s);
    REQUIRE(c.add(0, 1, 100) == 1);
    CHECK(c.hits(1).value() == 101);
}

TEST_CASE("a participant's total expires and restarts from zero") {
    partitioned_cluster c{3};
    REQUIRE(c.add(0, 1, 5, 3s) == 1);
    REQUIRE(c.add(1, 1, 10) == 1);
    c.run_for(4s);
    CHECK(c.hits(2).value() == 10);
    REQUIRE(c.add(0, 1, 1) == 1);
    CHECK(c.hits(2).value() == 11);
}

TEST_CASE("an increment queued behind a write keeps its own timeout") {
    partitioned_cluster c{2, {.weight = 0}};
    std::vector<peerkit::duration> latencies;
    // The public class gives every call the same timeout.
    for (auto const timeout : {5s, 1s, 8s}) {
        c.state_machine(0).add("hits", 1, {}, timeout, [&, start = c.elapsed()](auto const&) {
            latencies.emplace_back(std::chrono::round<std::chrono::seconds>(c.elapsed() - start));
        });
        if (timeout == 5s) c.run_for(2s); // its lookup has failed by then, and its write is in flight
    }
    c.run_for(10s);
    CHECK(latencies == std::vector<peerkit::duration>{1s, 5s, 8s});
}

TEST_CASE("an increment does not revive a total that has just expired") {
    partitioned_cluster c{3};
    for (int round = 0; round < 5; ++round) {
        REQUIRE(c.add(0, 1, 5, 50ms) == 1);
        // Otherwise the primary would expire its record first, and reject the stale total by itself.
        for (tests::node_index i = 0; i < 3; ++i) c.set_wall_clock_offset(i, -200ms * (round + 1));
        c.run_for(51ms);
        REQUIRE(c.add(0, 1, 1, 5s) == 1);
        CHECK(c.hits(1).value() == 1);
        c.run_for(6s);
    }
}
