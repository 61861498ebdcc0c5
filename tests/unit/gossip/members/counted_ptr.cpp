// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the intrusive pointer.
#include <peerkit/gossip/members/counted_ptr.hpp>

#include <doctest/doctest.h>

#include <memory>
#include <utility>

using peerkit::membership::detail::counted_ptr;

TEST_CASE("a counted value lives as long as its last pointer") {
    auto value = std::make_shared<int>(7);
    std::weak_ptr const observer = value;
    counted_ptr first{std::move(value)};
    counted_ptr second = first;
    CHECK(second == first);

    first = {};
    CHECK_FALSE(first);
    REQUIRE_FALSE(observer.expired());
    CHECK(*second->get() == 7);

    first = std::move(second);
    CHECK_FALSE(observer.expired());
    first = {};
    CHECK(observer.expired());
}
