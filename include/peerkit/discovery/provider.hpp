// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads discovery strategies written as text, such as "dns_pattern prefix=node domain=example.org".
#ifndef PEERKIT_DISCOVERY_PROVIDER_HPP
#define PEERKIT_DISCOVERY_PROVIDER_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// An option `key=value` of a strategy written as text.
struct provider_option {
    std::string key{};
    std::string value{};          ///< without quotes and escapes
    std::size_t offset = 0;       ///< of the key in the text
    std::size_t value_offset = 0; ///< of the first character of the value, without the quote
};

/// A strategy written as text, split into its parts. Whether its name and options exist is checked by `provider_table`.
struct provider_text {
    std::string name{};
    std::size_t offset = 0;                 ///< of the name in the text
    std::vector<provider_option> options{}; ///< in the order written, without `provider`
    std::vector<provider_text> parts{};     ///< the strategies in parentheses
};

/// Limits for a strategy written as text.
struct provider_limits {
    static constexpr std::size_t bytes = std::size_t{64} << 10U; ///< of the whole text
    static constexpr std::size_t depth = 8;                      ///< of parentheses
    static constexpr std::size_t strategies = 64;                ///< in the whole text
    static constexpr std::size_t parts = 8;                      ///< strategies in one pair of parentheses
    static constexpr std::size_t options = 32;                   ///< of one strategy
};

/// Splits a strategy written as text into its parts.
///
/// ```text
/// strategy := name [ "(" strategy { "," strategy } ")" ] { key "=" value }
///           | { key "=" value }                              one of them is provider=name
/// ```
/// - Names and keys consist of letters, digits, `_` and `-`. Blanks and line ends separate the parts; there are none
///   around '='.
/// - A value ends at a blank or a parenthesis, and inside parentheses also at a comma. Values that contain these are in
///   double quotes, in which a backslash precedes each quote and backslash.
///
/// @par Errors
/// `empty`, `bad_character`, `unclosed_bracket`, `duplicate_key`, `missing_option` ("provider"), each with an offset in
/// `text`; `too_deep` and `too_large` if the text exceeds `provider_limits`.
/// @par Example
/// @code
/// auto how = discovery::parse_provider("first_of(tailscale, dns_pattern prefix=db domain=example.org) keep=1h");
/// how->parts[1].name; // "dns_pattern"
/// @endcode
[[nodiscard]] PEERKIT_DECL result<provider_text> parse_provider(std::string_view text);

/// Returns the strategy as text in its short form, which `parse_provider` reads.
[[nodiscard]] PEERKIT_DECL std::string to_string(provider_text const& strategy);

/// Returns a message for the user in three lines: the sentence, the part of the text at `position`, and a mark below
/// that position.
///
/// @par Example
/// @code
/// log(discovery::point_at("mdns lisen=5s", "unknown option", 5));
/// // unknown option
/// //   mdns lisen=5s
/// //        ^
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string point_at(std::string_view text, std::string sentence, std::uint64_t position);

/// Returns the names of a strategy and of those in its parentheses, each once: "dns_name+mdns". Names that would make
/// the text longer than `most` bytes are left out.
[[nodiscard]] PEERKIT_DECL std::string names_of(provider_text const& strategy, std::size_t most = 63);

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/provider.ipp>
#endif

#endif
