// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip/rival.hpp: when another node with this node's identity counts as there.
#include <peerkit/gossip/detail/dissemination/identity_conflict.hpp>

#include <doctest/doctest.h>

#include <chrono>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

ip_endpoint const there{ip_address::v4(10, 0, 0, 9), 9000};
time_point const start{1h};

} // namespace

TEST_CASE("a suspected rival is asked once and forgotten without an answer") {
    gossip::detail::identity_conflict r;
    CHECK(r.next() == never);
    r.suspect(there, start);
    CHECK(r.next() == start);
    CHECK_FALSE(r.lost());
    r.ask(5, start);
    CHECK(r.lost());
    r.forget(start + 3s);
    CHECK(r.next() == never);
    r.suspect(there, start + 3s);
    CHECK(r.next() == never); // not again at once
    r.suspect(there, start + 7s);
    CHECK(r.next() == start + 7s);
}

TEST_CASE("only the answer to the last question proves a rival") {
    gossip::detail::identity_conflict r;
    CHECK_FALSE(r.answered(0, there));
    r.suspect(there, start);
    r.ask(5, start);
    CHECK_FALSE(r.answered(4, there));
    CHECK_FALSE(r.proven());
    CHECK(r.answered(5, there));
    CHECK(r.proven());
    CHECK(r.where() == there);
    CHECK_FALSE(r.answered(5, there));
}

TEST_CASE("a proven rival is lost after four questions without an answer") {
    gossip::detail::identity_conflict r;
    r.suspect(there, start);
    r.ask(5, start);
    REQUIRE(r.answered(5, there));
    for (unsigned i = 0; i < gossip::detail::identity_conflict::patience; ++i) {
        CHECK_FALSE(r.lost());
        r.ask(6 + i, start);
    }
    CHECK(r.lost());
}
