// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Descriptors of the system: who owns them, who inherits them, and pipes.
#ifndef PEERKIT_SYS_DESCRIPTOR_HPP
#define PEERKIT_SYS_DESCRIPTOR_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>

#if defined(_WIN32)
#    include <peerkit/sys/windows/basics.hpp>
#else
#    include <fcntl.h>
#    include <unistd.h>
#endif

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstddef>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

#if defined(_WIN32)
using descriptor = HANDLE;
inline constexpr descriptor no_descriptor = nullptr;
[[nodiscard]] inline bool is_valid(descriptor one) noexcept { return one != nullptr && one != INVALID_HANDLE_VALUE; }
inline void close_handle(descriptor one) noexcept { ::CloseHandle(one); }

using socket_handle = SOCKET;
inline constexpr socket_handle no_socket = INVALID_SOCKET;
[[nodiscard]] inline bool is_valid(socket_handle one) noexcept { return one != no_socket; }
inline void close_handle(socket_handle one) noexcept { ::closesocket(one); }
#else
using descriptor = int;
inline constexpr descriptor no_descriptor = -1;
[[nodiscard]] inline bool is_valid(descriptor one) noexcept { return one >= 0; }
inline void close_handle(descriptor one) noexcept { ::close(one); }

using socket_handle = int;
inline constexpr socket_handle no_socket = -1;
#endif

/// Owns a descriptor or a socket, and closes it in the destructor. What a failed call has returned counts as none.
template <typename Handle, Handle none>
class owned {
public:
    owned() noexcept = default;
    explicit owned(Handle handle) noexcept : handle_{handle} {}
    owned(owned&& from) noexcept : handle_{from.release()} {}
    owned& operator=(owned&& from) noexcept {
        if (this != &from) {
            reset();
            handle_ = from.release();
        }
        return *this;
    }
    ~owned() { reset(); }

    [[nodiscard]] Handle get() const noexcept { return handle_; }
    [[nodiscard]] explicit operator bool() const noexcept { return is_valid(handle_); }
    [[nodiscard]] Handle release() noexcept { return std::exchange(handle_, none); }
    void reset() noexcept {
        if (is_valid(handle_)) close_handle(release());
    }

private:
    Handle handle_ = none;
};
using owned_fd = owned<descriptor, no_descriptor>;
using owned_socket = owned<socket_handle, no_socket>;

/// Reads what is there, and sets `got` to its size: 0 at the end. Returns 0 or errno, such as EAGAIN for an empty pipe.
[[nodiscard]] inline int read_some(descriptor from, byte_span into, std::size_t& got) noexcept;
/// Writes, and leaves in `bytes` what was not written. Returns 0 or errno, such as EAGAIN for a full pipe.
[[nodiscard]] inline int write_what_fits(descriptor to, byte_view& bytes) noexcept;
/// Returns 0 or errno, such as EAGAIN for a full pipe.
[[nodiscard]] inline int write_all(descriptor to, byte_view bytes) noexcept { return write_what_fits(to, bytes); }

/// A pipe to or from a child. The end that this process keeps does not block. No end is inherited by itself. The
/// functions return 0 or errno.
struct pipe {
    [[nodiscard]] inline int open_to_read();
    /// @param expected bytes that will be written. On Windows the pipe holds them all, because Asio cannot wait for it.
    [[nodiscard]] inline int open_to_write(std::size_t expected = 0) noexcept;

    owned_fd read_end;
    owned_fd write_end;
};

/// A flag for which a program can wait together with its own descriptors. Do not raise or lower it twice in a row.
class flag {
public:
    inline flag();
    /// Returns a descriptor that is readable while the flag is raised, on Windows an event. If it is not valid, errno
    /// says why.
    [[nodiscard]] descriptor get() const noexcept { return ends_.read_end.get(); }
    inline void raise() const noexcept;
    inline void lower() const noexcept;

private:
    pipe ends_;
};

#if defined(_WIN32)

inline int read_some(descriptor from, byte_span into, std::size_t& got) noexcept {
    got = 0;
    auto const room = static_cast<DWORD>(std::min<std::size_t>(into.size(), 1U << 30U));
    DWORD count = 0;
    int failed = 0;
    if (::GetFileType(from) != FILE_TYPE_PIPE) {
        failed = detail::failure_unless(::ReadFile(from, into.data(), room, &count, nullptr));
    } else if (failed = detail::failure_unless(::PeekNamedPipe(from, nullptr, 0, nullptr, &count, nullptr));
               failed == 0) {
        if (count == 0) return EAGAIN;
        owned_fd const done{::CreateEventW(nullptr, TRUE, FALSE, nullptr)};
        OVERLAPPED call{};
        // The lowest bit keeps the result away from the completion port of Asio, which may have this pipe.
        call.hEvent = reinterpret_cast<HANDLE>(reinterpret_cast<ULONG_PTR>(done.get()) | 1U);
        bool const begun = ::ReadFile(from, into.data(), room, nullptr, &call) || ::GetLastError() == ERROR_IO_PENDING;
        failed = detail::failure_unless(begun && ::GetOverlappedResult(from, &call, &count, TRUE));
    }
    if (failed == 0) got = count;
    return failed == EPIPE ? 0 : failed;
}

inline int write_what_fits(descriptor to, byte_view& bytes) noexcept {
    for (DWORD put = 0; !bytes.empty(); bytes = bytes.subspan(put)) {
        auto const size = static_cast<DWORD>(std::min<std::size_t>(bytes.size(), 1U << 30U));
        if (!::WriteFile(to, bytes.data(), size, &put, nullptr)) return detail::last_error();
        if (put == 0) return EAGAIN;
    }
    return 0;
}

