// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Parses words such as "yes" and "off".
#ifndef PEERKIT_CORE_DETAIL_FLAG_TEXT_HPP
#define PEERKIT_CORE_DETAIL_FLAG_TEXT_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// The words that `parse_flag` accepts, for messages.
inline constexpr char const* flag_words = "yes or no (also true, false, on, off, 1, 0)";

/// Returns true for `yes`, `true`, `on` and `1`, false for `no`, `false`, `off` and `0`, and nothing for any other
/// text. Also takes `y`, `t`, `enable`, `enabled` and their opposites. Upper and lower case are equal.
///
/// @par Example
/// @code
/// auto const enabled = parse_flag(text);
/// if (!enabled) log(explain("--mdns", text, std::string{"write "} + flag_words));
/// @endcode
[[nodiscard]] constexpr std::optional<bool> parse_flag(std::string_view text) noexcept {
    constexpr std::array<std::string_view, 16> words{"yes",    "no",      "true",    "false",   "on", "off",
                                                     "1",      "0",       "y",       "n",       "t",  "f",
                                                     "enable", "disable", "enabled", "disabled"};
    for (std::size_t i = 0; i < words.size(); ++i) {
        bool same = text.size() == words[i].size();
        for (std::size_t k = 0; same && k < text.size(); ++k) same = detail::to_lower(text[k]) == words[i][k];
        if (same) return i % 2 == 0;
    }
    return std::nullopt;
}

PEERKIT_END_NAMESPACE

#endif
