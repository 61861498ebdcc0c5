// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Leaving, draining and full disks never cost a partition its last copies.
#include <peerkit/data/maps/partition/handoff_source.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::node_index;
using tests::partitioned_cluster;

TEST_CASE("directories copied from stopped nodes restore every key") {
    partitioned_cluster c{4, {}, {.directory = "maps"}};
    c.set_seeds({0, 1});
    c.fill(0, 200, "v");
    std::vector<peerkit::sim::disk> backups;
    for (node_index i = 0; i < 4; ++i) {
        c.shut_down(i);
        backups.push_back(c.disk_of(i));
        c.restart(i);
        REQUIRE(c.copies_at_rest() == 400);
    }
    for (node_index i = 0; i < 4; ++i) c.power_off(i);
    for (node_index i = 0; i < 4; ++i) {
        c.disk_of(i) = backups[i];
        c.restart(i);
    }
    CHECK(c.count_of(0, 200, "v") == 200);
}

TEST_CASE("a drained node keeps its copy while the others are fewer than the replication factor") {
    partitioned_cluster c{2};
    c.fill(0, 200, "v");
    CHECK(c.run(1, c.map(1).hand_over(1min)));
    CHECK(c.map(1).status().keys == 200);
    c.spawn();
    CHECK(c.eventually([&] { return c.map(1).status().keys == 0; }));
    CHECK(c.map(2).status().keys == 200);
}

TEST_CASE("drains that are cancelled at any point lose no write, and every node gets its share back") {
    for (std::uint32_t copies = 1; copies <= 2; ++copies) {
        partitioned_cluster c{4, {.copies = copies, .confirmations = copies}, {.directory = "maps"}};
        node_index node = 0;
        for (auto pause = 1ms; pause < 10s; pause *= 3, node = (node + 1) % 4) {
            CAPTURE(copies);
            CAPTURE(pause.count());
            std::string const value = std::to_string(pause.count());
            c.fill(node, 200, value);
            REQUIRE(c.map(node).start_drain());
            c.run_for(pause);
            REQUIRE(c.map(node).cancel_drain());
            REQUIRE(c.count_of((node + 1) % 4, 200, value) == 200);
        }
        CHECK(c.copies_at_rest() == std::size_t{200} * copies);
        for (node_index i = 0; i < 4; ++i) CHECK(c.map(i).status().keys > 20);
    }
}

TEST_CASE("cancelling a drain fails the call that waits for it") {
    partitioned_cluster c{2, {.copies = 1}};
    c.fill(0, 200, "v");
    peerkit::result<void> outcome;
    c.map(1).hand_over(1min, [&](peerkit::result<void> const& handed_over) { outcome = handed_over; });
    c.run_for(1us);
    REQUIRE(c.map(1).cancel_drain());
    c.run_for(10s);
    REQUIRE_FALSE(outcome);
    CHECK(outcome.error() == data_error::not_handed_over);
}

TEST_CASE("leave waits for a slow handoff as long as it makes progress") {
    partitioned_cluster c{2, {.copies = 1}};
    c.fill(0, 600, std::string(10'000, 'v'));
    c.net().set_uplink(1, {1'000'000, 50'000});
    auto const start = c.elapsed();
    c.shut_down(1);
    CHECK(c.elapsed() - start > 15s);
    CHECK(c.map(0).status().keys == 600);
}

TEST_CASE("leave gives up on a handoff that cannot advance, and knows that it holds the only copy") {
    auto const first_is_small = [](node_index i) {
        return peerkit::data::map_options{.max_bytes = i == 0 ? 14'000U : 1'000'000U};
    };
    partitioned_cluster c{2, tests::everywhere(peerkit::data::partition_options{.copies = 1}), first_is_small};
    c.fill(0, 200, "v");
    CHECK(c.run(1, c.map(1).hand_over(20s)).error() == data_error::not_handed_over);
    CHECK(c.map(1).replication().sole_copies != 0);
    CHECK(c.has_trouble(0, data_error::map_full));
    c.leave(1);
    CHECK(c.eventually([&] { return !c.up(1); }, 12s));
}

TEST_CASE("a node whose disk is full passes its partitions on, and takes them back when it recovers") {
    partitioned_cluster c{4, {}, {.directory = "maps"}};
    c.fill(0, 200, "old");
    c.disk_of(3).fill();
    c.fill(0, 200, "new");
    CHECK(c.has_trouble(3, data_error::disk_behind));
    CHECK(c.copies_at_rest() == 400);
    CHECK(c.map(3).status().keys == 0);

    c.disk_of(3).capacity = peerkit::sim::disk::unlimited;
    c.run_for(15s);
    CHECK(c.map(3).status().keys > 50);
    CHECK(c.count_of(3, 200, "new") == 200);
}

TEST_CASE("the last healthy node hands off to one that stepped down for a full disk") {
    // The clients confirm the leaving node's announcement before the paused standby has reacted to it.
    auto const two_store = [](tests::node_index i) {
        return peerkit::data::partition_options{.copies = 1, .weight = i < 2 ? 1U : 0U};
    };
    partitioned_cluster c{8, two_store, tests::everywhere(peerkit::data::map_options{.directory = "maps"})};
    c.disk_of(0).fill();
    c.fill(1, 200, "v");
    REQUIRE(c.copies_at_rest() == 200);
    REQUIRE(c.map(0).status().keys == 0);
    c.pause(0);
    c.after(1500ms, [&] { c.resume(0); });
    c.after(2s, [&] { c.disk_of(0).capacity = peerkit::sim::disk::unlimited; });
    c.shut_down(1);
    CHECK(c.map(0).status().keys == 200);
}
