// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the queue between a node's thread and the polling threads.
#include <peerkit/node/io/inbox.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

using namespace std::chrono_literals;
using peerkit::gossip::event;
using peerkit::gossip::event_kind;
using peerkit::net::detail::inbox;

TEST_CASE("on overflow, a lagged event replaces the oldest events and counts them") {
    auto const queue = std::make_shared<inbox>();
    for (unsigned i = 0; i < inbox::capacity + 5; ++i) queue->push(event{.kind = event_kind::member_up});
    std::vector<event> got;
    queue->poll(0s, [&](event const& e) { got.push_back(e); });
    REQUIRE(got.size() == inbox::capacity + 1);
    CHECK(got.front().kind == event_kind::lagged);
    CHECK(got.front().count == 5);
}

TEST_CASE("work queued during a poll is left for the next one") {
    auto const queue = std::make_shared<inbox>();
    unsigned calls = 0;
    std::function<void()> const again = [&] {
        ++calls;
        queue->push(again);
    };
    queue->push(again);
    CHECK(queue->poll(0s, [](event const&) {}) == 1);
    CHECK(calls == 1);
    queue->clear();
    CHECK(queue->poll(1ms, [](event const&) {}) == 0);
}
