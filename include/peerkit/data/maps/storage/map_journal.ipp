// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/storage/map_journal.hpp.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_JOURNAL_IPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_JOURNAL_IPP

#include <peerkit/data/maps/storage/map_journal.hpp>

#include <limits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL map_journal::map_journal(host& node, snapshot_source& map, file_state const& file)
    : node_{node}, map_{map}, partitions_{file.header.partitions}, file_size_{file.size} {
    if (file.is_appendable) log_.emplace(file.header, file.size);
}

PEERKIT_DECL void map_journal::append(log_change const& change) {
    ++log_position_;
    // The space that a failed snapshot has left is reserved for the deletions that will make the next one fit.
    if (has_snapshot_failed_ && change.kind == change_kind::store && !change.fields.is_tombstone) abandon_log();
    if (log_) log_->append(change, log_position_);
    if (snapshot_) snapshot_->append(change, log_position_);
}

PEERKIT_DECL std::shared_ptr<disk_write const> map_journal::next_write(bool is_closing) {
    if (in_flight_) return nullptr;
    if (std::exchange(must_rewrite_, false)) {
        abandon_log();
        snapshot_.reset();
    }
    auto const is_due = [&](time_point retry_at) { return is_closing || !disk_error_ || node_.now() >= retry_at; };
    if (is_closing && is_logging())
        snapshot_.reset();
    else if (!snapshot_ && needs_snapshot() && is_due(retry_snapshot_at_))
        begin_snapshot();

    // The two files take turns, except that retrying a failed write could abort the snapshot that will replace it.
    if (failed_write_) {
        if (!snapshot_ && is_due(retry_log_at_)) in_flight_ = failed_write_;
    } else if (log_ && !(snapshot_ && is_snapshot_turn_)) {
        if (auto write = log_->take(target_write_size))
            in_flight_ = std::make_shared<disk_write const>(std::move(*write));
        file_size_ = log_->file_size();
    }
    if (!in_flight_ && snapshot_) in_flight_ = std::make_shared<disk_write const>(next_snapshot_write());
    if (in_flight_) is_snapshot_turn_ = !in_flight_->is_snapshot_file;
    return in_flight_;
}

PEERKIT_DECL void map_journal::on_written(result<void> const& outcome) {
    auto const write = std::exchange(in_flight_, nullptr);
    if (!outcome) return on_failure(write, outcome.error());
    if (write->is_snapshot_file && !write->completes_snapshot) return;
    if (write->completes_snapshot) {
        log_ = std::exchange(snapshot_, std::nullopt);
        file_size_ = log_->file_size();
        has_snapshot_failed_ = false;
    }
    durable_position_ = write->log_position;
    failed_write_.reset();
    if (!has_snapshot_failed_) disk_error_.reset();
}

PEERKIT_DECL void map_journal::on_tick() {
    if (!disk_error_ || in_flight_) return;
    if (failed_write_) node_.wake_at(retry_log_at_);
    if (needs_snapshot()) node_.wake_at(retry_snapshot_at_);
}

PEERKIT_DECL std::string_view map_journal::check_invariants() const {
    if (durable_position_ > log_position_) return "a change counts as durable before it was made";
    if (failed_write_ && (!log_ || !disk_error_)) return "a failed write awaits a retry without a log or an error";
    if (auto const broken = log_ ? log_->check_invariants() : ""; !broken.empty()) return broken;
    return snapshot_ ? snapshot_->check_invariants() : "";
}

PEERKIT_DECL bool map_journal::needs_snapshot() const {
    if (!log_ || has_snapshot_failed_ || (failed_write_ && is_all_garbage())) return true;
    return file_size_ > map_.live_size() + map_.live_size() / 2 + min_garbage;
}

PEERKIT_DECL void map_journal::begin_snapshot() {
    map_file_header const header{
        .format = map_file_header::current_format, .partitions = partitions_, .salt = node_.random()};
    snapshot_.emplace(header, 0);
    snapshot_->append({change_kind::begin_snapshot}, log_position_);
    snapshot_began_ = node_.now();
}

PEERKIT_DECL disk_write map_journal::next_snapshot_write() {
    bool const is_last = map_.write_snapshot(/*restart=*/snapshot_->file_size() == 0, [this](log_change const& change) {
        snapshot_->append(change, log_position_);
    });
    // Taking everything means that the last write has every change that the log has made durable.
    disk_write write = *snapshot_->take(std::numeric_limits<std::size_t>::max());
    write.is_snapshot_file = true;
    write.completes_snapshot = is_last;
    write.is_map_empty = is_all_garbage();
    return write;
}

PEERKIT_DECL void map_journal::on_failure(std::shared_ptr<disk_write const> const& write, error const& reason) {
    time_point const now = node_.now();
    bool const had_snapshot = std::exchange(snapshot_, std::nullopt).has_value();
    if (reason.field() == disk_write::file_lost) {
        abandon_log();
        if (!write->is_snapshot_file) {
            return node_.notify(reason,
                                "the file of " + node_.topic() + " was deleted or truncated; rewriting it from memory");
        }
    } else if (!write->is_snapshot_file && log_) {
        failed_write_ = write;
        retry_log_at_ = now + retry_interval;
    }
    if (had_snapshot) {
        // A snapshot that does not fit fills the disk each time, so spend at most a tenth of the time on repeats.
        bool const is_repeat = std::exchange(has_snapshot_failed_, true);
        retry_snapshot_at_ = now + std::max(retry_interval, is_repeat ? 10 * (now - snapshot_began_) : duration{});
    }
    if (!std::exchange(disk_error_, reason)) {
        node_.notify(reason, node_.topic() + " cannot be stored; no writes are acknowledged until the disk recovers: " +
                                 reason.message());
    }
    on_tick();
}

PEERKIT_DECL void map_journal::abandon_log() {
    log_.reset();
    failed_write_.reset();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
