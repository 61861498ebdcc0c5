// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the contract between a machine and its host.
#include <peerkit/data/detail/host.hpp>

#include <peerkit/data/maps/replica/replicated_machine.hpp>

#include <doctest/doctest.h>

#include <support/lone_host.hpp>

TEST_CASE("a machine that stops erases its entries") {
    tests::lone_host host;
    peerkit::data::detail::replicated_machine map{host, {}};
    map.begin();
    peerkit::data::detail::machine& inputs = map;
    inputs.on_tick();
    REQUIRE(host.all_entries.size() == 1);
    inputs.on_stop();
    CHECK(host.all_entries.empty());
}
