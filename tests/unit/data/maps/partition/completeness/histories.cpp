// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of maps that were created twice, or whose nodes return only in part.
#include <peerkit/data/maps/partition/completeness.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::node_index;

namespace {

constexpr std::size_t keys = 100;

peerkit::data::map_options on_disk() { return {.directory = "maps"}; }

void stop_all(tests::partitioned_cluster& c) {
    for (node_index i = 0; i < c.size(); ++i) c.power_off(i);
    c.run_for(1s);
}

} // namespace

TEST_CASE("blank nodes that created the map again do not hide an outage") {
    for (node_index const blanks : {1U, 2U}) {
        CAPTURE(blanks);
        tests::partitioned_cluster c{4, {.wait_for_return = 10min, .timeout = 2s}, on_disk()};
        c.fill(0, keys, "v");
        c.power_off(0);
        c.power_off(1);
        c.run_for(20s);
        c.set_seeds({4});
        c.spawn_many(blanks);
        c.run_for(10s);
        REQUIRE(c.count_of(4, keys, std::nullopt) == keys);
        REQUIRE(c[4].contact(c.endpoint_of(2)));
        for (int i = 0; i < 5; ++i) CHECK(c.count_of(2, keys, std::nullopt) == 0);
        REQUIRE(c.map(2).status().holders == 2 + blanks);
        CHECK(c.count_of(4, keys, std::nullopt) == 0);
        c.restart(0);
        c.restart(1);
        c.run_for(30s);
        CHECK(c.count_of(4, keys, "v") == keys);
        CHECK(c.total(&peerkit::data::replication_status::lost) == 0);
    }
}

TEST_CASE("two maps that were created apart merge without a loss") {
    for (node_index const others : {1U, 2U}) {
        CAPTURE(others);
        tests::partitioned_cluster c{1, {.copies = 1}};
        c.fill(0, keys, "v");
        c.set_seeds({1});
        c.spawn_many(others);
        c.run_for(10s);
        REQUIRE(c.run(1, c.map(1).set("other", "w")));
        REQUIRE(c[1].contact(c.endpoint_of(0)));
        CHECK(c.copies_at_rest() == keys + 1);
        CHECK(c.count_of(1, keys, "v") == keys);
    }
}

TEST_CASE("after a full shutdown, two of three nodes that each had every key serve them") {
    tests::partitioned_cluster c{3, {.copies = 3, .wait_for_return = 10min, .timeout = 2s}, on_disk()};
    c.fill(0, keys, "v");
    stop_all(c);
    c.restart(0);
    c.run_for(10s);
    CHECK(c.count_of(0, keys, "v") == 0);
    c.restart(1);
    c.run_for(10s);
    CHECK(c.count_of(0, keys, "v") == keys);
}

TEST_CASE("a rollout does not forget a loss") {
    for (peerkit::data::map_options const& options : std::vector{on_disk(), peerkit::data::map_options{}}) {
        CAPTURE(options.directory);
        tests::partitioned_cluster c{4, {.wait_for_return = 1s, .fail_on_loss = false}, options};
        c.fill(0, keys, "v");
        c.power_off(2);
        c.power_off(3);
        c.run_for(30s);
        c.set_seeds({0, 1});
        for (node_index const i : {0U, 1U}) {
            c.shut_down(i);
            c.restart(i);
            c.run_for(15s);
            CHECK(c.has_trouble(i, data_error::partitions_lost));
        }
        c.run_for(15min);
        CHECK(c.all([&](node_index i) { return !c.has_trouble(i, data_error::partitions_lost); }));
    }
}

TEST_CASE("a loss is no longer a problem once its replicas are back") {
    tests::partitioned_cluster c{3, {.fail_on_loss = false}};
    c.fill(0, keys, "v");
    c.net().partition({{2}});
    REQUIRE(c.eventually([&] { return c.has_trouble(2, data_error::partitions_lost); }));
    c.net().heal();
    CHECK(c.eventually([&] { return !c.has_trouble(2, data_error::partitions_lost); }));
}
