// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of membership::detail::entry_eviction: the order in which entries are dropped.
#include <peerkit/gossip/members/entry_eviction.hpp>

#include <doctest/doctest.h>

#include <peerkit/core/rng.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include <support/puppet.hpp>

using namespace peerkit;
using namespace peerkit::membership;
using membership::detail::entry_eviction;
using tests::bytes;
using tests::puppet;

namespace {

/// A few members with entries; the first row is this node.
struct full_store {
    full_store() { self = add(100, 0, true); }

    slot add(std::uint64_t seed, std::size_t value, bool is_verified, member_state state = member_state::alive,
             std::int64_t since = 0) {
        puppet const p{seed};
        bytes const record = p.record(1);
        slot const at =
            table.insert(wire::record_view::trusted(record), state, time_point{std::chrono::seconds{since}});
        REQUIRE(at != no_slot);
        table[at].answered = is_verified ? 1 : 0;
        if (value == 0) return at;
        std::string const text(value, 'x');
        bytes entry(wire::entry_view::size_of("k", value));
        REQUIRE_FALSE(wire::entry_view::write(entry, p.key(), 1, "k", as_bytes(text), false).empty());
        REQUIRE(entries.put(at, wire::entry_view::trusted(entry), time_point{}) != entry_store::none);
        return at;
    }
    slot victim(slot owner, std::size_t size = 100) {
        return entry_eviction{table, entries, self, rng}.victim_for(owner, size);
    }

    member_table table{100, 1};
    entry_store entries{std::size_t{1} << 20U};
    seeded_rng rng{3};
    slot self = no_slot;
};

} // namespace

TEST_CASE("a verified member's entries are never evicted for an unverified one") {
    full_store s;
    s.add(1, 800, true);
    s.add(2, 800, true, member_state::dead);
    CHECK(s.victim(s.add(3, 0, false)) == no_slot);
}

TEST_CASE("eviction prefers dead members, then unverified ones, then the largest") {
    full_store s;
    slot const writer = s.add(1, 0, true);
    slot const largest = s.add(2, 800, true);
    s.add(3, 500, true);
    CHECK(s.victim(writer) == largest);
    slot const unverified = s.add(4, 300, false);
    s.add(5, 200, false);
    CHECK(s.victim(writer) == unverified);
    s.add(6, 300, true, member_state::dead, 20);
    slot const longest_dead = s.add(7, 300, false, member_state::left, 10);
    CHECK(s.victim(writer) == longest_dead);
}

TEST_CASE("a live member is not evicted for a writer that would then hold more") {
    full_store s;
    slot const smaller = s.add(1, 300, true);
    slot const larger = s.add(2, 500, true);
    CHECK(s.victim(smaller, 100) == larger);
    CHECK(s.victim(smaller, 300) == no_slot);
    CHECK(s.victim(larger, 100) == no_slot);
}

TEST_CASE("eviction skips this node and members without entries") {
    full_store s;
    slot const writer = s.add(1, 0, true);
    s.add(2, 0, false, member_state::dead);
    CHECK(s.victim(writer) == no_slot);
}
