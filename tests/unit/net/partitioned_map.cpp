// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a partitioned map on real nodes.
#include <peerkit/net/partitioned_map.hpp>

#include <asio/detached.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <stdexcept>
#include <string>

#include "unit/net/nodes.hpp"

using namespace net_test;
using peerkit::net::partitioned_map;

namespace {

constexpr std::size_t keys = 2'560; // ten times as many as a node has under way

struct three_holders : three_nodes {
    explicit three_holders(std::size_t copies) : division{.copies = copies, .confirmations = copies, .timeout = 1min} {
        REQUIRE(eventually(loop,
                           [&] { return of_a.status().holders + of_b.status().holders + of_c.status().holders == 9; }));
    }
    /// All three write at the same time.
    void fill() {
        std::size_t succeeded = 0;
        std::array const maps{&of_a, &of_b, &of_c};
        for (std::size_t i = 0; i < keys; ++i)
            maps[i % 3]->set(std::to_string(i), "v", [&](auto const& how) { succeeded += how ? 1U : 0U; });
        REQUIRE(eventually(loop, [&] { return succeeded == keys; }));
    }
    [[nodiscard]] std::size_t values_read() {
        std::size_t ended = 0, found = 0;
        for (std::size_t i = 0; i < keys; ++i) {
            of_a.get(std::to_string(i), [&](auto const& value) {
                ++ended;
                found += value && *value == "v" ? 1U : 0U;
            });
        }
        REQUIRE(eventually(loop, [&] { return ended == keys; }));
        return found;
    }

    peerkit::data::partition_options division;
    partitioned_map of_a = partitioned_map::open(a, "m", division).value(),
                    of_b = partitioned_map::open(b, "m", division).value(),
                    of_c = partitioned_map::open(c, "m", division).value();
};

} // namespace

TEST_CASE("a partitioned map with two copies keeps all values when a node stops") {
    three_holders s{2};
    s.fill();
    s.c.stop();
    CHECK(s.values_read() == keys);
}

TEST_CASE("a partitioned map with one copy keeps all values when a node hands over and leaves") {
    three_holders s{1};
    s.fill();
    REQUIRE(result_of(s.loop, s.of_c.hand_over(1min)));
    s.c.stop();
    CHECK(s.values_read() == keys);
}

TEST_CASE("a node that leaves hands over by itself") {
    three_holders s{1};
    REQUIRE(result_of(s.loop, s.of_a.set("k", "v")));
    std::array const nodes{&s.a, &s.b, &s.c};
    node& owner = **std::ranges::find(nodes, s.of_a.owners("k").at(0), &node::id);
    owner.leave(asio::detached);
    REQUIRE(eventually(s.loop, [&] { return !owner.running(); }));
    CHECK(result_of(s.loop, (&owner == &s.a ? s.of_b : s.of_a).get("k")).value() == "v");
}

TEST_CASE("options of a partitioned map that cannot work are refused") {
    three_holders s{1};
    CHECK(partitioned_map::open(s.a, "other", {.copies = 2, .confirmations = 3}).error().field() == "confirmations");
    CHECK(partitioned_map::open(s.a, "other", {.weight = 101}).error().field() == "weight");
}

TEST_CASE("a partitioned map lists the keys with a prefix, page by page") {
    three_holders s{2};
    s.fill();
    CHECK(result_of(s.loop, s.of_a.list("")).value().size() == keys);
    partitioned_map::values const second_page{{"2551", "v"}, {"2552", "v"}};
    CHECK(result_of(s.loop, s.of_b.list("255", {.most = 2, .after = "2550"})).value() == second_page);
}

TEST_CASE("a counter of a partitioned map has what all holders have added") {
    three_holders s{2};
    REQUIRE(result_of(s.loop, s.of_a.add("hits", 5)));
    REQUIRE(result_of(s.loop, s.of_b.add("hits", -2, 1h)));
    CHECK(result_of(s.loop, s.of_c.count("hits")).value() == 3);
}

TEST_CASE("a watcher of a partitioned map gets no call after it has ended itself") {
    three_holders s{2};
    s.fill();
    int calls = 0;
    peerkit::net::subscription first;
    first = s.of_a
                .watch("",
                       [&](auto const&) {
                           ++calls;
                           first.reset();
                       })
                .value();
    std::size_t reported = 0;
    auto const second = s.of_a.watch("", [&](auto const&) { ++reported; }).value();
    REQUIRE(eventually(s.loop, [&] { return reported == keys; }));
    CHECK(calls == 1);
}

TEST_CASE("an exception of a watcher of a partitioned map becomes a notice") {
    three_holders s{2};
    bool noticed = false;
    s.a.on_notice(
        [&](peerkit::discovery::notice const& what) { noticed = noticed || what.text.ends_with("failed: no number"); });
    auto const watcher = s.of_a.watch("", [](auto const&) { throw std::runtime_error{"no number"}; }).value();
    REQUIRE(result_of(s.loop, s.of_b.set("limit", "ten")));
    CHECK(eventually(s.loop, [&] { return noticed; }));
}
