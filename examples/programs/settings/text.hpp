// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Text as people type, paste and save it: blanks, quotes, comments, and how a message shows it.
#ifndef PEERKIT_SETTINGS_TEXT_HPP
#define PEERKIT_SETTINGS_TEXT_HPP

#include <peerkit/core/error.hpp>

#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace program_settings {

/// Exit codes that all programs have, as --help lists them.
enum exit_code : int {
    exit_ok = 0,        ///< did what was asked
    exit_failed = 1,    ///< could not be done: a port is taken, a file exists, the disk is full, no answer
    exit_bad_usage = 2, ///< a flag, an environment variable or a file they name is wrong
};

/// Ends the program with a sentence for the user and an exit code. The sentence names the flag, the variable or the
/// line of a file, the value, and what is accepted.
struct refusal : std::runtime_error {
    explicit refusal(std::string const& sentence) : refusal{exit_bad_usage, sentence} {}
    refusal(int with, std::string const& sentence) : std::runtime_error{sentence}, code{with} {}
    int code;
};
[[noreturn]] inline void refuse(std::string const& sentence) { throw refusal{sentence}; }
/// Refuses a setting that is well formed, but is a recognised mistake that could cause a wrong result, a loss or a
/// leak.
[[noreturn]] inline void refuse_mistake(std::string const& sentence) {
    refuse(sentence + "; see upgrade step \"Strict settings\"");
}

/// The text without the blanks and line ends around it. Non-breaking and zero-width blanks count, too.
std::string_view trimmed(std::string_view text);

/// The text with small ASCII letters.
std::string lower(std::string_view text);

/// Where the quoted part that begins at `at` ends; `at` itself if none begins there. A quote begins a part at the start
/// of the text and behind a blank or one of ",=[(", and ends it in front of a blank, one of ",;])" or the end.
std::size_t past_quotes(std::string_view text, std::size_t at);

/// Whether quotes enclose the whole text.
bool is_quoted(std::string_view text);

/// The text without the quotes that enclose all of it. Inside of double quotes, \" stands for a quote and \\ for a
/// backslash.
/// @param where       begins the sentence of the refusal
/// @param has_options there are parts `key="value"` in the text, whose quotes are checked, too
/// @throws refusal if the text begins with a quote that does not enclose all of it, or with a typographic one
std::string unquoted(std::string_view text, std::string const& where, bool has_options = false);

/// The line without its comment. A '#' that stands first or behind a blank, outside of quotes, begins one.
/// @param apart only a '#' between blanks counts. A shell has taken the quotes of PEERKIT_NETWORK="lab #1" away.
std::string_view without_comment(std::string_view line, bool apart = false);

/// `'text'`, as a message shows it: on one line, with `\r` and `\u00A0` for what cannot be seen, and without what looks
/// like a key, a token or a password.
std::string shown(std::string_view text);

/// The same for text of which nothing is known. Every long word could be a token, so none is shown.
std::string guarded(std::string_view text);

/// The text with stars in place of tokens and passwords: behind `token=`, `--password`, `Bearer` and their like, and
/// in URLs. Its length stays the same.
std::string masked(std::string text);

/// Whether the text has 32 hexadecimal digits or more in a row, as keys and ids do.
bool holds_key(std::string_view text);

/// How many characters have to be added, removed, replaced or exchanged with the next to make one of the other.
std::size_t edit_distance(std::string_view one, std::string_view other);

/// The names that were perhaps meant, at most three: the one that differs in few letters, or else those that have all
/// words of `name`, as "api-token-file" has "token". Case, '-' and '_' do not matter.
std::vector<std::string> nearest(std::string_view name, std::vector<std::string> const& names);

/// "a, b or c"
std::string joined(std::vector<std::string> const& words, std::string_view between = ", ",
                   std::string_view last = " or ");

/// Rewrites the `error::message()` that ends `message` for a terminal, without its domain and field: "net: the port is
/// in use (udp)" becomes "the port is in use". Core errors are generic, so their field moves to the front ("invalid
/// topic: ..."). A field that names an option or a file stays. Works on text because the API returns errors as text.
std::string plain_text(std::string_view message);
inline std::string plain_text(peerkit::error const& failure) { return plain_text(failure.message()); }

} // namespace program_settings

#endif
