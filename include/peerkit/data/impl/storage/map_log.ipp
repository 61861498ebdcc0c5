// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/storage/map_log.hpp.
#ifndef PEERKIT_DATA_IMPL_STORAGE_MAP_LOG_IPP
#define PEERKIT_DATA_IMPL_STORAGE_MAP_LOG_IPP

#include <peerkit/data/detail/storage/map_log.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void map_log::store(std::uint16_t partition, record const& version) {
    append({change_kind::store, partition, version});
}

PEERKIT_DECL void map_log::drop(std::uint16_t partition, record_key key) {
    append({change_kind::drop, partition, {.key = key}});
}

PEERKIT_DECL void map_log::raise_version(std::uint16_t partition, std::uint64_t writer, std::uint64_t sequence) {
    constexpr std::size_t typical_entry_size = 16;
    if (pending_versions_.size() >= target_frame_size / typical_entry_size) close_frame();
    pending_versions_[{partition, writer}] = sequence;
    ++logged_;
}

PEERKIT_DECL void map_log::raise_floor(std::uint16_t partition, std::uint64_t timestamp) {
    append({change_kind::raise_floor, partition, {.timestamp = timestamp}});
}

PEERKIT_DECL void map_log::release(std::uint16_t partition) {
    // Deferred entries would be replayed after the release, and cover records that are gone.
    std::erase_if(pending_versions_, [&](auto const& entry) { return entry.first.first == partition; });
    append({change_kind::release_partition, partition});
}

PEERKIT_DECL void map_log::mark_complete(std::uint16_t partition, bool is_complete) {
    // A mark vouches for the version vector too, so the deferred entries must precede it.
    if (is_complete && !pending_versions_.empty()) close_frame();
    append({is_complete ? change_kind::mark_complete : change_kind::unmark_complete, partition});
}

PEERKIT_DECL void map_log::set_roster(byte_view roster) {
    append({change_kind::set_roster, 0, {.value = as_text(roster)}});
}

PEERKIT_DECL void map_log::begin_snapshot(std::uint64_t salt) {
    if (!file_.is_snapshot_file) {
        file_.header.previous_salt = std::exchange(file_.header.salt, salt);
        file_.header.previous_size = std::exchange(file_.size, 0);
        file_.header.format = file_.header.preferred_format();
        file_.is_snapshot_file = true;
    }
    append({change_kind::begin_snapshot});
}

PEERKIT_DECL void map_log::end_snapshot(std::function<void()> const& log_versions) {
    // The marker comes first, because the loader trusts version vectors only after a complete snapshot.
    append({change_kind::end_snapshot});
    log_versions();
    close_frame();
    queue_.back().ends_snapshot = true;
}

PEERKIT_DECL void map_log::begin_rewrite() {
    close_frame();
    queue_.clear();
    queued_bytes_ = 0;
    file_.is_snapshot_file = false;
    is_rewriting_ = true;
}

PEERKIT_DECL std::optional<disk_write> map_log::next_write() {
    close_frame();
    if (queue_.empty()) return std::nullopt;
    disk_write write{file_.is_snapshot_file};
    if (file_.size == 0) {
        write.header = file_.header.encode();
        file_.size = write.header.size();
    }
    write.offset = file_.size;
    byte_sink frames;
    // Stop at the end of a snapshot: later frames go to the file under its new name.
    while (!queue_.empty() && frames.size() < target_write_size && !write.completes_snapshot) {
        frame const& next = queue_.front();
        append_frame(frames, file_.header.salt, write.offset + frames.size(), next.changes);
        submitted_ = next.log_position;
        write.completes_snapshot = next.ends_snapshot;
        queued_bytes_ -= next.changes.size();
        queue_.pop_front();
    }
    file_.size += frames.size();
    file_.is_snapshot_file = file_.is_snapshot_file && !write.completes_snapshot;
    write.frames = frames.take();
    return write;
}

PEERKIT_DECL void map_log::append(log_change const& change) {
    if (open_frame_.size() >= target_frame_size) close_frame();
    ++logged_;
    change.write(open_frame_);
}

PEERKIT_DECL void map_log::close_frame() {
    for (auto const& [key, sequence] : std::exchange(pending_versions_, {})) {
        auto const [partition, writer] = key;
        log_change{change_kind::raise_version, partition, {.writer = writer, .sequence = sequence}}.write(open_frame_);
    }
    if (open_frame_.size() == 0) return;
    queued_bytes_ += open_frame_.size();
    queue_.push_back({{open_frame_.bytes().begin(), open_frame_.bytes().end()}, logged_});
    open_frame_.clear();
}

PEERKIT_DECL std::string_view map_log::check_invariants() const {
    if (durable_ > submitted_) return "a change counts as durable before it was written";
    std::uint64_t position = submitted_;
    std::size_t expected_bytes = 0;
    for (frame const& queued : queue_) {
        if (queued.log_position <= position) return "the log's frames are out of order";
        position = queued.log_position;
        expected_bytes += queued.changes.size();
    }
    if (position > logged_) return "a frame lies beyond the end of the log";
    return expected_bytes == queued_bytes_ ? "" : "the log's byte count does not match its queue";
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
