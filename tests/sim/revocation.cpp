// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenario: an identity is revoked while another member is down.
#include "support.hpp"

#include <peerkit/crypto/revocation.hpp>

#include <doctest/doctest.h>

#include <memory>

using namespace scenario;

namespace {

constexpr node_index revoked = 5, offline = 3;

/// Records the revoked node's identity seed, so that the test can sign its revocation.
struct seed_recording_nodes : default_nodes {
    std::shared_ptr<std::uint64_t> seed = std::make_shared<std::uint64_t>();

    auto operator()(peerkit::sim::birth const& b) const {
        if (b.index == revoked) *seed = b.identity_seed;
        return default_nodes::operator()(b);
    }
};

} // namespace

TEST_CASE("a revoked member leaves permanently, and a member that was down learns of it when it returns") {
    seed_recording_nodes const nodes;
    default_world world{peerkit::sim::options_for(nodes, 91), nodes};
    world.net().set_default({.loss = percent(10)});
    world.spawn_many(12);
    REQUIRE(world.run_until([&] { return world.all_see_all(); }, 60s));
    world.run_for(30s);
    world.crash(offline);
    world.run_for(1min);

    auto const revocation = peerkit::crypto::sign_revocation(peerkit::crypto::fake_identity{*nodes.seed}, {});
    REQUIRE(revocation);
    REQUIRE(world.call(0, [&](auto& node, auto now, auto& out) { CHECK(node.introduce(*revocation, now, out)); }));
    auto const dropped = [&] {
        for (node_index i = 0; i < world.size(); ++i)
            if (i != revoked && i != offline && !world.sees(i, revoked, member_state::left)) return false;
        return !world.up(revoked);
    };
    auto const took = world.run_until(dropped, 60s);
    REQUIRE(took);
    MESSAGE("dropped by all after " << peerkit::sim::trace::seconds(*took) << " s");

    world.run_for(50h); // tombstones are forgotten after a day
    world.restart(offline);
    CHECK(world.run_until([&] { return world.sees(offline, revoked, member_state::left); }, 5min));
    world.restart(revoked);
    CHECK(world.run_until([&] { return !world.up(revoked); }, 5min));
    for (node_index i = 0; i < world.size(); ++i)
        if (i != revoked) CHECK(world.sees(i, revoked, member_state::left));
}
