// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What all parts for Windows need: its headers, its error codes as errno, and its wide text.
#ifndef PEERKIT_SYS_WINDOWS_BASICS_HPP
#define PEERKIT_SYS_WINDOWS_BASICS_HPP

#if defined(_WIN32)

#    include <peerkit/detail/config.hpp>

// Asio defines the same two, unless the program forbids it.
#    if !defined(NOMINMAX) && !defined(ASIO_NO_NOMINMAX)
#        define NOMINMAX 1
#    endif
#    if !defined(WIN32_LEAN_AND_MEAN) && !defined(ASIO_NO_WIN32_LEAN_AND_MEAN)
#        define WIN32_LEAN_AND_MEAN
#    endif
#    include <winsock2.h>
// It has to come second.
#    include <windows.h>
#    include <ws2tcpip.h>

#    include <cerrno>
#    include <cstddef>
#    include <cstdint>
#    include <string>
#    include <string_view>
#    include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// Returns the errno that means the same as an error code of Windows, or the code itself if there is none.
[[nodiscard]] constexpr int errno_of(int code) noexcept {
    constexpr std::pair<long, int> same[] = {{ERROR_FILE_NOT_FOUND, ENOENT},
                                             {ERROR_PATH_NOT_FOUND, ENOENT},
                                             {ERROR_INVALID_DRIVE, ENODEV},
                                             {ERROR_BAD_NETPATH, EHOSTUNREACH},
                                             {ERROR_BAD_PATHNAME, ENOENT},
                                             {ERROR_INVALID_NAME, EINVAL},
                                             {ERROR_INVALID_FUNCTION, EINVAL},
                                             {ERROR_INVALID_PARAMETER, EINVAL},
                                             {ERROR_INVALID_HANDLE, EBADF},
                                             {ERROR_TOO_MANY_OPEN_FILES, EMFILE},
                                             {ERROR_ACCESS_DENIED, EACCES},
                                             {ERROR_INVALID_OWNER, EPERM},
                                             {ERROR_PRIVILEGE_NOT_HELD, EPERM},
                                             {ERROR_NOT_ENOUGH_MEMORY, ENOMEM},
                                             {ERROR_OUTOFMEMORY, ENOMEM},
                                             {ERROR_NOT_SAME_DEVICE, EXDEV},
                                             {ERROR_WRITE_PROTECT, EROFS},
                                             {ERROR_SHARING_VIOLATION, EBUSY},
                                             {ERROR_PIPE_BUSY, EBUSY},
                                             {ERROR_LOCK_VIOLATION, EWOULDBLOCK},
                                             {ERROR_HANDLE_DISK_FULL, ENOSPC},
                                             {ERROR_DISK_FULL, ENOSPC},
                                             {ERROR_NOT_SUPPORTED, ENOTSUP},
                                             {ERROR_FILE_EXISTS, EEXIST},
                                             {ERROR_ALREADY_EXISTS, EEXIST},
                                             {ERROR_BROKEN_PIPE, EPIPE},
                                             {ERROR_NO_DATA, EPIPE},
                                             {ERROR_PIPE_NOT_CONNECTED, EPIPE},
                                             {ERROR_DIRECTORY, ENOTDIR},
                                             {ERROR_DIR_NOT_EMPTY, ENOTEMPTY},
                                             {ERROR_FILENAME_EXCED_RANGE, ENAMETOOLONG},
                                             {ERROR_CANT_RESOLVE_FILENAME, ELOOP},
                                             {ERROR_BAD_EXE_FORMAT, ENOEXEC},
                                             {ERROR_BAD_FORMAT, ENOEXEC},
                                             {ERROR_OPERATION_ABORTED, ECANCELED},
                                             {ERROR_SEM_TIMEOUT, ETIMEDOUT},
                                             {ERROR_NETNAME_DELETED, ECONNRESET},
                                             {ERROR_CONNECTION_REFUSED, ECONNREFUSED},
                                             {ERROR_CONNECTION_ABORTED, ECONNABORTED},
                                             {ERROR_NETWORK_UNREACHABLE, ENETUNREACH},
                                             {ERROR_HOST_UNREACHABLE, EHOSTUNREACH},
                                             {WSAEINTR, EINTR},
                                             {WSAEBADF, EBADF},
                                             {WSAEACCES, EACCES},
                                             {WSAEFAULT, EFAULT},
                                             {WSAEINVAL, EINVAL},
                                             {WSAEMFILE, EMFILE},
                                             {WSAEWOULDBLOCK, EAGAIN},
                                             {WSAENOTSOCK, ENOTSOCK},
                                             {WSAEMSGSIZE, EMSGSIZE},
                                             {WSAENOPROTOOPT, ENOPROTOOPT},
                                             {WSAEOPNOTSUPP, EOPNOTSUPP},
                                             {WSAEAFNOSUPPORT, EAFNOSUPPORT},
                                             {WSAEADDRINUSE, EADDRINUSE},
                                             {WSAEADDRNOTAVAIL, EADDRNOTAVAIL},
                                             {WSAENETDOWN, ENETDOWN},
                                             {WSAENETUNREACH, ENETUNREACH},
                                             {WSAENETRESET, ENETRESET},
                                             {WSAECONNABORTED, ECONNABORTED},
                                             {WSAECONNRESET, ECONNRESET},
                                             {WSAENOBUFS, ENOBUFS},
                                             {WSAENOTCONN, ENOTCONN},
                                             {WSAESHUTDOWN, EPIPE},
                                             {WSAETIMEDOUT, ETIMEDOUT},
                                             {WSAECONNREFUSED, ECONNREFUSED},
                                             {WSAEHOSTUNREACH, EHOSTUNREACH}};
    for (auto const& [of_windows, number] : same) {
        if (of_windows == code) return number;
    }
    return code;
}

namespace detail {

/// Sets errno to the last error of a call of Windows, and returns it.
inline int last_error() noexcept { return errno = errno_of(static_cast<int>(::GetLastError())); }

/// Returns 0 if a call of Windows has succeeded, and otherwise its error as errno.
[[nodiscard]] inline int failure_unless(BOOL succeeded) noexcept { return succeeded != FALSE ? 0 : last_error(); }

/// Converts UTF-8, which all text of peerkit is, to the text of Windows.
[[nodiscard]] inline std::wstring wide(std::string_view from) {
    std::wstring to(from.size(), L'\0');
    int const size = static_cast<int>(from.size());
    to.resize(static_cast<std::size_t>(::MultiByteToWideChar(CP_UTF8, 0, from.data(), size, to.data(), size)));
    return to;
}
[[nodiscard]] inline std::string narrow(std::wstring_view from) {
    std::string to(3 * from.size(), '\0');
    int const size = static_cast<int>(from.size());
    to.resize(static_cast<std::size_t>(
        ::WideCharToMultiByte(CP_UTF8, 0, from.data(), size, to.data(), 3 * size, nullptr, nullptr)));
    return to;
}

/// Returns a time in its unit of 100 ns.
[[nodiscard]] inline std::int64_t ticks_of(FILETIME time) noexcept {
    return static_cast<std::int64_t>(std::uint64_t{time.dwHighDateTime} << 32U | time.dwLowDateTime);
}

/// Returns whether a path names a pipe, as `\\.\pipe\name` does.
[[nodiscard]] inline bool is_pipe_name(std::string_view path) noexcept {
    return path.starts_with(R"(\\.\pipe\)") || path.starts_with("//./pipe/");
}

} // namespace detail
} // namespace sys
PEERKIT_END_NAMESPACE

#endif
#endif
