// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which handler a message reaches, and when none does.
#include <peerkit/net/detail/node/message_handlers.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <string>
#include <thread>
#include <vector>

using namespace net_test;
using peerkit::gossip::incoming;

TEST_CASE("a handler does not begin a request whose time the handlers before it have used up") {
    three_nodes s;
    std::vector<std::string> begun;
    s.b.on_topic("job", [&](incoming const& m) {
        begun.emplace_back(m.text());
        if (m.text() == "slow") std::this_thread::sleep_for(20ms);
        return "done";
    });
    bool ended = false;
    s.a.request(s.b.id(), "job", "slow", 1min, [](auto const&) {});
    s.a.request(s.b.id(), "job", "hasty", 10ms, [](auto const&) {});
    s.a.request(s.b.id(), "job", "patient", 1min, [&](auto const&) { ended = true; });
    REQUIRE(eventually(s.loop, [&] { return ended; }));
    CHECK(begun == std::vector<std::string>{"slow", "patient"});
}

TEST_CASE("a request whose answer is one byte too long is reported as failed, not as refused") {
    three_nodes s;
    s.b.on_topic("job", [](incoming const&) { return std::string(peerkit::limits::payload + 1, 'x'); });
    auto const answer = result_of(s.loop, s.a.request(s.b.id(), "job", "", 1min));
    REQUIRE_FALSE(answer);
    CHECK(answer.error() == peerkit::gossip::gossip_error::request_failed);
}
