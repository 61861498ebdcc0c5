// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of sim/hosts.hpp.
#include <support/sim/hosts.hpp>

#include <doctest/doctest.h>

#include <support/default_world.hpp>

#include "sim/toy_node.hpp"

#include <chrono>
#include <cstddef>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct settled : sim::default_world {
    settled() : sim::default_world{options(), sim::default_nodes{}} {
        spawn_many(8);
        REQUIRE(run_until([this] { return all_see_all(); }, 1min));
    }
    static sim::world_options options() {
        auto o = sim::options_for(sim::default_nodes{}, 5);
        o.invariants = sim::invariants_with_user_data(gossip::lan());
        return o;
    }
};

} // namespace

TEST_CASE("hosts speak, ask, keep entries, describe themselves and move, and have nothing to complain of") {
    settled world;
    sim::hosts hosts{world};
    hosts.speak(1, 1s, 30s);
    hosts.ask(2, 1s, 30s);
    hosts.change_entries(3, 1s, 30s);
    hosts.describe(4, 1s, 30s);
    hosts.move(5, 30s);
    world.run_for(20s);
    CHECK(world.node(0).entry_count() > 0);
    world.run_for(15min); // a node returns to the better address of a member only when it happens to probe it
    CHECK(world.node(0).find(world.id_of(5))->endpoint() == world.endpoint_of(5));
    CHECK(world.node(0).counters().broadcasts_delivered == 30);
    CHECK(hosts.complaint() == "");
    CHECK(hosts.difference() == "");
    CHECK(world.violation_count() == 0);
}

TEST_CASE("of two nodes with one key everybody sees the same one after a moment in which they do not") {
    settled world;
    sim::hosts hosts{world};
    node_id const key = world.id_of(3);
    CHECK(hosts.agree_about(key));
    hosts.clone(3, 2min);
    CHECK(world.size() == 9);
    CHECK(world.run_until([&] { return !hosts.agree_about(key); }, 10s, 100us));
    CHECK(world.run_until([&] { return hosts.agree_about(key); }, 1min));
    world.run_for(2min);
    CHECK(world.run_until([&] { return world.all_see_all(); }, 10min));
    CHECK_FALSE(world.restart(8));
    CHECK(world.violation_count() == 0);
}

TEST_CASE("where nodes serve no hosts nothing happens") {
    toy::world world{{.seed = 3}, toy::make};
    world.spawn_many(3);
    sim::hosts hosts{world};
    hosts.speak(1, 1s, 10s);
    hosts.ask(1, 1s, 10s);
    hosts.change_entries(1, 1s, 10s);
    hosts.describe(1, 1s, 10s);
    hosts.move(1, 10s);
    hosts.clone(1, 10s);
    hosts.lie(1, 0, 10s);
    world.run_for(1min);
    CHECK(world.size() == 3);
    CHECK(hosts.complaint() == "");
    CHECK(hosts.difference() == "");
}
