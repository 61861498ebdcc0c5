// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What one member can hide that answers indirect pings in the name of their subject.
#include <support/default_world.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;

TEST_CASE("one dishonest helper does not hide the crash of a member") {
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        sim::default_nodes const nodes;
        auto options = sim::options_for(nodes, seed);
        options.invariants.enabled = false;
        sim::insider_world world{options, sim::with_insiders{nodes, [](sim::birth const& born) {
                                                                 return born.index == 1 ? sim::lies_as_helper(true)
                                                                                        : sim::insider_deeds{};
                                                             }}};
        world.spawn_many(4);
        REQUIRE_MESSAGE(world.run_until([&] { return world.all_see_all(); }, 2min).has_value(), "a cluster forms");
        world.run_for(30s);
        world.crash(2);
        CAPTURE(seed);
        CHECK(world.run_until([&] { return world.gone(2); }, 5min).has_value());
    }
}
