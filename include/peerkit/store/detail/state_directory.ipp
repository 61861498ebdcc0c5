// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/detail/state_directory.hpp.
#ifndef PEERKIT_STORE_DETAIL_STATE_DIRECTORY_IPP
#define PEERKIT_STORE_DETAIL_STATE_DIRECTORY_IPP

#include <peerkit/store/detail/file_errors.hpp>
#include <peerkit/store/detail/state_directory.hpp>
#include <peerkit/sys/host.hpp>

#include <charconv>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace store {
namespace detail {

/// Checks that a file is regular and has a trusted owner, and returns its size.
[[nodiscard]] inline result<std::uint64_t> check_file(sys::file const& file) noexcept {
    sys::file_state state;
    if (int const failed = file.state(state)) return fail_reading("stat", failed);
    if (!state.is_regular()) return fail(store_error::not_regular, 0, "file");
    if (!state.has_trusted_owner(file_user::current())) return fail(store_error::wrong_owner, state.owner(), "file");
    return state.size();
}

/// Returns the process that wrote its number into a lock file; 0 if there is no number.
[[nodiscard]] inline std::uint64_t holder_of(sys::file& lock) noexcept {
    std::array<char, 16> digits{};
    std::size_t got = 0;
    std::uint64_t id = 0;
    (void)lock.read(std::as_writable_bytes(std::span{digits}), got);
    (void)std::from_chars(digits.data(), digits.data() + got, id);
    return id;
}

[[nodiscard]] inline result<void> write_draft(sys::directory const& in, std::string const& name,
                                              std::string_view text) {
    sys::file file;
    if (int const failed = in.open_file(name, sys::open_for::replacing, file)) return fail_writing("create", failed);
    if (int const failed = file.write(as_bytes(text))) return fail_writing("write", failed);
    if (int const failed = file.sync()) return fail_writing("sync", failed);
    return written("close", file.close());
}

} // namespace detail

PEERKIT_DECL result<state_directory> state_directory::open(std::string const& path, std::string const& lock_name) {
    if (int const failed = sys::directory::make(path)) {
        if (failed == ENOTDIR) return fail(store_error::not_directory, ENOTDIR, "create directory");
        return detail::fail_writing("create directory", failed);
    }
    state_directory made;
    if (int const failed = made.directory_.open(path)) {
        if (failed == ENOTDIR) return fail(store_error::not_directory, ENOTDIR, "open directory");
        return detail::fail_reading("open directory", failed);
    }
    sys::file_state state;
    if (int const failed = made.directory_.state(state)) return detail::fail_reading("open directory", failed);
    file_user const mine = file_user::current();
    if (!state.has_trusted_owner(mine)) return fail(store_error::wrong_owner, state.owner(), "directory");
    if (state.others_may_write(mine)) return fail(store_error::not_private, state.mode(), "directory");
    made.path_ = path;
    if (auto const locked = made.lock(lock_name); !locked) return fail(locked.error());
    // Even for an existing directory: whoever created it, or a file in it, may have failed before syncing.
    if (int const failed = sys::sync_directory(made.path(".."))) return detail::fail_writing("sync parent", failed);
    if (auto const synced = made.sync(); !synced) return fail(synced.error());
    return made;
}

PEERKIT_DECL std::string state_directory::path(std::string_view name) const {
    return path_ + (path_.ends_with('/') ? "" : "/") + std::string{name};
}

PEERKIT_DECL result<void> state_directory::make(char const* name) const {
    sys::file file;
    if (int const failed = directory_.open_file(name, sys::open_for::keeping, file))
        return detail::fail_writing("create", failed == EISDIR ? ELOOP : failed);
    if (auto const size = detail::check_file(file); !size) return fail(size.error());
    return {};
}

PEERKIT_DECL result<bool> state_directory::exists(std::string const& name) const {
    int const failed = directory_.look_up(name);
    if (failed != 0 && failed != ENOENT) return detail::fail_reading("stat", failed);
    return failed == 0;
}

PEERKIT_DECL result<std::optional<std::string>> state_directory::read(char const* name, std::size_t max_size) const {
    sys::file file;
    int const closed = directory_.open_file(name, sys::open_for::reading_in_place, file);
    if (closed == ENOENT) return std::nullopt;
    if (closed != 0) return detail::fail_reading("open", closed);
    auto const size = detail::check_file(file);
    if (!size) return fail(size.error());
    if (*size > max_size) return fail_over_limit(store_error::too_large, *size, max_size, "file");
    std::string text(static_cast<std::size_t>(*size), '\0');
    std::size_t have = 0;
    // If the file was cut off since it was measured, the reader of the text notices that.
    for (std::size_t got = 1; have < text.size() && got != 0; have += got) {
        if (int const failed = file.read(std::as_writable_bytes(std::span{text}).subspan(have), got))
            return detail::fail_reading("read", failed);
    }
    text.resize(have);
    return text;
}

