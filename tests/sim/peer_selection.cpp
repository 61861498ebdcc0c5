// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: peer selection policies steer gossip, but can neither hide a failure nor cut a member off.
#include "support.hpp"

#include <doctest/doctest.h>

#include <peerkit/gossip/peer_selection.hpp>

#include <cstddef>
#include <string>

using namespace scenario;
using peerkit::gossip::prefer_own_zone;

namespace {

constexpr node_index zones = 3;
constexpr node_index members = 30;

using zoned_policies = peerkit::sim::default_policies::with_peer_selection<prefer_own_zone>;
using zoned_node = peerkit::node::node_logic<zoned_policies>;

/// Node `i` is in zone `i % zones`, under the label "rack".
struct zoned_cluster : peerkit::sim::world<zoned_node> {
    explicit zoned_cluster(prefer_own_zone const& policy)
        : world{peerkit::sim::options_for(default_nodes{}, 1), [policy](peerkit::sim::birth const& birth) {
                    peerkit::sim::basic_nodes<zoned_policies> nodes;
                    nodes.describe = [](peerkit::sim::birth const& b, peerkit::description& self) {
                        self.labels = {{"rack", std::to_string(b.index % zones)}};
                    };
                    return nodes.make(birth, policy);
                }} {
        spawn_many(members);
        run_for(40s);
        REQUIRE(all_see_all());
    }

    /// Changes a node's record, and returns whether all running nodes learn of it within a second.
    bool spreads_update(node_index origin) {
        call(origin, [](auto& changing, peerkit::time_point now, peerkit::gossip::outbox& out) {
            peerkit::description changed = changing.engine().self();
            changed.version = std::to_string(changing.incarnation());
            CHECK(changing.update(std::move(changed), now, out));
        });
        run_for(1s);
        for (node_index i = 0; i < size(); ++i) {
            if (!up(i)) continue;
            auto const seen = node(i).find(id_of(origin));
            if (!seen || seen->incarnation() != node(origin).incarnation()) return false;
        }
        return true;
    }

    std::size_t cross_zone_bytes_of_updates() {
        std::size_t bytes = 0;
        on_send([&](node_index from, node_index to, peerkit::byte_view datagram) {
            if (from % zones != to % zones) bytes += datagram.size();
        });
        for (node_index i = 0; i < members; ++i) CHECK(spreads_update(i));
        on_send({});
        return bytes;
    }
};

} // namespace

TEST_CASE("preferring the own zone saves most cross-zone traffic") {
    zoned_cluster zoned{{.label = "rack"}};
    zoned_cluster unlabelled{{}};
    CHECK(zoned.cross_zone_bytes_of_updates() * 10 < unlabelled.cross_zone_bytes_of_updates() * 4);
    PEERKIT_CHECK_WORLD(zoned);
}

TEST_CASE("the other zones detect a zone's failure, keep converging, and take it back") {
    zoned_cluster world{{.label = "rack"}};
    for (node_index i = 1; i < members; i += zones) world.power_off(i);
    CHECK(world.run_until([&] { return world.all_see_all(); }, 15s));
    for (node_index i = 0; i < members; i += zones) CHECK(world.spreads_update(i));
    for (node_index i = 1; i < members; i += zones) world.restart(i);
    CHECK(world.run_until([&] { return world.all_see_all(); }, 15s));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("members with weight zero are still probed, and still get updates") {
    zoned_cluster world{{.label = "rack", .own_zone_weight = 0}};
    for (node_index i = 0; i < members; ++i) CHECK(world.spreads_update(i));
    // Now every weight is zero.
    for (node_index i = 0; i < members; ++i) {
        if (i % zones != 0) world.leave(i);
    }
    CHECK(world.run_until([&] { return world.running() == members / zones && world.all_see_all(); }, 15s));
    CHECK(world.spreads_update(0));
    world.power_off(3);
    CHECK(world.run_until([&] { return world.gone(3); }, 6s));
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a leave does not wait for its timeout when only one member has a weight") {
    zoned_cluster world{{.label = "rack", .own_zone_weight = 0}};
    for (node_index i = 2; i < members; ++i) {
        if (i % zones != 0) world.leave(i);
    }
    REQUIRE(world.run_until([&] { return world.running() == members / zones + 1 && world.all_see_all(); }, 15s));
    world.leave(0);
    CHECK(world.run_until([&] { return !world.up(0); }, 2s));
    PEERKIT_CHECK_WORLD(world);
}
