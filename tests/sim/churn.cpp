// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: gossip, joins and healing cost the same after many short-lived members have come and gone.
#include "support.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <string>
#include <vector>

using namespace scenario;

namespace {

enum class departure : std::uint8_t { leave, power_off };

node_index member_count() { return full() ? 50 : 20; }
unsigned worker_count() { return full() ? 2000 : 400; }

/// Starts two workers per second, each with a new identity and a lifetime of three seconds.
void pass_workers(default_world& world, unsigned count, departure how) {
    for (unsigned i = 0; i < count; ++i) {
        world.after(3s, [&world, how, worker = world.spawn()] {
            CHECK((how == departure::leave ? world.leave(worker) : world.power_off(worker)));
        });
        world.run_for(500ms);
    }
    world.run_for(2min);
    REQUIRE(world.all_see_all());
}

/// Changes a label of `origin`, and returns how long the first `members` nodes took to learn it.
duration spread_update(default_world& world, node_index origin, node_index members) {
    world.call(origin, [](auto& node, peerkit::time_point now, peerkit::gossip::outbox& out) {
        peerkit::description changed = node.engine().self();
        changed.labels = {{"version", std::to_string(node.incarnation())}};
        CHECK(node.update(std::move(changed), now, out));
    });
    auto const all_know = [&] {
        for (node_index i = 0; i < members; ++i) {
            auto const seen = world.node(i).find(world.id_of(origin));
            if (!seen || seen->incarnation() != world.node(origin).incarnation()) return false;
        }
        return true;
    };
    return world.run_until(all_know, 1min).value_or(1min);
}

/// Cuts off the first `count` nodes for 40 s.
void split(default_world& world, node_index count) {
    std::vector<node_index> side(count);
    std::iota(side.begin(), side.end(), node_index{0});
    world.net().partition({side});
    // The audit polls the network only every ten periods, but a call tells it at once that the calm is over.
    world.call(0, [](auto&, auto, auto&) {});
    world.run_for(40s);
    REQUIRE(world.node(0).alive_count() == count);
}

duration heal(default_world& world) {
    world.net().heal();
    return world.run_until([&] { return world.all_see_all(); }, 10min, 100ms).value_or(10min);
}

} // namespace

TEST_CASE("gossip stays evenly spread and fast after many departures") {
    node_index const members = member_count();
    default_nodes nodes;
    SUBCASE("while their tombstones remain") {}
    SUBCASE("after their tombstones have expired") { nodes.tunables.tombstone_time = 20min; }
    cluster world{members, 1, nodes};
    REQUIRE(world.joined);
    pass_workers(world, worker_count(), departure::leave);
    world.run_for(21min);

    std::vector<unsigned> received(members);
    world.on_send([&](node_index, node_index to, peerkit::byte_view) {
        if (to < members) ++received[to];
    });
    duration slowest{};
    unsigned in_first_round = 0;
    for (node_index update = 0; update < 100; ++update) {
        duration const took = spread_update(world, update % members, members);
        slowest = std::max(slowest, took);
        if (took < nodes.tunables.gossip_interval) ++in_first_round;
        world.run_for(3s);
    }
    unsigned const mean = std::accumulate(received.begin(), received.end(), 0U) / members;
    CHECK(std::ranges::max(received) <= mean * 5 / 4);
    CHECK(slowest <= 1s);
    CHECK(in_first_round >= 75); // thanks to the ring successors; random targets alone usually miss someone
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("workers that keep failing silently are not mistaken for a mass join") {
    cluster world{20, 2};
    REQUIRE(world.joined);
    for (unsigned i = 0; i < 150; ++i) {
        world.after(3s + i * 500ms + 40s, [&world, worker = 20 + i] { CHECK_FALSE(world.counts(0, worker)); });
    }
    pass_workers(world, 150, departure::power_off);
}

TEST_CASE("a joiner verifies only the latest tombstones") {
    cluster world{member_count(), 2};
    REQUIRE(world.joined);
    pass_workers(world, worker_count() / 2, departure::power_off);
    auto const last_dead = static_cast<node_index>(world.size() - 1);
    pass_workers(world, worker_count() / 2, departure::leave);

    node_index const joiner = world.spawn();
    world.run_for(2min); // anti-entropy must not deliver the rest either
    CHECK(world.all_see_all());
    CHECK(world.node(joiner).engine().counters().signatures_checked <= 250);
    CHECK(world.sees(joiner, last_dead, member_state::dead));
    CHECK(world.sees(joiner, joiner - 1, member_state::left));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a member that restarts with a wrong clock rejoins, however many have departed since") {
    cluster world{5, 3};
    REQUIRE(world.joined);
    world.leave(4);
    pass_workers(world, 100, departure::leave);
    REQUIRE(world.restart(4, peerkit::sim::memory::lost_and_clock_wrong));
    CHECK(world.run_until([&] { return world.all_see_all(); }, 5s));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a partition heals without discovery within six seconds, however many died before it") {
    cluster world{member_count(), 4};
    REQUIRE(world.joined);
    pass_workers(world, worker_count(), departure::power_off);
    world.set_seeds({});
    world.run_for(10min); // until discovery has dropped the seed
    for (int round = 0; round < 10; ++round) {
        split(world, member_count() / 2);
        CHECK(heal(world) <= 6s);
        world.run_for(1min);
    }
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a partition heals without discovery even if many died on both sides during it") {
    cluster world{10, 5};
    REQUIRE(world.joined);
    split(world, 5);
    for (int i = 0; i < 300; ++i) {
        node_index const seed = i % 2 == 0 ? 0 : 5;
        node_index const worker = world.spawn();
        world.net().set_group(worker, seed == 0 ? 1 : 0);
        world.set_seeds({seed});
        world.run_for(2s);
        world.power_off(worker);
    }
    world.set_seeds({});
    world.run_for(10min);
    REQUIRE(world.node(0).engine().count(member_state::dead) == 155);
    REQUIRE(world.node(5).engine().count(member_state::dead) == 155);
    CHECK(heal(world) < 5min);
    PEERKIT_CHECK_WORLD(world);
}
