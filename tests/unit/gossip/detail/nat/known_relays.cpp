// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the order in which members choose relays.
#include <peerkit/gossip/detail/nat/known_relays.hpp>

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
struct some_relays : table_of_members {
    explicit some_relays(std::uint64_t count) : table_of_members{8} {
        for (std::uint64_t i = 1; i <= count; ++i) note(i, false);
    }
    void note(std::uint64_t seed, bool hidden) {
        puppet relay{seed};
        relay.self.capabilities = {std::string{gossip::relay_capability}};
        if (hidden) hide(relay);
        REQUIRE(known.on_record(wire::record_view::trusted(relay.record())));
    }
    [[nodiscard]] std::vector<short_id> order_of(short_id member) const {
        std::vector<short_id> all;
        for (short_id at = known.next_for(table, member); at != short_id{}; at = known.next_for(table, member, at))
            all.push_back(at);
        return all;
    }

    gossip::detail::known_relays known;
};

} // namespace

TEST_CASE("each member has all live relays in its order, and different members begin with different ones") {
    some_relays s{4};
    s.table.set_state(s.slots[3], member_state::dead, {});
    std::set<short_id> first;
    for (std::uint64_t member = 100; member < 140; ++member) {
        auto const order = s.order_of(short_id{member});
        CHECK(ascending(order) == ascending({s.keys[0], s.keys[1], s.keys[2]}));
        first.insert(order.front());
    }
    CHECK(first.size() == 3);
}

TEST_CASE("a relay is not its own relay") { CHECK(some_relays{1}.order_of(puppet{1}.key()).empty()); }

TEST_CASE("a hidden relay counts only while there is no other") {
    some_relays s{1};
    s.note(2, true);
    CHECK(s.order_of(s.keys[7]) == std::vector{s.keys[0]});
    CHECK_FALSE(s.known.on_record(wire::record_view::trusted(puppet{1}.record())));
    CHECK(s.order_of(s.keys[7]) == std::vector{s.keys[1]});
}
