// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node that leaves reports the data that goes with it.
#include <peerkit/data/maps/replica/map_machine.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::node_index;

namespace {

/// Lets the machines leave at the given interval, and returns how many reported a loss.
std::size_t count_losses(peerkit::sim::cluster& c, std::vector<node_index> const& machines,
                         peerkit::duration gap = {}) {
    std::size_t finished = 0, losses = 0;
    for (node_index const machine : machines) {
        c[machine].on_notice([&](peerkit::discovery::notice const& logged) {
            if (logged.what == data_error::sole_copy_discarded) CHECK(logged.text.starts_with("the map test "));
        });
        c[machine].leave([&](peerkit::result<void> const& left) {
            ++finished;
            if (!left && left.error() == data_error::sole_copy_discarded) ++losses;
        });
        c.run_for(gap);
    }
    REQUIRE(c.run_until([&] { return finished == machines.size(); }, 1min));
    return losses;
}

} // namespace

TEST_CASE("leave fails on a node that is cut off with unreplicated writes") {
    for (peerkit::duration const outage : {0s, 20s}) {
        tests::replicated_cluster c{3};
        c.net().partition({{2}});
        c.run_for(outage);
        c.fill(2, 50);
        CHECK(count_losses(c, {2}) == 1);
    }
}

TEST_CASE("leave fails if a map was closed before its writes were replicated") {
    for (peerkit::duration const pause : {0s, 10s}) {
        tests::replicated_cluster c{2};
        c.fill(1, 50);
        if (pause != 0s) c.run_for(pause);
        c.map(1) = peerkit::net::replicated_map::open(c[1], "other").value();
        CHECK(count_losses(c, {1}) == (pause == 0s ? 1 : 0));
    }
}

TEST_CASE("only the last node of an in-memory map reports a loss") {
    tests::replicated_cluster replicated{2};
    replicated.fill(0, 50);
    CHECK(count_losses(replicated, {0}) == 0);
    CHECK(count_losses(replicated, {1}) == 1);
    tests::partitioned_cluster partitioned{2};
    partitioned.fill(0, 50, "v");
    CHECK(count_losses(partitioned, {0}) == 0);
    CHECK(count_losses(partitioned, {1}) == 1);
}

TEST_CASE("replicas that leave together do not all rely on each other") {
    for (peerkit::duration const gap : {0ms, 1ms, 5ms, 20ms, 300ms}) {
        CAPTURE(gap.count());
        tests::replicated_cluster replicated{3};
        replicated.fill(0, 50);
        replicated.run_for(10s);
        CHECK(count_losses(replicated, {0, 1, 2}, gap) != 0);
        tests::partitioned_cluster partitioned{3};
        partitioned.fill(0, 50, "v");
        CHECK(count_losses(partitioned, {0, 1, 2}, gap) != 0);
    }
}

TEST_CASE("files and ephemeral keys are no loss") {
    tests::replicated_cluster stored{2, {.directory = "maps"}}, in_memory{1};
    stored.fill(0, 50);
    CHECK(count_losses(stored, {0, 1}) == 0);
    REQUIRE(in_memory.map(0).set("online", "", {.with_writer = true}));
    CHECK(count_losses(in_memory, {0}) == 0);
}
