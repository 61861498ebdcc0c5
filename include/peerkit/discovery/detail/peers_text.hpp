// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads lists of peers that people write.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_TEXT_HPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_TEXT_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/peer_entry.hpp>

#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Reads a list of peers in `options.format`. See `libyaml` for YAML and JSON. In the plain format:
///
/// - An entry is `host`, `host:port`, an IPv4 or IPv6 address, `v4:port`, `[v6]` or `[v6]:port`.
/// - Commas, semicolons, blanks and line ends separate entries.
/// - `#` at the start of a word begins a comment, which ends with the line. So does `;` at the start of a line.
/// - Words `key=value` after an entry are its labels. A value with blanks, commas, semicolons or quotes is in double
///   quotes, in which a backslash precedes each quote and backslash. The label `port` sets the port of an entry that
///   has none.
/// - If the first line names columns, `host` (or `address`, `ip`, `name`) among them, the text is a table, with commas,
///   semicolons, tabs or `|` between its cells. A column `port` is optional. The other columns are labels.
/// - A line in YAML or JSON syntax refuses the whole list, and is its only refused entry.
///
/// The function also accepts quotes around entries and a byte-order mark. An entry with two possible meanings, such as
/// `192.0.2.7 9100`, is invalid. Invalid entries do not affect the others: they are in `parsed_peers::refused`, with
/// advice for the user.
///
/// @par Errors
/// `too_large` for too long a text or too many entries; `invalid_utf8` for a text with a null byte, such as
/// UTF-16, or for YAML or JSON that is not UTF-8; `no_yaml_reader`; `bad_option` for a default port of 0.
/// @par Example
/// @code
/// auto list = discovery::parse_peers("db1.example.org:9100 zone=a role=db, 192.0.2.7 note=\"rack 3, left\"");
/// for (auto const& peer : list->entries) log(peer.there.to_string());          // "db1.example.org:9100", ...
/// for (auto const& wrong : list->refused) log(discovery::to_string(wrong));
/// @endcode
[[nodiscard]] PEERKIT_DECL result<parsed_peers> parse_peers(std::string_view text,
                                                            peers_text_options const& options = {});

/// Returns what to tell the user about an error that `parse_peers` has returned for these options.
///
/// @par Example
/// @code
/// auto const list = discovery::parse_peers(text);
/// if (!list) log(discovery::explain_peers(list.error())); // "1100 entries; the limit is 1024"
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string explain_peers(error const& why, peers_text_options const& options = {});

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/peers_text.ipp>
#endif

#endif
