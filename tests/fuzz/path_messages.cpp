// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes what hidden members add to packets and records: what was read is written and read again as it was.
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/path_messages.hpp>
#include <peerkit/wire/detail/record_block.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace {

using namespace peerkit;
using namespace peerkit::wire::detail;

void check_relayed(byte_view packet) {
    auto const read = relayed_frame::parse(packet);
    if (!read) return;
    std::vector<std::byte> again(packet.begin(), packet.end());
    read->write_head(again);
    auto const second = relayed_frame::parse(again);
    if (!second || second->receiver != read->receiver || second->is_probe != read->is_probe ||
        second->inner != read->inner)
        __builtin_trap();
}

void check_ping_me(byte_view body) {
    auto const read = ping_me::parse(body);
    if (!read) return;
    std::array<std::byte, 64> room{};
    wire::packet_writer packet{room};
    read->write(packet);
    if (ping_me::parse(packet.written().subspan(wire::message_head)) != *read) __builtin_trap();
}

void check_hidden(byte_view blocks) {
    byte_reader in{blocks};
    if (!check_blocks(in, 0)) return;
    auto const read = hidden_block::find(blocks);
    if (!read) return;
    std::array<std::byte, hidden_block::most_bytes> room{};
    auto const again = hidden_block::find(byte_view{room}.first(read->write(room)));
    if (!again || !again->names(read->relays[0]) || !again->names(read->relays[1])) __builtin_trap();
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    byte_view const bytes{reinterpret_cast<std::byte const*>(data), size};
    check_hidden(bytes);
    auto const packet = wire::packet_view::parse(bytes);
    if (!packet) return 0;
    if (bytes[0] == static_cast<std::byte>(wire::message_type::relayed)) check_relayed(bytes);
    auto messages = packet->messages();
    for (wire::message m; messages.next(m);) {
        if (m.type == wire::message_type::ping_me) check_ping_me(m.record);
    }
    return 0;
}
