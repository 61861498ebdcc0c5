// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of change tracking on primaries.
#include <peerkit/data/maps/partition/watch_server.hpp>

#include <doctest/doctest.h>

#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::partitioned_cluster;

TEST_CASE("a change wakes an idle watcher") {
    partitioned_cluster c{4};
    c.apps[0].watch("1");
    c.run_for(1s);
    c.fill(1, 20, "v");
    CHECK(c.watches(0, 11, "v", 500ms));
}

TEST_CASE("a watcher sees keys disappear when they expire or their writer fails") {
    partitioned_cluster c{4};
    c.apps[0].watch("");
    c.fill(1, 30, "v", {.with_writer = true});
    c.fill(2, 10, "v", {.time_to_live = 3s});
    REQUIRE(c.watches(0, 30, "v"));
    CHECK(c.watches(0, 20, "v"));
    c.crash(1);
    CHECK(c.watches(0, 0, ""));
}

TEST_CASE("a watcher receives changes that span several pages") {
    partitioned_cluster c{3};
    c.apps[0].watch("");
    c.run_for(1s);
    c.net().set_stream_rate(5'000'000);
    std::string const value(20'000, 'v');
    c.fill(1, 200, value);
    CHECK(c.watches(0, 200, value, 3s));
}
