// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The files of Windows. sys/file.hpp says what each function does.
#ifndef PEERKIT_SYS_WINDOWS_FILE_HPP
#define PEERKIT_SYS_WINDOWS_FILE_HPP

#if defined(_WIN32)

#    include <peerkit/core/bytes.hpp>
#    include <peerkit/detail/config.hpp>
#    include <peerkit/sys/descriptor.hpp>
#    include <peerkit/sys/file.hpp>
#    include <peerkit/sys/windows/access.hpp>
#    include <peerkit/sys/windows/basics.hpp>

#    include <cerrno>
#    include <cstddef>
#    include <cstdint>
#    include <functional>
#    include <string>
#    include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

inline constexpr char const* standard_input_path = "CONIN$";
inline constexpr std::string_view path_separators = "/\\";

namespace detail {

/// Others may read, rename and remove a file that is open, as on other systems.
inline constexpr DWORD share_all = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;

[[nodiscard]] inline std::wstring absolute(std::wstring const& path) {
    std::wstring whole(::GetFullPathNameW(path.c_str(), 0, nullptr, nullptr), L'\0');
    whole.resize(::GetFullPathNameW(path.c_str(), static_cast<DWORD>(whole.size()), whole.data(), nullptr));
    return whole;
}

/// Returns a path in the form that may have more than 260 characters, if it needs that.
[[nodiscard]] inline std::wstring wide_path(std::string const& path) {
    std::wstring const given = wide(path), whole = absolute(given);
    if (whole.size() < MAX_PATH - 12 || given.starts_with(LR"(\\?\)")) return given; // 12 less for a directory
    return whole.starts_with(LR"(\\)") ? LR"(\\?\UNC)" + whole.substr(1) : LR"(\\?\)" + whole;
}

/// Opens a file or a directory only to ask about it.
[[nodiscard]] inline int open_to_ask(std::string const& path, owned_fd& to, DWORD share = share_all,
                                     DWORD rights = READ_CONTROL) {
    if (path.find('\0') != std::string::npos) return EINVAL;
    std::wstring const name = wide_path(path);
    HANDLE const made =
        ::CreateFileW(name.c_str(), rights, share, nullptr, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, nullptr);
    int const failed = failure_unless(is_valid(made));
    to = owned_fd{made};
    return failed;
}

/// Repeats a call for 0.2 s while it is refused: virus scanners and indexers keep new files open for a moment.
template <typename Call>
[[nodiscard]] int with_retries(Call call) {
    for (int tries = 1;; ++tries) {
        int const failed = failure_unless(call());
        if ((failed != EACCES && failed != EBUSY) || tries == 10) return failed;
        ::Sleep(20);
    }
}

} // namespace detail

class file_state {
public:
    [[nodiscard]] static int of(descriptor file, file_state& to) {
        to = {};
        to.type_ = ::GetFileType(file);
        if (to.type_ != FILE_TYPE_DISK) return 0;
        to.access_ = detail::access_list::of(file);
        return detail::failure_unless(::GetFileInformationByHandle(file, &to.about_));
    }
    /// A process that opens a pipe to ask about it becomes its client, so this uses only the name.
    [[nodiscard]] static file_state of_pipe(std::string const& name) noexcept {
        file_state made;
        made.type_ = FILE_TYPE_PIPE;
        made.about_.nFileIndexLow = static_cast<DWORD>(std::hash<std::string>{}(name));
        return made;
    }

    [[nodiscard]] bool is_regular() const noexcept { return type_ == FILE_TYPE_DISK && !is(FILE_ATTRIBUTE_DIRECTORY); }
    [[nodiscard]] bool is_pipe() const noexcept { return type_ == FILE_TYPE_PIPE; }
    [[nodiscard]] bool is(DWORD attribute) const noexcept { return (about_.dwFileAttributes & attribute) != 0; }
    [[nodiscard]] std::uint64_t size() const noexcept { return whole(about_.nFileSizeHigh, about_.nFileSizeLow); }
    [[nodiscard]] std::uint64_t device() const noexcept { return about_.dwVolumeSerialNumber; }
    [[nodiscard]] std::uint64_t id() const noexcept { return whole(about_.nFileIndexHigh, about_.nFileIndexLow); }
    [[nodiscard]] std::int64_t changed() const noexcept {
        constexpr std::int64_t from_1601_to_1970 = 116'444'736'000'000'000;
        std::int64_t const ticks = detail::ticks_of(about_.ftLastWriteTime);
        return ticks <= from_1601_to_1970 ? 0 : (ticks - from_1601_to_1970) * 100;
    }

