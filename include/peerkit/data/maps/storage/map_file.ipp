// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/storage/map_file.hpp.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_FILE_IPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_FILE_IPP

#include <peerkit/data/maps/storage/map_file.hpp>

#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

inline constexpr std::string_view map_file_magic = "peerkitM";

[[nodiscard]] inline std::uint64_t checksum_of(std::uint64_t seed, byte_view covered) noexcept {
    word_hash hash{seed};
    hash.part(covered);
    return hash.value();
}

// The size has a checksum of its own, so scanning for the next frame after corruption takes constant time per byte.
[[nodiscard]] inline std::uint32_t size_checksum(std::uint64_t seed, std::uint32_t size) noexcept {
    return static_cast<std::uint32_t>(word_hash::mixed(word_hash::mixed(seed) + size));
}

PEERKIT_DECL bytes map_file_header::encode() const {
    byte_sink out;
    out.reserve(size);
    out.raw(as_bytes(map_file_magic));
    out.u16(format);
    out.u16(partitions);
    out.u64(salt);
    out.u64(previous_salt);
    out.u64(previous_size);
    out.u64(checksum_of(0, out.bytes()));
    return out.take();
}

PEERKIT_DECL std::optional<map_file_header> map_file_header::read(byte_view file) {
    byte_reader in{file};
    if (as_text(in.bytes(map_file_magic.size())) != map_file_magic) return std::nullopt;
    map_file_header header{in.u16()};
    // A newer format may lay out the remaining fields differently.
    if (header.format > current_format) return header;
    header.partitions = in.u16();
    header.salt = in.u64();
    header.previous_salt = in.u64();
    header.previous_size = in.u64();
    std::uint64_t const checksum = in.u64();
    if (!in || checksum != checksum_of(0, file.first(size - 8))) return std::nullopt;
    return header;
}

PEERKIT_DECL void append_frame(byte_sink& out, std::uint64_t salt, std::uint64_t offset, byte_view changes) {
    auto const size = static_cast<std::uint32_t>(changes.size());
    out.u32(size);
    out.u32(size_checksum(salt ^ offset, size));
    out.u64(checksum_of(salt ^ offset, changes));
    out.raw(changes);
}

PEERKIT_DECL std::optional<std::uint64_t> frame_size_at(byte_view rest, std::uint64_t salt, std::uint64_t offset) {
    byte_reader in{rest};
    std::uint32_t const size = in.u32();
    if (in.u32() != size_checksum(salt ^ offset, size) || !in) return std::nullopt;
    return std::uint64_t{size} + frame_header_size;
}

PEERKIT_DECL std::optional<byte_view> frame_at(byte_view rest, std::uint64_t salt, std::uint64_t offset) {
    auto const size = frame_size_at(rest, salt, offset);
    if (!size || *size > rest.size()) return std::nullopt;
    byte_reader in{rest.subspan(8)};
    std::uint64_t const checksum = in.u64();
    byte_view const changes = in.bytes(static_cast<std::size_t>(*size - frame_header_size));
    if (!in || checksum != checksum_of(salt ^ offset, changes)) return std::nullopt;
    return changes;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
