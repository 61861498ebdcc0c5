// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lists: several values in one flag, variable or line.
#ifndef PEERKIT_SETTINGS_LIST_HPP
#define PEERKIT_SETTINGS_LIST_HPP

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace program_settings {

/// What the values of a list are, which decides about quotes, blanks and semicolons in them.
enum class list_of : std::uint8_t {
    words,    ///< names and addresses: they have no commas, semicolons and blanks
    paths,    ///< files
    labels,   ///< KEY=VALUE; a comma is part of a VALUE in quotes, or of a KEY=VALUE in quotes
    changes,  ///< KEY=VALUE or KEY; a comma is part of a VALUE unless another KEY=VALUE follows
    services, ///< NAME, NAME=PORT or NAME=PORT=INFO
    peers,    ///< as `discovery::parse_peers` reads them, quotes included
    texts,    ///< commands and their like: only line ends separate them
};

/// Takes a list apart. Commas and line ends separate values, blanks around them do not matter, empty values do not
/// count. Blanks separate where each word behind one is a value of its own. The list may stand in brackets; brackets
/// around an IPv6 address belong to the address.
/// @param where begins the sentence of a refusal: "--role"
/// @throws refusal
std::vector<std::string> read_list(std::string_view text, list_of what, std::string const& where);

} // namespace program_settings

#endif
