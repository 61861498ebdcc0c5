// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::address_conflicts: when an address belongs to two machines, and when it has only changed hands.
#include <peerkit/gossip/detail/nat/address_conflicts.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string_view>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::address_conflicts;

namespace {

ip_endpoint const place{ip_address::v4(10, 0, 0, 50), 9000};

address_conflicts::node node(std::uint64_t id, std::string_view name = {}, std::uint64_t frame = 0) {
    return {short_id{id}, bounded_text<limits::name>::cut(name), {frame == 0 ? 0U : 1U, frame}};
}

} // namespace

TEST_CASE("two nodes that are heard from one address in turn are both there") {
    address_conflicts all;
    time_point now{1h};
    CHECK_FALSE(all.on_packet(place, node(1), now));
    CHECK(all.empty()); // nobody has called from there while another member was there
    CHECK_FALSE(all.on_hello(place, node(2, "two", 1), node(1, "one"), now));
    CHECK_FALSE(all.on_packet(place, node(1, "one"), now += 2s));
    CHECK_FALSE(all.on_hello(place, node(2, "two", 2), node(1, "one"), now += 2s));
    CHECK_FALSE(all.on_packet({place.address, 9001}, node(1, "one"), now += 2s));
    CHECK(all.on_packet(place, node(1, "one"), now));
    CHECK(all.nodes_at(place)[0].name.view() == "one");
    CHECK(all.nodes_at(place)[1].name.view() == "two");
    all.expire(now + address_conflicts::memory);
    CHECK(all.empty());
    CHECK(all.nodes_at(place)[0].id == short_id{});
}

TEST_CASE("a node that is not heard again after another one was replaced, however often that happens") {
    address_conflicts all;
    time_point now{1h};
    for (std::uint64_t i = 2; i < 40; ++i) {
        for (int times = 0; times < 5; ++times)
            CHECK_FALSE(all.on_hello(place, node(i, "new", 1U + static_cast<unsigned>(times)), node(i - 1), now += 2s));
    }
    // It moved there and back, as an address that a cluster of two machines shares.
    CHECK_FALSE(all.on_packet(place, node(38), now += 2s));
    CHECK_FALSE(all.on_packet(place, node(39), now += 2s));
}

TEST_CASE("neither packets that overtake one another nor recordings make a second machine") {
    address_conflicts all;
    time_point now{1h};
    CHECK_FALSE(all.on_hello(place, node(2, "two", 7), node(1), now));
    for (int i = 0; i < 9; ++i) {
        CHECK_FALSE(all.on_packet(place, node(1), now += 50ms));
        CHECK_FALSE(all.on_packet(place, node(2), now += 50ms));
    }
    for (int i = 0; i < 9; ++i) {
        CHECK_FALSE(all.on_packet(place, node(1), now += 2s));
        CHECK_FALSE(all.on_hello(place, node(2, "two", 7), node(1), now += 2s));
    }
}
