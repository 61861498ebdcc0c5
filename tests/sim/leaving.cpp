// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a goodbye is seen by all, is never taken for a death and is never undone by old news.
#include "support.hpp"

#include <peerkit/sim/scenarios.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>

using namespace scenario;

TEST_CASE("a node that leaves is seen to leave by all, and nobody reports a death") {
    cluster world{40, 51};
    REQUIRE(world.joined);
    world.run_for(20s);
    REQUIRE(world.leave(11));
    auto const took = world.run_until([&] { return world.everyone_sees(11, member_state::left); }, 30s);
    INFO(world.report());
    REQUIRE(took);
    CHECK(*took < 10s);
    CHECK(world.run_until([&] { return !world.up(11); }, 10s));
    world.run_for(10min);
    CHECK(deaths(world) == 0);
    CHECK(world.everyone_sees(11, member_state::left));
    CHECK(world.statistics().count(event_kind::self_left) == 1);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a goodbye in the rain reaches all and is not taken for a death") {
    cluster world{30, 52, {}, [](peerkit::sim::world_options& o) {
                      o.link.loss = percent(20);
                      o.link.duplicate = percent(20);
                      o.link.reorder = percent(20);
                  }};
    REQUIRE(world.joined);
    world.leave(3);
    world.leave(17);
    auto const took = world.run_until(
        [&] { return world.everyone_sees(3, member_state::left) && world.everyone_sees(17, member_state::left); }, 60s);
    INFO(world.report());
    CHECK(took);
    world.run_for(5min);
    CHECK(world.everyone_sees(3, member_state::left));
    CHECK(deaths(world) == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a node that slept through a goodbye does not bring the one who left back") {
    cluster world{20, 53};
    REQUIRE(world.joined);
    world.run_for(10s);
    world.pause(5);
    world.leave(6);
    world.run_for(90s);
    world.resume(5);
    auto const took =
        world.run_until([&] { return world.everyone_sees(6, member_state::left) && world.all_see_all(); }, 2min);
    INFO(world.report());
    REQUIRE(took);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a node that left comes back when it is started again") {
    cluster world{15, 54};
    REQUIRE(world.joined);
    world.leave(6);
    REQUIRE(world.run_until([&] { return !world.up(6) && world.everyone_sees(6, member_state::left); }, 60s));
    SUBCASE("with what it stored") { REQUIRE(world.restart(6, peerkit::sim::memory::kept)); }
    SUBCASE("with nothing stored") { REQUIRE(world.restart(6, peerkit::sim::memory::lost)); }
    SUBCASE("with nothing stored and its clock wrong") {
        REQUIRE(world.restart(6, peerkit::sim::memory::lost_and_clock_wrong));
    }
    auto const took = world.run_until([&] { return world.all_see_all(); }, 60s);
    INFO(world.report());
    REQUIRE(took);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("who is to be away for less time than its goodbye takes comes back after it") {
    cluster world{8, 57};
    REQUIRE(world.joined);
    peerkit::sim::leave_for(world, 6, 10ms);
    world.run_for(10ms);
    CHECK(world.leaving(6));
    CHECK(world.run_until([&] { return world.up(6) && !world.leaving(6) && world.all_see_all(); }, 60s));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a whole cluster can leave at once") {
    cluster world{12, 55};
    REQUIRE(world.joined);
    for (node_index i = 0; i < 12; ++i) world.leave(i);
    auto const took = world.run_until([&] { return world.running() == 0; }, 60s);
    INFO(world.report());
    REQUIRE(took);
    PEERKIT_CHECK_WORLD(world);
}

namespace {

/// A node that gets no reports about closed ports, as behind a firewall or on other systems than Linux.
struct unreported_node : peerkit::sim::default_node {
    using node_logic::node_logic;
    void on_unreachable() = delete;
};

/// Stops all nodes of 40 clusters at the same time. Returns how long the slowest node took to leave.
template <typename Node>
duration slowest_to_leave(std::size_t count) {
    duration slowest{};
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        default_nodes const nodes;
        peerkit::sim::world<Node> world{peerkit::sim::options_for(nodes, seed),
                                        [&](peerkit::sim::birth const& b) { return nodes.make<Node>(b); }};
        world.spawn_many(count);
        REQUIRE(world.run_until([&] { return world.all_see_all(); }, 60s));
        world.run_for(2s);
        for (node_index i = 0; i < count; ++i) world.leave(i);
        auto const took = world.run_until([&] { return world.running() == 0; }, 60s);
        INFO(world.report());
        REQUIRE(took);
        CHECK(world.violation_count() == 0);
        slowest = std::max(slowest, *took);
    }
    return slowest;
}

} // namespace

TEST_CASE("when all nodes stop at once, none waits for confirmations that cannot come") {
    for (std::size_t const count : {2U, 3U, 5U, 12U, 40U}) {
        CAPTURE(count);
        CHECK(slowest_to_leave<peerkit::sim::default_node>(count) < 1s);
        CHECK(slowest_to_leave<unreported_node>(count) < 1s);
    }
}

TEST_CASE("a node that leaves does not wait for members that have crashed") {
    cluster world{5, 58};
    REQUIRE(world.joined);
    world.run_for(2s);
    for (node_index i = 1; i < 5; ++i) world.crash(i);
    world.leave(0);
    CHECK(world.run_until([&] { return world.running() == 0; }, 1s));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("who has left is forgotten for good, whenever each member does it and however they compare what they know") {
    using everything = peerkit::sim::default_policies::with_anti_entropy<peerkit::gossip::full_state>;
    peerkit::sim::basic_nodes<everything> nodes;
    nodes.tunables.tombstone_time = 2min;
    nodes.tunables.exchange_period = 5s;
    peerkit::sim::world<peerkit::node::node_logic<everything>> world{peerkit::sim::options_for(nodes, 57), nodes};
    world.spawn_many(8, 90s);
    world.run_for(2min);
    REQUIRE(world.all_see_all());
    world.leave(3);
    world.run_for(30s);
    world.spawn_many(2, 60s); // whom nobody told of it while it lived
    world.run_for(15min);
    for (node_index i = 0; i < world.size(); ++i) {
        INFO(i);
        if (world.up(i)) CHECK(world.node(i).engine().known_count() == 9);
    }
    CHECK(world.violation_count() == 0);
}
