// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of address_conflicts, which tells two machines at one address from a handover.
#include <peerkit/gossip/nat/address_conflicts.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string_view>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::address_conflicts;

namespace {

ip_endpoint const address{ip_address::v4(10, 0, 0, 50), 9000};

address_conflicts::node node(std::uint64_t id, std::string_view name = {}, std::uint64_t frame = 0) {
    return {short_id{id}, bounded_text<limits::name>::cut(name), {frame == 0 ? 0U : 1U, frame}};
}

} // namespace

TEST_CASE("two nodes that alternate at one address are a conflict") {
    address_conflicts conflicts;
    time_point now{1h};
    CHECK_FALSE(conflicts.on_packet(address, node(1), now));
    CHECK(conflicts.empty()); // no hello has started a watch yet
    CHECK_FALSE(conflicts.on_hello(address, node(2, "two", 1), node(1, "one"), now));
    CHECK_FALSE(conflicts.on_packet(address, node(1, "one"), now += 2s));
    CHECK_FALSE(conflicts.on_hello(address, node(2, "two", 2), node(1, "one"), now += 2s));
    CHECK_FALSE(conflicts.on_packet({address.address, 9001}, node(1, "one"), now += 2s));
    CHECK(conflicts.on_packet(address, node(1, "one"), now));
    CHECK(conflicts.nodes_at(address)[0].name.view() == "one");
    CHECK(conflicts.nodes_at(address)[1].name.view() == "two");
    conflicts.expire(now + address_conflicts::watch_time);
    CHECK(conflicts.empty());
    CHECK(conflicts.nodes_at(address)[0].id == short_id{});
}

TEST_CASE("repeatedly replacing the node at an address is not a conflict") {
    address_conflicts conflicts;
    time_point now{1h};
    for (std::uint64_t i = 2; i < 40; ++i) {
        for (int times = 0; times < 5; ++times)
            CHECK_FALSE(
                conflicts.on_hello(address, node(i, "new", 1U + static_cast<unsigned>(times)), node(i - 1), now += 2s));
    }
    // A floating address may fail over to the other machine and back.
    CHECK_FALSE(conflicts.on_packet(address, node(38), now += 2s));
    CHECK_FALSE(conflicts.on_packet(address, node(39), now += 2s));
}

TEST_CASE("reordered and replayed packets are not a conflict") {
    address_conflicts conflicts;
    time_point now{1h};
    CHECK_FALSE(conflicts.on_hello(address, node(2, "two", 7), node(1), now));
    for (int i = 0; i < 9; ++i) {
        CHECK_FALSE(conflicts.on_packet(address, node(1), now += 50ms));
        CHECK_FALSE(conflicts.on_packet(address, node(2), now += 50ms));
    }
    for (int i = 0; i < 9; ++i) {
        CHECK_FALSE(conflicts.on_packet(address, node(1), now += 2s));
        CHECK_FALSE(conflicts.on_hello(address, node(2, "two", 7), node(1), now += 2s));
    }
}
