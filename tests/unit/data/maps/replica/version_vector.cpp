// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of version vectors.
#include <peerkit/data/maps/replica/version_vector.hpp>

#include <doctest/doctest.h>

using peerkit::data::detail::version_vector;

TEST_CASE("an entry covers the writes up to its sequence number and never decreases") {
    version_vector versions;
    CHECK(versions.raise(7, 5));
    CHECK_FALSE(versions.raise(7, 4));
    CHECK(versions.covers({.writer = 7, .sequence = 5}));
    CHECK_FALSE(versions.covers({.writer = 7, .sequence = 6}));
    CHECK_FALSE(versions.covers({.writer = 8, .sequence = 1}));
}

TEST_CASE("equal version vectors have equal sums regardless of their history") {
    version_vector left, right;
    left.raise(7, 2);
    left.raise(8, 1);
    left.raise(7, 5);
    right.raise(7, 5);
    CHECK(left.sum() != right.sum());
    CHECK(right.lag_behind(left) == 1);
    left.erase(8);
    CHECK(left.sum() == right.sum());
}
