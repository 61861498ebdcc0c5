// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A full map reclaims expired values, and evicts live ones if it is asked to.
#include <peerkit/data/maps/replica/map_store.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::node_index;

TEST_CASE("an evicting replicated map accepts every write, keeps recent keys and converges") {
    tests::replicated_cluster c{3, {.max_bytes = 100'000, .evict_when_full = true}};
    REQUIRE(c.map(0).add("hits", 1));
    REQUIRE(c.map(0).set("online", "", {.with_writer = true}));
    for (node_index i = 0; i < 5'000; ++i) {
        REQUIRE(c.map(i % 3).set(std::to_string(100'000 + i), std::string(100, 'v')));
        REQUIRE(c.map(i % 3).status().bytes <= 100'000);
        if (i % 50 == 0) c.run_for(100ms);
    }
    CHECK(c.agree());
    CHECK(c.map(1).list("1049").size() > 90);
    CHECK(c.map(1).list("100").empty());
    CHECK(c.map(1).status().keys > 300);
    CHECK(c.map(1).count("hits") == 1);
    CHECK(c.map(1).get("online"));
}

TEST_CASE("an evicting partitioned map accepts every write and stays within its limit") {
    tests::partitioned_cluster c{3, {}, {.max_bytes = 100'000, .directory = "maps", .evict_when_full = true}};
    c.fill(0, 5'000, std::string(100, 'v'));
    c.spawn();
    c.run_for(30s);
    CHECK(c.all([&](node_index i) { return c.map(i).status().bytes <= 100'000 && c.ready(i); }));
    CHECK(c.count_of(3, 5'000, std::string(100, 'v')) > 300);
}

TEST_CASE("a value that can never fit evicts nothing") {
    tests::replicated_cluster const c{1, {.max_bytes = 1'000, .evict_when_full = true}};
    REQUIRE(c.map(0).set("small", "v"));
    CHECK(c.map(0).set("large", std::string(2'000, 'v')).error() == peerkit::data::data_error::map_full);
    CHECK(c.map(0).get("small") == "v");
}

TEST_CASE("a lone replica that has restarted reports expiries and reuses their memory") {
    tests::replicated_cluster c{1, {.max_bytes = 1'000, .directory = "maps"}};
    REQUIRE(c.map(0).set("first", std::string(800, 'v'), 30s));
    c.run_for(1s);
    c.power_off(0);
    c.restart(0);
    bool is_reported = false;
    auto const watcher =
        c.map(0).watch("", [&](peerkit::net::map_change const& change) { is_reported = !change.value; });
    c.run_for(35s);
    CHECK(is_reported);
    CHECK(c.map(0).set("second", std::string(800, 'v')));
}