PEERKIT_DECL result<bool> state_directory::read_parts(std::string const& name,
                                                      std::function<void(byte_view)> const& consume) const {
    sys::file file;
    int const closed = directory_.open_file(name, sys::open_for::reading_in_place, file);
    if (closed == ENOENT) return false;
    if (closed != 0) return detail::fail_reading("open", closed);
    if (auto const size = detail::check_file(file); !size) return fail(size.error());
    std::vector<std::byte> buffer(std::size_t{256} << 10U);
    for (std::size_t got = 1; got != 0;) {
        if (int const failed = file.read(buffer, got)) return detail::fail_reading("read", failed);
        consume(std::span{buffer}.first(got));
    }
    return true;
}

PEERKIT_DECL result<void> state_directory::replace(char const* name, char const* previous,
                                                   std::string_view text) const {
    std::string const draft = std::string{name} + ".new";
    if (auto const written = detail::write_draft(directory_, draft, text); !written) {
        (void)directory_.remove(draft); // gives room back
        return written;
    }
    int const failed = directory_.rename(name, previous);
    if (failed != 0 && failed != ENOENT) return detail::fail_writing("rename", failed);
    if (auto const done = rename(draft, name); !done) return done;
    return sync();
}

PEERKIT_DECL result<bool> state_directory::append(std::string const& name, std::uint64_t offset,
                                                  byte_view bytes) const {
    sys::file file;
    if (int const failed = directory_.open_file(name, sys::open_for::keeping, file))
        return detail::fail_writing("open", failed);
    sys::file_state state;
    if (int const failed = file.state(state)) return detail::fail_reading("stat", failed);
    if (state.size() < offset) return false;
    if (int const failed = file.cut_off(offset)) return detail::fail_writing("write", failed);
    if (int const failed = file.write(bytes)) return detail::fail_writing("write", failed);
    if (int const failed = file.sync()) return detail::fail_writing("sync", failed);
    if (int const failed = file.close()) return detail::fail_writing("close", failed);
    return true;
}

PEERKIT_DECL result<void> state_directory::rename(std::string const& from, std::string const& to) const {
    return detail::written("rename", directory_.rename(from, to));
}

PEERKIT_DECL result<void> state_directory::link(std::string const& from, std::string const& to) const {
    return detail::written("link", directory_.link(from, to));
}

PEERKIT_DECL result<void> state_directory::remove(std::string const& name) const {
    int const failed = directory_.remove(name);
    return detail::written("remove", failed == ENOENT ? 0 : failed);
}

PEERKIT_DECL result<void> state_directory::sync(std::string const& name) const {
    sys::file file;
    if (int const failed = directory_.open_file(name, sys::open_for::reading_in_place, file))
        return detail::fail_reading("open", failed);
    return detail::written("sync", file.sync());
}

PEERKIT_DECL result<void> state_directory::sync() const noexcept {
    return detail::written("sync directory", directory_.sync());
}

PEERKIT_DECL result<void> state_directory::quarantine(char const* name) const {
    auto const numbered = [&](unsigned i) { return std::string{name} + ".quarantined-" + std::to_string(i); };
    for (unsigned i = max_quarantined; i > 1; --i) {
        int const failed = directory_.rename(numbered(i - 1), numbered(i));
        if (failed != 0 && failed != ENOENT) return detail::fail_writing("quarantine", failed);
    }
    return detail::written("quarantine", directory_.rename(name, numbered(1)));
}

PEERKIT_DECL result<void> state_directory::lock(std::string const& lock_name) {
    int failed = directory_.open_file(lock_name, sys::open_for::keeping, lock_);
    if (failed == 0) failed = lock_.lock();
    if (failed == EWOULDBLOCK) return fail(store_error::in_use, detail::holder_of(lock_), "lock");
    if (failed != 0) return detail::fail_writing("lock", failed);
    // The number is for people and messages; without room for it the lock holds all the same.
    if (lock_.clear() == 0) (void)lock_.write(as_bytes(std::to_string(sys::own_process_id()) + "\n"));
    return {};
}

} // namespace store

PEERKIT_END_NAMESPACE

#endif
