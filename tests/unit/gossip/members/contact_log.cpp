// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what a node knows of members by experience.
#include <peerkit/gossip/members/contact_log.hpp>

#include <doctest/doctest.h>

#include <chrono>

using namespace peerkit;
using namespace std::chrono_literals;

TEST_CASE("who is forgotten has neither a round trip nor a moment at which it was heard, others keep theirs") {
    membership::contact_log log;
    for (membership::slot const at : {1U, 2U}) {
        log.trips.note(at, 3ms);
        log.heard.note(at, time_point{10s});
    }
    log.forget(1);
    CHECK_FALSE(log.trips.estimate(1));
    CHECK_FALSE(log.heard.find(1, time_point{10s}));
    CHECK(log.trips.estimate(2));
    CHECK(log.heard.find(2, time_point{10s}));
}

TEST_CASE("answers are waited for by the member's own round trips, and of one not measured as long as of slow ones") {
    membership::contact_log log;
    CHECK(log.timeout(1) == 0ms);
    for (int i = 0; i < 30; ++i) {
        log.measured(1, 4ms);
        log.measured(2, 400ms);
        log.measured(5, 400ms);
    }
    CHECK(log.timeout(1) < 8ms);
    CHECK(log.timeout(2) >= 400ms);
    CHECK(log.timeout(2) <= 500ms);
    CHECK(log.timeout(3) >= 490ms);
    CHECK(log.timeout(3) <= 500ms);
    CHECK(log.timeout(membership::no_slot) == log.timeout(3));
    // A first answer says little of the variation; the slowest bound what is made of it.
    log.measured(4, 350ms);
    CHECK(log.timeout(4) <= 500ms);
    for (int i = 0; i < 500; ++i) log.measured(1, 4ms);
    CHECK(log.timeout(3) < 8ms);
}

TEST_CASE("a single slow member is waited for, and nobody else because of it") {
    membership::contact_log log;
    for (int i = 0; i < 30; ++i) {
        log.measured(1, 4ms);
        log.measured(2, 800ms);
        log.measured(3, 4ms);
    }
    CHECK(log.timeout(2) >= 800ms);
    CHECK(log.timeout(4) <= 5ms);
    CHECK(log.timeout(membership::no_slot) <= 5ms);
}
