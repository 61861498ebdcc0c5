// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the encoding of a broadcast's timestamp.
#include <peerkit/wire/detail/broadcast_timestamp.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstddef>

using namespace peerkit;
using wire::detail::broadcast_timestamp;

TEST_CASE("a timestamp round-trips, tolerates trailing bytes and rejects a truncated body") {
    broadcast_timestamp stamp{.time = 0x0102030405060708};
    stamp.signature.fill(std::byte{0xab});
    std::array<std::byte, 100> buffer{};
    wire::packet_writer packet{buffer};
    stamp.write(packet);
    REQUIRE(packet.size() == 75);
    CHECK(to_hex(packet.written().first(12)) == "8700480102030405060708ab");

    byte_view const body = byte_view{buffer}.subspan(wire::message_head);
    auto const parsed = broadcast_timestamp::parse(body);
    REQUIRE(parsed);
    CHECK(parsed->time == stamp.time);
    CHECK(equal(parsed->signature, stamp.signature));
    CHECK_FALSE(broadcast_timestamp::parse(body.first(71)));
}
