// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of counter keys.
#include <peerkit/data/maps/replica/counter.hpp>

#include <doctest/doctest.h>

using namespace peerkit::data::detail;

TEST_CASE("a counter's key contains its name, and its prefix matches no longer name") {
    CHECK(name_of({counter_key("hits", 7), true}) == "hits");
    CHECK(counter_key("hits", 7).starts_with(counter_prefix("hits")));
    CHECK_FALSE(counter_key("hits2", 7).starts_with(counter_prefix("hits")));
}
