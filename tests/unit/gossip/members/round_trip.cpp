// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the RTT estimate.
#include <peerkit/gossip/members/round_trip.hpp>

#include <doctest/doctest.h>

#include <chrono>

using namespace std::chrono_literals;

TEST_CASE("the timeout of a round trip grows with its variation") {
    CHECK(peerkit::membership::round_trip{20ms, 0ms}.timeout() == 20ms);
    CHECK(peerkit::membership::round_trip{20ms, 5ms}.timeout() == 40ms);
}
