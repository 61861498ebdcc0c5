// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the limits of a relay, and of the names of paths.
#include <peerkit/gossip/path.hpp>

#include <doctest/doctest.h>

#include <cstdint>

using namespace peerkit;

TEST_CASE("a relay's rate limit must fit the largest frame, and has an upper bound") {
    CHECK(gossip::check(gossip::relay_limits{}));
    CHECK(gossip::check(gossip::relay_limits{.bytes_per_second = 65'536}));
    for (std::uint32_t const rate : {0U, 65'535U, (256U << 20U) + 1})
        CHECK(gossip::check(gossip::relay_limits{.bytes_per_second = rate}).error() ==
              gossip::gossip_error::bad_tunables);
}

TEST_CASE("each kind of path has the name that the API shows") {
    using enum gossip::path_kind;
    CHECK(gossip::to_string(untried) == "untried");
    CHECK(gossip::to_string(direct) == "direct");
    CHECK(gossip::to_string(relayed) == "relayed");
    CHECK(gossip::to_string(none) == "none");
}
