// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/storage/map_loader.hpp.
#ifndef PEERKIT_DATA_MAPS_STORAGE_MAP_LOADER_IPP
#define PEERKIT_DATA_MAPS_STORAGE_MAP_LOADER_IPP

#include <peerkit/data/maps/storage/map_loader.hpp>

#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void map_loader::begin_file(bool is_continuation) {
    has_continuation_ = is_continuation;
    header_.reset();
    error_ = load_error::none;
    is_skipped_ = false;
    buffer_.clear();
    buffer_offset_ = intact_end_ = map_file_header::size;
}

PEERKIT_DECL void map_loader::feed(byte_view part) {
    if (is_skipped_) return;
    buffer_.insert(buffer_.end(), part.begin(), part.end());
    if (!header_ && buffer_.size() >= map_file_header::size) read_header();
    if (header_ && !is_skipped_) replay_buffer(/*is_at_end=*/false);
}

PEERKIT_DECL map_loader::load_error map_loader::end_file() {
    if (is_skipped_) return error_;
    if (!header_) {
        // A newer format may have a shorter header. Otherwise the file was truncated, and has nothing to preserve.
        header_ = map_file_header::read(buffer_);
        if (header_) return load_error::newer_format;
        on_damage();
        return load_error::none;
    }
    replay_buffer(/*is_at_end=*/true);
    if (has_continuation_) return load_error::none;
    // A file becomes current only once its snapshot is complete.
    if (!is_complete_) on_damage();
    current_file_ = {*header_, intact_end_};
    return load_error::none;
}

PEERKIT_DECL bool map_loader::finish() {
    for (std::size_t i = 0; i < store_.partitions(); ++i) {
        if (replica* const local = store_.find(i)) local->finish_loading();
    }
    map_file_header& header = current_file_.header;
    header.partitions = static_cast<std::uint16_t>(store_.partitions());
    // Format 1 does not record which replicas were complete, and its writers assumed that all were.
    bool const is_format_1 = format() == 1 && store_.roster().empty();
    if (is_damaged_ || is_format_1) {
        for (std::size_t i = 0; i < store_.partitions(); ++i)
            store_.mark_complete(i, !is_damaged_ && store_.partitions() != 1);
    }
    // An intact replicated map logs nothing that format 1 lacks.
    bool const has_usable_format = header.format == map_file_header::current_format || header.partitions == 1;
    current_file_.is_appendable = current_file_.size != 0 && !is_damaged_ && !has_continuation_ && has_usable_format;
    store_.begin_log(current_file_, is_damaged_);
    return is_damaged_;
}

PEERKIT_DECL void map_loader::read_header() {
    header_ = map_file_header::read(buffer_);
    if (!header_)
        error_ = load_error::bad_header;
    else if (header_->format > map_file_header::current_format)
        error_ = load_error::newer_format;
    else if (header_->partitions != store_.partitions())
        error_ = load_error::wrong_map_kind;
    buffer_.erase(buffer_.begin(), buffer_.begin() + map_file_header::size);
    is_skipped_ = error_ != load_error::none;
    if (is_skipped_ || !has_continuation_) return;

    bool const follows_current = header_->previous_salt == current_file_.header.salt;
    // The node stopped after a snapshot had replaced both files, and before it could delete this one.
    is_skipped_ = !follows_current && is_complete_ && current_file_.header.previous_size == 0;
    if (!is_skipped_ && (!follows_current || header_->previous_size != current_file_.size)) on_damage();
}

PEERKIT_DECL void map_loader::replay_buffer(bool is_at_end) {
    byte_view rest = buffer_;
    while (rest.size() >= frame_header_size) {
        auto const size = frame_size_at(rest, header_->salt, buffer_offset_);
        if (size && *size > rest.size() && !is_at_end) break;
        auto const changes = frame_at(rest, header_->salt, buffer_offset_);
        // Invalid bytes at the end are a torn write, but before an intact frame they mean lost changes.
        if (changes && buffer_offset_ != intact_end_) on_damage();
        if (changes && !replay_frame(*changes)) on_damage();
        std::size_t const consumed = changes ? frame_header_size + changes->size() : 1;
        rest = rest.subspan(consumed);
        buffer_offset_ += consumed;
        if (changes) intact_end_ = buffer_offset_;
    }
    buffer_.erase(buffer_.begin(), buffer_.end() - static_cast<std::ptrdiff_t>(rest.size()));
}

PEERKIT_DECL bool map_loader::replay_frame(byte_view changes) {
    bool is_valid = true;
    frame_.clear();
    for (byte_reader in{changes}; is_valid && in.remaining() != 0;) {
        auto const change = log_change::read(in);
        is_valid = change && change->partition < store_.partitions();
        if (is_valid) frame_.emplace_back(*change, change->kind <= change_kind::drop ? hash_of(change->fields.key) : 0);
    }
    // Nearly every record costs cache misses in the trie. A separate pass lets the CPU overlap them.
    for (auto const& [change, hash] : frame_) {
        if (replica const* const local = store_.find(change.partition)) local->records().prefetch_leaf(hash);
    }
    for (auto const& [change, hash] : frame_) apply(change, hash);
    return is_valid;
}

PEERKIT_DECL void map_loader::apply(log_change const& change, std::uint64_t key_hash) {
    auto const& [kind, partition, fields] = change;
    switch (kind) {
    case change_kind::store: store_.get_or_create(partition).load(key_hash, fields.key, &fields); break;
    case change_kind::drop: store_.get_or_create(partition).load(key_hash, fields.key, nullptr); break;
    case change_kind::raise_version:
        if (is_complete_) store_.get_or_create(partition).raise_version(fields.writer, fields.sequence);
        break;
    case change_kind::raise_floor: store_.get_or_create(partition).raise_floor(fields.timestamp); break;
    case change_kind::release_partition:
        store_.release(partition);
        store_.free_released();
        break;
    case change_kind::mark_complete: store_.mark_complete(partition, true); break;
    case change_kind::unmark_complete: store_.mark_complete(partition, false); break;
    case change_kind::set_roster: store_.set_roster(as_bytes(fields.value)); break;
    case change_kind::begin_snapshot: is_snapshot_intact_ = true; break;
    case change_kind::end_snapshot: is_complete_ = is_snapshot_intact_; break;
    }
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