namespace detail {
inline constexpr DWORD pipe_capacity = 64U << 10U; // as on Linux
} // namespace detail

// Asio can read a pipe only if it has a name. If another process connects first, the second call fails.
inline int pipe::open_to_read() {
    static std::atomic<unsigned> made{0};
    std::wstring const name = LR"(\\.\pipe\peerkit-)" + std::to_wstring(::GetCurrentProcessId()) + L"-" +
                              std::to_wstring(::GetTickCount64()) + L"-" + std::to_wstring(++made);
    read_end = owned_fd{::CreateNamedPipeW(name.c_str(),
                                           PIPE_ACCESS_INBOUND | FILE_FLAG_OVERLAPPED | FILE_FLAG_FIRST_PIPE_INSTANCE,
                                           PIPE_REJECT_REMOTE_CLIENTS, 1, 0, detail::pipe_capacity, 0, nullptr)};
    if (!read_end) return detail::last_error();
    write_end = owned_fd{
        ::CreateFileW(name.c_str(), GENERIC_WRITE | FILE_READ_ATTRIBUTES, 0, nullptr, OPEN_EXISTING, 0, nullptr)};
    return write_end ? 0 : detail::last_error();
}

inline int pipe::open_to_write(std::size_t expected) noexcept {
    auto const capacity = static_cast<DWORD>(std::clamp<std::size_t>(expected, detail::pipe_capacity, 1U << 30U));
    HANDLE first = nullptr, second = nullptr;
    if (!::CreatePipe(&first, &second, nullptr, capacity)) return detail::last_error();
    read_end = owned_fd{first};
    write_end = owned_fd{second};
    DWORD mode = PIPE_NOWAIT;
    return detail::failure_unless(::SetNamedPipeHandleState(second, &mode, nullptr, nullptr));
}

inline flag::flag() : ends_{owned_fd{::CreateEventW(nullptr, TRUE, FALSE, nullptr)}, {}} {
    if (!ends_.read_end) detail::last_error();
}
inline void flag::raise() const noexcept { ::SetEvent(get()); }
inline void flag::lower() const noexcept { ::ResetEvent(get()); }

/// Programs that this process starts then do not inherit the socket.
inline void close_on_exec(socket_handle socket) noexcept {
    ::SetHandleInformation(reinterpret_cast<HANDLE>(socket), HANDLE_FLAG_INHERIT, 0);
}

/// Returns false, and sets errno, if the system refuses.
[[nodiscard]] inline bool set_non_blocking(socket_handle socket) noexcept {
    u_long yes = 1;
    return detail::failure_unless(::ioctlsocket(socket, static_cast<long>(FIONBIO), &yes) == 0) == 0;
}

#else

/// Returns the errno that means the same as an error code of the system.
[[nodiscard]] constexpr int errno_of(int code) noexcept { return code; }

/// Returns 0 if a call of the system has returned 0, and otherwise errno.
[[nodiscard]] inline int failure_of(int returned) noexcept { return returned == 0 ? 0 : errno; }

/// Programs that this process starts then do not inherit the descriptor.
inline void close_on_exec(descriptor one) noexcept {
    int const flags = ::fcntl(one, F_GETFD);
    if (flags >= 0) ::fcntl(one, F_SETFD, flags | FD_CLOEXEC);
}

/// Returns false, and sets errno, if the system refuses.
[[nodiscard]] inline bool set_non_blocking(descriptor one) noexcept {
    int const flags = ::fcntl(one, F_GETFL);
    return flags >= 0 && ::fcntl(one, F_SETFL, flags | O_NONBLOCK) == 0;
}

inline int read_some(descriptor from, byte_span into, std::size_t& got) noexcept {
    for (;;) {
        ssize_t const count = ::read(from, into.data(), into.size());
        got = count < 0 ? 0 : static_cast<std::size_t>(count);
        if (count >= 0) return 0;
        if (errno != EINTR) return errno;
    }
}

inline int write_what_fits(descriptor to, byte_view& bytes) noexcept {
    while (!bytes.empty()) {
        ssize_t const put = ::write(to, bytes.data(), bytes.size());
        if (put < 0 && errno != EINTR) return errno;
        if (put > 0) bytes = bytes.subspan(static_cast<std::size_t>(put));
    }
    return 0;
}

namespace detail {

/// The ends are above the standard descriptors, so that `dup2` in a child always makes a copy.
[[nodiscard]] inline int open_pipe(pipe& to, owned_fd const& own_end) noexcept {
    int ends[2] = {-1, -1};
#    if defined(__APPLE__)
    if (::pipe(ends) != 0) return errno;
#    else
    if (::pipe2(ends, O_CLOEXEC) != 0) return errno;
#    endif
    owned_fd const first{ends[0]}, second{ends[1]};
    to.read_end = owned_fd{::fcntl(first.get(), F_DUPFD_CLOEXEC, 3)};
    to.write_end = owned_fd{::fcntl(second.get(), F_DUPFD_CLOEXEC, 3)};
    return to.read_end && to.write_end && set_non_blocking(own_end.get()) ? 0 : errno;
}

} // namespace detail

inline int pipe::open_to_read() { return detail::open_pipe(*this, read_end); }
inline int pipe::open_to_write(std::size_t /*expected*/) noexcept { return detail::open_pipe(*this, write_end); }

inline flag::flag() {
    if (ends_.open_to_read() != 0) ends_ = {};
}
inline void flag::raise() const noexcept { (void)write_all(ends_.write_end.get(), as_bytes("!")); }
inline void flag::lower() const noexcept {
    std::byte byte{};
    std::size_t got = 0;
    (void)read_some(get(), {&byte, 1}, got);
}

#endif

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
