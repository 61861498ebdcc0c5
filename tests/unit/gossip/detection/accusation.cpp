// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::accusation: when it is dropped, when it is published.
#include <peerkit/gossip/detection/accusation.hpp>

#include <doctest/doctest.h>

#include <vector>

#include "support/puppet.hpp"

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::accusation;
using gossip::finding;
using gossip::detail::witness_set;

namespace {

short_id const subject{77};

/// A jury of `size` members.
witness_set jury_of(std::uint64_t size) {
    membership::member_table table{100, 5};
    for (std::uint64_t i = 1; i <= size; ++i) {
        auto const bytes = tests::puppet{i}.record();
        (void)table.insert(wire::record_view::trusted(bytes), membership::member_state::alive, time_point{});
    }
    return {table, short_id{1}, subject, 5};
}
std::vector<short_id> silent(accusation const& a) {
    std::vector<short_id> found;
    a.for_each_silent([&](short_id one) { found.push_back(one); });
    return found;
}
accusation made(std::uint64_t size) { return {subject, 5, 99, jury_of(size), time_point{10s}}; }

} // namespace

TEST_CASE("one member that proves to have heard the subject ends an accusation") {
    accusation a = made(20);
    auto const asked = silent(a);
    REQUIRE(asked.size() == accusation::bench);
    CHECK(a.answer(asked[0], finding::unheard));
    CHECK(a.answer(asked[1], finding::unheard));
    CHECK_FALSE(a.refuted());
    CHECK(a.answer(asked[2], finding::heard));
    CHECK(a.refuted());
    CHECK_FALSE(a.proven(2));
}

TEST_CASE("enough members that heard nothing prove it, each counted once, nobody who was not asked") {
    accusation a = made(20);
    auto const asked = silent(a);
    CHECK_FALSE(a.answer(short_id{12345}, finding::unheard));
    CHECK(a.answer(asked[0], finding::unheard));
    CHECK_FALSE(a.answer(asked[0], finding::unheard));
    CHECK_FALSE(a.answer(asked[0], finding::heard));
    CHECK(a.answer(asked[1], finding::unheard));
    CHECK_FALSE(a.proven(3));
    CHECK(a.answer(asked[2], finding::unheard));
    CHECK(a.proven(3));
    REQUIRE(a.witnesses().size() == 3);
    CHECK(a.witnesses()[0] == asked[0]);
    CHECK(silent(a).size() == 3);
}

TEST_CASE("where there are few to ask, all of them are enough") {
    accusation a = made(2);
    auto const asked = silent(a);
    REQUIRE(asked.size() == 2);
    CHECK(a.answer(asked[0], finding::unheard));
    CHECK_FALSE(a.proven(3));
    CHECK(a.answer(asked[1], finding::unheard));
    CHECK(a.proven(3));
}

TEST_CASE("more witnesses than a message names are counted and not kept") {
    accusation a = made(20);
    for (short_id const one : silent(a)) CHECK(a.answer(one, finding::unheard));
    CHECK(a.witnesses().size() == limits::accusers - 1);
}

TEST_CASE("the second half of the jury is asked once, and only it") {
    accusation a = made(20);
    auto const first = silent(a);
    a.repeat();
    CHECK(a.widen(time_point{11s}));
    CHECK(a.begun() == time_point{11s});
    CHECK_FALSE(a.repeated());
    auto const second = silent(a);
    CHECK(second.size() == witness_set::most - accusation::bench);
    for (short_id const one : second) CHECK(std::find(first.begin(), first.end(), one) == first.end());
    CHECK_FALSE(a.widen(time_point{12s}));
    accusation small = made(5);
    CHECK_FALSE(small.widen(time_point{11s}));
}

TEST_CASE("who only says that it heard the subject neither ends an accusation nor is a witness") {
    accusation a = made(3);
    auto const asked = silent(a);
    REQUIRE(asked.size() == 3);
    CHECK(a.answer(asked[0], finding::unproven));
    CHECK_FALSE(a.refuted());
    CHECK(a.answered());
    CHECK(a.witnesses().empty());
    CHECK(a.answer(asked[1], finding::unheard));
    CHECK_FALSE(a.proven(3));
    CHECK(a.answer(asked[2], finding::unheard));
    CHECK(a.proven(3));
}
