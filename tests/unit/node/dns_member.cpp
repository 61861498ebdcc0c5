// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what DNS answers are made of.
#include <peerkit/node/dns_member.hpp>

#include <doctest/doctest.h>

namespace {

TEST_CASE("a DNS client whose addresses are not known is not taken for one on loopback") {
    peerkit::node::dns_client const unknown{};
    CHECK_FALSE(unknown.from);
    CHECK_FALSE(unknown.from.is_loopback());
    CHECK_FALSE(unknown.called);
}

} // namespace
