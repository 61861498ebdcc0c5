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
    excess,       ///< a limit in the low 32 bits; the high bits hold the value that exceeded it, for messages
};

namespace detail {

/// The layout of `error_detail::excess`.
inline constexpr std::uint64_t excess_limit_mask = UINT32_MAX, excess_actual_mask = INT32_MAX;
inline constexpr std::uint64_t excess_is_count = std::uint64_t{1} << 63U;

/// Returns the position of an error about a size in bytes.
/// @param actual 0 if reading has stopped at the limit; the message then says "more than", as it does from 2 GiB on
[[nodiscard]] constexpr std::uint64_t bytes_over(std::uint64_t limit, std::uint64_t actual = 0) noexcept {
    return (actual > excess_actual_mask ? 0 : actual << 32U) | (limit > excess_limit_mask ? excess_limit_mask : limit);
}
/// Returns the position of an error about a number of things, which its field names.
[[nodiscard]] constexpr std::uint64_t count_over(std::uint64_t limit, std::uint64_t actual = 0) noexcept {
    return bytes_over(limit, actual) | excess_is_count;
}
/// Returns the actual value in such a position.
[[nodiscard]] constexpr std::uint64_t actual_in(std::uint64_t position) noexcept {
    return position >> 32U & excess_actual_mask;
}

/// A number in another base: "0644", "1a2b".
PEERKIT_DECL std::string in_base(std::uint64_t number, unsigned base);

/// The number of an error as the end of its message: ", at offset 5", ": Connection refused (errno 111)". Empty where
/// there is nothing to say.
PEERKIT_DECL std::string describe(error_detail what, std::uint64_t number);

/// Joins the scope and the field of an error: "dns_name.port", or "dns_name.names: port" if the scope names an option.
/// A field that only repeats that option, such as "default port" after "default_port", is omitted.
[[nodiscard]] inline std::string qualified_field(std::string_view scope, std::string_view field) {
    std::string name{scope};
    if (scope.empty() || field.empty()) return name.append(field);
    if (scope.find('.') == std::string_view::npos) return name.append(".").append(field);
    auto const letters = [](std::string_view text) {
        std::string kept;
        for (char const c : text) {
            if (c != ' ' && c != '_') kept += c;
        }
        return kept;
    };
    return letters(scope).ends_with(letters(field)) ? name : name.append(": ").append(field);
}

} // namespace detail

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/error_detail.ipp>
#endif

#endif
