// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Files: open, read, write, lock, replace, and who has access. A function that returns an int returns 0 or errno.
#ifndef PEERKIT_SYS_FILE_HPP
#define PEERKIT_SYS_FILE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/file_access.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>

#if !defined(_WIN32)
#    include <fcntl.h>
#    include <poll.h>
#    include <sys/file.h>
#    include <sys/stat.h>
#    include <unistd.h>
#endif

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// How to open a file. A new file is for this user only. Only `reading` follows a symbolic link.
enum class open_for : std::uint8_t {
    reading,
    reading_in_place, ///< the name must not be a symbolic link: ELOOP
    creating,         ///< for writing; EEXIST if the file exists
    replacing,        ///< for writing; the content goes if the file exists
    keeping,          ///< for reading and writing; made if it does not exist
};

/// Returns whether an errno says that a disk, a quota or a file is full.
[[nodiscard]] constexpr bool means_no_room(int code) noexcept {
#if defined(EDQUOT)
    if (code == EDQUOT) return true;
#endif
    return code == ENOSPC || code == EFBIG;
}

/// What the other end of a pipe has done.
enum class writer : std::uint8_t { silent, wrote, closed };

} // namespace sys
PEERKIT_END_NAMESPACE

#if defined(_WIN32)
#    include <peerkit/sys/windows/file.hpp>
#else

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// The path under which a process finds its standard input.
inline constexpr char const* standard_input_path = "/dev/stdin";
inline constexpr std::string_view path_separators = "/";

/// What the system reports about a file.
class file_state {
public:
    file_state() noexcept = default;
    // NOLINTNEXTLINE(*-explicit-*): the functions that call `stat` assign its result
    file_state(struct ::stat const& about) noexcept : about_{about} {}

    [[nodiscard]] bool is_regular() const noexcept { return S_ISREG(about_.st_mode); }
    [[nodiscard]] bool is_pipe() const noexcept { return S_ISFIFO(about_.st_mode); }
    [[nodiscard]] std::uint64_t size() const noexcept { return static_cast<std::uint64_t>(about_.st_size); }
    /// The two numbers that identify the file. One that replaces it has others.
    [[nodiscard]] std::uint64_t device() const noexcept { return static_cast<std::uint64_t>(about_.st_dev); }
    [[nodiscard]] std::uint64_t id() const noexcept { return about_.st_ino; }
    /// The time of the last change, in nanoseconds since 1970.
    [[nodiscard]] std::int64_t changed() const noexcept {
#    if defined(__APPLE__)
        timespec const at = about_.st_mtimespec;
#    else
        timespec const at = about_.st_mtim;
#    endif
        return std::int64_t{at.tv_sec} * 1'000'000'000 + at.tv_nsec;
    }

    [[nodiscard]] std::uint32_t owner() const noexcept { return about_.st_uid; }
    [[nodiscard]] std::uint32_t group() const noexcept { return about_.st_gid; }
    [[nodiscard]] mode_t mode() const noexcept { return about_.st_mode & 07777U; }
    /// See `file_user` for who is trusted, and who the others are.
    [[nodiscard]] bool has_trusted_owner(file_user const& mine) const noexcept { return mine.may_trust_owner(about_); }
    [[nodiscard]] bool others_have_access(file_user const& mine) const noexcept {
        return !mine.keeps_others_out(about_, S_IRWXG | S_IRWXO);
    }
    [[nodiscard]] bool others_may_write(file_user const& mine) const noexcept {
        return !mine.keeps_others_out(about_, S_IWGRP | S_IWOTH);
    }
    /// Says who has access to this key file, who may have it, and which command corrects the owner or the rights.
    [[nodiscard]] std::string advice_for_key_file(std::string const& path, bool wrong_owner) const {
        std::string const user = std::to_string(::geteuid());
        return "it belongs to " + describe_access(about_) + "; a key file must belong to root or to user " + user +
               ", and only they and groups of this process may have access: " +
               (wrong_owner ? "chown " + user : "chmod 600") + " " + in_quotes(path);
    }

private:
    struct ::stat about_{};
};

