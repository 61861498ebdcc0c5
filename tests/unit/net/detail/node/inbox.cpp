// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of events and messages that wait for the program's thread.
#include <peerkit/net/detail/node/inbox.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

using namespace std::chrono_literals;
using peerkit::gossip::event;
using peerkit::gossip::event_kind;
using peerkit::net::detail::inbox;

TEST_CASE("events that a program is too slow for are replaced by one that counts them") {
    auto const waiting = std::make_shared<inbox>();
    for (unsigned i = 0; i < inbox::most + 5; ++i) waiting->push(event{.kind = event_kind::member_up});
    std::vector<event> got;
    while (waiting->take(0s, [&](event const& e) { got.push_back(e); }) != 0) {}
    REQUIRE(got.size() == inbox::most + 1);
    CHECK(got.front().kind == event_kind::lagged);
    CHECK(got.front().count == 5);
}

TEST_CASE("what arrives while a program takes what waits is left for the next time") {
    auto const waiting = std::make_shared<inbox>();
    unsigned calls = 0;
    std::function<void()> const again = [&] {
        ++calls;
        waiting->push(again);
    };
    waiting->push(again);
    CHECK(waiting->take(0s, [](event const&) {}) == 1);
    CHECK(calls == 1);
    waiting->clear();
    CHECK(waiting->take(1ms, [](event const&) {}) == 0);
}
