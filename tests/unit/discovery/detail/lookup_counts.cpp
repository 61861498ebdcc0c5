// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of when the lookups of a run leave no doubt.
#include <peerkit/discovery/detail/lookup_counts.hpp>

#include <doctest/doctest.h>

using peerkit::discovery::lookup_counts;

namespace {

TEST_CASE("a run is certain only if the name server has answered for every name") {
    CHECK(lookup_counts{}.certain());
    CHECK(lookup_counts{.asked = 3, .found = 1, .holes = 2}.certain());
    CHECK_FALSE(lookup_counts{.asked = 3, .found = 2, .server_failures = 1}.certain());
    CHECK_FALSE(lookup_counts{.asked = 3, .found = 2, .timeouts = 1}.certain());
    CHECK_FALSE(lookup_counts{.asked = 3, .found = 2, .cut_off = 1}.certain());
}

} // namespace
