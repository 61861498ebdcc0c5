// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Absent replicas make a partition unavailable or lost, never silently empty.
#include <peerkit/data/maps/partition/completeness.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include <support/data_clusters.hpp>
#include <support/lone_host.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using peerkit::data::replication_status;
using tests::node_index;
using tests::partitioned_cluster;

namespace {

peerkit::data::map_options on_disk() { return {.directory = "maps"}; }

/// Returns one of the keys "0", "1" and so on that only the last two nodes own.
std::string key_of_last_two(partitioned_cluster const& c) {
    for (std::size_t i = 0;; ++i) {
        auto const owners = c.map(0).owners(std::to_string(i));
        if (c.index_of(owners[0]) >= c.size() - 2 && c.index_of(owners[1]) >= c.size() - 2) return std::to_string(i);
    }
}

} // namespace

TEST_CASE("a replica that was suspected cannot vouch for its partition while a write quorum is absent") {
    namespace detail = peerkit::data::detail;
    tests::lone_host host;
    detail::group const members{host, {}};
    detail::map_store store{host, {}, detail::partition_count};
    detail::roster known{members, store, 1min};
    detail::placement const layout{members, known};
    detail::completeness replicas{members, store, known, layout};
    detail::msg::node_report const waiting{.has_history = true, .is_waiting = true, .absent = 1};

    replicas.on_complete(0);
    CHECK(replicas.judge(replicas.of(0), waiting) == detail::completeness::verdict::available);
    replicas.on_refuted();
    CHECK(replicas.judge(replicas.of(0), waiting) == detail::completeness::verdict::unavailable);
    CHECK(replicas.judge(replicas.of(0), {.has_history = true}) == detail::completeness::verdict::available);
}

