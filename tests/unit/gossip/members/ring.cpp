// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::ring: everybody is watched by one other, and the order changes in step.
#include <peerkit/gossip/members/ring.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <vector>

#include "support/table_of_members.hpp"

using namespace peerkit;
using gossip::ring;
using gossip::ring_epoch;
using membership::member_state;
using membership::slot;
using world = tests::table_of_members;

namespace {

constexpr std::uint32_t last = 0xffffffffU;

} // namespace

TEST_CASE("everybody has one watcher and watches one other, in every epoch") {
    world w{40};
    for (std::uint32_t epoch : {0U, 1U, 7U, last}) {
        std::set<slot> watched;
        for (short_id const self : w.keys) {
            ring r;
            r.hear(epoch);
            slot const next = r.successor(w.table, self);
            REQUIRE(next != membership::no_slot);
            CHECK(w.table[next].key != self);
            watched.insert(next);
        }
        CHECK(watched.size() == w.keys.size());
    }
}

TEST_CASE("the predecessor of a member watches it, in this order and in the next") {
    world w{40};
    for (std::uint32_t const ahead : {0U, 1U}) {
        for (short_id const self : w.keys) {
            ring r, other;
            r.hear(7);
            slot const before = r.predecessor(w.table, self, ahead);
            REQUIRE(before != membership::no_slot);
            other.hear(7 + ahead * ring_epoch::lifetime);
            CHECK(w.table[other.successor(w.table, w.table[before].key)].key == self);
        }
    }
}

TEST_CASE("after its lifetime there is another order") {
    world w{40};
    std::size_t same = 0;
    for (short_id const self : w.keys) {
        ring first, second;
        second.hear(ring_epoch::lifetime);
        same += first.successor(w.table, self) == second.successor(w.table, self) ? 1U : 0U;
    }
    CHECK(same < 8);
}

TEST_CASE("the successor that is kept is the one a search finds, whoever comes and goes") {
    world w{30};
    short_id const self = w.keys[0];
    ring kept;
    seeded_rng rng{4};
    for (int i = 0; i < 2000; ++i) {
        auto const which = 1 + static_cast<std::size_t>(uniform(rng, std::uint64_t{29}));
        slot const at = w.slots[which];
        if (w.table[at].state == member_state::alive) {
            w.table.set_state(at, i % 2 == 0 ? member_state::suspect : member_state::dead, time_point{});
            kept.went(at);
        } else {
            w.table.set_state(at, member_state::alive, time_point{});
            kept.came(at, w.keys[which], self);
        }
        if (i % 10 == 0) kept.count();
        ring fresh;
        fresh.hear(kept.epoch());
        REQUIRE(kept.successor(w.table, self) == fresh.successor(w.table, self));
    }
}

TEST_CASE("alone, or with nobody alive, there is nobody to watch") {
    world w{2};
    ring r;
    CHECK(r.successor(w.table, w.keys[0]) == w.slots[1]);
    w.table.set_state(w.slots[1], member_state::suspect, time_point{});
    r.went(w.slots[1]);
    CHECK(r.successor(w.table, w.keys[0]) == membership::no_slot);
    w.table.set_state(w.slots[1], member_state::alive, time_point{});
    r.came(w.slots[1], w.keys[1], w.keys[0]);
    CHECK(r.successor(w.table, w.keys[0]) == w.slots[1]);
}

TEST_CASE("walking on from the successor meets every other member once") {
    world w{25};
    short_id const self = w.keys[3];
    ring r;
    std::set<slot> met;
    std::uint64_t from = 0;
    for (slot at = r.after(w.table, self, from); at != membership::no_slot; at = r.after(w.table, self, from)) {
        CHECK(met.insert(at).second);
        from = r.distance(self, w.table[at].key);
    }
    CHECK(met.size() == 24);
}

TEST_CASE("in time everybody watches everybody else") {
    world w{40};
    std::set<slot> met;
    ring r;
    for (unsigned i = 0; i < 400 * ring_epoch::lifetime; ++i) {
        met.insert(r.successor(w.table, w.keys[0]));
        r.count();
    }
    CHECK(met.size() == 39);
}

TEST_CASE("an epoch is a period, and an order lasts its lifetime") {
    ring_epoch e;
    for (std::uint32_t i = 0; i < 10 * ring_epoch::lifetime; ++i, e.count()) {
        CHECK(e.value() == i);
        CHECK(e.order() == i / ring_epoch::lifetime);
    }
}

TEST_CASE("whoever is more than one epoch behind catches up to that, and nobody goes back") {
    ring_epoch e;
    e.hear(100);
    CHECK(e.value() == 100);
    e.hear(101);
    CHECK(e.value() == 100);
    e.hear(105);
    CHECK(e.value() == 104);
    e.hear(7);
    e.hear(0);
    CHECK(e.value() == 104);
}

TEST_CASE("who has no epoch of its own takes any; later, others move it only so far in a period") {
    ring_epoch e;
    e.hear(5'000'000);
    CHECK(e.value() == 5'000'000);
    e.hear(last);
    e.hear(last);
    CHECK(e.value() == 5'000'000 + ring_epoch::stride);
    e.count();
    e.hear(last);
    CHECK(e.value() == 5'000'001 + 2 * ring_epoch::stride);
}

TEST_CASE("the last epoch is kept for ever") {
    ring_epoch e;
    e.hear(last);
    for (unsigned i = 0; i < 100; ++i) e.count();
    e.hear(0);
    CHECK(e.value() == last);
}

TEST_CASE("each member probes the next one by place") {
    world w{40};
    ring of;
    for (int epoch = 0; epoch < 100; epoch += 7) {
        of.hear(static_cast<std::uint32_t>(epoch));
        std::vector<short_id> order = w.keys;
        std::sort(order.begin(), order.end(), [&](short_id a, short_id b) { return of.place(a) < of.place(b); });
        for (std::size_t i = 0; i < order.size(); ++i) {
            ring mine = of;
            CHECK(w.table[mine.successor(w.table, order[i])].key == order[(i + 1) % order.size()]);
        }
    }
}
