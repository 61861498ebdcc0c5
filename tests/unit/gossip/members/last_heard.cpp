// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of when members were last heard.
#include <peerkit/gossip/members/last_heard.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <utility>

using namespace peerkit;
using namespace std::chrono_literals;
using membership::last_heard;

TEST_CASE("a member was heard when it was noted, to two seconds, until it is forgotten") {
    last_heard heard;
    CHECK_FALSE(heard.find(3, time_point{1h}));
    for (auto const when : {0s, 1s, 2s, 3600s, 131069s, 131070s, 131072s, 1'000'000s}) {
        CAPTURE(when.count());
        heard.note(3, time_point{when});
        for (auto const later : {0s, 1s, 59s, 3600s, 131000s}) {
            auto const found = heard.find(3, time_point{when + later});
            REQUIRE(found);
            CHECK(*found <= time_point{when});
            CHECK(*found > time_point{when - 2s});
        }
    }
    CHECK_FALSE(heard.find(2, time_point{1h}));
    heard.forget(3);
    CHECK_FALSE(heard.find(3, time_point{1h}));
}

TEST_CASE("what is longer ago than a cycle is taken for more recent, but never for later than allowed") {
    last_heard heard;
    heard.note(0, time_point{1h});
    CHECK(*heard.find(0, time_point{40h}) == time_point{1h + 131070s});
    // Whoever died two hours after it was last heard was not heard since.
    CHECK(*heard.find(0, time_point{3h}) == time_point{1h});
}

TEST_CASE("a member was last heard at the beginning of the step of its note, whatever was noted before") {
    last_heard heard;
    using moments = std::pair<duration, duration>;
    for (auto const& [noted, found] : {moments{1s, 0s}, {2s, 2s}, {3999ms, 2s}, {4s, 4s}, {3s, 2s}, {1h + 1s, 1h}}) {
        heard.note(1, time_point{noted});
        CHECK(heard.find(1, time_point{2h}) == time_point{found});
    }
}
