// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which calls a flush waits for.
#include <peerkit/data/maps/partition/pending_calls.hpp>

#include <doctest/doctest.h>

TEST_CASE("a backlog counts only earlier calls that are still pending") {
    peerkit::data::detail::pending_calls calls;
    auto const earlier = calls.add();
    auto const backlog = calls.backlog();
    static_cast<void>(calls.add());
    CHECK(backlog() == 1);
    calls.remove(earlier);
    CHECK(backlog() == 0);
}
