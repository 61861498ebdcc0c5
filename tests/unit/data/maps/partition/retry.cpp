// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the retry backoff.
#include <peerkit/data/maps/partition/retry.hpp>

#include <doctest/doctest.h>

using namespace std::chrono_literals;
using namespace peerkit::data::detail;

TEST_CASE("the backoff doubles and saturates at 160 ms") {
    CHECK(retry_backoff(0) == 5ms);
    CHECK(retry_backoff(1) == 10ms);
    CHECK(retry_backoff(1'000) == 160ms);
}
