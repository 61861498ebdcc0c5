// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A map's append-only log: batches changes into disk writes.
#ifndef PEERKIT_DATA_DETAIL_STORAGE_MAP_LOG_HPP
#define PEERKIT_DATA_DETAIL_STORAGE_MAP_LOG_HPP

#include <peerkit/core/byte_sink.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/detail/replica/record.hpp>
#include <peerkit/data/detail/storage/log_change.hpp>
#include <peerkit/data/detail/storage/map_file.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// One write for the host to perform and sync. It can be retried after a failure.
struct disk_write {
    /// The `error::field` that reports a deleted or truncated file, for which a retry cannot help.
    static constexpr char const* file_lost = "map file";

    bool is_snapshot_file = false; ///< otherwise it targets the current file
    bytes header{};                ///< if not empty, recreate the file with this header first
    std::uint64_t offset = 0;      ///< truncate the file here, then append `frames`
    bytes frames{};
    bool completes_snapshot = false; ///< after syncing, rename the snapshot file over the current one
};

/// A redo log with group commit, compacted by fuzzy snapshots.
///
/// To take a snapshot, the log continues in a second file, and the store logs all its records again, interleaved with
/// new changes. That file then replaces the first. Until it does, recovery replays both.
///
/// Invariant: a version vector entry follows the records that it covers, so a crash never leaves one without them.
class map_log {
public:
    /// The file being appended to.
    struct file_state {
        map_file_header header{};
        std::uint64_t size = 0; ///< up to the end of the last intact frame; 0 if there is no file
        bool is_snapshot_file = false;
    };

    explicit map_log(file_state const& file) : file_{file} {}

    PEERKIT_DECL void store(std::uint16_t partition, record const& version);
    PEERKIT_DECL void drop(std::uint16_t partition, record_key key);
    /// Deferred to the end of the frame, so that each writer needs only one entry per frame.
    PEERKIT_DECL void raise_version(std::uint16_t partition, std::uint64_t writer, std::uint64_t sequence);
    PEERKIT_DECL void raise_floor(std::uint16_t partition, std::uint64_t timestamp);
    PEERKIT_DECL void release(std::uint16_t partition);
    PEERKIT_DECL void mark_complete(std::uint16_t partition, bool is_complete);
    PEERKIT_DECL void set_roster(byte_view roster);

    /// Switches to the snapshot file, unless it is already in use. No write may be in flight.
    PEERKIT_DECL void begin_snapshot(std::uint64_t salt);
    /// Call this once all records are logged. `log_versions` must log every version vector and floor.
    PEERKIT_DECL void end_snapshot(std::function<void()> const& log_versions);
    /// True until `next_write` has returned the write that completes the snapshot.
    [[nodiscard]] bool is_snapshotting() const noexcept { return file_.is_snapshot_file; }
    /// Whether the file has an earlier format. The next snapshot upgrades it.
    [[nodiscard]] bool is_outdated() const noexcept { return file_.header.format < file_.header.preferred_format(); }

    /// Abandons a lost file and all pending changes. Begin a snapshot next: nothing more is durable until it ends.
    PEERKIT_DECL void begin_rewrite();
    [[nodiscard]] bool is_rewriting() const noexcept { return is_rewriting_; }

    /// The number of changes logged so far.
    [[nodiscard]] std::uint64_t log_position() const noexcept { return logged_; }
    /// The number of those changes that are synced to disk.
    [[nodiscard]] std::uint64_t durable_position() const noexcept { return durable_; }
    [[nodiscard]] std::size_t queued_bytes() const noexcept { return queued_bytes_; }
    [[nodiscard]] std::uint64_t file_size() const noexcept { return file_.size; }

    /// Returns nullopt if there is nothing to write. Otherwise `on_written` must be called before the next call.
    [[nodiscard]] PEERKIT_DECL std::optional<disk_write> next_write();
    void on_written() noexcept {
        is_rewriting_ = is_rewriting_ && is_snapshotting();
        if (!is_rewriting_) durable_ = submitted_;
    }

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t target_frame_size = std::size_t{32} << 10U;
    static constexpr std::size_t target_write_size = std::size_t{1} << 20U;

    struct frame {
        bytes changes;
        std::uint64_t log_position; ///< after its last change
        bool ends_snapshot = false;
    };

    PEERKIT_DECL void append(log_change const& change);
    PEERKIT_DECL void close_frame();

    file_state file_;
    byte_sink open_frame_;
    /// Sequence numbers by partition and writer.
    std::map<std::pair<std::uint16_t, std::uint64_t>, std::uint64_t> pending_versions_;
    std::deque<frame> queue_;
    std::size_t queued_bytes_ = 0;
    std::uint64_t logged_ = 0, submitted_ = 0, durable_ = 0;
    bool is_rewriting_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/impl/storage/map_log.ipp>
#endif

#endif
