// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Letters and digits of ASCII. Unlike those of <cctype>, these functions do not depend on the locale.
#ifndef PEERKIT_CORE_DETAIL_ASCII_HPP
#define PEERKIT_CORE_DETAIL_ASCII_HPP

#include <peerkit/detail/config.hpp>

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace detail {

[[nodiscard]] constexpr bool is_letter(char c) noexcept { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
[[nodiscard]] constexpr bool is_alphanumeric(char c) noexcept { return is_letter(c) || (c >= '0' && c <= '9'); }
/// Returns whether a label of a host name may have this character. Names of services have underscores.
[[nodiscard]] constexpr bool is_in_label(char c) noexcept { return is_alphanumeric(c) || c == '-' || c == '_'; }

[[nodiscard]] constexpr char to_lower(char c) noexcept {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
}

[[nodiscard]] inline std::string to_lower(std::string text) noexcept {
    for (char& c : text) c = to_lower(c);
    return text;
}

/// Returns nullopt unless the text consists only of decimal digits, and its value is below 2^64.
[[nodiscard]] inline std::optional<std::uint64_t> parse_decimal(std::string_view text) noexcept {
    std::uint64_t value = 0;
    auto const [end, failure] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return value;
}

} // namespace detail
PEERKIT_END_NAMESPACE

#endif
