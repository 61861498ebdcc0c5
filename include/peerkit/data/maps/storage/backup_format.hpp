// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The format of a map's backup, which is independent of its kind and placement.
#ifndef PEERKIT_DATA_MAPS_STORAGE_BACKUP_FORMAT_HPP
#define PEERKIT_DATA_MAPS_STORAGE_BACKUP_FORMAT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/replica/counter.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A value, or one total of a counter. It owns neither its key nor its value.
struct backup_entry {
    /// An encoded key and value. The keys of values sort before those of counters.
    using encoded = std::pair<std::string, std::string>;
    static constexpr std::size_t max_encoded_key_size = 1 + record_key::max_size + record_key::counter_overhead;

    record_key key{};
    std::string_view value{};
    std::uint64_t deadline = 0;

    /// Ephemeral values are left out, because their writers will be gone by the time of a restore.
    [[nodiscard]] static bool includes(record const& version, std::uint64_t now) noexcept {
        return !version.is_ephemeral && !version.has_expired(now);
    }
    [[nodiscard]] PEERKIT_DECL static encoded encode(record const& version);
    /// Any text is a valid position, and the empty one is the start.
    [[nodiscard]] static record_key decode_key(std::string_view key) noexcept {
        return key.empty() ? record_key{} : record_key{key.substr(1), key.front() != '\0'};
    }
};

/// Consecutive bytes of a backup in format 1: the header if it is the first page, frames of entries, and an empty frame
/// if it is the last. docs/reference/storage.md specifies the layout.
struct backup_page {
    static constexpr std::string_view magic = "peerkitB";
    static constexpr std::uint16_t format = 1;
    static constexpr std::size_t header_size = magic.size() + sizeof format;
    /// Including the frame header. A frame fits in the body of an HTTP request.
    static constexpr std::size_t max_frame_size = std::size_t{64} << 10U;

    std::string bytes{};
    std::optional<std::string> next{}; ///< the cursor of the next page, unless this is the last

    /// @param entries those from `cursor` onwards, in order; none if the backup is complete
    [[nodiscard]] PEERKIT_DECL static backup_page encode(std::string_view cursor,
                                                         std::vector<backup_entry::encoded> const& entries);
};

/// Returns the entries of at most one frame, or nullopt if it is corrupt.
[[nodiscard]] PEERKIT_DECL std::optional<std::vector<backup_entry>> parse_backup_frame(byte_view frame);

/// Validates and counts the frames of a backup, and computes the checksum with which format 2 ends. That checksum
/// reveals a frame that is missing, repeated or out of order.
class backup_tally {
public:
    static constexpr std::uint16_t format = 2;
    static constexpr std::size_t trailer_size = sizeof(std::uint64_t);

    /// Returns false if the frame is corrupt.
    [[nodiscard]] PEERKIT_DECL bool add(byte_view frame);
    /// Whether the empty frame has been added.
    [[nodiscard]] bool is_complete() const noexcept { return is_complete_; }
    [[nodiscard]] std::string trailer() const { return encode_u64(checksum_); }
    /// `bytes` is the size of a file in format 1.
    [[nodiscard]] backup_summary const& summary() const noexcept { return summary_; }
    /// Adds the next page, and returns it in format 2, or nullopt if it is corrupt.
    [[nodiscard]] PEERKIT_DECL std::optional<std::string> convert(std::string_view page);

private:
    backup_summary summary_{.bytes = backup_page::header_size};
    std::optional<std::string> last_counter_;
    std::uint64_t checksum_ = 0;
    bool has_header_ = false, is_complete_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/storage/backup_format.ipp>
#endif

#endif
