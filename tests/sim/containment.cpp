// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: one node's outages cost the others nothing, flapping is damped, and mass failure is detected.
#include "support.hpp"

#include <doctest/doctest.h>

#include <peerkit/gossip/corroborated.hpp>

#include <cstdint>

using namespace scenario;

namespace {

std::uint64_t refutations_by_others(default_world const& world, node_index faulty) {
    std::uint64_t total = 0;
    for (node_index i = 0; i < world.size(); ++i) {
        if (i != faulty && world.up(i)) total += world.node(i).counters().refutations;
    }
    return total;
}

template <typename World>
void cut_off(World& world, node_index node, duration time) {
    world.net().set_group(node, node + 1);
    world.call(node, [](auto&, auto, auto&) {}); // tells the audit at once that the calm is over
    world.run_for(time);
    world.net().heal();
}

template <typename World>
duration time_to_detect(World& world, node_index victim) {
    world.power_off(victim);
    return world.run_until([&] { return world.gone(victim); }, 1min).value_or(1min);
}

/// Gives members of the role "edge" ten more seconds for each of their outages, plus ten.
struct patient_with_edges : peerkit::gossip::corroborated {
    [[nodiscard]] static peerkit::membership::suspicion_time suspicion_for(
        peerkit::gossip::tunables const& /*tuning*/, peerkit::gossip::suspected_member const& member,
        peerkit::membership::suspicion_time usual) noexcept {
        if (member.record.has_role("edge")) usual.shortest = usual.longest = 10s * (1 + member.history.outages);
        return usual;
    }
};

} // namespace

TEST_CASE("a node that is cut off or deaf makes no other member refute, however long it lasts") {
    for (duration const outage : {duration{2s}, duration{5s}, duration{10s}, duration{2min}}) {
        for (bool const is_deaf : {false, true}) {
            cluster world{full() ? 200U : 30U};
            REQUIRE(world.joined);
            world.run_for(40s);
            if (is_deaf) {
                world.net().set_ingress_loss(7, percent(100));
                world.run_for(outage);
                world.net().restore();
            } else {
                cut_off(world, 7, outage);
            }
            if (outage == 2min) CHECK(world.node(7).alive_count() == 1);
            CHECK(world.run_until([&] { return world.all_see_all(); }, 20s));
            world.run_for(30s);
            CHECK(refutations_by_others(world, 7) == 0);
            PEERKIT_CHECK_WORLD(world);
        }
    }
}

TEST_CASE("a cluster recovers from an outage of its whole network without signing anything") {
    cluster world{30, 2};
    REQUIRE(world.joined);
    for (node_index i = 0; i < 30; ++i) world.net().set_group(i, i + 1);
    cut_off(world, 0, 1min);
    CHECK(world.run_until([&] { return world.all_see_all(); }, 30s));
    CHECK(world.statistics().count(event_kind::self_refuted) == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("the last node reports its peers as dead, and a newcomer does not bring them back") {
    cluster world{6, 3};
    REQUIRE(world.joined);
    for (node_index i = 1; i < 6; ++i) world.power_off(i);
    world.run_for(30s);
    CHECK(world.node(0).engine().count(member_state::dead) == 5);
    CHECK(world.statistics().count(event_kind::isolated) == 1);
    std::uint64_t const ups = world.statistics().count(event_kind::member_up);
    world.spawn();
    world.run_for(1min);
    CHECK(world.all_see_all());
    CHECK(world.statistics().count(event_kind::member_up) == ups + 2);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("four survivors of 84 know within 20 s") {
    for (std::uint64_t seed = 1; seed <= (full() ? 20U : 2U); ++seed) {
        cluster world{84, seed};
        REQUIRE(world.joined);
        world.run_for(20s);
        for (node_index i = 4; i < 84; ++i) CHECK((seed % 2 == 0 ? world.crash(i) : world.power_off(i)));
        CHECK(world.run_until([&] { return world.all_see_all(); }, 20s));
        PEERKIT_CHECK_WORLD(world);
    }
}

TEST_CASE("a flaky member survives repeated outages, while a stable one is detected as fast as ever") {
    default_nodes nodes;
    std::uint64_t expected_deaths = 1;
    SUBCASE("by default") {}
    SUBCASE("but not with the timing of release 0.3") {
        nodes.tunables.max_flap_penalty = 0s;
        expected_deaths = 5;
    }
    cluster world{20, 4, nodes};
    REQUIRE(world.joined);
    std::uint64_t deaths_at_observer = 0;
    world.on_event([&](node_index observer, peerkit::gossip::event const& e) {
        if (observer == 0 && e.kind == event_kind::member_dead) ++deaths_at_observer;
    });
    for (int i = 0; i < 5; ++i) {
        world.run_for(1min);
        cut_off(world, 7, 7s);
    }
    world.run_for(1min);
    CHECK(deaths_at_observer == expected_deaths);
    CHECK(time_to_detect(world, 8) < 6s);
    CHECK(time_to_detect(world, 7) < 16s);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a restart clears a member's flap history") {
    cluster world{10, 5};
    REQUIRE(world.joined);
    cut_off(world, 7, 7s);
    world.run_for(20s);
    world.crash(7);
    world.restart(7);
    world.run_for(20s);
    CHECK(time_to_detect(world, 7) < 6s);
}

TEST_CASE("a custom detector sees the suspect's record and history") {
    peerkit::sim::basic_nodes<peerkit::sim::default_policies::with_detector<patient_with_edges>> nodes;
    nodes.describe = [](peerkit::sim::birth const& b, peerkit::description& self) {
        if (b.index >= 6) self.roles = {"edge"};
    };
    peerkit::sim::world<decltype(nodes)::node_type> world{peerkit::sim::options_for(nodes, 6), nodes};
    world.spawn_many(8);
    world.run_for(20s);
    cut_off(world, 7, 5s);
    world.run_for(20s);
    CHECK(time_to_detect(world, 5) / 10s == 0);
    CHECK(time_to_detect(world, 6) / 10s == 1);
    CHECK(time_to_detect(world, 7) / 10s == 2);
}
