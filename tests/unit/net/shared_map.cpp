// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a map that all members share.
#include <peerkit/net/shared_map.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

using namespace net_test;
using peerkit::gossip::gossip_error;
using peerkit::net::shared_map;

namespace {

using texts = std::map<std::string, std::string>;

struct three_maps : three_nodes {
    std::unique_ptr<shared_map> of_a = std::make_unique<shared_map>(a, "settings"),
                                of_b = std::make_unique<shared_map>(b, "settings"),
                                of_c = std::make_unique<shared_map>(c, "settings");

    bool all_have(texts const& wanted) {
        return eventually(
            loop, [&] { return of_a->values() == wanted && of_b->values() == wanted && of_c->values() == wanted; });
    }
};

} // namespace

TEST_CASE("what one member sets in a shared map, all have, and any can change or erase it") {
    three_maps s;
    REQUIRE(s.of_a->set("theme", "dark"));
    REQUIRE(s.of_b->set("size", "12"));
    CHECK(s.all_have({{"size", "12"}, {"theme", "dark"}}));
    REQUIRE(s.of_c->set("theme", "light"));
    CHECK(s.all_have({{"size", "12"}, {"theme", "light"}}));
    REQUIRE(s.of_b->erase("theme"));
    CHECK(s.all_have({{"size", "12"}}));
    REQUIRE(s.of_a->set("theme", "dark"));
    CHECK(s.all_have({{"size", "12"}, {"theme", "dark"}}));
}

TEST_CASE("a member that sets a key of another one relieves it of its entry") {
    three_maps s;
    REQUIRE(s.of_a->set("theme", "dark"));
    REQUIRE(s.all_have({{"theme", "dark"}}));
    REQUIRE(s.of_b->set("theme", "light"));
    CHECK(eventually(s.loop, [&] { return !s.a.get(s.a.id(), "settings/theme"); }));
    CHECK(s.of_a->get("theme") == "light");
}

TEST_CASE("values of members that have gone stay, for new members as well") {
    three_maps s;
    REQUIRE(s.of_a->set("theme", "dark"));
    REQUIRE(s.of_a->set("size", "12"));
    REQUIRE(s.all_have({{"size", "12"}, {"theme", "dark"}}));
    s.of_a.reset();
    s.a.stop();
    REQUIRE(eventually(s.loop, [&] {
        return s.b.entries(s.b.id()).size() + s.c.entries(s.c.id()).size() == 4; // the name of the map, twice
    }));
    CHECK(s.of_b->values() == texts{{"size", "12"}, {"theme", "dark"}});
    node d = make(s.loop.get_executor(), quick("d", {s.b.local()}));
    REQUIRE(d.start());
    shared_map const of_d{d, "settings"};
    CHECK(eventually(s.loop, [&] { return of_d.values() == texts{{"size", "12"}, {"theme", "dark"}}; }));
}

TEST_CASE("a program hears of the changes that others make in a shared map, once each") {
    three_maps s;
    std::string told;
    s.of_b->on_change([&](std::string_view key, std::optional<std::string> const& value) {
        told += std::string{key} + '=' + value.value_or("-") + ' ';
    });
    REQUIRE(s.of_a->set("theme", "dark"));
    REQUIRE(s.all_have({{"theme", "dark"}}));
    REQUIRE(s.of_b->set("theme", "light"));
    REQUIRE(s.all_have({{"theme", "light"}}));
    REQUIRE(s.of_c->erase("theme"));
    REQUIRE(s.all_have({}));
    CHECK(told == "theme=dark theme=- ");
}

TEST_CASE("two maps of other names are apart, and a value or key that is too long is refused") {
    three_maps s;
    shared_map other{s.a, "other"};
    REQUIRE(other.set("theme", "dark"));
    CHECK_FALSE(s.of_a->get("theme"));
    CHECK(other.set("theme", std::string(shared_map::most_value + 1, 'x')).error() == gossip_error::entry_too_large);
    REQUIRE(other.set("theme", std::string(shared_map::most_value, 'x')));
    CHECK_FALSE(other.set(std::string(60, 'k'), ""));
    CHECK(other.values().size() == 1);
    CHECK(other.erase("unknown"));
}

