// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenario: an outsider records all members' datagrams and TCP connections, and replays them.
#include <support/sim/hosts.hpp>
#include <support/sim/intruder.hpp>

#include <doctest/doctest.h>

#include <cstdint>

#include "support.hpp"

using namespace scenario;

TEST_CASE("replayed datagrams and connections change nothing, even when reordered or after a restart") {
    for (node_index const count : {3U, 5U, 7U}) {
        for (std::uint64_t seed = 1; seed <= 2; ++seed) {
            CAPTURE(count);
            CAPTURE(seed);
            cluster world{0, seed, {}, [](peerkit::sim::world_options& o) {
                              o.invariants = peerkit::sim::invariants_with_user_data(peerkit::gossip::lan());
                          }};
            auto const& noise =
                peerkit::sim::intrude(world, {.packets_per_second = 300, .replays_to_all = true, .streams = 64});
            world.join(count);
            REQUIRE(world.joined);
            peerkit::sim::hosts hosts{world};
            for (node_index i = 0; i < count; ++i) {
                hosts.speak(i, 500ms, 3min);
                hosts.ask(i, 700ms, 3min);
                hosts.change_entries(i, 1s, 3min);
            }
            for (node_index round = 0; round < 2 * count; ++round) {
                world.run_for(10s);
                world.crash(round % count);
                world.run_for(round % 2 == 0 ? 1s : 8s);
                REQUIRE(world.restart(round % count));
            }
            CHECK(world.run_until([&] { return world.all_see_all(); }, 1min));
            world.run_for(1min);
            CHECK(noise.delivered() > 10'000);
            INFO(world.report());
            CHECK(hosts.complaint() == "");
            CHECK(hosts.difference() == "");
            PEERKIT_CHECK_WORLD(world);
        }
    }
}
