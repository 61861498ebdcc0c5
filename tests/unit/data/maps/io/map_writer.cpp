// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of maps in a directory.
#include <peerkit/data/maps/io/map_writer.hpp>

#include <peerkit/net/replicated_map.hpp>

#include <doctest/doctest.h>

#include <filesystem>
#include <optional>
#include <string>

#include <support/scratch_directory.hpp>

#include "unit/net/nodes.hpp"

using namespace net_test;
using peerkit::net::replicated_map;

TEST_CASE("what is confirmed is in the file, and the rest follows when the map is destroyed") {
    tests::scratch_directory const scratch;
    std::string const place = scratch.path();
    three_nodes s;
    {
        auto map = replicated_map::open(s.a, "m", {.directory = place}).value();
        REQUIRE(map.set("large", std::string(50'000, 'v')));
        REQUIRE(result_of(s.loop, map.confirm(0, 1min)));
        CHECK(std::filesystem::file_size(place + "/m.map") > 50'000);
        for (int i = 0; i < 20'000; ++i) REQUIRE(map.set(std::to_string(i), std::string(100, 'v')));
    }
    CHECK(replicated_map::open(s.b, "m", {.directory = place})->status().keys == 20'001);
}

TEST_CASE("a write that cannot be stored is not confirmed, and causes a notice") {
    tests::scratch_directory const scratch;
    std::string const place = scratch.path();
    three_nodes s;
    std::optional<peerkit::error> noticed;
    s.a.on_notice([&](peerkit::discovery::notice const& n) { noticed = n.what; });
    auto map = replicated_map::open(s.a, "m", {.directory = place}).value();
    REQUIRE(map.set("first", "v"));
    REQUIRE(result_of(s.loop, map.confirm(0, 1min)));
    std::filesystem::remove_all(place);
    REQUIRE(map.set("second", "v"));
    REQUIRE(eventually(s.loop, [&] { return noticed == peerkit::store::store_error::unusable; }));
    CHECK(result_of(s.loop, map.confirm(0, 10ms)).error() == peerkit::store::store_error::unusable);
}
