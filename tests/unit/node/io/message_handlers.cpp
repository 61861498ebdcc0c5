// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of dispatching messages to handlers.
#include <peerkit/node/io/message_handlers.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <string>
#include <thread>
#include <vector>

using namespace net_test;
using peerkit::gossip::incoming;

TEST_CASE("a request is skipped if earlier handlers have run past its deadline") {
    three_nodes s;
    std::vector<std::string> started;
    s.b.on_topic("job", [&](incoming const& m) {
        started.emplace_back(m.text());
        if (m.text() == "slow") std::this_thread::sleep_for(20ms);
        return "done";
    });
    bool ended = false;
    s.a.request(s.b.id(), "job", "slow", 1min, [](auto const&) {});
    s.a.request(s.b.id(), "job", "hasty", 10ms, [](auto const&) {});
    s.a.request(s.b.id(), "job", "patient", 1min, [&](auto const&) { ended = true; });
    REQUIRE(eventually(s.loop, [&] { return ended; }));
    CHECK(started == std::vector<std::string>{"slow", "patient"});
}

TEST_CASE("a response that is one byte too long fails the request rather than refusing it") {
    three_nodes s;
    s.b.on_topic("job", [](incoming const&) { return std::string(peerkit::limits::payload + 1, 'x'); });
    auto const answer = result_of(s.loop, s.a.request(s.b.id(), "job", "", 1min));
    REQUIRE_FALSE(answer);
    CHECK(answer.error() == peerkit::gossip::gossip_error::request_failed);
}
