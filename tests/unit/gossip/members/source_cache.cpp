// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the cache of members' source addresses.
#include <peerkit/gossip/members/source_cache.hpp>

#include <doctest/doctest.h>

#include <cstdint>

using namespace peerkit;
using membership::detail::source_cache;

namespace {

ip_endpoint const home{ip_address::v4(10, 0, 0, 1), 9100};

} // namespace

TEST_CASE("the source cache returns the latest address index stored for a member") {
    source_cache cache{7};
    CHECK_FALSE(cache.find(3, home, 5));
    cache.note(3, home, 5, 2);
    CHECK(cache.find(3, home, 5) == std::uint8_t{2});
    cache.note(3, home, 5, 0);
    CHECK(cache.find(3, home, 5) == std::uint8_t{0});
}

TEST_CASE("the source cache misses for another member, endpoint or incarnation") {
    source_cache cache{7};
    cache.note(3, home, 5, 2);
    CHECK_FALSE(cache.find(4, home, 5));
    CHECK_FALSE(cache.find(3, home, 6));
    CHECK_FALSE(cache.find(3, {home.address, 9101}, 5));
    // Neighbours in both address and port.
    for (std::uint8_t last = 0; last < 255; ++last) {
        for (std::uint16_t port = 9096; port < 9104; ++port) {
            ip_endpoint const other{ip_address::v4(10, 0, 0, last), port};
            if (other != home) CHECK_FALSE(cache.find(3, other, 5));
        }
    }
}

TEST_CASE("the source cache misses after a member is forgotten") {
    source_cache cache{7};
    cache.note(3, home, 5, 2);
    cache.forget(3);
    CHECK_FALSE(cache.find(3, home, 5));
}
