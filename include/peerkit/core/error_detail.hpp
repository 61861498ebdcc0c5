// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the number in an error means.
#ifndef PEERKIT_CORE_ERROR_DETAIL_HPP
#define PEERKIT_CORE_ERROR_DETAIL_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <system_error>

PEERKIT_BEGIN_NAMESPACE

/// What `error::position()` is.
enum class error_detail : std::uint8_t {
    unspecified,  ///< unknown
    offset,       ///< offset of a byte in the input
    line,         ///< number of a line, from 1
    index,        ///< index of an entry, from 0; messages count from 1
    count,        ///< number of entries or characters
    bytes,        ///< size in bytes
    limit,        ///< the limit that was exceeded
    system_code,  ///< error code of the operating system (errno)
    port,         ///< port number
    process,      ///< process id
    user,         ///< user id
    mode,         ///< permission bits of a file
    milliseconds, ///< the time limit that was exceeded
    wait,         ///< seconds to wait before the next attempt
    age,          ///< age in seconds
    attempts,     ///< number of attempts
    key_id,       ///< id of a network key
    version,      ///< number of a format or incarnation
    http_status,  ///< status of an HTTP response
    exit_status,  ///< exit status of a program
    resolver,     ///< error code of the DNS library
    sqlite,       ///< extended result code of SQLite
    internal,     ///< a number that messages leave out
};

namespace detail {

/// A number in another base: "0644", "1a2b".
PEERKIT_INLINE std::string in_base(std::uint64_t number, unsigned base);

/// The number of an error as the end of its message: ", at offset 5", ": Connection refused (errno 111)". Empty where
/// there is nothing to say.
PEERKIT_INLINE std::string describe(error_detail what, std::uint64_t number);

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE std::string in_base(std::uint64_t number, unsigned base) {
    std::string text;
    do text.insert(text.begin(), "0123456789abcdef"[number % base]);
    while ((number /= base) != 0);
    return text;
}

inline std::string meaning_of_errno(int code) {
    std::string const text = std::generic_category().message(code);
    if (!text.starts_with("Unknown error")) return text;
    switch (static_cast<std::errc>(code)) { // the C library of MinGW does not know these
    case std::errc::address_in_use: return "Address already in use";
    case std::errc::address_not_available: return "Cannot assign requested address";
    case std::errc::connection_aborted: return "Connection aborted";
    case std::errc::connection_refused: return "Connection refused";
    case std::errc::connection_reset: return "Connection reset by peer";
    case std::errc::host_unreachable: return "No route to host";
    case std::errc::network_unreachable: return "Network is unreachable";
    case std::errc::operation_canceled: return "Operation canceled";
    case std::errc::timed_out: return "Connection timed out";
    default: return text;
    }
}

PEERKIT_INLINE std::string describe(error_detail what, std::uint64_t number) {
    using enum error_detail;
    if (what == index) return ", entry " + std::to_string(number + 1);
    if (number == 0 || what == internal) return {};
    std::string const n = std::to_string(number);
    switch (what) {
    case unspecified: return ", at " + n;
    case offset: return ", at offset " + n;
    case line: return ", line " + n;
    case index:
    case internal: break;
    case count: return ": " + n;
    case bytes: return ": " + n + " bytes";
    case limit: return "; the limit is " + n;
    case system_code: return ": " + meaning_of_errno(static_cast<int>(number)) + " (errno " + n + ")";
    case port: return ": port " + n;
    case process: return ": process " + n;
    case user: return ": user id " + n;
    case mode: return ": mode 0" + in_base(number, 8);
    case milliseconds: return " after " + n + " ms";
    case wait: return "; try again in " + n + " s";
    case age: return ": " + n + " s old";
    case attempts: return " after " + n + " attempts";
    case key_id: return ": key id " + in_base(number, 16);
    case version: return ": " + n;
    case http_status: return ": HTTP status " + n;
    case exit_status: return ": exit status " + n;
    case resolver: return ": resolver code " + n;
    case sqlite: return ": SQLite code " + n;
    }
    return {};
}
#endif

} // namespace detail

PEERKIT_END_NAMESPACE

#endif
