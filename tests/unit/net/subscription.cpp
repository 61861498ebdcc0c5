// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of when a subscription ends.
#include <peerkit/net/subscription.hpp>

#include <doctest/doctest.h>

#include <string>
#include <utility>

using peerkit::net::subscription;

TEST_CASE("a subscription ends once, when it is replaced or destroyed") {
    std::string ended;
    {
        subscription first{[&] { ended += "first "; }};
        subscription moved = std::move(first);
        CHECK(ended.empty());
        moved = subscription{[&] { ended += "second"; }};
        CHECK(ended == "first ");
    }
    CHECK(ended == "first second");
}
