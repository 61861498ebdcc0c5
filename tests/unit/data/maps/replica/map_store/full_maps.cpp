// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of deletions and joins in a map that is full.
#include <peerkit/data/maps/replica/map_store.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::node_index;

namespace {

constexpr std::size_t max_bytes = 100'000;

/// Returns how many writes succeeded.
std::size_t write_new_keys(tests::replicated_cluster& c, std::size_t& next, std::size_t count,
                           peerkit::duration time_to_live = {}) {
    std::size_t written = 0;
    for (std::size_t i = 0; i < count; ++i) {
        if (c.map(0).set("new" + std::to_string(next++), std::string(100, 'v'), time_to_live)) ++written;
        c.run_for(10ms);
    }
    return written;
}

} // namespace

TEST_CASE("a full map keeps a deletion that an isolated replica has missed") {
    for (bool const evicts : {true, false}) {
        CAPTURE(evicts);
        tests::replicated_cluster c{3, {.max_bytes = max_bytes, .evict_when_full = evicts}};
        std::size_t next = 0;
        write_new_keys(c, next, 600, 2s);
        REQUIRE(c.map(0).set("session", "token", 1h));
        REQUIRE(c.confirm(0, 2));
        c.net().partition({{2}});
        REQUIRE(c.map(2).expire("session", 1h));
        REQUIRE(c.map(0).erase("session"));
        CHECK(write_new_keys(c, next, 3'000, evicts ? 0s : 2s) == 3'000);
        CHECK((c.map(0).status().evictions != 0) == evicts);
        c.net().heal();
        c.run_for(1min);
        CHECK(c.all([&](node_index i) { return !c.map(i).get("session"); }));
    }
}

TEST_CASE("a map refuses writes rather than forget deletions, until the replica is back") {
    tests::replicated_cluster c{2, {.max_bytes = max_bytes}};
    c.net().partition({{1}});
    c.run_for(10s);
    peerkit::result<void> outcome;
    for (int i = 0; outcome && i < 2'000; ++i) outcome = c.map(0).erase(std::to_string(i));
    CHECK(outcome == peerkit::fail(data_error::map_full, max_bytes));
    CHECK(c.map(0).status().bytes <= max_bytes + max_bytes / 4);
    c.net().heal();
    c.run_for(1min);
    for (int i = 0; i < 2'000; ++i) REQUIRE(c.map(0).erase("later" + std::to_string(i)));
}

TEST_CASE("a node joins a full map under load") {
    struct load {
        bool evicts;
        std::size_t joiner_bytes;
    };
    for (load const kind : {load{true, max_bytes}, load{true, max_bytes / 4}, load{false, max_bytes}}) {
        CAPTURE(kind.evicts);
        CAPTURE(kind.joiner_bytes);
        tests::replicated_cluster c{2, [kind](node_index i) {
                                        return peerkit::data::map_options{.max_bytes =
                                                                              i < 2 ? max_bytes : kind.joiner_bytes,
                                                                          .evict_when_full = kind.evicts};
                                    }};
        c.net().set_profile(peerkit::sim::link_profile::intercontinental);
        peerkit::duration const time_to_live = kind.evicts ? 0s : 1s;
        std::size_t next = 0;
        write_new_keys(c, next, 1'500, time_to_live);
        c.spawn_many(1);
        write_new_keys(c, next, 800, time_to_live);
        CHECK(c.ready(2));
    }
}
