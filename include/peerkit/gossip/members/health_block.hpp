// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The block in which a member's record announces its impairment and its outages.
#ifndef PEERKIT_GOSSIP_MEMBERS_HEALTH_BLOCK_HPP
#define PEERKIT_GOSSIP_MEMBERS_HEALTH_BLOCK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/impairment.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Block 6 of a record; docs/internals/wire.md has the layout. A member without recent trouble has none.
struct health_block {
    static constexpr std::uint8_t type = 6;
    static constexpr std::size_t size = 1 + 1 + 4 + 4;

    impairment reason = impairment::none;
    std::uint8_t outages = 0;
    std::uint32_t last_outage_ms = 0;
    std::uint32_t penalty_ms = 0; ///< at the end of the latest outage

    [[nodiscard]] friend bool operator==(health_block const&, health_block const&) = default;

    /// A reason that a later release adds counts as the last known one.
    [[nodiscard]] static health_block of(wire::record_view const& record) noexcept {
        auto const block = wire::find_block(record.blocks(), type);
        if (!block || block->size() < size) return {};
        byte_reader in{*block};
        return {std::min(impairment{in.u8()}, impairment::flapping), in.u8(), in.u32(), in.u32()};
    }

    /// Returns the block with its type and size.
    [[nodiscard]] std::array<std::byte, wire::record_layout::block_head + size> encode() const noexcept {
        std::array<std::byte, wire::record_layout::block_head + size> bytes{};
        byte_writer out{bytes};
        out.u8(type);
        out.u16(size);
        out.u8(static_cast<std::uint8_t>(reason));
        out.u8(outages);
        out.u32(last_outage_ms);
        out.u32(penalty_ms);
        return bytes;
    }
};

[[nodiscard]] inline impairment impairment_of(wire::record_view const& record) noexcept {
    return health_block::of(record).reason;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
