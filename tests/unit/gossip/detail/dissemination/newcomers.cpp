// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the count of new members.
#include <peerkit/gossip/detail/dissemination/newcomers.hpp>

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

TEST_CASE("new members in one burst are few up to 16, many up to 64, and then a flood") {
    newcomers counted;
    CHECK(counted.count(16, start, interval) == few);
    CHECK(counted.count(1, start, interval) == many);
    CHECK(counted.count(47, start, interval) == many);
    CHECK(counted.count(1, start, interval) == flood);
}

TEST_CASE("one new member in each interval is few, however long it goes on") {
    newcomers counted;
    for (int i = 0; i < 1000; ++i) REQUIRE(counted.count(1, start + i * interval, interval) == few);
}

TEST_CASE("a flood of any size ends after 20 intervals") {
    newcomers counted;
    REQUIRE(counted.count(~std::size_t{0}, start, interval) == flood);
    CHECK(counted.count(0, start + 19 * interval, interval) == flood);
    CHECK(counted.count(0, start + 20 * interval, interval) == many);
}

TEST_CASE("only the latest 64 new members are remembered") {
    newcomers counted;
    for (std::uint64_t i = 1; i <= 100; ++i) counted.remember({static_cast<short_id>(i), 1, false});
    REQUIRE(counted.latest().size() == 64);
    CHECK(counted.latest().front().subject == static_cast<short_id>(37));
    CHECK(counted.latest().back().subject == static_cast<short_id>(100));
}
