// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The request guarantees also hold on real sockets, with write queues, backpressure, coroutines and threads.
#include <peerkit/node/io/request_tracker.hpp>

#include "unit/net/recorded_nodes.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <exception>

#include <support/namespaces.hpp>

using namespace net_test;

TEST_CASE("the request guarantees hold on real sockets under overload") {
    recorded_nodes s;
    s.call_many();
    s.run_until_ended(500);
    SUBCASE("without a fault") {}
    SUBCASE("while a receiver bans the caller for a moment") {
        REQUIRE(s.served.ban(s.caller.id()));
        run_ready(s.loop);
        REQUIRE(s.served.unban(s.caller.id()));
    }
    SUBCASE("while a receiver stops") { s.served.stop(); }
    SUBCASE("while a receiver restarts") { s.restart_served(); }
    SUBCASE("while a receiver leaves") {
        s.served.leave([](auto const&) {});
    }
    SUBCASE("while the caller leaves") {
        s.caller.leave([](auto const&) {});
    }
    CHECK(s.broken_promises() == "");
    CHECK(std::ranges::any_of(s.history.calls, &tests::recorded_call::succeeded));
}

#if defined(__linux__)
TEST_CASE("the request guarantees hold on real sockets during a network outage") {
    tests::in_own_network([] {
        REQUIRE(tests::set_loopback(true));
        recorded_nodes s;
        s.call_many();
        s.run_until_ended(500);
        REQUIRE(tests::set_loopback(false));
        s.call(1, {.timeout = 300ms});
        REQUIRE(eventually(s.loop, [&] { return s.history.calls.back().results != 0; }));
        REQUIRE(tests::set_loopback(true));
        REQUIRE(s.broken_promises() == "");
    });
}
#endif
