// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/disk/backup_file.hpp.
#ifndef PEERKIT_DATA_MAPS_DISK_BACKUP_FILE_IPP
#define PEERKIT_DATA_MAPS_DISK_BACKUP_FILE_IPP

#include <peerkit/data/error.hpp>
#include <peerkit/data/maps/disk/backup_file.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>
#include <peerkit/store/detail/file_errors.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/sys/directory.hpp>

#include <cerrno>
#include <istream>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

[[nodiscard]] inline std::string parent_of(std::string const& path) {
    std::size_t const separator = path.find_last_of(sys::path_separators);
    return separator == std::string::npos ? "." : path.substr(0, separator + 1);
}

/// Returns whether the path names a descriptor, as /dev/stdout and /dev/fd/3 do, or the file behind a standard stream.
/// Replacing that file would destroy what a shell redirection appends to.
[[nodiscard]] inline bool is_descriptor(std::string const& path) {
    if (std::string parent = parent_of(path); sys::resolve_links(parent) == 0) {
        if (parent == "/dev" || parent == "/dev/fd" || (parent.starts_with("/proc/") && parent.ends_with("/fd")))
            return true;
    }
    sys::file_state target;
    if (sys::state_of(path, target) != 0) return false;
    for (char const* const name : {"/dev/fd/0", "/dev/fd/1", "/dev/fd/2"}) {
        sys::file_state stream;
        if (sys::state_of(name, stream) == 0 && stream.device() == target.device() && stream.id() == target.id())
            return true;
    }
    return false;
}

} // namespace detail

PEERKIT_DECL result<data::backup_summary> backup_reader::open(std::string const& path) {
    path_ = path;
    stream_ = nullptr;
    return verify();
}

PEERKIT_DECL result<data::backup_summary> backup_reader::open(std::istream& stream) {
    stream_ = &stream;
    return verify();
}

PEERKIT_DECL result<data::backup_summary> backup_reader::verify() {
    using data::detail::backup_tally;
    if (auto const opened = rewind(); !opened) return fail(opened.error());
    backup_tally tally;
    while (!tally.is_complete()) {
        auto const frame = read_frame();
        if (!frame) return fail(frame.error());
        if (!tally.add(as_bytes(*frame))) return fail(data::data_error::bad_backup);
    }
    data::backup_summary verified = tally.summary();
    if (format_ == backup_tally::format) {
        std::string trailer;
        if (auto const outcome = read(trailer, backup_tally::trailer_size); !outcome) return fail(outcome.error());
        if (trailer != tally.trailer()) return fail(data::data_error::bad_backup);
        verified.bytes += trailer.size();
    }
    if (stream_ != nullptr) {
        if (stream_->peek() != std::istream::traits_type::eof()) return fail(data::data_error::bad_backup);
    } else {
        sys::file_state state;
        if (int const failed = file_.state(state)) return detail::fail_reading("stat", failed);
        if (state.size() != verified.bytes) return fail(data::data_error::bad_backup);
    }
    return rewind().map([&] { return verified; });
}

PEERKIT_DECL result<std::optional<std::string>> backup_reader::next_frame() {
    return read_frame().map([](std::string frame) {
        return frame.size() == data::detail::frame_header_size ? std::nullopt : std::optional{std::move(frame)};
    });
}

PEERKIT_DECL result<std::string> backup_reader::read_frame() {
    using data::detail::frame_header_size;
    std::string frame;
    if (auto const header = read(frame, frame_header_size); !header) return fail(header.error());
    auto const size = data::detail::frame_size_at(as_bytes(frame), 0, 0);
    if (!size || *size > data::detail::backup_page::max_frame_size) return fail(data::data_error::bad_backup);
    if (auto const rest = read(frame, static_cast<std::size_t>(*size) - frame_header_size); !rest)
        return fail(rest.error());
    return frame;
}

PEERKIT_DECL result<void> backup_reader::seek_to_start() {
    if (stream_ != nullptr) {
        stream_->clear();
        if (!stream_->seekg(0)) return detail::fail_reading("seek", EIO);
        return {};
    }
    sys::file_state state;
    int failed = file_.open(path_, sys::open_for::reading);
    if (failed == 0) failed = file_.state(state);
    if (failed != 0) return detail::fail_reading("open", failed);
    if (!state.is_regular()) return fail(store_error::not_regular, 0, "backup");
    return {};
}

