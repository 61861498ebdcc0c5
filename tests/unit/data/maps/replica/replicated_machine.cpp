// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of replicated maps in a simulated cluster.
#include <peerkit/data/maps/replica/replicated_machine.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::replicated_cluster;

TEST_CASE("a write is pushed to all replicas without waiting for anti-entropy") {
    replicated_cluster c{4};
    REQUIRE(c.map(1).set("k", "v"));
    c.run_for(20ms);
    CHECK(c.all([&](tests::node_index i) { return c.map(i).get("k") == "v"; }));
}

TEST_CASE("both sides of a network partition keep their writes, and the last writer wins") {
    replicated_cluster c{4};
    c.net().partition({{0, 1}});
    REQUIRE(c.map(0).set("left", "v"));
    REQUIRE(c.map(3).set("both", "earlier"));
    c.run_for(2min);
    REQUIRE(c.map(3).set("right", "v"));
    REQUIRE(c.map(0).set("both", "later"));
    c.run_for(2min);
    c.net().heal();
    CHECK(c.all_have({{"both", "later"}, {"left", "v"}, {"right", "v"}}));
}

TEST_CASE("a clock that is a year ahead blocks no write and expires no value") {
    replicated_cluster c{3};
    REQUIRE(c.map(0).set("session", "v", {.time_to_live = 1h}));
    c.run_for(20s);
    c.set_wall_clock_offset(2, 8'760h);
    REQUIRE(c.map(2).set("k", "from the future"));
    c.run_for(1s);
    REQUIRE(c.map(0).set("k", "now"));
    c.run_for(20s);
    CHECK(c.all_have({{"k", "now"}, {"session", "v"}}));
}

TEST_CASE("a value expires after its TTL, and watchers are notified") {
    replicated_cluster c{2};
    REQUIRE(c.map(0).set("k", "v", {.time_to_live = 5s}));
    c.run_for(4s);
    std::vector<std::string> changed;
    auto const watcher =
        c.map(1).watch("", [&](peerkit::net::map_change const& change) { changed.push_back(change.key); });
    REQUIRE(c.map(1).get("k"));
    c.run_for(1100ms);
    CHECK(changed == std::vector<std::string>{"k"});
    CHECK_FALSE(c.map(1).get("k"));
}

TEST_CASE("an ephemeral key disappears when its writer restarts") {
    replicated_cluster c{3};
    REQUIRE(c.map(2).set("present", "v", {.with_writer = true}));
    REQUIRE(c.all_have({{"present", "v"}}));
    c.crash(2);
    c.restart(2);
    CHECK(c.all_have({}));
}

TEST_CASE("a collected ephemeral key is restored when its writer reconnects") {
    replicated_cluster c{3, {.keep_erasures = 10s}};
    REQUIRE(c.map(2).set("present", "v", {.with_writer = true}));
    REQUIRE(c.confirm(2, 2));
    c.net().partition({{2}});
    c.run_for(2min);
    REQUIRE(c.map(0).status().bytes == 0);
    c.net().heal();
    CHECK(c.all_have({{"present", "v"}}));
}

TEST_CASE("a counter sums the additions from both sides of a network partition") {
    replicated_cluster c{3};
    c.net().partition({{2}});
    for (tests::node_index i = 0; i < 3; ++i) {
        for (std::int64_t const amount : {10, -3}) REQUIRE(c.map(i).add("hits", amount));
        REQUIRE(c.map(i).add("hits/other", 100));
    }
    c.run_for(1min);
    c.net().heal();
    REQUIRE(c.agree());
    CHECK(c.map(1).count("hits") == 21);
    CHECK(c.map(1).list("").empty());
}

TEST_CASE("a member outside the allow list can neither read nor write") {
    replicated_cluster const ids{3}; // the same seed gives the same identities
    peerkit::data::map_options const restricted{.holders = {ids.id_of(0), ids.id_of(1)}};
    replicated_cluster c{3, [&](tests::node_index i) { return i == 2 ? peerkit::data::map_options{} : restricted; }};
    for (tests::node_index i = 0; i < 3; ++i) REQUIRE(c.map(i).set(std::to_string(i), ""));
    c.run_for(30s);
    CHECK(c.map(0).list("") == tests::listing{{"0", ""}, {"1", ""}});
    CHECK(c.map(2).list("") == tests::listing{{"2", ""}});
}

TEST_CASE("the overview names a dead replica until it returns") {
    tests::replicated_cluster c{3};
    REQUIRE(c.eventually([&] { return c.map(0).overview().nodes.size() == 3; }));
    CHECK(c.map(0).overview().absent.empty());
    auto const replicas = c.map(0).overview().nodes;
    REQUIRE(c.crash(2));
    REQUIRE(c.eventually([&] { return c.map(0).overview().absent.size() == 1; }));
    auto const overview = c.map(0).overview();
    CHECK(std::ranges::count(replicas, overview.absent.front()) == 1);
    CHECK(std::ranges::count(overview.nodes, overview.absent.front()) == 0);
    REQUIRE(c.restart(2));
    CHECK(c.eventually([&] { return c.map(0).overview().absent.empty(); }));
}
