// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of node::detail::address_rule.
#include <peerkit/node/detail/address_rule.hpp>

#include <doctest/doctest.h>

#include <cstdint>

using namespace peerkit;
using discovery::provenance;
using node::detail::address_rule;

namespace {

ip_endpoint endpoint_of(std::uint32_t number) {
    return {ip_address::v4(10, static_cast<std::uint8_t>(number >> 16U), static_cast<std::uint8_t>(number >> 8U),
                           static_cast<std::uint8_t>(number)),
            9000};
}

} // namespace

TEST_CASE("the rule judges a member's address as one learnt through gossip") {
    address_rule const rule{[](ip_endpoint const& endpoint, provenance from) {
        return from == provenance::gossip && endpoint == endpoint_of(1);
    }};
    CHECK(rule.allows_member(endpoint_of(1)));
    CHECK_FALSE(rule.allows_member(endpoint_of(2)));
}

TEST_CASE("a rule that admits only listed addresses also admits the members found there") {
    address_rule rule{[](ip_endpoint const&, provenance from) { return from == provenance::static_list; }};
    CHECK_FALSE(rule.allows_candidate(endpoint_of(1), provenance::dns));
    CHECK_FALSE(rule.take_changed());
    CHECK_FALSE(rule.allows_member(endpoint_of(1)));
    CHECK(rule.allows_candidate(endpoint_of(1), provenance::static_list));
    CHECK(rule.take_changed());
    CHECK_FALSE(rule.take_changed());
    CHECK(rule.allows_member(endpoint_of(1)));
    CHECK_FALSE(rule.allows_member(endpoint_of(2)));
}

TEST_CASE("only the latest allowed candidate addresses are remembered") {
    address_rule rule{[](ip_endpoint const&, provenance from) { return from == provenance::static_list; }};
    for (std::uint32_t i = 0; i <= address_rule::capacity; ++i)
        REQUIRE(rule.allows_candidate(endpoint_of(i), provenance::static_list));
    CHECK_FALSE(rule.allows_member(endpoint_of(0)));
    CHECK(rule.allows_member(endpoint_of(1)));
    CHECK(rule.allows_member(endpoint_of(address_rule::capacity)));
}