TEST_CASE("a map that was made before its node started takes over values, and one that is destroyed does not") {
    three_maps s;
    node d = make(s.loop.get_executor(), quick("d", {s.b.local()}));
    shared_map const of_d{d, "settings"};
    REQUIRE(d.start());
    for (char const* key : {"1", "2", "3", "4", "5", "6"}) REQUIRE(s.of_a->set(key, "x"));
    s.of_b.reset();
    s.of_c.reset();
    REQUIRE(eventually(s.loop, [&] { return of_d.values().size() == 6 && d.ids({.entry = "settings"}).size() == 2; }));
    s.a.stop();
    CHECK(eventually(s.loop, [&] { return d.entries(d.id()).size() == 7; }));
}

TEST_CASE("a value that makes the handler of changes throw stops no node") {
    three_maps s;
    std::string notice;
    s.b.on_notice([&](peerkit::discovery::notice const& n) {
        if (n.what == peerkit::net::net_error::handler_failed) notice = to_string(n);
    });
    s.of_b->on_change([](std::string_view, auto const& value) { (void)std::stoi(value.value()); });
    REQUIRE(s.of_a->set("limit", "ten"));
    CHECK(s.all_have({{"limit", "ten"}}));
    CHECK(s.b.running());
    CHECK(notice.find("settings/limit") != std::string::npos);
}

TEST_CASE("values that were set just before their writer left stay in the map") {
    three_maps s;
    for (int i = 0; i < 200; ++i) REQUIRE(s.of_a->set("key" + std::to_string(i), std::string(100, 'v')));
    s.a.leave([](auto const&) {});
    REQUIRE(eventually(s.loop, [&] { return !s.a.running(); }));
    CHECK(s.of_b->values().size() == 200);
}

TEST_CASE("a notice names the values for which no member has room") {
    three_maps s;
    s.of_c.reset();
    std::string notice;
    s.b.on_notice([&](peerkit::discovery::notice const& n) {
        if (n.what == peerkit::net::net_error::values_unkept) notice = n.text;
    });
    for (int i = 0; i < 239; ++i) REQUIRE(s.b.put("other" + std::to_string(i), ""));
    REQUIRE(s.of_a->set("theme", "dark"));
    REQUIRE(eventually(s.loop, [&] { return s.of_b->get("theme") && !s.b.get(s.c.id(), "settings"); }));
    s.a.stop();
    REQUIRE(eventually(s.loop, [&] { return !notice.empty(); }));
    CHECK(notice.ends_with(" settings/theme"));
    CHECK(s.of_b->unkept() == std::vector<std::string>{"theme"});
    REQUIRE(s.b.erase("other0"));
    CHECK(eventually(s.loop, [&] { return s.of_b->unkept().empty(); }));
}

TEST_CASE("a function for changes gets the values that arrived before it was set and were not read") {
    three_maps s;
    REQUIRE(s.of_a->set("read", "1"));
    REQUIRE(s.of_a->set("unread", "2"));
    REQUIRE(eventually(s.loop, [&] { return s.b.entries_with("settings/").size() == 2; }));
    REQUIRE(s.of_b->get("read"));
    std::string told;
    s.of_b->on_change([&](std::string_view key, auto const&) { told += key; });
    run_ready(s.loop);
    CHECK(told == "unread");
}

TEST_CASE("a function for changes may destroy its map, and is not called afterwards") {
    three_maps s;
    REQUIRE(s.of_a->set("one", "1"));
    REQUIRE(s.of_a->set("two", "2"));
    REQUIRE(eventually(s.loop, [&] { return s.b.entries_with("settings/").size() == 2; }));
    int calls = 0;
    s.of_b->on_change([&](std::string_view, auto const&) {
        ++calls;
        s.of_b.reset();
    });
    run_ready(s.loop);
    CHECK(calls == 1);
}
