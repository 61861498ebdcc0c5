// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests the detection of mass joins.
#include <peerkit/gossip/dissemination/newcomers.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::newcomers;
using enum newcomers::pace;

namespace {

constexpr duration interval = 50ms;
constexpr time_point start{1h};

} // namespace

TEST_CASE("a burst of up to 16 joins counts as few, up to 64 as many, and more as a flood") {
    newcomers joins;
    CHECK(joins.count(16, start, interval) == few);
    CHECK(joins.count(1, start, interval) == many);
    CHECK(joins.count(47, start, interval) == many);
    CHECK(joins.count(1, start, interval) == flood);
}

TEST_CASE("one join per interval never builds up a backlog") {
    newcomers joins;
    for (int i = 0; i < 1000; ++i) REQUIRE(joins.count(1, start + i * interval, interval) == few);
}

TEST_CASE("a flood of any size ends after 20 intervals") {
    newcomers joins;
    REQUIRE(joins.count(~std::size_t{0}, start, interval) == flood);
    CHECK(joins.count(0, start + 19 * interval, interval) == flood);
    CHECK(joins.count(0, start + 20 * interval, interval) == many);
}

TEST_CASE("only the latest 64 new members are remembered") {
    newcomers joins;
    for (std::uint64_t i = 1; i <= 100; ++i) joins.remember({static_cast<short_id>(i), 1, false});
    REQUIRE(joins.latest().size() == 64);
    CHECK(joins.latest().front().subject == static_cast<short_id>(37));
    CHECK(joins.latest().back().subject == static_cast<short_id>(100));
}
