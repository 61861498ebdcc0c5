// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios of the detector without probes: members send heartbeats, and who is not heard is suspected.
#include "support.hpp"

#include <peerkit/gossip/heartbeat.hpp>
#include <peerkit/sim/scenarios.hpp>

#include <doctest/doctest.h>

using namespace scenario;

namespace {

using beating = peerkit::sim::default_policies::with_detector<peerkit::gossip::heartbeat>;

struct beating_cluster : peerkit::sim::world<peerkit::node::node_logic<beating>> {
    using world = peerkit::sim::world<peerkit::node::node_logic<beating>>;
    explicit beating_cluster(std::size_t count, std::uint64_t seed)
        : world{peerkit::sim::options_for(nodes{}, seed), nodes{}} {
        spawn_many(count);
        joined = run_until([this] { return all_see_all(); }, 5min);
        run_for(30s);
        on_event([this](node_index observer, peerkit::gossip::event const& e) {
            if (e.kind != event_kind::member_dead || observer == impaired) return;
            if (node_index const subject = index_of(e.subject); subject != impaired)
                ++wrong;
            else
                ++buried;
        });
    }
    std::optional<peerkit::duration> joined;
    node_index impaired = 5;  ///< what this one says of others does not count
    std::uint64_t buried = 0; ///< it was declared dead
    std::uint64_t wrong = 0;  ///< others were

private:
    using nodes = peerkit::sim::basic_nodes<beating>;
};

} // namespace

TEST_CASE("with heartbeats a crash is known to all after the silence and the time to refute, and nobody else dies") {
    beating_cluster world{30, 91};
    REQUIRE(world.joined);
    world.crash(world.impaired);
    auto const took = world.run_until([&] { return world.gone(world.impaired); }, 1min);
    INFO(world.report());
    REQUIRE(took);
    CHECK(*took > 5s);
    CHECK(*took < 15s);
    world.run_for(2min);
    CHECK(world.wrong == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("with heartbeats a member that hears nothing for half a minute stays alive for the others") {
    beating_cluster world{30, 92};
    REQUIRE(world.joined);
    peerkit::sim::deafen_for(world, world.impaired, percent(100), 30s);
    world.run_for(30s);
    INFO(world.report());
    CHECK(world.buried == 0);
    CHECK(world.run_until([&] { return world.all_see_all(); }, 2min));
    CHECK(world.wrong == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("with heartbeats clocks that run a tenth too fast or too slow kill nobody") {
    beating_cluster world{30, 93};
    REQUIRE(world.joined);
    peerkit::sim::drift_clocks(world, 100'000);
    world.run_for(20min);
    INFO(world.report());
    CHECK(world.wrong + world.buried == 0);
    CHECK(world.all_see_all());
}
