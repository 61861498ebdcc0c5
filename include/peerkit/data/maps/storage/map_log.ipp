// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/storage/map_log.hpp.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_LOG_IPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_LOG_IPP

#include <peerkit/data/maps/storage/map_log.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void map_log::append(log_change const& change, std::uint64_t log_position) {
    constexpr std::size_t typical_version_size = 16;
    bool const is_full = open_frame_.size() + pending_versions_.size() * typical_version_size >= target_frame_size;
    // A mark vouches for the version vector too, so the deferred entries must precede it.
    if (is_full || (change.kind == change_kind::mark_complete && !pending_versions_.empty())) close_frame();
    log_position_ = log_position;
    if (change.kind == change_kind::raise_version) {
        pending_versions_[{change.partition, change.fields.writer}] = change.fields.sequence;
        return;
    }
    // Deferred entries would be replayed after the release, and cover records that are gone.
    if (change.kind == change_kind::release_partition)
        std::erase_if(pending_versions_, [&](auto const& entry) { return entry.first.first == change.partition; });
    change.write(open_frame_);
}

PEERKIT_DECL std::optional<disk_write> map_log::take(std::size_t target_size) {
    close_frame();
    if (queue_.empty()) return std::nullopt;
    disk_write write;
    if (file_size_ == 0) {
        write.header = header_.encode();
        file_size_ = write.header.size();
    }
    write.offset = file_size_;

    byte_sink frames;
    for (; !queue_.empty() && frames.size() < target_size; queue_.pop_front()) {
        frame const& next = queue_.front();
        append_frame(frames, header_.salt, write.offset + frames.size(), next.changes);
        write.log_position = next.log_position;
        queued_bytes_ -= next.changes.size();
    }
    file_size_ += frames.size();
    write.frames = frames.take();
    return write;
}

PEERKIT_DECL void map_log::close_frame() {
    for (auto const& [key, sequence] : std::exchange(pending_versions_, {})) {
        auto const [partition, writer] = key;
        log_change{change_kind::raise_version, partition, {.writer = writer, .sequence = sequence}}.write(open_frame_);
    }
    if (open_frame_.size() == 0) return;
    queued_bytes_ += open_frame_.size();
    queue_.push_back({{open_frame_.bytes().begin(), open_frame_.bytes().end()}, log_position_});
    open_frame_.clear();
}

PEERKIT_DECL std::string_view map_log::check_invariants() const {
    std::uint64_t position = 0;
    std::size_t expected_bytes = 0;
    for (frame const& queued : queue_) {
        if (queued.log_position < position) return "the log's frames are out of order";
        position = queued.log_position;
        expected_bytes += queued.changes.size();
    }
    if (position > log_position_) return "a frame lies beyond the end of the log";
    return expected_bytes == queued_bytes_ ? "" : "the log's byte count does not match its queue";
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