TEST_CASE("a new map reports no loss, however its nodes start") {
    for (auto const spread : {0ms, 300ms, 3'000ms}) {
        partitioned_cluster c{1};
        c.power_off(0);
        c.restart(0);
        c.spawn_many(5, spread);
        c.run_for(15s);
        CHECK(c.total(&replication_status::lost) == 0);
        CHECK(c.all([&](node_index i) { return c.map(i).replication().is_synced && c[i].troubles().empty(); }));
    }
}

TEST_CASE("keys whose replicas are all down are unavailable until one returns") {
    partitioned_cluster c{4, {}, on_disk()};
    c.fill(0, 200, "v");
    std::string const key = key_of_last_two(c);
    c.power_off(2);
    c.power_off(3);
    c.run_for(10s);

    CHECK(c.run(0, c.map(0).get(key)).error() == data_error::unavailable);
    CHECK(c.list(0, "").error() == data_error::unavailable);
    CHECK(c.count_of(0, 200, std::nullopt) == 0);
    CHECK(c.has_trouble(0, data_error::unavailable));
    CHECK(c.total(&replication_status::unavailable) > 100);

    c.restart(3);
    CHECK(c.count_of(0, 200, "v") == 200);
    CHECK(c.total(&replication_status::lost) == 0);
}

TEST_CASE("a write to an unavailable partition wins when its replicas return, unless the map fails on loss") {
    partitioned_cluster c{4, {.fail_on_loss = false}, on_disk()};
    c.fill(0, 200, "old");
    c.power_off(2);
    c.power_off(3);
    c.run_for(10s);
    c.fill(0, 200, "new");
    c.restart(2);
    c.restart(3);
    CHECK(c.copies_at_rest() == 400);
    CHECK(c.count_of(2, 200, "new") == 200);
}

TEST_CASE("losing both replicas is reported once per partition, and a map that evicts continues") {
    partitioned_cluster c{4, {}, {.evict_when_full = true}};
    c.fill(0, 200, "v");
    std::string const key = key_of_last_two(c);
    std::size_t logged = 0;
    for (node_index const i : {0U, 1U}) {
        c[i].on_notice([&](peerkit::discovery::notice const& notice) {
            if (notice.what == data_error::partitions_lost && notice.text.starts_with("the map test "))
                logged += notice.what.position();
        });
    }
    c.power_off(2);
    c.power_off(3);
    c.run_for(15s);

    CHECK(c.run(0, c.map(0).get(key)).value() == std::nullopt);
    CHECK(logged == c.total(&replication_status::lost));
    CHECK(logged > 1'024 / 6 - 50);
    CHECK(logged < 1'024 / 6 + 50);
    CHECK(c.has_trouble(0, data_error::partitions_lost));
    REQUIRE(c.run(1, c.map(1).accept_loss()));
    CHECK_FALSE(c.has_trouble(0, data_error::partitions_lost));
}

TEST_CASE("a lost partition rejects reads and writes until the loss is accepted") {
    partitioned_cluster c{4};
    c.fill(0, 200, "v");
    std::string const key = key_of_last_two(c);
    c.power_off(2);
    c.power_off(3);
    c.run_for(5min);
    CHECK(c.run(0, c.map(0).get(key)).error() == data_error::unavailable);
    CHECK(c.run(0, c.map(0).set(key, "new")).error() == data_error::unavailable);

    REQUIRE(c.run(0, c.map(0).accept_loss()));
    CHECK(c.run(0, c.map(0).get(key)).value() == std::nullopt);
    CHECK(c.run(0, c.map(0).set(key, "new")));
    CHECK(c.total(&replication_status::lost) != 0);
    CHECK_FALSE(c.has_trouble(0, data_error::partitions_lost));
}

TEST_CASE("accept_loss does not cover partitions that become unavailable after the call") {
    partitioned_cluster c{6};
    c.fill(0, 200, "v");
    std::string const key = key_of_last_two(c);
    c.power_off(2);
    c.power_off(3);
    c.run_for(5min);

    // Nobody has detected these failures yet, but they keep the first loss from being confirmed.
    c.power_off(4);
    c.power_off(5);
    static_cast<void>(c.run(0, c.map(0).accept_loss()));
    c.run_for(5min);
    CHECK(c.total(&replication_status::lost) != 0);
    auto const value = c.run(0, c.map(0).get(key));
    REQUIRE_FALSE(value);
    CHECK(value.error() == data_error::unavailable);
}

TEST_CASE("a lost partition serves its keys again when a replica returns late") {
    partitioned_cluster c{4, {}, on_disk()};
    c.fill(0, 200, "v");
    c.power_off(2);
    c.power_off(3);
    c.run_for(5min);
    c.restart(2);
    CHECK(c.count_of(0, 200, "v") == 200);
    CHECK(c.total(&replication_status::lost) == 0);
}

TEST_CASE("a node that returns from isolation causes no missing or stale reads on the others") {
    partitioned_cluster c{5};
    c.fill(0, 100, "0");
    c.apps[1].watch("");
    for (int round = 1; round <= 5; ++round) {
        std::string const value = std::to_string(round);
        c.net().partition({{4}});
        c.run_for(12s);
        c.fill(0, 100, value);
        c.net().heal();
        for (auto const end = c.elapsed() + 8s; c.elapsed() < end; c.run_for(20ms)) {
            REQUIRE(c.count_of(static_cast<node_index>(round % 4), 100, value) == 100);
            REQUIRE(c.apps[1].watched.size() == 100);
        }
        REQUIRE(c.eventually([&] { return c.all_see_all(); }));
    }
}

TEST_CASE("a map that evicts still fails on loss if it is told to") {
    partitioned_cluster c{4, {.fail_on_loss = true}, {.evict_when_full = true}};
    std::string const key = key_of_last_two(c);
    c.power_off(2);
    c.power_off(3);
    c.run_for(1min);
    CHECK(c.run(0, c.map(0).get(key)).error() == data_error::unavailable);
}

TEST_CASE("a node that is cut off reports no key as missing, and recovers by itself") {
    for (peerkit::data::map_options const& options : std::vector{on_disk(), peerkit::data::map_options{}}) {
        partitioned_cluster c{3, {}, options};
        c.fill(0, 60, "v");
        c.apps[2].watch("");
        REQUIRE(c.watches(2, 60, "v"));
        c.net().partition({{2}});
        c.run_for(3min);
        CHECK(c.count_of(2, 60, std::nullopt) == 0);
        CHECK(c.list(2, "").error() == data_error::unavailable);
        CHECK(c.apps[2].watched.size() == 60);
        c.net().heal();
        REQUIRE(c.eventually([&] { return c.all_see_all(); }, 5min));
        CHECK(c.count_of(2, 60, "v") == 60);
        CHECK(c.total(&replication_status::lost) == 0);
    }
}