/// An open file or pipe. No function waits for the other end of a pipe, except `wait_for_writer`. Programs that this
/// process starts do not inherit it.
class file {
public:
    /// @param in the directory in which a relative `path` begins
    [[nodiscard]] int open(std::string const& path, open_for what, int in = AT_FDCWD) noexcept {
        if (path.find('\0') != std::string::npos) return EINVAL; // the system would open another file
        int flags = O_CLOEXEC | O_NONBLOCK | O_NOCTTY | (what == open_for::reading ? 0 : O_NOFOLLOW);
        if (what == open_for::creating) flags |= O_WRONLY | O_CREAT | O_EXCL;
        if (what == open_for::replacing) flags |= O_WRONLY | O_CREAT | O_TRUNC;
        if (what == open_for::keeping) flags |= O_RDWR | O_CREAT;
        fd_ = owned_fd{::openat(in, path.c_str(), flags, S_IRUSR | S_IWUSR)};
#    if defined(__FreeBSD__)
        if (!fd_ && errno == EMLINK) return ELOOP; // its code for O_NOFOLLOW
#    endif
        return fd_ ? 0 : errno;
    }
    /// Unlike the destructor, this reports that the last bytes could not be written.
    [[nodiscard]] int close() noexcept { return failure_of(::close(fd_.release())); }
    /// Gives the descriptor away.
    [[nodiscard]] descriptor release() noexcept { return fd_.release(); }

    [[nodiscard]] int state(file_state& to) const noexcept {
        struct ::stat about{};
        int const failed = failure_of(::fstat(fd_.get(), &about));
        to = about;
        return failed;
    }
    /// See `read_some`.
    [[nodiscard]] int read(byte_span into, std::size_t& got) noexcept { return read_some(fd_.get(), into, got); }

    /// Waits until a pipe has something to read. Negative `milliseconds` do not end.
    [[nodiscard]] writer wait_for_writer(int milliseconds) noexcept {
        ::pollfd more{fd_.get(), POLLIN, 0};
        int const ready = ::poll(&more, 1, milliseconds);
        if (ready == 0) return writer::silent;
        return ready > 0 && (more.revents & POLLIN) == 0 ? writer::closed : writer::wrote;
    }

    [[nodiscard]] int write(byte_view bytes) noexcept { return write_all(fd_.get(), bytes); }
    /// Removes the content. Call it before anything is read or written.
    [[nodiscard]] int clear() noexcept { return failure_of(::ftruncate(fd_.get(), 0)); }
    /// Gives the file that size. The next write goes to its end.
    [[nodiscard]] int cut_off(std::uint64_t size) noexcept {
        auto const end = static_cast<off_t>(size);
        return ::ftruncate(fd_.get(), end) != 0 || ::lseek(fd_.get(), end, SEEK_SET) < 0 ? errno : 0;
    }
    /// Waits until the content survives the loss of power.
    [[nodiscard]] int sync() noexcept {
#    if defined(__APPLE__)
        if (::fcntl(fd_.get(), F_FULLFSYNC) == 0) return 0; // `fsync` leaves the bytes in the cache of the drive
#    endif
        return failure_of(::fsync(fd_.get()));
    }
    /// Locks the file until it is closed, however the process ends. EWOULDBLOCK if it is locked already.
    [[nodiscard]] int lock() noexcept { return failure_of(::flock(fd_.get(), LOCK_EX | LOCK_NB)); }

    [[nodiscard]] int set_owner(file_state const& like) noexcept {
        return failure_of(::fchown(fd_.get(), like.owner(), like.group()));
    }
    /// Sets the rights of another file. Without one, only this user may read and write, whatever the umask is.
    [[nodiscard]] int set_rights(file_state const* like) noexcept {
        return failure_of(::fchmod(fd_.get(), like != nullptr ? like->mode() : mode_t{S_IRUSR | S_IWUSR}));
    }

private:
    owned_fd fd_;
};

/// Follows symbolic links.
[[nodiscard]] inline int state_of(std::string const& path, file_state& to) noexcept {
    if (path.find('\0') != std::string::npos) return EINVAL;
    struct ::stat about{};
    int const failed = failure_of(::stat(path.c_str(), &about));
    to = about;
    return failed;
}

/// Replaces `path` by the one without symbolic links.
[[nodiscard]] inline int resolve_links(std::string& path) {
    std::unique_ptr<char, decltype(&std::free)> const real{::realpath(path.c_str(), nullptr), &std::free};
    if (real == nullptr) return errno;
    path = real.get();
    return 0;
}

/// Gives a file another name in one step, and removes the file that had this name.
[[nodiscard]] inline int rename_file(std::string const& from, std::string const& to) noexcept {
    return failure_of(::rename(from.c_str(), to.c_str()));
}

/// Gives a file a second name in one step. EEXIST if the name is in use.
[[nodiscard]] inline int link_file(std::string const& from, std::string const& to) noexcept {
    return failure_of(::link(from.c_str(), to.c_str()));
}

[[nodiscard]] inline int remove_file(std::string const& path) noexcept { return failure_of(::unlink(path.c_str())); }

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
#endif
