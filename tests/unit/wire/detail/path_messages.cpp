// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the messages and the block for hidden members, against the bytes that the wire format gives.
#include <peerkit/wire/detail/path_messages.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

using namespace peerkit;
using namespace peerkit::wire::detail;

namespace {

/// A packet with the smallest frame that a relay passes on.
std::vector<std::byte> relayed_packet(bool paired) {
    std::vector<std::byte> packet(relayed_frame::head + wire::envelope::min_frame);
    wire::envelope{.paired = paired, .sender = short_id{7}}.encode(
        byte_span{packet}.subspan(relayed_frame::head).first<wire::envelope::head>());
    relayed_frame{short_id{0x0102030405060708}, true}.write_head(packet);
    return packet;
}

} // namespace

TEST_CASE("a relayed frame stands behind its flags and its receiver") {
    auto const packet = relayed_packet(true);
    CHECK(to_hex(byte_view{packet}.first(relayed_frame::head)) == "840042010102030405060708");
    REQUIRE(wire::packet_view::parse(packet));
    auto const read = relayed_frame::parse(packet);
    REQUIRE(read);
    CHECK(read->receiver == short_id{0x0102030405060708});
    CHECK(read->is_probe);
    CHECK(read->inner.sender == short_id{7});
}

TEST_CASE("a relayed frame is refused if a relay could open it, or if other messages follow") {
    CHECK(relayed_frame::parse(relayed_packet(false)).error() == wire::wire_error::bad_flags);
    auto longer = relayed_packet(true);
    longer.insert(longer.end(), {std::byte{200}, std::byte{0}, std::byte{0}});
    REQUIRE(wire::packet_view::parse(longer));
    CHECK(relayed_frame::parse(longer).error() == wire::wire_error::trailing_bytes);
}

TEST_CASE("ping_me is read as it was written, with any address or none") {
    seeded_rng dice{1};
    for (int i = 0; i < 300; ++i) {
        std::array<std::byte, 16> address{};
        for (std::byte& one : address) one = static_cast<std::byte>(dice() | 1U);
        ping_me written{dice() % 2 == 0};
        if (i % 3 != 0)
            written.seen_at = {ip_address::from_bytes(byte_view{address}.first(i % 3 == 1 ? 4 : 16)),
                               static_cast<std::uint16_t>(dice() | 1U)};
        std::array<std::byte, 32> room{};
        wire::packet_writer packet{room};
        written.write(packet);
        REQUIRE(wire::packet_view::parse(packet.written()));
        CHECK(ping_me::parse(packet.written().subspan(wire::message_head)) == written);
    }
}

TEST_CASE("ping_me with half an address is refused") {
    std::array const body{std::byte{0}, std::byte{4}, std::byte{10}};
    CHECK(ping_me::parse(body).error() == wire::wire_error::bad_message_length);
}

TEST_CASE("the block of a hidden member has only the relays that it has") {
    std::array<std::byte, hidden_block::most_bytes> room{};
    auto const written = [&](hidden_block const& block) { return byte_view{room}.first(block.write(room)); };
    CHECK(to_hex(written({})) == "030000");
    CHECK(hidden_block::find(written({})) == hidden_block{});
    CHECK(to_hex(written({{short_id{}, short_id{9}}})) == "0300080000000000000009");
    CHECK(hidden_block::find(written({{short_id{9}, short_id{5}}})) == hidden_block{{short_id{9}, short_id{5}}});
    CHECK_FALSE(hidden_block::find({}));
}
