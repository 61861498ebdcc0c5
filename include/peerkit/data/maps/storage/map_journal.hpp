// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes a map's changes durable: logs them, compacts the log, and recovers from disk errors.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_JOURNAL_HPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_JOURNAL_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/maps/storage/log_change.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>
#include <peerkit/data/maps/storage/map_log.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A redo log, compacted by fuzzy snapshots.
///
/// A snapshot goes to a second file, interleaved with the changes made in the meantime, and that file then replaces the
/// first. Until it does, those changes are logged in both, so a snapshot can be abandoned at any time to free its disk
/// space. Without a usable log, nothing is durable until a snapshot completes.
class map_journal {
public:
    using change_sink = std::function<void(log_change const&)>;

    /// The map's current state.
    class snapshot_source {
    public:
        /// An upper bound on the size of a snapshot, apart from a few bytes per partition.
        [[nodiscard]] virtual std::size_t live_size() const = 0;
        /// Whether it has anything but tombstones.
        [[nodiscard]] virtual bool has_values() const = 0;
        /// Emits the next part of a snapshot, or the first one if `restart` is set. Returns true after the last.
        virtual bool write_snapshot(bool restart, change_sink const& emit) = 0;

    protected:
        ~snapshot_source() = default;
    };

    /// What was found on disk.
    struct file_state {
        map_file_header header{};
        std::uint64_t size = 0;     ///< up to the end of the last intact frame; 0 if there is no file
        bool is_appendable = false; ///< it is undamaged, has a usable format, and is not continued in another file
    };

    PEERKIT_DECL map_journal(host& node, snapshot_source& map, file_state const& file);

    PEERKIT_DECL void append(log_change const& change);
    /// Replaces the log with a snapshot, before anything else becomes durable.
    void rewrite() noexcept { must_rewrite_ = true; }
    /// The number of changes so far.
    [[nodiscard]] std::uint64_t log_position() const noexcept { return log_position_; }
    /// The number of those that are synced to disk.
    [[nodiscard]] std::uint64_t durable_position() const noexcept { return durable_position_; }
    [[nodiscard]] std::size_t queued_bytes() const noexcept {
        return std::max(log_ ? log_->queued_bytes() : 0, snapshot_ ? snapshot_->queued_bytes() : 0);
    }
    /// Set from a failed write until the log works again, and until a failed snapshot has been redone.
    [[nodiscard]] std::optional<error> const& disk_error() const noexcept { return disk_error_; }
    /// Whether the log works. Deletions then still become durable, even if there is no space for a snapshot.
    [[nodiscard]] bool is_logging() const noexcept { return log_ && !failed_write_; }

    /// Returns null if there is nothing to write, a write is in flight, or a failed one is backing off.
    /// @param is_closing takes a snapshot only if the log is unusable, and retries without waiting
    [[nodiscard]] PEERKIT_DECL std::shared_ptr<disk_write const> next_write(bool is_closing);
    PEERKIT_DECL void on_written(result<void> const& outcome);
    PEERKIT_DECL void on_tick();

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t target_write_size = std::size_t{1} << 20U;
    /// Compacting only after proportional growth, and at least this much, bounds the write amplification.
    static constexpr std::uint64_t min_garbage = std::uint64_t{1} << 20U;
    static constexpr duration retry_interval = std::chrono::seconds{1};

    [[nodiscard]] PEERKIT_DECL bool needs_snapshot() const;
    [[nodiscard]] bool is_all_garbage() const { return !map_.has_values() && file_size_ > min_garbage; }
    PEERKIT_DECL void begin_snapshot();
    [[nodiscard]] PEERKIT_DECL disk_write next_snapshot_write();
    PEERKIT_DECL void on_failure(std::shared_ptr<disk_write const> const& write, error const& reason);
    PEERKIT_DECL void abandon_log();

    host& node_;
    snapshot_source& map_;
    std::uint16_t partitions_;
    std::uint64_t file_size_; ///< of the current file
    std::optional<map_log> log_, snapshot_;
    std::uint64_t log_position_ = 0, durable_position_ = 0;
    std::shared_ptr<disk_write const> in_flight_;
    std::shared_ptr<disk_write const> failed_write_; ///< to the log, awaiting a retry
    std::optional<error> disk_error_;
    time_point retry_log_at_ = time_point::min(), retry_snapshot_at_ = time_point::min(), snapshot_began_{};
    bool has_snapshot_failed_ = false, is_snapshot_turn_ = false, must_rewrite_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/storage/map_journal.ipp>
#endif

#endif
