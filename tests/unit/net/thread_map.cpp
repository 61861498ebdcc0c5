// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a shared map on a node's own thread.
#include <peerkit/net/thread_map.hpp>

#include "unit/net/threads.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

using namespace net_test;
using peerkit::net::thread_map;

TEST_CASE("poll reports the latest value of a key that another member has changed") {
    pair_of_threads s;
    thread_map of_a{s.a, "m"}, of_b{s.b, "m"};
    std::vector<std::string> told;
    of_b.on_change([&](std::string_view key, auto const& value) { told.push_back(std::string{key} + value.value()); });
    for (char const* value : {"=1", "=2"}) {
        REQUIRE(of_a.set("key", value));
        REQUIRE(becomes_true([&] { return of_b.get("key") == value; }));
    }
    CHECK(told.empty());
    s.b.poll();
    CHECK(told == std::vector<std::string>{"key=2"});
}

TEST_CASE("poll calls no function of a map that was destroyed") {
    pair_of_threads s;
    thread_map of_a{s.a, "m"};
    std::optional<thread_map> of_b{std::in_place, s.b, "m"};
    int calls = 0;
    of_b->on_change([&](std::string_view, auto const&) {
        ++calls;
        of_b.reset();
    });
    for (char const* key : {"one", "two"}) REQUIRE(of_a.set(key, "value"));
    REQUIRE(becomes_true([&] { return of_b->values().size() == 2; }));
    s.b.poll();
    CHECK(calls == 1);
}

TEST_CASE("an exception of the function for changes becomes a notice, and does not leave poll") {
    std::atomic<bool> noticed = false;
    pair_of_threads s;
    thread_map of_a{s.a, "m"}, of_b{s.b, "m"};
    s.b.call([&](node& n) {
        n.on_notice([&](peerkit::discovery::notice const& what) {
            if (what.text.ends_with("failed: no number")) noticed = true;
        });
    });
    of_b.on_change([](std::string_view, auto const&) { throw std::runtime_error{"no number"}; });
    REQUIRE(of_a.set("limit", "ten"));
    CHECK(polled_until({&s.b}, [&] { return noticed.load(); }));
}
