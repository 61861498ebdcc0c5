// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of who is told of changed entries.
#include <peerkit/net/entry_watch.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

using namespace net_test;
using peerkit::net::entry_change;

namespace {

/// Sets an entry of `b`, and waits until `a` has it, and so has called its handlers.
void put_and_wait(three_nodes& s, std::string_view key) {
    REQUIRE(s.b.put(key, "value"));
    REQUIRE(eventually(s.loop, [&] { return s.a.get(s.b.id(), key).has_value(); }));
}

} // namespace

TEST_CASE("handlers are told of the keys that begin as theirs, in the order they were set") {
    three_nodes s;
    std::vector<std::string> told;
    auto const note = [&](char const* who) {
        return [&told, who](entry_change const& c) { told.push_back(who + std::string{":"} + std::string{c.key}); };
    };
    s.a.on_entry("shard/", note("shards"));
    s.a.on_entry("", note("all"));
    s.a.on_entry("shard/1", note("ones"));
    put_and_wait(s, "shard/12");
    put_and_wait(s, "shar");
    using list = std::vector<std::string>;
    CHECK((told == list{"shards:shard/12", "all:shard/12", "ones:shard/12", "all:shar"}));
    told.clear();
    s.a.on_entry("", nullptr);
    s.a.on_entry("shard/", note("other"));
    put_and_wait(s, "shard/13");
    CHECK((told == list{"ones:shard/13", "other:shard/13"}));
}

TEST_CASE("a handler may take itself away, and set others, while it is told") {
    three_nodes s;
    int first = 0, second = 0;
    s.a.on_entry("a", [&](entry_change const& c) {
        ++first;
        CHECK(c.text() == "value");
        s.a.on_entry("a", nullptr);
        s.a.on_entry("ab", [&](entry_change const&) { ++second; });
    });
    put_and_wait(s, "abc");
    CHECK(first == 1);
    CHECK(second == 0);
    put_and_wait(s, "abd");
    CHECK(first == 1);
    CHECK(second == 1);
}
