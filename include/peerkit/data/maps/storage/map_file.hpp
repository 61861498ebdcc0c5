// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The framing of a map's files: a header followed by checksummed frames.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_FILE_HPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_FILE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// docs/reference/storage.md specifies the layout.
struct map_file_header {
    static constexpr std::size_t size = 44;
    static constexpr std::uint16_t current_format = 2;

    std::uint16_t format = 1;
    std::uint16_t partitions = 1;
    std::uint64_t salt = 0;          ///< random, so that a stored value cannot pass for a frame
    std::uint64_t previous_salt = 0; ///< with `previous_size`, identifies the file that a continuation follows
    std::uint64_t previous_size = 0;

    [[nodiscard]] PEERKIT_DECL bytes encode() const;
    /// Returns nullopt if the header is truncated or corrupt. For a newer format, only `format` is filled in.
    [[nodiscard]] PEERKIT_DECL static std::optional<map_file_header> read(byte_view file);
};

inline constexpr std::size_t frame_header_size = 16;

/// Appends a frame that is valid only at `offset` in the file with this `salt`.
PEERKIT_DECL void append_frame(byte_sink& out, std::uint64_t salt, std::uint64_t offset, byte_view changes);
/// Returns the total size that a frame at `offset` claims, or nullopt if no intact frame header starts there.
/// @param rest the file from `offset` onwards
[[nodiscard]] PEERKIT_DECL std::optional<std::uint64_t> frame_size_at(byte_view rest, std::uint64_t salt,
                                                                      std::uint64_t offset);
/// Returns the encoded changes in the frame at `offset`, or nullopt if no intact frame starts there.
/// @param rest the file from `offset` onwards
[[nodiscard]] PEERKIT_DECL std::optional<byte_view> frame_at(byte_view rest, std::uint64_t salt, std::uint64_t offset);

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/storage/map_file.ipp>
#endif

#endif
