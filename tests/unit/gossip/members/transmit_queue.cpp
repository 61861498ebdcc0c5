// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of transmit_queue over a member table: retransmission limits, order, packing and invariants.
#include <peerkit/gossip/members/transmit_queue.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <vector>

#include <peerkit/gossip/member_table.hpp>

#include <support/puppet.hpp>

using namespace peerkit;
using namespace peerkit::membership;
using membership::detail::max_transmits;
using membership::detail::transmit_queue;

namespace {

struct queued {
    member_table table{600, 1};
    transmit_queue<48, 6> queue;

    slot add(std::uint64_t seed) {
        slot const at =
            table.insert(wire::record_view::trusted(tests::puppet{seed}.record()), member_state::alive, time_point{});
        queue.push(table, at);
        return at;
    }
    /// Returns the rows that go into one packet that holds `capacity` of them.
    std::vector<slot> fill(unsigned limit, std::size_t capacity = 1000) {
        std::vector<slot> taken;
        queue.fill(table, limit, [&](slot at) {
            if (taken.size() == capacity) return false;
            taken.push_back(at);
            return true;
        });
        REQUIRE(queue.check_invariants(table) == 0);
        return taken;
    }
};

} // namespace

TEST_CASE("an update is sent up to the limit and then dropped") {
    for (unsigned limit : {1U, 3U, 6U, max_transmits}) {
        queued q;
        slot const at = q.add(1);
        for (unsigned i = 0; i < limit; ++i) REQUIRE(q.fill(limit) == std::vector<slot>{at});
        CHECK(q.fill(limit).empty());
        CHECK(q.queue.empty());
        CHECK_FALSE(bool{q.table[at].queued});
    }
}

TEST_CASE("a limit of zero sends nothing") {
    queued q;
    q.add(1);
    CHECK(q.fill(0).empty());
}

TEST_CASE("behaviour 32: a newer update about a member replaces the queued one and resets its count") {
    queued q;
    slot const at = q.add(1);
    REQUIRE(q.fill(3).size() == 1);
    REQUIRE(q.fill(3).size() == 1);
    q.queue.push(q.table, at);
    CHECK(q.queue.size() == 1);
    for (int i = 0; i < 3; ++i) CHECK(q.fill(3) == std::vector<slot>{at});
    CHECK(q.queue.empty());
}

TEST_CASE("behaviour 33: the least-transmitted update goes first, and the newest among equals") {
    queued q;
    slot const a = q.add(1), b = q.add(2);
    REQUIRE(q.fill(9, 1) == std::vector<slot>{b});
    CHECK(q.fill(9, 1) == std::vector<slot>{a});
    slot const c = q.add(3);
    CHECK(q.fill(9, 1) == std::vector<slot>{c});
}

TEST_CASE("no row is offered twice for one packet") {
    queued q;
    for (std::uint64_t i = 1; i <= 10; ++i) q.add(i);
    auto const taken = q.fill(5);
    CHECK(taken.size() == 10);
    std::map<slot, int> times;
    for (slot const at : taken) ++times[at];
    for (auto const& [at, n] : times) CHECK(n == 1);
}

TEST_CASE("behaviour 33: an update that does not fit stays queued and uncounted while smaller ones are sent") {
    queued q;
    slot const large = q.add(1), small = q.add(2);
    q.queue.push(q.table, large); // in front
    std::vector<slot> taken;
    q.queue.fill(q.table, 1, [&](slot at) {
        if (at == large) return false;
        taken.push_back(at);
        return true;
    });
    CHECK(taken == std::vector<slot>{small});
    CHECK(bool{q.table[large].queued});
    CHECK(unsigned{q.table[large].transmits} == 0);
    CHECK(q.queue.has_fresh());
}

TEST_CASE("the work for one packet is bounded however much is queued") {
    queued q;
    for (std::uint64_t i = 1; i <= 500; ++i) q.add(i);
    int offered = 0;
    q.queue.fill(q.table, 4, [&](slot) {
        ++offered;
        return false;
    });
    CHECK(offered < 20);
    CHECK(q.fill(4).size() < 100);
    CHECK(q.queue.size() == 500);
}

TEST_CASE("lowering the limit drops the updates that have already reached it") {
    queued q;
    slot const old = q.add(1);
    for (int i = 0; i < 6; ++i) REQUIRE(q.fill(8).size() == 1);
    REQUIRE(unsigned{q.table[old].transmits} == 6);
    slot const fresh = q.add(2);
    CHECK(q.fill(4) == std::vector<slot>{fresh});
    CHECK(q.queue.size() == 1);
    CHECK_FALSE(bool{q.table[old].queued});
    for (int i = 0; i < 3; ++i) q.fill(4);
    CHECK(q.queue.empty());
}

TEST_CASE("a row can be removed from the head, middle or tail of the queue") {
    for (std::size_t removed = 0; removed < 4; ++removed) {
        queued q;
        std::vector<slot> rows;
        for (std::uint64_t i = 1; i <= 4; ++i) rows.push_back(q.add(i));
        q.queue.remove(q.table, rows[removed]);
        CHECK(q.queue.size() == 3);
        REQUIRE(q.queue.check_invariants(q.table) == 0);
        q.queue.remove(q.table, rows[removed]); // a second time changes nothing
        CHECK(q.queue.size() == 3);
        CHECK(q.fill(1).size() == 3);
        CHECK(q.queue.empty());
        CHECK_FALSE(q.queue.has_fresh());
    }
}

TEST_CASE("the invariant check detects broken links, wrong sizes and misplaced rows") {
    queued q;
    slot const a = q.add(1), b = q.add(2);
    REQUIRE(q.queue.check_invariants(q.table) == 0);
    SUBCASE("a link") {
        q.table[a].queue_previous = a;
        CHECK(q.queue.check_invariants(q.table) == 21);
    }
    SUBCASE("a size") {
        q.table[b].queue_next = no_slot;
        CHECK(q.queue.check_invariants(q.table) == 22);
    }
    SUBCASE("a list") {
        q.table[b].transmits = 3;
        CHECK(q.queue.check_invariants(q.table) == 23);
    }
}

TEST_CASE("an urgent row overtakes fresher ones, once per packet and only until its limit") {
    queued q;
    std::vector<slot> const urgent{q.add(1)};
    for (std::uint64_t packet = 0; packet < 4; ++packet) {
        slot const fresh = q.add(2 + packet);
        std::vector<slot> taken;
        auto const write = [&](slot at) {
            taken.push_back(at);
            return true;
        };
        q.queue.fill(q.table, 3, write, urgent);
        CHECK(taken.front() == (packet < 3 ? urgent[0] : fresh));
        CHECK(std::ranges::count(taken, urgent[0]) == (packet < 3 ? 1 : 0));
        CHECK(q.queue.check_invariants(q.table) == 0);
    }
}
