// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: addresses that pass from one node to another, and nodes that restart with a new identity.
#include "support.hpp"

#include <peerkit/sim/scenarios.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <vector>

using namespace scenario;
using peerkit::ip_address;
using peerkit::ip_endpoint;

namespace {

/// A small cluster detects a crash in about 4 s. The rest is a margin for unlucky seeds.
constexpr duration detection = 15s;

/// A cluster that converged 20 s ago.
struct settled : cluster {
    explicit settled(std::size_t count, std::uint64_t seed, default_nodes const& nodes = {})
        : cluster{count, seed, nodes} {
        REQUIRE(joined);
        run_for(20s);
    }
    /// The number of members that `observer` lists as alive.
    [[nodiscard]] std::size_t alive_at(node_index observer) const {
        std::size_t alive = 0;
        node(observer).for_each_member([&](auto const& m) { alive += m.state() == member_state::alive ? 1 : 0; });
        return alive;
    }
};

} // namespace

TEST_CASE("a stopped node is declared dead even though a new node uses its address") {
    for (std::size_t const count : {std::size_t{3}, std::size_t{16}}) {
        for (duration const downtime : {duration{0}, duration{2s}}) {
            settled world{count, 81};
            std::size_t false_deaths = 0;
            world.on_event([&](node_index, peerkit::gossip::event const& e) {
                false_deaths += e.kind == event_kind::member_dead && e.subject != world.id_of(2) ? 1 : 0;
            });
            peerkit::sim::replace_after(world, 2, downtime);
            INFO(count << " nodes, the new one starts after " << downtime / 1s << " s");
            auto const gone = world.run_until([&] { return world.gone(2); }, 2min);
            INFO(world.report());
            REQUIRE(gone);
            CHECK(*gone < detection);
            CHECK(world.run_until([&] { return world.all_see_all(); }, 30s));
            CHECK(world.alive_at(0) == count);
            CHECK(world.endpoint_of(world.successor(2)).to_string() == "10.0.0.2:9000");
            world.run_for(5min);
            CHECK(world.all_see_all());
            CHECK(false_deaths == 0);
            PEERKIT_CHECK_WORLD(world);
        }
    }
}

TEST_CASE("the seed node can be replaced") {
    settled world{8, 82};
    REQUIRE(world.replace(0) == 8);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 1min));
    REQUIRE(world.spawn() == 9);
    CHECK(world.run_until([&] { return world.all_see_all(); }, 10s));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("when all nodes are replaced at once, only the new ones are members") {
    settled world{16, 83};
    peerkit::sim::replace_all(world, 1s);
    CHECK(world.running() == 0);
    world.run_for(1s);
    CHECK(world.running() == 16);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 1min));
    CHECK(world.alive_at(16) == 16);
    CHECK(deaths(world) == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("after three rolling restarts with new identities, only the last generation is alive") {
    settled world{16, 84};
    for (int round = 0; round < 3; ++round) {
        peerkit::sim::rolling_replacement(world, 1s, 500ms);
        world.run_for(17s);
    }
    CHECK(world.running() == 16);
    CHECK(world.size() == 4 * 16);
    auto const took = world.run_until([&] { return world.all_see_all(); }, 1min);
    INFO(world.report());
    REQUIRE(took);
    MESSAGE("all see all " << peerkit::sim::trace::seconds(*took) << " s after the last one started");
    CHECK(*took < detection);
    world.run_for(5min);
    CHECK(world.all_see_all());
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("two nodes that restart with swapped addresses are alive at their new ones") {
    settled world{8, 85};
    auto const two = world.endpoint_of(2), three = world.endpoint_of(3);
    peerkit::sim::exchange_addresses(world, 2, 3, 1s);
    CHECK(world.endpoint_of(2) == three);
    REQUIRE(world.run_until([&] { return world.all_see_all() && world.up(2) && world.up(3); }, 1min));
    auto const found = [&] {
        for (node_index i = 0; i < 8; ++i) {
            if (i != 2 && world.node(i).find(world.id_of(2))->endpoint() != three) return false;
            if (i != 3 && world.node(i).find(world.id_of(3))->endpoint() != two) return false;
        }
        return true;
    };
    CHECK(world.run_until(found, 10s));
    world.run_for(5min);
    CHECK(world.all_see_all());
    CHECK(found());
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a node that moves while a new one takes its address is alive at its new address") {
    settled world{8, 86};
    auto const before = world.endpoint_of(2);
    peerkit::sim::relocate(world, 2, 3s);
    CHECK(world.endpoint_of(8) == before);
    CHECK(world.endpoint_of(2) != before);
    REQUIRE(world.run_until([&] { return world.up(2) && world.all_see_all(); }, 1min));
    CHECK(world.node(0).find(world.id_of(2))->endpoint() == world.endpoint_of(2));
    CHECK(world.node(0).find(world.id_of(8))->endpoint() == before);
    world.run_for(5min);
    CHECK(world.all_see_all());
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a member is never reported at an address that every machine has") {
    // Like virtual machines with a NAT interface: each has 10.0.2.15, plus an address that the others can reach.
    ip_address const common = ip_address::v4(10, 0, 2, 15);
    default_nodes nodes;
    nodes.describe = [common](peerkit::sim::birth const&, peerkit::description& d) {
        d.addresses.insert(d.addresses.begin(), {common, 0, peerkit::address_kind::local});
    };
    default_world world{peerkit::sim::options_for(nodes, 87), nodes};
    world.share_address(common);
    std::size_t ups = 0, wrong = 0;
    world.on_event([&](node_index, peerkit::gossip::event const& e) {
        if (e.kind != event_kind::member_up) return;
        ++ups;
        wrong += e.where.address == common ? 1 : 0;
    });
    world.spawn_many(6);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 1min));
    world.run_for(5min);
    CHECK(ups == 6 * 5);
    CHECK(wrong == 0);
    for (node_index i = 0; i < 6; ++i) {
        for (node_index k = 0; k < 6; ++k) {
            if (i != k) CHECK(world.node(i).find(world.id_of(k))->endpoint() == world.endpoint_of(k));
        }
    }
    CHECK(world.statistics().count(event_kind::member_suspected) == 0);
    PEERKIT_CHECK_WORLD(world);
}