    /// Returns the last number of the owner's SID.
    [[nodiscard]] std::uint32_t owner() const noexcept {
        PSID const sid = access_.owner;
        return sid == nullptr ? 0 : *::GetSidSubAuthority(sid, *::GetSidSubAuthorityCount(sid) - 1U);
    }
    /// Returns the mode of POSIX that is closest to the access list.
    [[nodiscard]] std::uint32_t mode() const {
        file_user const mine = file_user::current();
        std::uint32_t const others = others_may_write(mine) ? 066U : others_have_access(mine) ? 044U : 0U;
        return (is_regular() ? 0600U : 0700U) | others;
    }
    // A pipe has no content that others could find later, so its access list does not count.
    [[nodiscard]] bool has_trusted_owner(file_user const& mine) const noexcept {
        return is_pipe() || mine.may_trust_owner(access_.owner);
    }
    [[nodiscard]] bool others_have_access(file_user const& mine) const {
        return !is_pipe() && !access_.outsider_with(access_.reading | access_.changing, mine).empty();
    }
    [[nodiscard]] bool others_may_write(file_user const& mine) const {
        return !access_.outsider_with(access_.changing, mine).empty();
    }
    [[nodiscard]] std::string advice_for_key_file(std::string const& path, bool wrong_owner) const {
        std::string const rule = "; a key file must belong to this user, the system or the administrators, and only "
                                 "they may have access: ";
        if (wrong_owner)
            return "it belongs to " + detail::text_of(access_.owner) + rule + "takeown /f \"" + printable(path) + "\"";
        std::string const other = access_.outsider_with(access_.reading | access_.changing, file_user::current());
        return other + " has access to it" + rule + detail::command_to_keep_out(path, other);
    }
    [[nodiscard]] detail::access_list const& access() const noexcept { return access_; }

private:
    [[nodiscard]] static std::uint64_t whole(DWORD high, DWORD low) noexcept {
        return std::uint64_t{high} << 32U | low;
    }

    DWORD type_ = FILE_TYPE_UNKNOWN;
    BY_HANDLE_FILE_INFORMATION about_{};
    detail::access_list access_;
};

[[nodiscard]] inline int state_of(std::string const& path, file_state& to) {
    if (detail::is_pipe_name(path)) return to = file_state::of_pipe(path), 0;
    owned_fd file;
    int const failed = detail::open_to_ask(path, file);
    return failed != 0 ? failed : file_state::of(file.get(), to);
}

class file {
public:
    [[nodiscard]] int open(std::string const& path, open_for what) {
        fd_.reset();
        pipe_name_ = detail::is_pipe_name(path) ? path : "";
        if (path.find('\0') != std::string::npos) return EINVAL;
        if (path == standard_input_path) return open_standard_input();
        bool const reads = what == open_for::reading || what == open_for::reading_in_place;
        if (!reads) return open_to_write(path, what);
        DWORD flags = pipe_name_.empty() ? FILE_FLAG_BACKUP_SEMANTICS
                                         : FILE_FLAG_OVERLAPPED | SECURITY_SQOS_PRESENT | SECURITY_IDENTIFICATION;
        if (what == open_for::reading_in_place) flags |= FILE_FLAG_OPEN_REPARSE_POINT;
        return create(path, GENERIC_READ, nullptr, OPEN_EXISTING, flags);
    }
    [[nodiscard]] int close() noexcept { return detail::failure_unless(::CloseHandle(fd_.release())); }
    [[nodiscard]] descriptor release() noexcept { return fd_.release(); }

    [[nodiscard]] int state(file_state& to) const {
        return pipe_name_.empty() ? file_state::of(fd_.get(), to) : state_of(pipe_name_, to);
    }
    [[nodiscard]] int read(byte_span into, std::size_t& got) noexcept { return read_some(fd_.get(), into, got); }
    [[nodiscard]] writer wait_for_writer(int milliseconds) noexcept {
        constexpr int nap = 10;
        for (int left = milliseconds;; ::Sleep(nap)) {
            DWORD count = 0;
            if (!::PeekNamedPipe(fd_.get(), nullptr, 0, nullptr, &count, nullptr)) return writer::closed;
            if (count != 0) return writer::wrote;
            if (milliseconds >= 0 && (left -= nap) < 0) return writer::silent;
        }
    }

    [[nodiscard]] int write(byte_view bytes) noexcept { return write_all(fd_.get(), bytes); }
    [[nodiscard]] int clear() noexcept { return detail::failure_unless(::SetEndOfFile(fd_.get())); }
    [[nodiscard]] int cut_off(std::uint64_t size) noexcept {
        LARGE_INTEGER end{};
        end.QuadPart = static_cast<LONGLONG>(size);
        return detail::failure_unless(::SetFilePointerEx(fd_.get(), end, nullptr, FILE_BEGIN) &&
                                      ::SetEndOfFile(fd_.get()));
    }
    [[nodiscard]] int sync() noexcept {
        int const failed = detail::failure_unless(::FlushFileBuffers(fd_.get()));
        if (failed != EACCES) return failed;
        owned_fd const writable{::ReOpenFile(fd_.get(), GENERIC_WRITE, detail::share_all, 0)};
        return detail::failure_unless(writable && ::FlushFileBuffers(writable.get()));
    }
    // Others cannot read what is locked, so the lock is on a byte far after the end.
    [[nodiscard]] int lock() noexcept { return detail::failure_unless(::LockFile(fd_.get(), 0, 1U << 30U, 1, 0)); }

