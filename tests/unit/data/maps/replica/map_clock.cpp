// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a map's clock under clock skew.
#include <peerkit/data/maps/replica/map_clock.hpp>

#include <doctest/doctest.h>

#include <cstdint>

#include <support/lone_host.hpp>

namespace {

constexpr std::uint64_t year = 31'536'000'000'000;

struct clock_fixture {
    tests::lone_host host;
    std::uint64_t const true_time = host.wall;
    peerkit::data::detail::map_clock clock{host};
};

} // namespace

TEST_CASE("two peers immediately outvote a clock that jumps a year ahead") {
    clock_fixture s;
    s.clock.add_sample(tests::numbered_id(1), s.true_time);
    s.clock.add_sample(tests::numbered_id(2), s.true_time);
    s.host.wall += year;
    CHECK(s.clock.now() == s.true_time);
    CHECK(s.clock.has_majority());
}

TEST_CASE("two clocks that disagree have no majority and cause a warning") {
    clock_fixture s;
    s.clock.add_sample(tests::numbered_id(1), s.true_time + year);
    CHECK(s.clock.now() == s.true_time);
    CHECK_FALSE(s.clock.has_majority());
    CHECK(s.host.notices.at(0) == peerkit::data::data_error::clock_differs);
}

TEST_CASE("a slow clock stays corrected while one of the two peers that outvoted it is away") {
    clock_fixture s;
    s.host.wall -= year;
    s.clock.add_sample(tests::numbered_id(1), s.true_time);
    s.clock.add_sample(tests::numbered_id(2), s.true_time);
    s.clock.forget(tests::numbered_id(1));
    CHECK(s.clock.now() == s.true_time);
}
