// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a replicated map on real nodes.
#include <peerkit/net/replicated_map.hpp>

#include <asio/detached.hpp>
#include <doctest/doctest.h>

#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "unit/net/nodes.hpp"

using namespace net_test;
using peerkit::net::map_change;
using peerkit::net::replicated_map;

namespace {

struct two_holders : three_nodes {
    two_holders() {
        REQUIRE(eventually(loop, [&] { return of_a.status().holders + of_b.status().holders == 4; }));
    }

    replicated_map of_a = replicated_map::open(a, "m").value(), of_b = replicated_map::open(b, "m").value();
};

} // namespace

TEST_CASE("a holder that joins a replicated map is ready when it has all keys") {
    two_holders s;
    for (int i = 0; i < 5'000; ++i) REQUIRE(s.of_a.set(std::to_string(i), "v"));
    REQUIRE(result_of(s.loop, s.of_a.confirm(1, 1min)));
    auto of_c = replicated_map::open(s.c, "m").value();
    REQUIRE(result_of(s.loop, of_c.async_ready(1min)));
    CHECK(of_c.status().keys == 5'000);
}

TEST_CASE("a node passes on its writes before it leaves") {
    two_holders s;
    for (int i = 0; i < 2'400; ++i) REQUIRE(s.of_a.set(std::to_string(i), std::string(100, 'v')));
    s.a.leave(asio::detached);
    REQUIRE(eventually(s.loop, [&] { return !s.a.running(); }));
    CHECK(s.of_b.status().keys == 2'400);
}

TEST_CASE("keys with a prefix are listed in their order, page by page") {
    two_holders s;
    for (char const* key : {"a", "b/3", "b/1", "b/2", "b/\xff", "c"}) REQUIRE(s.of_a.set(key, "v"));
    REQUIRE(s.of_a.erase("b/2"));
    using page = std::vector<std::pair<std::string, std::string>>;
    CHECK(s.of_a.list("b/", 2) == page{{"b/1", "v"}, {"b/3", "v"}});
    CHECK(s.of_a.list("b/", 2, "b/3") == page{{"b/\xff", "v"}});
}

TEST_CASE("a watcher gets the values, erasures and counters with its prefix") {
    two_holders s;
    std::map<std::string, std::string> seen;
    auto const watching = s.of_b.watch("w/", [&](map_change const& c) {
        seen[c.key] = c.count ? std::to_string(*c.count) : c.value.value_or("erased");
    });
    REQUIRE(s.of_b.set("w/own", "v"));
    CHECK(seen.empty());
    REQUIRE(s.of_a.set("other", "v"));
    REQUIRE(s.of_a.set("w/gone", "v"));
    REQUIRE(s.of_a.erase("w/gone"));
    REQUIRE(s.of_a.add("w/hits", 3));
    decltype(seen) const expected{{"w/gone", "erased"}, {"w/hits", "3"}, {"w/own", "v"}};
    CHECK(eventually(s.loop, [&] { return seen == expected; }));
}

TEST_CASE("a value that makes a watcher throw stays, and causes a notice") {
    two_holders s;
    std::string notice;
    s.b.on_notice([&](peerkit::discovery::notice const& n) { notice = n.text; });
    auto const watching = s.of_b.watch("", [](map_change const&) { throw std::runtime_error{"no"}; });
    REQUIRE(s.of_a.set("bad\nkey", "v"));
    REQUIRE(eventually(s.loop, [&] { return notice.find("\"bad\\nkey\"") != std::string::npos; }));
    CHECK(s.of_b.get("bad\nkey") == "v");
}

TEST_CASE("a value that lives with its writer ends when that node stops") {
    two_holders s;
    REQUIRE(s.of_a.set("ann", "here", {.with_writer = true}));
    REQUIRE(eventually(s.loop, [&] { return s.of_b.get("ann").has_value(); }));
    s.a.stop();
    CHECK(eventually(s.loop, [&] { return !s.of_b.get("ann"); }));
}
