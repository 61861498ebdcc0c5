// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One file of a map's log: batches changes into checksummed frames and disk writes.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_LOG_HPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_LOG_HPP

#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/maps/storage/log_change.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// One write for the host to perform and sync. If any write fails, the host deletes the snapshot file.
struct disk_write {
    /// The `error::field` which reports that the current file is no longer the one that the log was written to.
    static constexpr char const* file_lost = "map file";

    bool is_snapshot_file = false; ///< otherwise it targets the current file
    bytes header{};                ///< if not empty, recreate the file with this header first
    std::uint64_t offset = 0;      ///< truncate the file here, then append `frames`
    bytes frames{};
    std::uint64_t log_position = 0;  ///< after the last change in `frames`
    bool completes_snapshot = false; ///< after syncing, rename the snapshot file over the current one
    bool is_map_empty = false;       ///< if the disk is full, the current file may be deleted to make room
};

/// The changes that have yet to be appended to one file. They are committed in groups.
///
/// Invariant: a version vector entry follows the records that it covers, so a crash never leaves one without them.
class map_log {
public:
    /// @param file_size up to the end of the last intact frame; 0 creates the file
    map_log(map_file_header const& header, std::uint64_t file_size) : header_{header}, file_size_{file_size} {}

    /// @param log_position the number of changes to the map so far, including this one
    PEERKIT_DECL void append(log_change const& change, std::uint64_t log_position);

    [[nodiscard]] std::size_t queued_bytes() const noexcept { return queued_bytes_; }
    /// Includes the writes that `take` has returned.
    [[nodiscard]] std::uint64_t file_size() const noexcept { return file_size_; }

    /// Dequeues frames until they exceed `target_size`. Returns nullopt if there are none.
    [[nodiscard]] PEERKIT_DECL std::optional<disk_write> take(std::size_t target_size);

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t target_frame_size = std::size_t{32} << 10U;

    struct frame {
        bytes changes;
        std::uint64_t log_position; ///< after its last change
    };

    PEERKIT_DECL void close_frame();

    map_file_header header_;
    std::uint64_t file_size_;
    byte_sink open_frame_;
    /// Sequence numbers by partition and writer. Deferring them to the end of the frame leaves one entry per writer.
    std::map<std::pair<std::uint16_t, std::uint64_t>, std::uint64_t> pending_versions_;
    std::deque<frame> queue_;
    std::size_t queued_bytes_ = 0;
    std::uint64_t log_position_ = 0;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/storage/map_log.ipp>
#endif

#endif
