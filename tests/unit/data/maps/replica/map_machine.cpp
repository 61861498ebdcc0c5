// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of persistent maps.
#include <peerkit/data/maps/replica/map_machine.hpp>

#include <doctest/doctest.h>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;

namespace {

void restart_all(peerkit::sim::cluster& c) {
    for (tests::node_index i = 0; i < c.size(); ++i) c.power_off(i);
    for (tests::node_index i = 0; i < c.size(); ++i) c.restart(i);
}

} // namespace

TEST_CASE("a replicated map survives a full cluster restart") {
    tests::replicated_cluster c{3, peerkit::data::map_options{.directory = "maps"}};
    REQUIRE(c.map(0).set("k", "v"));
    REQUIRE(c.confirm(0, 0));
    restart_all(c);
    CHECK(c.all_have({{"k", "v"}}));
}

TEST_CASE("a partitioned map survives a full cluster restart") {
    tests::partitioned_cluster c{3, {}, peerkit::data::map_options{.directory = "maps"}};
    c.fill(0, 500, "v");
    restart_all(c);
    c.run_for(10s);
    CHECK(c.count_of(1, 500, "v") == 500);
}

TEST_CASE("restoring one replica from an old backup resurrects no deleted key") {
    tests::replicated_cluster c{2, {.directory = "maps", .keep_erasures = 10s}};
    REQUIRE(c.map(0).set("erased", "v"));
    REQUIRE(c.confirm(0, 1));
    peerkit::sim::disk const backup = c.disk_of(1);
    REQUIRE(c.map(1).erase("erased"));
    REQUIRE(c.map(1).set("later", "v"));
    c.run_for(1min);
    c.power_off(1);
    c.disk_of(1) = backup;
    c.restart(1);
    REQUIRE(c.map(1).get("erased") == "v");
    CHECK(c.all_have({{"later", "v"}}));
}
