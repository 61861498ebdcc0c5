// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which members a state exchange carries, and in what order.
#include <peerkit/gossip/members/tombstones.hpp>

#include <peerkit/crypto/revocation.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <vector>

#include <support/table_of_members.hpp>

using namespace peerkit;
using membership::member_state;
using slot_list = std::vector<membership::slot>;

namespace {

/// Slots 1 to 3 died and 4 to 6 left, in that order. This node, in slot 0, and slot 7 are alive.
struct aged_table : tests::table_of_members {
    aged_table() : table_of_members{8} {
        for (membership::slot at = 1; at <= 6; ++at) {
            table[at].reported = true;
            table.set_state(at, at <= 3 ? member_state::dead : member_state::left,
                            time_point{std::chrono::seconds{at}});
        }
    }
    /// With room for two tombstones of each kind.
    [[nodiscard]] slot_list exchanged(short_id partner = {}) const {
        membership::detail::exchange_cursor cursor{table, 0, partner, 2};
        slot_list members;
        for (auto at = cursor.next(); at != membership::no_slot; at = cursor.next()) members.push_back(at);
        return members;
    }
};

} // namespace

TEST_CASE("an exchange carries the live members, and then the latest tombstones of each kind") {
    aged_table const aged;
    CHECK(aged.exchanged() == slot_list{0, 7, 2, 3, 5, 6});
}

TEST_CASE("an old tombstone is exchanged as long as it has entries") {
    aged_table aged;
    aged.table.set_entries_sum(4, 42);
    CHECK(aged.exchanged() == slot_list{0, 7, 2, 3, 4, 5, 6});
}

TEST_CASE("a second-hand tombstone is neither forwarded nor counted towards the limit") {
    aged_table aged;
    aged.table[3].reported = false;
    CHECK(aged.exchanged() == slot_list{0, 7, 1, 2, 5, 6});
}

TEST_CASE("the partner gets its own tombstone, even if it is old and second-hand") {
    aged_table aged;
    aged.table[1].reported = false;
    CHECK(aged.exchanged(aged.keys[1]) == slot_list{0, 7, 1, 2, 3, 5, 6});
}

TEST_CASE("a revocation of any age precedes the live members, one of which may be its successor") {
    aged_table aged;
    auto const revocation = crypto::sign_revocation(crypto::fake_identity{99}, {});
    REQUIRE(revocation);
    auto const revoked = aged.table.insert(wire::record_view::trusted(*revocation), member_state::left, time_point{});
    CHECK(aged.exchanged() == slot_list{0, revoked, 7, 2, 3, 5, 6});
}
