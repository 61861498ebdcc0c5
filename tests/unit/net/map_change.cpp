// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what the watchers of maps get.
#include <peerkit/net/map_change.hpp>

#include <doctest/doctest.h>

TEST_CASE("a change with only a key says that the key has no value") {
    peerkit::net::map_change const change{"key"};
    CHECK_FALSE(change.value);
    CHECK_FALSE(change.count);
}