PEERKIT_DECL result<void> backup_reader::rewind() {
    using data::detail::backup_page;
    if (auto const outcome = seek_to_start(); !outcome) return outcome;
    std::string header;
    if (auto const outcome = read(header, backup_page::header_size); !outcome) return outcome;
    if (!header.starts_with(backup_page::magic)) return fail(data::data_error::bad_backup);
    format_ = byte_reader{as_bytes(header).last(sizeof backup_page::format)}.u16();
    if (format_ > data::detail::backup_tally::format) return fail(store_error::newer_format, format_, "backup");
    if (format_ == 0) return fail(data::data_error::bad_backup);
    return {};
}

PEERKIT_DECL result<void> backup_reader::read(std::string& buffer, std::size_t size) {
    buffer.resize(buffer.size() + size);
    if (stream_ != nullptr) {
        if (stream_->read(std::span{buffer}.last(size).data(), static_cast<std::streamsize>(size))) return {};
        if (stream_->bad()) return detail::fail_reading("read", EIO);
        return fail(data::data_error::bad_backup);
    }
    for (std::size_t got = 0; size != 0; size -= got) {
        if (int const failed = file_.read(std::as_writable_bytes(std::span{buffer}).last(size), got))
            return detail::fail_reading("read", failed);
        if (got == 0) return fail(data::data_error::bad_backup);
    }
    return {};
}

PEERKIT_DECL backup_writer::~backup_writer() {
    if (!draft_path_.empty()) static_cast<void>(sys::remove_file(draft_path_));
}

PEERKIT_DECL result<void> backup_writer::open(std::string path) {
    if (detail::is_descriptor(path)) return fail(store_error::not_regular, 0, "backup");
    // Renaming would replace a device or a symbolic link, instead of writing to it.
    if (sys::file_state existing; sys::state_of(path, existing) == 0) {
        if (!existing.is_regular()) return fail(store_error::not_regular, 0, "backup");
        if (int const failed = sys::resolve_links(path)) return detail::fail_reading("open", failed);
    }
    if (path.empty()) return detail::fail_reading("create", ENOENT);
    std::string draft = path + ".partial";
    // An abandoned draft may belong to another user, so it is replaced and never reused.
    if (sys::file earlier; earlier.open(draft, sys::open_for::reading_in_place) == 0 && earlier.lock() == EWOULDBLOCK)
        return fail(store_error::in_use, 0, "backup");
    static_cast<void>(sys::remove_file(draft));
    int failed = file_.open(draft, sys::open_for::creating);
    if (failed == 0) failed = file_.lock();
    if (failed == EWOULDBLOCK) return fail(store_error::in_use, 0, "backup");
    if (failed != 0) return detail::fail_writing("create", failed);
    path_ = std::move(path);
    draft_path_ = std::move(draft);
    return {};
}

PEERKIT_DECL result<void> backup_writer::append(std::string_view page) {
    auto const converted = tally_.convert(page);
    if (!converted) return fail(data::data_error::bad_backup);
    return detail::written("write", file_.write(as_bytes(*converted)));
}

PEERKIT_DECL result<data::backup_summary> backup_writer::commit() {
    if (int const failed = file_.sync()) return detail::fail_writing("sync", failed);
    auto const summary = backup_reader{}.open(draft_path_);
    if (!summary) return summary;
    // An in-memory map starts empty after a full shutdown, which is when its backup is needed.
    if (summary->keys + summary->counters == 0) {
        auto const existing = backup_reader{}.open(path_);
        if (existing && existing->keys + existing->counters != 0) return fail(data::data_error::backup_is_empty);
    }
    if (int const failed = sys::rename_file(draft_path_, path_)) return detail::fail_writing("rename", failed);
    draft_path_.clear();
    if (int const failed = sys::sync_directory(detail::parent_of(path_)))
        return detail::fail_writing("sync directory", failed);
    return summary;
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
