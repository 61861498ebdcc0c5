// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a node whose peers have writes from the future that a snapshot revert has taken from it.
#include <peerkit/data/maps/replica/map_machine.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::detail::replica;
using tests::node_index;

namespace {

/// Gives `peer` the next write of `reverted`, which does not have it.
void add_lost_write(replica const& reverted, replica& peer, std::string const& key) {
    std::uint64_t const sequence = peer.versions().sequence_of(reverted.writer()) + 1;
    REQUIRE(peer.merge_in_order({{key}, "lost future", 1, reverted.writer(), sequence}));
}

} // namespace

TEST_CASE("a replicated map keeps the writes from before and after a revert") {
    for (bool const shows_gap : {true, false}) {
        CAPTURE(shows_gap);
        tests::replicated_cluster c{2, {.directory = "maps"}};
        REQUIRE(c.map(0).set("before", "v"));
        REQUIRE(c.map(0).set("online", "v", {.with_writer = true}));
        c.run_for(15s);
        for (char const* const key : {"future1", "future2", "future3"}) add_lost_write(c.replica(0), c.replica(1), key);
        if (shows_gap) c.leap_clock(0, 1min);
        if (shows_gap) c.run_for(1ms);
        REQUIRE(c.map(0).set("after", "v"));
        REQUIRE(c.confirm(0, 1));
        if (shows_gap) CHECK(c.map(1).get("after") == "v");
        c.run_for(10s);
        for (char const* const key : {"before", "online", "future2", "future3", "after"}) {
            CAPTURE(key);
            CHECK(c.all([&](node_index i) { return c.map(i).get(key).has_value(); }));
        }
    }
}

TEST_CASE("a write that a reverted primary acknowledges is on its backup") {
    tests::partitioned_cluster c{2};
    REQUIRE(c.run(0, c.map(0).set("k", "before")));
    c.run_for(5s);
    node_index const primary = c.map(0).owners("k").front() == c.id_of(0) ? 0 : 1, backup = 1 - primary;
    std::size_t const partition = peerkit::data::detail::partition_of("k");
    replica& stored = *c.state_machine(backup).store().find(partition);
    stored.raise_version(c.state_machine(primary).store().find(partition)->writer(), 5);
    REQUIRE(c.run(primary, c.map(primary).set("k", "after")));
    CHECK(stored.find({"k"}).value().value == "after");
    c.run_for(5s);
    CHECK(c.run(primary, c.map(primary).get("k")).value() == "after");
}

TEST_CASE("an increment that is in flight when a revert is noticed builds on the stored total") {
    tests::partitioned_cluster c{2, tests::partitioned_cluster::first_is_client};
    c.spawn();
    c.run_for(5s);
    REQUIRE(c.add(0, 1, 10) == 1);
    std::size_t const partition = peerkit::data::detail::partition_of("hits");
    for (node_index const owner : {1U, 2U}) {
        replica& stored = *c.state_machine(owner).store().find(partition);
        stored.for_each_total("hits", 0, [&](peerkit::data::detail::record const& total) {
            std::string const key{total.key.text};
            REQUIRE(stored.merge({{key, true}, peerkit::data::detail::encode_u64(30), total.timestamp + 1, 7, 1}));
            return false;
        });
    }
    c.net().partition({{0}});
    peerkit::result<void> added = peerkit::fail(peerkit::data::data_error::busy);
    c.state_machine(0).add("hits", 1, {}, 2min, [&](auto const& outcome) { added = outcome.map([](auto const&) {}); });
    c.run_for(100ms);
    c.leap_clock(0, 20s);
    c.run_for(100ms);
    c.net().heal();
    REQUIRE(c.eventually([&] { return added.has_value(); }));
    CHECK(c.hits(0).value() == 31);
}
