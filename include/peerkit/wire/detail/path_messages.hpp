// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What members behind address translation add to packets and records.
#ifndef PEERKIT_WIRE_DETAIL_PATH_MESSAGES_HPP
#define PEERKIT_WIRE_DETAIL_PATH_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/envelope.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// A packet with nothing but a `relayed` message: a frame for another member, which a relay passes on. The relay sends
/// the same bytes. docs/internals/wire.md has the layouts of this file.
struct relayed_frame {
    /// Bytes of the packet in front of the frame.
    static constexpr std::size_t head = message_head + 1 + sizeof(short_id);
    /// What the way through a relay takes from the plaintext of a datagram.
    static constexpr std::size_t overhead = head + envelope::head + envelope::tail;

    short_id receiver{};
    bool is_probe = false; ///< it serves to find out which members are alive; relays have a budget for that
    envelope inner{};      ///< the head of the frame

    /// Reads a packet that `packet_view::parse` has accepted, and that begins with this message.
    /// @par Errors
    /// `trailing_bytes` if other messages follow; `bad_flags` for a frame that others than its receiver could open;
    /// those of `envelope::decode`
    [[nodiscard]] PEERKIT_DECL static result<relayed_frame> parse(byte_view packet) noexcept;
    /// Writes the first `head` bytes of a packet, whose other bytes are the frame.
    PEERKIT_DECL void write_head(byte_span packet) const noexcept;
};

static_assert(limits_of(message_type::relayed).least == relayed_frame::head - message_head + envelope::min_frame);
// The largest record, and the largest broadcast that travels in datagrams, fit through a relay.
static_assert(message_head + limits::record <= limits::packet - relayed_frame::overhead);
static_assert(message_head + limits_of(message_type::broadcast).most - limits::payload + limits::datagram_payload <=
              limits::packet - relayed_frame::overhead);

/// The body of a `ping_me` message.
struct ping_me {
    bool is_answer = false; ///< the receiver sends none in return
    ip_endpoint seen_at{};  ///< where a relay sees the sender; empty if it is not behind address translation

    /// Reads a body of a checked packet. Bytes that a later version added behind the address are ignored.
    /// @par Errors
    /// `bad_address`, `bad_message_length`, `zero_port`
    [[nodiscard]] PEERKIT_DECL static result<ping_me> parse(byte_view body) noexcept;
    /// Adds the message to a packet, if it fits.
    PEERKIT_DECL void write(packet_writer& packet) const noexcept;

    [[nodiscard]] friend bool operator==(ping_me const&, ping_me const&) = default;
};

/// The block in the record of a hidden member: one that others cannot contact unless it has contacted them.
struct hidden_block {
    static constexpr std::uint8_t type = 3;
    static constexpr std::size_t most_relays = 2;
    static constexpr std::size_t most_bytes = record_layout::block_head + most_relays * sizeof(short_id);

    std::array<short_id, most_relays> relays{}; ///< that pass frames on to it; zero: none

    /// Returns nothing if the member is not hidden. Further relays, which a later version may name, are ignored.
    /// @param blocks those of a checked record
    [[nodiscard]] PEERKIT_DECL static std::optional<hidden_block> find(byte_view blocks) noexcept;
    /// Writes the block to `room`, which has at least `most_bytes`. Returns its size.
    [[nodiscard]] PEERKIT_DECL std::size_t write(byte_span room) const noexcept;

    [[nodiscard]] bool names(short_id relay) const noexcept { return relays[0] == relay || relays[1] == relay; }
    [[nodiscard]] friend bool operator==(hidden_block const&, hidden_block const&) = default;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/path_messages.ipp>
#endif

#endif
