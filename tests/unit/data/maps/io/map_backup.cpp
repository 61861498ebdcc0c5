// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Backups of a real node's map, whose file I/O runs on a worker thread.
#include <peerkit/data/maps/io/map_backup.hpp>

#include <peerkit/net/replicated_map.hpp>

#include <doctest/doctest.h>

#include <filesystem>
#include <optional>
#include <string>

#include <support/scratch_directory.hpp>

#include "unit/net/nodes.hpp"

using namespace net_test;
using peerkit::net::replicated_map;

TEST_CASE("a backup of many pages restores, and one that the node's stop interrupts leaves no file") {
    tests::scratch_directory const scratch;
    three_nodes s;
    auto map = replicated_map::open(s.a, "m").value();
    for (int i = 0; i < 2'000; ++i) REQUIRE(map.set(std::to_string(i), std::string(1'000, 'v')));
    CHECK(result_of(s.loop, map.back_up(scratch.path("complete"))).value().keys == 2'000);
    auto copy = replicated_map::open(s.b, "copy").value();
    REQUIRE(result_of(s.loop, copy.restore(scratch.path("complete"))));
    CHECK(copy.status().keys == 2'000);

    std::string const path = scratch.path("interrupted");
    std::optional<peerkit::result<peerkit::data::backup_summary>> outcome;
    map.back_up(path, [&](peerkit::result<peerkit::data::backup_summary> const& summary) { outcome = summary; });
    while (!outcome && !std::filesystem::exists(path + ".partial")) s.loop.run_one();
    s.a.stop();
    REQUIRE(eventually(s.loop, [&] { return outcome && !std::filesystem::exists(path + ".partial"); }));
    REQUIRE_FALSE(outcome->has_value());
    CHECK(outcome->error() == peerkit::net::net_error::stopped);
    CHECK_FALSE(std::filesystem::exists(path));
}
