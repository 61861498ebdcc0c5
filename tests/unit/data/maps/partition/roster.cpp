// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stored rosters let a cluster stop and start in any order, and tell it whom to wait for.
#include <peerkit/data/maps/partition/roster.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using peerkit::data::replication_status;
using tests::node_index;
using tests::partitioned_cluster;

namespace {

struct stored_cluster : partitioned_cluster {
    explicit stored_cluster(std::size_t nodes, peerkit::data::partition_options const& options = {})
        : partitioned_cluster{nodes, options, {.directory = "maps"}} {
        fill(0, 200, "v");
    }
};

} // namespace

TEST_CASE("no read finds a key missing while a stopped cluster starts in any order") {
    std::array<node_index, 3> order{0, 1, 2};
    for (bool has_next = true; has_next; has_next = std::ranges::next_permutation(order).found) {
        for (bool const is_graceful : {false, true}) {
            stored_cluster c{3, {.timeout = 500ms}};
            c.set_seeds({0, 1, 2});
            for (node_index i = 0; i < 3; ++i) is_graceful ? c.shut_down(i) : static_cast<void>(c.power_off(i));
            for (node_index const i : order) {
                c.restart(i);
                REQUIRE(c.eventually([&] { return c.ready(i); }, 10s)); // or an ordered cold start would deadlock
                CHECK(c.count_of(i, 200, std::nullopt) == 0);
            }
            c.run_for(2s);
            CHECK(c.count_of(order[0], 200, "v") == 200);
            CHECK(c.total(&replication_status::lost) == 0);
        }
    }
}

TEST_CASE("a stale node that starts first waits for the one that continued without it") {
    stored_cluster c{2};
    c.set_seeds({0, 1});
    c.power_off(1);
    c.spawn();
    c.run_for(10s);
    c.fill(0, 200, "new");
    c.power_off(0);
    c.power_off(2);

    c.restart(1);
    CHECK(c.count_of(1, 200, "v") == 0);
    CHECK(c.map(1).replication().absent == std::vector{c.id_of(0)});
    c.restart(0);
    c.restart(2);
    CHECK(c.count_of(1, 200, "new") == 200);
}

TEST_CASE("a cluster that restarts without one node continues after wait_for_return, with every key") {
    stored_cluster c{4};
    for (node_index i = 0; i < 4; ++i) c.power_off(i);
    for (node_index i = 0; i < 3; ++i) c.restart(i);
    c.run_for(40s);
    CHECK(c.total(&replication_status::unavailable) == 1'024);
    c.run_for(30s);
    CHECK(c.count_of(0, 200, "v") == 200);
    CHECK(c.total(&replication_status::lost) == 0);
}

TEST_CASE("forget re-replicates an absent node's keys at once, and refuses a live node") {
    stored_cluster c{4};
    c.power_off(3);
    c.run_for(10s);
    CHECK(c.has_trouble(0, data_error::under_replicated));
    CHECK(c.run(0, c.map(0).forget(c.id_of(1))).error() == data_error::replica_is_present);
    REQUIRE(c.copies() < 400);

    REQUIRE(c.run(0, c.map(0).forget(c.id_of(3))));
    c.run_for(3s);
    CHECK(c.copies() == 400);
    CHECK(c.all([&](node_index i) { return c.map(i).replication().absent.empty() && c.map(i).troubles().empty(); }));
}

TEST_CASE("files that return under a new identity end the wait") {
    stored_cluster c{4};
    c.power_off(3);
    c.run_for(10s);
    node_index const successor = c.spawn();
    c.power_off(successor);
    c.disk_of(successor) = c.disk_of(3);
    c.disk_of(successor).files.erase("node.key");
    c.restart(successor);
    CHECK(c.eventually([&] { return c.all([&](node_index i) { return c.map(i).replication().is_synced; }); }, 10s));
    CHECK(c.count_of(0, 200, "v") == 200);
}

TEST_CASE("re-replication does not wait for a node whose address a new one has taken") {
    stored_cluster c{4};
    c.replace(3);
    c.run_for(15s);
    CHECK(c.copies() == 400);
}

TEST_CASE("prepare_restart stops a node without moving its keys") {
    stored_cluster c{4};
    std::size_t const elsewhere = c.copies() - c.map(3).status().keys;
    REQUIRE(c.map(3).prepare_restart());
    c.shut_down(3);
    c.run_for(30s);
    CHECK(c.copies() == elsewhere);
    c.fill(0, 100, "new");
    c.restart(3);
    CHECK(c.copies_at_rest() == 400);
    CHECK(c.count_of(3, 200, "new") == 100);
}

TEST_CASE("prepare_restart needs a directory") {
    partitioned_cluster const c{1};
    CHECK(c.map(0).prepare_restart().error() == data_error::bad_option);
}

TEST_CASE("nobody waits for a crashed node that has no directory") {
    partitioned_cluster c{4};
    c.fill(0, 200, "v");
    for (node_index const i : {3U, 2U}) {
        c.power_off(i);
        c.run_for(10s);
        CHECK(c.copies() == 400);
    }
}
