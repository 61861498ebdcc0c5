// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/detail/path_messages.hpp.
#ifndef PEERKIT_WIRE_DETAIL_PATH_MESSAGES_IPP
#define PEERKIT_WIRE_DETAIL_PATH_MESSAGES_IPP

#include <peerkit/wire/detail/path_messages.hpp>
#include <peerkit/wire/error.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

PEERKIT_DECL result<relayed_frame> relayed_frame::parse(byte_view packet) noexcept {
    std::size_t const size = message_head + load_big<std::uint16_t>(packet.data() + 1);
    if (size != packet.size()) return fail(wire_error::trailing_bytes, size, "relayed frame");
    auto const frame = envelope::decode(packet.subspan(head));
    if (!frame) return fail(frame.error());
    if (!frame->paired) return fail(wire_error::bad_flags, head + 1, "relayed frame");
    return relayed_frame{static_cast<short_id>(load_big<std::uint64_t>(packet.data() + message_head + 1)),
                         (packet[message_head] & std::byte{1}) != std::byte{0}, *frame};
}

PEERKIT_DECL void relayed_frame::write_head(byte_span packet) const noexcept {
    packet[0] = static_cast<std::byte>(message_type::relayed);
    store_big(packet.data() + 1, static_cast<std::uint16_t>(packet.size() - message_head));
    packet[message_head] = static_cast<std::byte>(is_probe);
    store_big(packet.data() + message_head + 1, static_cast<std::uint64_t>(receiver));
}

PEERKIT_DECL result<ping_me> ping_me::parse(byte_view body) noexcept {
    ping_me read{(body[0] & std::byte{1}) != std::byte{0}};
    if (body.size() == 1) return read;
    if (auto const ok = check_endpoint(body.subspan(1), 1); !ok) return fail(ok.error());
    read.seen_at = read_endpoint(body.data() + 1);
    return read;
}

PEERKIT_DECL void ping_me::write(packet_writer& packet) const noexcept {
    byte_span const body = packet.body(message_type::ping_me, seen_at ? 4 + seen_at.address.bytes().size() : 1);
    if (body.empty()) return;
    body[0] = static_cast<std::byte>(is_answer);
    if (seen_at) write_endpoint(body.data() + 1, seen_at);
}

PEERKIT_DECL std::optional<hidden_block> hidden_block::find(byte_view blocks) noexcept {
    auto const body = find_block(blocks, type);
    if (!body) return std::nullopt;
    hidden_block read;
    for (std::size_t i = 0; i < std::min(most_relays, body->size() / sizeof(short_id)); ++i)
        read.relays[i] = static_cast<short_id>(load_big<std::uint64_t>(body->data() + i * sizeof(short_id)));
    return read;
}

PEERKIT_DECL std::size_t hidden_block::write(byte_span room) const noexcept {
    std::size_t size = record_layout::block_head;
    for (short_id const relay : relays) {
        if (relay == short_id{}) continue;
        store_big(room.data() + size, static_cast<std::uint64_t>(relay));
        size += sizeof(short_id);
    }
    room[0] = std::byte{type};
    store_big(room.data() + 1, static_cast<std::uint16_t>(size - record_layout::block_head));
    return size;
}

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
