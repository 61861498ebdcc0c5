// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the endpoints that encode relayed paths.
#include <peerkit/gossip/nat/relay_path.hpp>

#include <peerkit/core/address_class.hpp>

#include <doctest/doctest.h>

using namespace peerkit;

TEST_CASE("a relayed path identifies its relay, and is not an address that a member can announce") {
    ip_endpoint const path = gossip::detail::path_through(short_id{0xfedcba9876543210});
    CHECK(gossip::detail::is_relayed(path));
    CHECK(gossip::detail::relay_of(path) == short_id{0xfedcba9876543210});
    CHECK_FALSE(can_be_reached(path.address));
}

TEST_CASE("an ordinary address is not a relayed path") {
    for (char const* const text : {"10.0.0.1", "255.0.0.1", "2001:db8::1", "fe80::1"}) {
        ip_endpoint const where{ip_address::parse(text).value(), 1};
        CHECK_FALSE(gossip::detail::is_relayed(where));
        CHECK(gossip::detail::relay_of(where) == short_id{});
    }
}
