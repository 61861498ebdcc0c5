// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which members a node asks before it accuses another one.
#include <peerkit/gossip/detection/witnesses.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <set>

#include "support/table_of_members.hpp"

using namespace peerkit;
using gossip::detail::witness_set;
using membership::member_state;
using world = tests::table_of_members;

TEST_CASE("every accuser picks the same witnesses, excluding itself and the subject") {
    world const w{60};
    short_id const subject = w.keys[9];
    std::set<short_id> all;
    for (std::size_t const accuser : {0U, 1U, 2U, 3U, 4U}) {
        witness_set const witnesses{w.table, w.keys[accuser], subject, 1'700'000'000'000'000};
        REQUIRE(witnesses.size() == witness_set::most);
        for (std::size_t i = 0; i < witnesses.size(); ++i) {
            CHECK(witnesses[i] != subject);
            CHECK(witnesses[i] != w.keys[accuser]);
            all.insert(witnesses[i]);
        }
    }
    CHECK(all.size() <= witness_set::most + 5);
}

TEST_CASE("witnesses depend on the subject, survive a refutation and exclude dead members") {
    world w{60};
    witness_set const before{w.table, w.keys[0], w.keys[9], 0x600};
    witness_set const after{w.table, w.keys[0], w.keys[9], 0x601};
    witness_set const other{w.table, w.keys[0], w.keys[10], 0x600};
    std::size_t same = 0;
    for (std::size_t i = 0; i < witness_set::most; ++i) {
        CHECK(before[i] == after[i]);
        for (std::size_t k = 0; k < witness_set::most; ++k) same += before[i] == other[k] ? 1U : 0U;
    }
    CHECK(same < 9);
    w.table.set_state(w.slot_of(before[0]), member_state::dead, time_point{});
    witness_set const without{w.table, w.keys[0], w.keys[9], 0x600};
    CHECK(without[0] == before[1]);
}

TEST_CASE("a small cluster has fewer witnesses") {
    world const w{4};
    CHECK(witness_set{w.table, w.keys[0], w.keys[1], 1}.size() == 2);
    world const two{2};
    CHECK(witness_set{two.table, two.keys[0], two.keys[1], 1}.size() == 0);
}

TEST_CASE("the second group consists of the members that were heard last, and the first does not depend on that") {
    world const w{60};
    time_point const now{std::chrono::hours{1}};
    witness_set const unbiased{w.table, w.keys[0], w.keys[9], 1};
    membership::last_heard heard;
    std::set<short_id> survivors;
    for (std::size_t i = 10; i < 60; ++i) {
        bool const survives = survivors.size() < 6 && !unbiased.contains(w.keys[i]);
        heard.note(w.slots[i], survives ? now : now - std::chrono::seconds{4});
        if (survives) survivors.insert(w.keys[i]);
    }
    witness_set const witnesses{w.table, w.keys[0], w.keys[9], 1, heard, now};
    for (std::size_t i = 0; i < 6; ++i) {
        CHECK(witnesses[i] == unbiased[i]);
        CHECK(survivors.contains(witnesses[6 + i]));
    }
}
