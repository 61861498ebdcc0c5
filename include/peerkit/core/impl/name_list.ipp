// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/name_list.hpp.
#ifndef PEERKIT_CORE_IMPL_NAME_LIST_IPP
#define PEERKIT_CORE_IMPL_NAME_LIST_IPP

#include <peerkit/core/name_list.hpp>

PEERKIT_BEGIN_NAMESPACE

PEERKIT_DECL result<std::string> parse_name_list(std::string_view text, std::size_t longest, char const* field) {
    constexpr std::string_view between = " \t,;|\"'[]"; // no name has one of these
    std::string made;
    for (std::size_t at = 0; (at = text.find_first_not_of(between, at)) != text.npos;) {
        std::string_view const name = text.substr(at, text.find_first_of(between, at) - at);
        if (name.size() > longest) return fail(core_error::too_long, name.size(), field);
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
