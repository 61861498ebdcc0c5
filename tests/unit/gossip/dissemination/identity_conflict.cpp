// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests the liveness check on a suspected clone.
#include <peerkit/gossip/dissemination/identity_conflict.hpp>

#include <doctest/doctest.h>

#include <chrono>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

ip_endpoint const clone_address{ip_address::v4(10, 0, 0, 9), 9000};
time_point const start{1h};

} // namespace

TEST_CASE("a suspected clone is pinged once, and forgotten if it does not answer") {
    gossip::detail::identity_conflict conflict;
    CHECK(conflict.next() == never);
    conflict.suspect(clone_address, start);
    CHECK(conflict.next() == start);
    CHECK_FALSE(conflict.lost());
    conflict.ask(5, start);
    CHECK(conflict.lost());
    conflict.forget(start + 3s);
    CHECK(conflict.next() == never);
    conflict.suspect(clone_address, start + 3s);
    CHECK(conflict.next() == never); // still in the cooldown
    conflict.suspect(clone_address, start + 7s);
    CHECK(conflict.next() == start + 7s);
}

TEST_CASE("only an ack for the latest ping proves a clone") {
    gossip::detail::identity_conflict conflict;
    CHECK_FALSE(conflict.answered(0, clone_address));
    conflict.suspect(clone_address, start);
    conflict.ask(5, start);
    CHECK_FALSE(conflict.answered(4, clone_address));
    CHECK_FALSE(conflict.proven());
    CHECK(conflict.answered(5, clone_address));
    CHECK(conflict.proven());
    CHECK(conflict.where() == clone_address);
    CHECK_FALSE(conflict.answered(5, clone_address));
}

TEST_CASE("a proven clone is lost after four unanswered pings") {
    gossip::detail::identity_conflict conflict;
    conflict.suspect(clone_address, start);
    conflict.ask(5, start);
    REQUIRE(conflict.answered(5, clone_address));
    for (unsigned i = 0; i < gossip::detail::identity_conflict::patience; ++i) {
        CHECK_FALSE(conflict.lost());
        conflict.ask(6 + i, start);
    }
    CHECK(conflict.lost());
}
