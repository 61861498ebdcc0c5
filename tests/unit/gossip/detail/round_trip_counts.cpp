// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::round_trip_counts.
#include <peerkit/gossip/detail/round_trip_counts.hpp>

#include <doctest/doctest.h>

#include <chrono>

using namespace std::chrono_literals;

TEST_CASE("an RTT is counted in the first bucket whose bound it does not exceed") {
    peerkit::gossip::round_trip_counts counted;
    counted.add(100us);
    counted.add(101us);
    counted.add(2s);
    CHECK(counted.counts.front() == 1);
    CHECK(counted.counts[1] == 1);
    CHECK(counted.counts.back() == 1);
    CHECK(counted.sum == 2s + 201us);
}
