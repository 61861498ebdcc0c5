// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads texts in quotes as JSON and YAML write them.
#ifndef PEERKIT_DISCOVERY_DETAIL_QUOTED_TEXT_HPP
#define PEERKIT_DISCOVERY_DETAIL_QUOTED_TEXT_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace discovery::detail {

/// Returns the offset of the quote that closes the one at `at`; `npos` if there is none.
[[nodiscard]] constexpr std::size_t closing_quote(std::string_view text, std::size_t at) noexcept {
    char const quote = text[at];
    for (++at; at < text.size(); ++at) {
        if (text[at] == quote) return at;
        if (quote == '"' && text[at] == '\\') ++at;
    }
    return std::string_view::npos;
}

/// Returns the text between double quotes without its escapes. Line ends, tabs and the like become spaces, because
/// labels have no control characters. A backslash that begins no escape is dropped.
[[nodiscard]] PEERKIT_DECL std::string without_escapes(std::string_view text);

/// Returns a value without its quotes and escapes; an empty text for null. A value without matching quotes stays as it
/// is.
[[nodiscard]] PEERKIT_DECL std::string yaml_value(std::string_view text);

} // namespace discovery::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/impl/quoted_text.ipp>
#endif

#endif
