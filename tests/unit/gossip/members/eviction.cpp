// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of who gives way in a full member table.
#include <peerkit/gossip/members/eviction.hpp>

#include <doctest/doctest.h>

#include <peerkit/core/rng.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <support/puppet.hpp>

using namespace peerkit;
using namespace peerkit::membership;
using namespace std::chrono_literals;
using tests::puppet;

namespace {

/// A table whose first row is that of the node itself.
struct full_table {
    explicit full_table(std::size_t size) : table{size, 1} { self = add(1); }

    static tests::bytes record_at(std::uint64_t seed, std::vector<ip_address> const& where) {
        puppet p{seed};
        if (!where.empty()) p.self.addresses.clear();
        for (ip_address const& a : where) p.self.addresses.push_back({a, 0, address_kind::local});
        return p.record();
    }
    /// At an address of its own unless told otherwise.
    slot add(std::uint64_t seed, std::vector<ip_address> const& where = {}) {
        return table.insert(wire::record_view::trusted(record_at(seed, where)), member_state::alive, time_point{});
    }
    void bury(slot at, duration when) { table.set_state(at, member_state::dead, time_point{when}); }
    slot victim_for(std::uint64_t seed, std::vector<ip_address> const& where = {}) {
        tests::bytes const newcomer = record_at(seed, where);
        return eviction{table, self, rng}.victim_for(wire::record_view::trusted(newcomer));
    }

    member_table table;
    slot self = no_slot;
    seeded_rng rng{5};
};

constexpr auto crowded = ip_address::v4(192, 0, 2, 1);

} // namespace

TEST_CASE("the living at addresses of their own give way to nobody") {
    full_table t{300};
    for (std::uint64_t i = 2; i <= 300; ++i) t.add(i);
    for (int i = 0; i < 20; ++i) CHECK(t.victim_for(1000) == no_slot);
}

TEST_CASE("the oldest tombstone goes first") {
    full_table t{40};
    for (std::uint64_t i = 2; i <= 40; ++i) t.add(i, {crowded});
    t.bury(7, 3s);
    t.bury(5, 1s);
    t.bury(9, 2s);
    CHECK(t.victim_for(1000) == 5);
}

TEST_CASE("who comes from elsewhere takes the place of the last at the most crowded address") {
    full_table t{40};
    for (std::uint64_t i = 2; i <= 6; ++i) t.add(i, {ip_address::v4(192, 0, 2, 2)});
    for (std::uint64_t i = 7; i <= 20; ++i) t.add(i, {crowded});
    for (std::uint64_t i = 21; i <= 40; ++i) t.add(i);
    CHECK(t.victim_for(1000) == 19);
}

TEST_CASE("who comes from a crowded address gets the tombstones of that address only") {
    full_table t{40};
    for (std::uint64_t i = 2; i <= 20; ++i) t.add(i, {crowded});
    for (std::uint64_t i = 21; i <= 40; ++i) t.add(i);
    CHECK(t.victim_for(1000, {crowded}) == no_slot);
    t.bury(30, 1s);
    CHECK(t.victim_for(1000, {crowded}) == no_slot);
    CHECK(t.victim_for(1000, {ip_address::v4(10, 9, 9, 9), crowded}) == no_slot); // whatever else it announces
    t.bury(10, 2s);
    CHECK(t.victim_for(1000, {crowded}) == 10);
    CHECK(t.victim_for(1000) == 30);
}

TEST_CASE("an address beside many others, and a network of version 6, are seen as crowded too") {
    bool beside = true;
    SUBCASE("a second address") {}
    SUBCASE("one network") { beside = false; }
    full_table t{200};
    for (std::uint64_t i = 2; i <= 100; ++i) t.add(i);
    for (std::uint64_t i = 101; i <= 200; ++i) {
        if (beside)
            t.add(i, {ip_address::v4(172, 16, 1, static_cast<std::uint8_t>(i)), crowded});
        else
            t.add(i, {*ip_address::parse("2001:db8::" + std::to_string(i))});
    }
    for (int i = 0; i < 20; ++i) {
        slot const victim = t.victim_for(1000);
        CHECK(victim >= 100);
        CHECK(victim != no_slot);
    }
}

TEST_CASE("where everybody has one address the table is as it is without this") {
    full_table t{100};
    for (std::uint64_t i = 2; i <= 100; ++i) t.add(i, {crowded});
    CHECK(t.victim_for(1000, {crowded}) == no_slot);
    for (slot at = 1; at < 100; at += 2) t.bury(at, 1s);
    CHECK(t.victim_for(1000, {crowded}) != no_slot);
}
