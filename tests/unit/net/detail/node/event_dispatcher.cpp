// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Who is called with a node's events, and in which order.
#include <peerkit/net/detail/node/event_dispatcher.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

using namespace net_test;

TEST_CASE("every function that was added for events is called, until its listener is destroyed") {
    three_nodes s;
    std::string order;
    s.a.on_event([&](event const&) { order += '3'; });
    auto first = s.a.add_event_handler([&](event const&) { order += '1'; });
    auto const second = s.a.add_event_handler([&](event const&) { order += '2'; });
    REQUIRE(s.a.update(peerkit::description{s.a.self()}));
    REQUIRE(s.b.put("key", "value"));
    REQUIRE(eventually(s.loop, [&] { return !order.empty(); }));
    CHECK(order.substr(0, 3) == "123");
    first.reset();
    order.clear();
    REQUIRE(s.b.put("key", "another value"));
    REQUIRE(eventually(s.loop, [&] { return !order.empty(); }));
    CHECK(order.substr(0, 2) == "23");
}

TEST_CASE("a listener that adds another one while an earlier one is gone does not make the node skip any") {
    three_nodes s;
    std::string order;
    auto gone = s.a.follow_self([](event const&) {});
    peerkit::net::event_listener added;
    auto const adds =
        s.a.follow_self([&](event const&) { added = s.a.follow_self([&](event const&) { order += '2'; }); });
    auto const later = s.a.follow_self([&](event const&) { order += '1'; });
    gone.reset();
    REQUIRE(s.a.put("key", "value"));
    CHECK(order == "12");
}

TEST_CASE("a function that follows its own node is called before each change of description and entries") {
    three_nodes s;
    std::vector<event_kind> kinds;
    std::vector<bool> had_entry;
    auto const follows = s.a.follow_self([&](event const& e) {
        CHECK(e.subject == s.a.id());
        kinds.push_back(e.kind);
        had_entry.push_back(s.a.get(s.a.id(), "key").has_value());
    });
    REQUIRE(s.a.put("key", "value"));
    REQUIRE(s.a.erase("key"));
    REQUIRE(s.a.update(s.a.self()));
    CHECK(kinds == std::vector{event_kind::entry_changed, event_kind::entry_erased, event_kind::member_updated});
    CHECK(had_entry == std::vector{false, true, false});
}

TEST_CASE("an exception of a function that follows its own node stops the node and reaches the caller") {
    three_nodes s;
    auto const follows = s.a.follow_self([](event const&) { throw std::runtime_error{"careless"}; });
    CHECK_THROWS_AS((void)s.a.put("key", "value"), std::runtime_error);
    CHECK_FALSE(s.a.running());
}

TEST_CASE("a function that follows its own node may destroy it") {
    asio::io_context loop;
    auto alone = std::make_unique<node>(make(loop.get_executor(), quick("alone")));
    REQUIRE(alone->start());
    auto const follows = alone->follow_self([&](event const&) { alone.reset(); });
    CHECK(alone->put("key", "value").error() == peerkit::net::net_error::stopped);
}