    /// The administrators or the system as owner need not be kept: they have access anyway.
    [[nodiscard]] int set_owner(file_state const& like) noexcept {
        PSID const owner = like.access().owner;
        if (owner == nullptr || file_user::current().trusts(owner)) return 0;
        return copy_security(OWNER_SECURITY_INFORMATION, like);
    }
    [[nodiscard]] int set_rights(file_state const* like) noexcept {
        if (like == nullptr || like->access().rules == nullptr) return 0; // a new file is private
        return copy_security(DACL_SECURITY_INFORMATION, *like);
    }

private:
    [[nodiscard]] int open_standard_input() noexcept {
        HANDLE const self = ::GetCurrentProcess(), input = ::GetStdHandle(STD_INPUT_HANDLE);
        HANDLE copy = nullptr;
        if (!::DuplicateHandle(self, input, self, &copy, 0, FALSE, DUPLICATE_SAME_ACCESS)) return detail::last_error();
        fd_ = owned_fd{copy};
        return 0;
    }
    [[nodiscard]] int open_to_write(std::string const& path, open_for what) {
        detail::private_access access;
        if (!access) return detail::last_error();
        bool const is_new = what == open_for::creating;
        DWORD const rights = GENERIC_READ | GENERIC_WRITE | (is_new ? WRITE_DAC | WRITE_OWNER : 0U);
        int const failed =
            create(path, rights, access.get(), is_new ? CREATE_NEW : OPEN_ALWAYS, FILE_FLAG_OPEN_REPARSE_POINT);
        if (file_state about; failed == EACCES && state_of(path, about) == 0 && about.is(FILE_ATTRIBUTE_DIRECTORY))
            return is_new ? EEXIST : EISDIR;
        return failed == 0 && what == open_for::replacing ? clear() : failed;
    }
    [[nodiscard]] int create(std::string const& path, DWORD rights, SECURITY_ATTRIBUTES* access, DWORD how,
                             DWORD flags) {
        std::wstring const name = detail::wide_path(path);
        owned_fd made{::CreateFileW(name.c_str(), rights, detail::share_all, access, how, flags, nullptr)};
        if (!made) return detail::last_error();
        BY_HANDLE_FILE_INFORMATION about{};
        if ((flags & FILE_FLAG_OPEN_REPARSE_POINT) != 0 && ::GetFileInformationByHandle(made.get(), &about) &&
            (about.dwFileAttributes & FILE_ATTRIBUTE_REPARSE_POINT) != 0)
            return ELOOP;
        fd_ = std::move(made);
        return 0;
    }
    [[nodiscard]] int copy_security(SECURITY_INFORMATION what, file_state const& like) noexcept {
        return detail::failure_unless(::SetKernelObjectSecurity(fd_.get(), what, like.access().memory.get()));
    }

    owned_fd fd_;
    std::string pipe_name_;
};

[[nodiscard]] inline int resolve_links(std::string& path) {
    owned_fd file;
    if (int const failed = detail::open_to_ask(path, file)) return failed;
    std::wstring name(32768, L'\0'); // the longest that Windows allows
    name.resize(::GetFinalPathNameByHandleW(file.get(), name.data(), static_cast<DWORD>(name.size()), 0));
    if (name.empty()) return detail::last_error();
    path = detail::narrow(name);
    return 0;
}

[[nodiscard]] inline int rename_file(std::string const& from, std::string const& to) {
    std::wstring const before = detail::wide_path(from), after = detail::wide_path(to);
    return detail::with_retries([&] {
        return ::MoveFileExW(before.c_str(), after.c_str(), MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH);
    });
}

[[nodiscard]] inline int link_file(std::string const& from, std::string const& to) {
    std::wstring const first = detail::wide_path(from), second = detail::wide_path(to);
    return detail::with_retries([&] { return ::CreateHardLinkW(second.c_str(), first.c_str(), nullptr); });
}

[[nodiscard]] inline int remove_file(std::string const& path) {
    std::wstring const name = detail::wide_path(path);
    return detail::with_retries([&] { return ::DeleteFileW(name.c_str()); });
}

} // namespace sys

[[nodiscard]] inline std::string warn_of_readers(std::string const& path,
                                                 file_user const& mine = file_user::current()) {
    sys::file_state about;
    if (sys::state_of(path, about) != 0 || !about.is_regular()) return {};
    std::string const other = about.access().outsider_with(sys::detail::access_list::reading, mine);
    if (other.empty()) return {};
    return "can be read by others (" + other + "): " + sys::detail::command_to_keep_out(path, other);
}
PEERKIT_END_NAMESPACE

#endif
#endif
