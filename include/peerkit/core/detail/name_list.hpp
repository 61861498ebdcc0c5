// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Selects names with a text such as "db1,web*".
#ifndef PEERKIT_CORE_DETAIL_NAME_LIST_HPP
#define PEERKIT_CORE_DETAIL_NAME_LIST_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/glob.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// Describes the lists that `parse_name_list` accepts, for messages.
inline constexpr char const* name_list_words = "a name, a comma-separated list of names, or a pattern such as db*";

/// Returns whether a list has a name. It consists of names and patterns with commas between them. In a pattern, `*`
/// stands for any characters, and `?` for one.
///
/// @par Example
/// @code
/// log(in_name_list("db1,web*", "web7")); // true
/// log(in_name_list("db", "db1"));        // false
/// @endcode
[[nodiscard]] constexpr bool in_name_list(std::string_view list, std::string_view name) noexcept {
    for (;;) {
        std::size_t const end = std::min(list.find(','), list.size());
        if (detail::matches_glob(list.substr(0, end), name)) return true;
        if (end == list.size()) return false;
        list.remove_prefix(end + 1);
    }
}

/// Returns whether a list has one of several names.
template <typename Names>
[[nodiscard]] constexpr bool has_one_of(std::string_view list, Names const& names) noexcept {
    return std::any_of(names.begin(), names.end(), [list](std::string_view one) { return in_name_list(list, one); });
}

/// Reads a list for `in_name_list` as people write it: spaces, semicolons and bars also separate names, and quotes and
/// brackets do not count.
/// @param longest the longest name that there can be, as in `limits::name`
/// @param field names the text in the error
/// @par Errors
/// `empty`; `too_long` with the length of a name; `bad_character` with its offset.
[[nodiscard]] inline result<std::string> parse_name_list(std::string_view text, std::size_t longest,
                                                         char const* field) {
    constexpr std::string_view between = " \t,;|\"'[]"; // no name has one of these
    std::string made;
    for (std::size_t at = 0; (at = text.find_first_not_of(between, at)) != text.npos;) {
        std::string_view const name = text.substr(at, text.find_first_of(between, at) - at);
        if (name.size() > longest) return fail_over_limit(core_error::too_long, name.size(), longest, field);
        for (std::size_t i = 0; i < name.size(); ++i) {
            if (name[i] != '*' && name[i] != '?' && !check_name(name.substr(i, 1), 1, field))
                return fail(core_error::bad_character, at + i, field);
        }
        (made += made.empty() ? "" : ",") += name;
        at += name.size();
    }
    if (made.empty()) return fail(core_error::empty, 0, field);
    return made;
}

PEERKIT_END_NAMESPACE

#endif
