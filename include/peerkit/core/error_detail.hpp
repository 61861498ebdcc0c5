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
