// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The layout of records, and the blocks at their end. Versions that do not know a block forward it unchanged.
#ifndef PEERKIT_WIRE_DETAIL_RECORD_BLOCK_HPP
#define PEERKIT_WIRE_DETAIL_RECORD_BLOCK_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/error.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The layout of a record: offsets of its fields, and sizes in bytes. docs/internals/wire.md explains it.
struct record_layout {
    static constexpr std::uint8_t format_version = 1;     ///< of a record with a description alone
    static constexpr std::uint8_t format_with_blocks = 2; ///< of one with blocks behind the description
    static constexpr std::size_t format = 0;              ///< offset of the format
    static constexpr std::size_t flags = 1;               ///< offset of the flags
    static constexpr unsigned left_bit = 1;               ///< a flag: the node has left
    static constexpr unsigned takes_compressed_bit = 2;   ///< a flag: the node can read compressed packets
    static constexpr std::size_t id = 2;                  ///< offset of the node id
    static constexpr std::size_t incarnation = 34;        ///< offset of the incarnation
    static constexpr std::size_t gossip_port = 42;        ///< offset of the port for gossip
    static constexpr std::size_t api_port = 44;           ///< offset of the port of the HTTP API
    static constexpr std::size_t name = 46;               ///< offset of the name, whose length is in front of it
    static constexpr std::size_t block_head = 3;          ///< size of type and length in front of a block
    static constexpr std::uint8_t run_block = 1;          ///< type of the block for the present run
    static constexpr std::size_t run_size = 2 + 32;       ///< size of that block: two versions and a key
    static constexpr std::uint8_t successor_block = 2; ///< type of the block with the node that replaces a revoked one
    static constexpr std::size_t signature_size = 64;  ///< size of the signature at the end
    /// The size of a record with a name of one character and nothing else.
    static constexpr std::size_t min_size = name + 2 + 1 + 5 + signature_size;
};

namespace detail {

/// Checks the blocks behind the part of a record or an entry that this version knows. There must be at least one. A
/// block of type 1 has at least `least` bytes.
[[nodiscard]] inline result<void> check_blocks(byte_reader& in, std::size_t least) noexcept {
    if (in.remaining() == 0) return fail(wire_error::not_canonical, in.position(), "blocks"); // not needed then
    for (unsigned before = 0; in.remaining() != 0;) {
        std::size_t const start = in.position();
        unsigned const type = in.u8();
        byte_view const block = in.bytes(in.u16());
        if (!in) return fail(wire_error::truncated, start, "block");
        if (type <= before) return fail(wire_error::not_canonical, start, "blocks");
        if (type == 1 && block.size() < least) return fail(wire_error::bad_length, start, "block");
        before = type;
    }
    return {};
}

} // namespace detail

/// Returns the content of the first block of that type; none if there is no such block. `blocks` must have been
/// checked.
[[nodiscard]] constexpr std::optional<byte_view> find_block(byte_view blocks, std::uint8_t type) noexcept {
    while (blocks.size() >= record_layout::block_head) {
        std::size_t const size = load_big<std::uint16_t>(blocks.data() + 1);
        if (blocks[0] == std::byte{type}) return blocks.subspan(record_layout::block_head, size);
        blocks = blocks.subspan(record_layout::block_head + size);
    }
    return std::nullopt;
}

/// The versions of the protocol that a node speaks.
///
/// @par Example
/// @code
/// wire::version_range const ours{1, 3}, theirs{2, 5};
/// log(ours.common_with(theirs)); // 3
/// @endcode
struct version_range {
    std::uint8_t lowest = 0;
    std::uint8_t highest = 0;

    /// Returns the latest version that both nodes speak; 0 if there is none.
    [[nodiscard]] constexpr std::uint8_t common_with(version_range const& other) const noexcept {
        std::uint8_t const latest = std::min(highest, other.highest);
        return latest >= std::max(lowest, other.lowest) ? latest : std::uint8_t{0};
    }
};

/// The block that a node adds to its record for its present run.
///
/// @par Example
/// @code
/// auto const block = wire::run_block{.lowest = 2, .highest = 2, .key = run_key}.encode();
/// auto const found = wire::find_block(block, wire::run_block::type); // the 34 bytes behind type and size
/// @endcode
struct run_block {
    static constexpr std::uint8_t type = record_layout::run_block;
    static constexpr std::size_t size = record_layout::run_size;
    static constexpr std::size_t key_size = size - 2;
    /// The size of the whole block with type and size.
    static constexpr std::size_t whole = record_layout::block_head + size;

    std::uint8_t lowest = 0;               ///< first version of the protocol that the node speaks
    std::uint8_t highest = 0;              ///< last version
    std::array<std::byte, key_size> key{}; ///< public key from which others derive a key for this node and themselves

    /// Returns the block with type and size.
    [[nodiscard]] constexpr std::array<std::byte, whole> encode() const noexcept {
        std::array<std::byte, whole> made{};
        made[0] = std::byte{type};
        store_big(made.data() + 1, static_cast<std::uint16_t>(size));
        made[3] = std::byte{lowest};
        made[4] = std::byte{highest};
        for (std::size_t i = 0; i < key.size(); ++i) made[5 + i] = key[i];
        return made;
    }
};

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
