// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Splits a command line into words, for programs that run commands without a shell.
#ifndef PEERKIT_CORE_DETAIL_COMMAND_WORDS_HPP
#define PEERKIT_CORE_DETAIL_COMMAND_WORDS_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

/// Splits a command line at its spaces, as a shell does.
///
/// Single or double quotes surround words with spaces. Within double quotes, a backslash stands before a double quote
/// or a backslash that belongs to the word. No other character has a special meaning.
/// @returns nothing if a quote is not closed, or if another character follows a backslash in double quotes
///
/// @par Example
/// @code
/// auto const words = command_words("sh -c 'exit 1'"); // {"sh", "-c", "exit 1"}
/// @endcode
[[nodiscard]] inline std::optional<std::vector<std::string>> command_words(std::string_view text) {
    constexpr std::string_view blanks = " \t\r\n";
    std::vector<std::string> words;
    bool open = false;
    char quote = '\0'; // that is open
    for (std::size_t i = 0; i < text.size(); ++i) {
        char const c = text[i];
        if (quote == '\0' && blanks.find(c) != std::string_view::npos) {
            open = false;
            continue;
        }
        if (!open) words.emplace_back();
        open = true;
        if (c == quote) {
            quote = '\0';
        } else if (quote == '\0' && (c == '"' || c == '\'')) {
            quote = c;
        } else if (quote == '"' && c == '\\') {
            if (++i == text.size() || (text[i] != '"' && text[i] != '\\')) return std::nullopt;
            words.back() += text[i];
        } else {
            words.back() += c;
        }
    }
    if (quote != '\0') return std::nullopt;
    return words;
}

PEERKIT_END_NAMESPACE

#endif
