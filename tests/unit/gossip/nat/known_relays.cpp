// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the order in which members choose relays.
#include <peerkit/gossip/nat/known_relays.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <support/relay_stage.hpp>
#include <support/table_of_members.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// Members 1 to 8, of which the first `count` are relays.
struct relay_table : table_of_members {
    explicit relay_table(std::uint64_t count) : table_of_members{8} {
        for (std::uint64_t i = 1; i <= count; ++i) add_relay(i, false);
    }
    void add_relay(std::uint64_t seed, bool behind_nat) {
        puppet relay{seed};
        relay.self.capabilities = {std::string{gossip::relay_capability}};
        if (behind_nat) put_behind_nat(relay);
        REQUIRE(known.on_record(wire::record_view::trusted(relay.record())));
    }
    [[nodiscard]] std::vector<short_id> order_of(short_id member) const {
        std::vector<short_id> order;
        for (short_id at = known.next_for(table, member); at != short_id{}; at = known.next_for(table, member, at))
            order.push_back(at);
        return order;
    }

    gossip::detail::known_relays known;
};

} // namespace

TEST_CASE("each member's order has all live relays, and the first choice varies between members") {
    relay_table s{4};
    s.table.set_state(s.slots[3], member_state::dead, {});
    std::set<short_id> first;
    for (std::uint64_t member = 100; member < 140; ++member) {
        auto const order = s.order_of(short_id{member});
        CHECK(ascending(order) == ascending({s.keys[0], s.keys[1], s.keys[2]}));
        first.insert(order.front());
    }
    CHECK(first.size() == 3);
}

TEST_CASE("a relay is not its own relay") { CHECK(relay_table{1}.order_of(puppet{1}.key()).empty()); }

TEST_CASE("a relay behind NAT is used only if there is no other") {
    relay_table s{1};
    s.add_relay(2, true);
    CHECK(s.order_of(s.keys[7]) == std::vector{s.keys[0]});
    CHECK_FALSE(s.known.on_record(wire::record_view::trusted(puppet{1}.record())));
    CHECK(s.order_of(s.keys[7]) == std::vector{s.keys[1]});
}
