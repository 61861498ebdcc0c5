// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a pruned member disappears from the whole cluster, unless it is alive.
#include "support.hpp"

#include <doctest/doctest.h>

using namespace scenario;

namespace {

struct pruning_cluster : scenario::cluster {
    static constexpr node_index nodes = 12, subject = 5;

    pruning_cluster() : cluster{nodes, 105} {
        REQUIRE(joined);
        run_for(30s);
    }
    peerkit::node_id subject_id = id_of(subject);

    void prune_at(node_index i) {
        REQUIRE(call(i, [&](auto& logic, auto now, auto& out) { CHECK(logic.prune(subject_id, now, out)); }));
    }
    /// Counts the other nodes that list the subject, in any state.
    [[nodiscard]] unsigned listings() const {
        unsigned count = 0;
        for (node_index i = 0; i < nodes; ++i) count += i != subject && node(i).find(subject_id) ? 1U : 0U;
        return count;
    }
    [[nodiscard]] bool is_gone_within(duration limit) {
        return run_until([this] { return listings() == 0; }, limit).has_value();
    }
};

} // namespace

TEST_CASE("a pruned member disappears from every node, and rejoins when it restarts") {
    pruning_cluster world;
    duration limit = 15s;
    SUBCASE("dead for minutes") {
        world.crash(pruning_cluster::subject);
        world.run_for(5min);
    }
    SUBCASE("left gracefully") {
        world.leave(pruning_cluster::subject);
        world.run_for(1min);
    }
    SUBCASE("crashed just now") {
        world.crash(pruning_cluster::subject);
        limit = 1min;
    }
    REQUIRE(world.listings() == pruning_cluster::nodes - 1);
    world.prune_at(0);
    REQUIRE(world.is_gone_within(limit));
    world.run_for(5min);
    CHECK(world.listings() == 0);

    REQUIRE(world.restart(pruning_cluster::subject));
    CHECK(world.run_until([&] { return world.all_see_all(); }, 1min));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a node that missed the pruning catches up, and does not bring the tombstone back") {
    pruning_cluster world;
    constexpr node_index absent = 7;
    world.crash(pruning_cluster::subject);
    world.run_for(2min);
    world.net().partition({{absent}});
    world.run_for(1min);
    world.prune_at(0);
    world.run_for(1min);
    REQUIRE(world.listings() == 1);
    world.net().heal();
    CHECK(world.run_until([&] { return world.listings() != 1; }, 2min));
    CHECK(world.listings() == 0);
    world.run_for(4min);
    CHECK(world.listings() == 0);
}

TEST_CASE("pruning cannot evict a running member") {
    pruning_cluster world;
    world.prune_at(0);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 10s));
    world.run_for(2min);
    CHECK(world.all_see_all());
    CHECK(world.statistics().count(event_kind::member_removed) == 0);
    PEERKIT_CHECK_WORLD(world);
}
