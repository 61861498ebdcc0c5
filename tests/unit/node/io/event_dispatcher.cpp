// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which handlers get a node's events, and in what order.
#include <peerkit/node/io/event_dispatcher.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

using namespace net_test;

TEST_CASE("listeners run in order until they are destroyed") {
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

TEST_CASE("no listener is skipped when one is added after another has expired") {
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

TEST_CASE("a self listener runs before each change to the description or entries") {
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

TEST_CASE("an exception in a self listener stops the node and reaches the caller") {
    three_nodes s;
    auto const follows = s.a.follow_self([](event const&) { throw std::runtime_error{"careless"}; });
    CHECK_THROWS_AS((void)s.a.put("key", "value"), std::runtime_error);
    CHECK_FALSE(s.a.running());
}

TEST_CASE("a self listener may destroy its node") {
    asio::io_context loop;
    auto alone = std::make_unique<node>(make(loop.get_executor(), quick("alone")));
    REQUIRE(alone->start());
    auto const follows = alone->follow_self([&](event const&) { alone.reset(); });
    CHECK(alone->put("key", "value").error() == peerkit::net::net_error::stopped);
}
