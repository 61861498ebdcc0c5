// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of partition handoff.
#include <peerkit/data/maps/partition/handoff.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string_view>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::partitioned_cluster;

TEST_CASE("rebalancing gives a new node its share and keeps the replication factor") {
    partitioned_cluster c{3};
    c.fill(0, 2'000, "v");
    c.spawn();
    CHECK(c.copies_at_rest() == 4'000);
    CHECK(c.map(3).status().keys > 800);
}

TEST_CASE("a failed node's keys are re-replicated only after wait_for_return if it has a directory") {
    partitioned_cluster c{4, {}, {.directory = "maps"}};
    c.fill(0, 2'000, "v");
    c.power_off(3);
    std::size_t const left = c.copies();
    c.run_for(50s);
    CHECK(c.copies() == left);
    CHECK(c.copies_at_rest() == 4'000);
}

TEST_CASE("hand_over moves the only replicas off a node") {
    partitioned_cluster c{3, {.copies = 1, .confirmations = 1}};
    c.fill(0, 2'000, "v");
    CHECK(c.run(2, c.map(2).hand_over(1min)));
    c.power_off(2);
    CHECK(c.count_of(0, 2'000, "v") == 2'000);
}

TEST_CASE("a node keeps the partitions that their new owner has no room for") {
    auto const only_first_has_room = [](tests::node_index i) {
        return peerkit::data::map_options{.max_bytes = i == 0 ? 1'000'000U : 1U};
    };
    partitioned_cluster c{1, tests::everywhere(peerkit::data::partition_options{.copies = 1}), only_first_has_room};
    c.fill(0, 200, "");
    c.run_for(1s);
    c.spawn();
    c.run_for(1min);
    CHECK(c.map(0).status().keys == 200);
}

TEST_CASE("a week-old disk resurrects neither erased keys nor old values") {
    partitioned_cluster c{4, {}, {.directory = "maps", .keep_erasures = 30s}};
    c.fill(0, 300, "old");
    c.power_off(3);
    c.run_for(2min);
    c.fill(0, 300, "new");
    c.erase(0, 100);
    for (tests::node_index i = 0; i < 4; ++i) c.set_wall_clock_offset(i, 168h);
    auto const has_record = [&](tests::node_index i, std::string_view key) {
        auto const* const partition = c.state_machine(i).store().find(peerkit::data::detail::partition_of(key));
        return partition != nullptr && partition->find({key}).has_value();
    };
    auto const has_collected_tombstones = [&](tests::node_index i) {
        return !has_record(i, "0") && !has_record(i, "99");
    };
    REQUIRE(c.eventually([&] { return c.all(has_collected_tombstones); }, 5min));

    c.restart(3);
    REQUIRE(c.map(3).status().keys != 0);
    CHECK(c.copies_at_rest() == 400);
    CHECK(c.count_of(3, 300, "new") == 200);
}

TEST_CASE("a node that has missed the gossip about a participant learns of it within seconds") {
    partitioned_cluster c{4};
    c.run_for(2min); // until anti-entropy has slowed down
    for (int attempt = 0; attempt < 3; ++attempt) {
        c.spawn();
        c.run_for(700ms);
        c.net().set_ingress_loss(1, 1'000'000);
        c.run_for(1200ms);
        c.net().set_ingress_loss(1, 0);
        CHECK(c.eventually([&] { return c.map(1).status().holders == c.size(); }, 3s));
        c.run_for(2min);
    }
}

TEST_CASE("a file from before many restarts brings no erased key back, and loses no other") {
    using peerkit::data::detail::replica;
    using peerkit::data::detail::version_vector;
    constexpr std::size_t keys = 60;
    tests::partitioned_cluster c{3, {.wait_for_return = 1s}, {.directory = "maps", .keep_erasures = 10s}};
    c.fill(0, keys, "v");
    c.power_off(2);
    c.run_for(20s);
    c.erase(0, keys / 2);
    c.run_for(30s);
    // Stands in for the restarts: each partition meets more writers than it remembers.
    for (tests::node_index const survivor : {0U, 1U}) {
        auto& store = c.state_machine(survivor).store();
        std::uint64_t const first = version_vector::first_writer_at(store.clock().now() + 3'600'000'000);
        for (std::size_t i = 0; i < keys; ++i) {
            replica& local = *store.find(peerkit::data::detail::partition_of(std::to_string(i)));
            for (std::uint64_t writer = 0; writer < 40; ++writer) local.raise_version(first + writer, 1);
        }
    }
    c.restart(2);
    for (int i = 0; i < 200; ++i) REQUIRE(c.count_of(2, keys / 2, "v") == 0);
    CHECK(c.copies_at_rest() == keys);
    CHECK(c.count_of(0, keys, "v") == keys / 2);
}
