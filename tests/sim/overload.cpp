// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a cluster that is short of CPU does less, and returns to normal by itself.
#include "support.hpp"

#include <peerkit/sim/scenarios.hpp>
#include <support/sim/cpu.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>

using namespace scenario;

namespace {

unsigned highest_load_factor(default_world const& world, node_index first = 0) {
    unsigned highest = 1;
    for (node_index i = first; i < world.size(); ++i) highest = std::max(highest, world.node(i).engine().load_factor());
    return highest;
}

void without_audit(peerkit::sim::world_options& options) { options.invariants.enabled = false; }

} // namespace

TEST_CASE("a mass start on a small host ends, but only if timers may stretch") {
    default_nodes nodes;
    bool converges = true;
    SUBCASE("by default") {}
    SUBCASE("with the timing of release 0.3") {
        nodes.tunables.max_load_factor = 1;
        nodes.tunables.max_flap_penalty = 0s;
        converges = false;
    }
    cluster world{0, 1, nodes, without_audit};
    peerkit::sim::cpu_of(world).set_host_limit(120);
    world.spawn_many(150);
    CHECK(world.run_until([&] { return world.all_see_all(); }, 3min, 1s).has_value() == converges);
    if (converges) CHECK(world.run_until([&] { return highest_load_factor(world) == 1; }, 2min, 1s));
}

TEST_CASE("small clusters that restart with five times their idle CPU time converge") {
    std::uint64_t const trials = full() ? 100 : 7;
    for (std::uint64_t seed = 1; seed <= trials; ++seed) {
        std::size_t const size = 25 + seed % 16;
        cluster world{size, seed, {}, without_audit};
        world.run_for(1min);
        auto& cpu = peerkit::sim::cpu_of(world);
        duration const before = cpu.time_used();
        world.run_for(30s);
        auto const millicores = static_cast<std::uint32_t>(5 * (cpu.time_used() - before) / 30ms + 1);
        peerkit::sim::cold_start(world, 2s, percent(100));
        cpu.set_host_limit(millicores);
        CAPTURE(seed);
        CHECK(world.run_until([&] { return world.running() == size && world.all_see_all(); }, 3min, 1s));
    }
}

TEST_CASE("one starved node stretches its own timers and nobody else's") {
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        CAPTURE(seed);
        cluster world{20, seed};
        REQUIRE(world.joined);
        unsigned own = 1, of_others = 1; // the highest, since the factor falls whenever it absorbs the delays
        for (int i = 0; i < 30; ++i) {
            world.pause_for(0, 3s);
            world.run_for(3100ms);
            own = std::max(own, world.node(0).engine().load_factor());
            of_others = std::max(of_others, highest_load_factor(world, 1));
        }
        CHECK(own >= 4);
        CHECK(of_others == 1);
        world.run_for(1min);
        CHECK(highest_load_factor(world) == 1);
        CHECK(world.all_see_all());
        PEERKIT_CHECK_WORLD(world);
    }
}

TEST_CASE("an overloaded node declares a member dead after the normal timeout if its port is closed") {
    for (bool const is_killed : {false, true}) {
        cluster world{10, 2};
        for (int i = 0; i < 200 && world.node(0).engine().load_factor() < 8; ++i) {
            world.pause_for(0, 3s);
            world.run_for(3001ms);
        }
        REQUIRE(world.node(0).engine().load_factor() >= 8);
        CHECK((is_killed ? world.crash(7) : world.power_off(7)));
        CHECK(world.run_until([&] { return !world.counts(0, 7); }, 7s).has_value() == is_killed);
    }
}

TEST_CASE("members learn a round trip time that exceeds the probe timeout, and stop suspecting") {
    cluster world{8, 3};
    REQUIRE(world.joined);
    for (node_index i = 0; i < 7; ++i) {
        world.net().set_link(i, 7, {.latency_min = 500ms, .latency_max = 510ms});
        world.net().set_link(7, i, {.latency_min = 500ms, .latency_max = 510ms});
    }
    world.run_for(5min);
    std::uint64_t const suspicions = world.statistics().count(event_kind::member_suspected);
    world.run_for(10min);
    CHECK(world.statistics().count(event_kind::member_suspected) == suspicions);
    CHECK(world.all_see_all());
}

TEST_CASE("a backlog of large records does not delay failure detection") {
    constexpr node_index members = 100;
    default_nodes nodes;
    nodes.describe = [](peerkit::sim::birth const&, peerkit::description& self) {
        for (int i = 0; i < 7; ++i) self.labels.push_back({"label" + std::to_string(i), std::string(105, 'x')});
    };
    cluster world{members, 4, nodes, without_audit};
    REQUIRE(world.joined);
    for (node_index k = 0; k < 2000; ++k) {
        world.after(k * 10ms, [&world, k] {
            world.call(k % members, [k](auto& node, peerkit::time_point now, peerkit::gossip::outbox& out) {
                peerkit::description changed = node.engine().self();
                changed.version = std::to_string(k);
                CHECK(node.update(std::move(changed), now, out));
            });
        });
    }
    world.run_for(5s);
    world.power_off(3);
    CHECK(world.run_until([&] { return world.gone(3); }, 6s));
}
