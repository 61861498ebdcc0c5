// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reference-counted bytes.
#include <peerkit/gossip/members/shared_bytes.hpp>

#include <doctest/doctest.h>

#include <string>

using peerkit::as_bytes;
using peerkit::as_text;
using peerkit::membership::shared_bytes;

TEST_CASE("shared bytes are unique only while nobody else holds them") {
    shared_bytes first{as_bytes("one")};
    CHECK(first.is_unique());
    std::byte const* const released = shared_bytes{first}.release();
    CHECK_FALSE(first.is_unique());
    CHECK(shared_bytes::adopt(released) == first);
    REQUIRE(first.is_unique());

    std::string const full(shared_bytes::capacity_for(3), 'x');
    first.overwrite(as_bytes(full));
    CHECK(as_text(first.bytes()) == full);
    CHECK_FALSE(shared_bytes{}.is_unique());
}
