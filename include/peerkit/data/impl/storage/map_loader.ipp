// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/storage/map_loader.hpp.
#ifndef PEERKIT_DATA_IMPL_STORAGE_MAP_LOADER_IPP
#define PEERKIT_DATA_IMPL_STORAGE_MAP_LOADER_IPP

#include <peerkit/data/detail/storage/map_loader.hpp>

#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL map_loader::load_error map_loader::load(byte_view file, bool is_snapshot_file) {
    auto const header = map_file_header::read(file);
    if (header && header->format > map_file_header::current_format) return load_error::newer_format;
    if (header && header->partitions != store_.partitions()) return load_error::wrong_map_kind;
    if (!header && file.size() >= map_file_header::size) return load_error::bad_header;
    if (!header) { // truncated within the header, so there is nothing to preserve
        on_damage();
        return load_error::none;
    }
    // The snapshot file must continue exactly where the current file ends.
    if (is_snapshot_file &&
        (header->previous_salt != last_file_.header.salt || header->previous_size != last_file_.size))
        on_damage();

    std::size_t intact_end = map_file_header::size;
    for (std::size_t offset = intact_end; offset < file.size();) {
        auto const changes = frame_at(file, header->salt, offset);
        if (!changes) {
            ++offset;
            continue;
        }
        // Invalid bytes at the end are a torn write, but before an intact frame they mean lost changes.
        if (offset != intact_end) on_damage();
        if (!replay_frame(*changes)) on_damage();
        offset += frame_header_size + changes->size();
        intact_end = offset;
    }
    // A file becomes current only once its snapshot is complete.
    if (!is_snapshot_file && !is_complete_) on_damage();
    last_file_ = {*header, intact_end, is_snapshot_file};
    return load_error::none;
}

PEERKIT_DECL bool map_loader::finish() {
    last_file_.header.partitions = static_cast<std::uint16_t>(store_.partitions());
    // Format 1 does not record which replicas were complete, and its writers assumed that all were.
    bool const is_format_1 = last_file_.size != 0 && last_file_.header.format == 1 && store_.roster().empty();
    if (is_damaged_ || is_format_1) {
        for (std::size_t i = 0; i < store_.partitions(); ++i)
            store_.mark_complete(i, !is_damaged_ && store_.partitions() != 1);
    }
    store_.begin_log(last_file_, is_damaged_);
    return is_damaged_;
}

PEERKIT_DECL bool map_loader::replay_frame(byte_view changes) {
    for (byte_reader in{changes}; in.remaining() != 0;) {
        auto const change = log_change::read(in);
        if (!change || change->partition >= store_.partitions()) return false;
        apply(*change);
    }
    return true;
}

PEERKIT_DECL void map_loader::apply(log_change const& change) {
    auto const& [kind, partition, fields] = change;
    switch (kind) {
    case change_kind::store: store_.get_or_create(partition).restore(fields.key, &fields); break;
    case change_kind::drop: store_.get_or_create(partition).drop(fields.key); break;
    case change_kind::raise_version:
        if (is_complete_) store_.get_or_create(partition).raise_version(fields.writer, fields.sequence);
        break;
    case change_kind::raise_floor: store_.get_or_create(partition).raise_floor(fields.timestamp); break;
    case change_kind::release_partition: store_.release(partition); break;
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
