// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which view of a member wins.
#include <peerkit/gossip/members/precedence.hpp>

#include <doctest/doctest.h>

#include <array>

using peerkit::membership::departure;
using peerkit::membership::member_state;
using peerkit::membership::detail::belief;
using peerkit::membership::detail::judge;
using peerkit::membership::detail::ruling;

namespace {

constexpr std::array departures{departure::local, departure::confirmed, departure::forced, departure::pruned};

} // namespace

TEST_CASE("an accusation counts only at the incarnation of the row") {
    for (member_state const held :
         {member_state::alive, member_state::suspect, member_state::dead, member_state::left}) {
        for (member_state const claimed : {member_state::suspect, member_state::dead}) {
            CHECK(judge({7, held}, {6, claimed, departure::pruned}) == ruling::stale);
            CHECK(judge({7, held}, {8, claimed, departure::pruned}) == ruling::unproven);
            CHECK((judge({7, held}, {7, claimed}) == ruling::accuses) == (held <= member_state::suspect));
        }
    }
}

TEST_CASE("of two nodes that differ on how a member died, exactly one adopts the other's view") {
    for (departure const ours : departures) {
        belief const held{7, member_state::dead, ours};
        CHECK(judge(held, {7, member_state::suspect}) == ruling::known);
        CHECK(judge(held, held) == ruling::known);
        for (departure const theirs : departures) {
            if (theirs <= ours) continue;
            belief const claim{7, member_state::dead, theirs};
            CHECK(judge(held, claim) == ruling::advances);
            CHECK(judge(claim, held) == ruling::outranked);
        }
    }
}

TEST_CASE("a member that has left can be pruned, but not forced out") {
    belief const left{7, member_state::left};
    CHECK(judge(left, {7, member_state::dead}) == ruling::known);
    CHECK(judge(left, {7, member_state::dead, departure::forced}) == ruling::known);
    CHECK(judge(left, {7, member_state::dead, departure::pruned}) == ruling::advances);
    CHECK(judge({7, member_state::left, departure::pruned}, {7, member_state::dead, departure::forced}) ==
          ruling::outranked);
}
