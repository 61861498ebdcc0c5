// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The signed send time that protects a broadcast against replay.
#ifndef PEERKIT_WIRE_DETAIL_BROADCAST_TIMESTAMP_HPP
#define PEERKIT_WIRE_DETAIL_BROADCAST_TIMESTAMP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// The body of a `timestamp` message, which belongs to the next broadcast in its packet. The signature is detached, so
/// clients that skip this message can still verify the broadcast. docs/internals/wire.md has the layout.
struct broadcast_timestamp {
    static constexpr std::size_t size = limits_of(message_type::timestamp).least;
    static constexpr std::string_view domain{"peerkit/timestamp/1\0", 20};
    /// The empty record block with which a node declares that it timestamps all its broadcasts. It keeps a forwarder
    /// from passing a broadcast off as one from a minimal client, which has none.
    static constexpr std::uint8_t block_type = 4;
    static constexpr std::array<std::byte, record_layout::block_head> block{std::byte{block_type}};

    std::uint64_t time = 0; ///< the origin's session plus its uptime, in microseconds
    std::array<std::byte, broadcast_view::signature_size> signature{};

    /// Returns no value if the body is too short. Trailing bytes are reserved for later versions.
    [[nodiscard]] static std::optional<broadcast_timestamp> parse(byte_view body) noexcept {
        if (body.size() < size) return std::nullopt;
        broadcast_timestamp parsed{.time = load_big<std::uint64_t>(body.data())};
        copy_bytes(body.first(size).subspan(sizeof time), parsed.signature);
        return parsed;
    }
    /// Adds the message to a packet, if it fits.
    void write(packet_writer& packet) const noexcept {
        byte_span const body = packet.body(message_type::timestamp, size);
        if (body.empty()) return;
        store_big(body.data(), time);
        copy_bytes(signature, body.subspan(sizeof time));
    }
    /// Returns what the signature covers: the origin, session and sequence of a signed broadcast, and the time.
    [[nodiscard]] auto signed_part(byte_view broadcast) const noexcept {
        std::array<std::byte, broadcast_view::head + sizeof time> bytes{};
        copy_bytes(broadcast.first(broadcast_view::head), bytes);
        store_big(bytes.data() + broadcast_view::head, time);
        return bytes;
    }
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
