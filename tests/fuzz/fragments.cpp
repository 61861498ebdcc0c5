// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes the reassembly of fragments: each message is its lane's fragments in order, and fits into a frame.
#include <peerkit/gossip/connections/frame_scheduler.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using namespace peerkit;
    using gossip::detail::fragment_assembler;
    auto const packet = wire::packet_view::parse({reinterpret_cast<std::byte const*>(data), size});
    if (!packet) return 0;
    fragment_assembler assembler;
    std::map<gossip::detail::lane, std::vector<std::byte>> expected;
    auto messages = packet->messages();
    for (wire::message message; messages.next(message);) {
        if (message.type != wire::message_type::fragment) continue;
        auto const whole = assembler.add(message.record);
        if (!whole) return 0;
        std::vector<std::byte>& so_far = expected[fragment_assembler::lane_of(message.record)];
        so_far.insert(so_far.end(), message.record.begin() + 1, message.record.end());
        if (so_far.size() > limits::stream_frame) __builtin_trap();
        if (!whole->empty() && *whole != std::exchange(so_far, {})) __builtin_trap();
    }
    return 0;
}
