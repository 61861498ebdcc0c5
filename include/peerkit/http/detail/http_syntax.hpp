// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The tokens, numbers and dates of HTTP/1.x.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_SYNTAX_HPP
#define PEERKIT_HTTP_DETAIL_HTTP_SYNTAX_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace http_syntax {

[[nodiscard]] constexpr bool is_digit(char c) noexcept { return c >= '0' && c <= '9'; }

/// Returns a text in lower case: names of headers are compared in this form.
[[nodiscard]] inline std::string lowered(std::string_view text) { return peerkit::detail::to_lower(std::string{text}); }

/// True for a character of a header's name or a method (RFC 9110, 5.6.2).
[[nodiscard]] constexpr bool is_token(char c) noexcept {
    return peerkit::detail::is_alphanumeric(c) || std::string_view{"!#$%&'*+-.^_`|~"}.find(c) != std::string_view::npos;
}

/// True for one or more such characters.
[[nodiscard]] constexpr bool is_token(std::string_view text) noexcept {
    for (char const c : text) {
        if (!is_token(c)) return false;
    }
    return !text.empty();
}

/// True for a character that may stand in the value of a header.
[[nodiscard]] constexpr bool is_text(char c) noexcept {
    auto const byte = static_cast<unsigned char>(c);
    return c == '\t' || (byte >= 0x20 && byte != 0x7f);
}

/// Without spaces and tabs at both ends.
[[nodiscard]] constexpr std::string_view trimmed(std::string_view text) noexcept {
    auto const blank = [](char c) { return c == ' ' || c == '\t'; };
    while (!text.empty() && blank(text.front())) text.remove_prefix(1);
    while (!text.empty() && blank(text.back())) text.remove_suffix(1);
    return text;
}

/// A time as HTTP writes it (RFC 9110, 5.6.7): "Sun, 06 Nov 1994 08:49:37 GMT".
[[nodiscard]] inline std::string date_text(std::chrono::sys_seconds at) {
    constexpr std::string_view days = "SunMonTueWedThuFriSat", months = "JanFebMarAprMayJunJulAugSepOctNovDec";
    auto const midnight = std::chrono::floor<std::chrono::days>(at);
    std::chrono::year_month_day const day{midnight};
    std::chrono::hh_mm_ss const time{at - midnight};
    std::string made{days.substr(std::size_t{3} * std::chrono::weekday{midnight}.c_encoding(), 3)};
    auto const add = [&made](std::string_view before, std::int64_t number) {
        made += before;
        made += static_cast<char>('0' + number / 10 % 10);
        made += static_cast<char>('0' + number % 10);
    };
    add(", ", static_cast<unsigned>(day.day()));
    made.append(1, ' ').append(months.substr(3 * (static_cast<unsigned>(day.month()) - std::size_t{1}), 3));
    auto const year = static_cast<int>(day.year());
    add(" ", year / 100);
    add("", year % 100);
    add(" ", time.hours().count());
    add(":", time.minutes().count());
    add(":", time.seconds().count());
    return made += " GMT";
}

} // namespace http_syntax

} // namespace net
PEERKIT_END_NAMESPACE

#endif
