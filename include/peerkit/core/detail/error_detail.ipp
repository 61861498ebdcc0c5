// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/error_detail.hpp.
#ifndef PEERKIT_CORE_DETAIL_ERROR_DETAIL_IPP
#define PEERKIT_CORE_DETAIL_ERROR_DETAIL_IPP

#include <peerkit/core/error_detail.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace detail {

PEERKIT_DECL std::string in_base(std::uint64_t number, unsigned base) {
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

inline std::string describe_excess(std::uint64_t position) {
    std::string const limit = std::to_string(position & excess_limit_mask);
    std::string const unit = (position & excess_is_count) != 0 ? "" : " bytes";
    if (actual_in(position) == 0) return ": more than the limit of " + limit + unit;
    return ": " + std::to_string(actual_in(position)) + unit + "; the limit is " + limit;
}

PEERKIT_DECL std::string describe(error_detail what, std::uint64_t number) {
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
    case excess: return describe_excess(number);
    }
    return {};
}

} // namespace detail
PEERKIT_END_NAMESPACE

#endif
