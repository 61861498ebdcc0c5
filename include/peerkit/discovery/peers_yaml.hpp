// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads peer lists in YAML and JSON with libyaml. Link peerkit::yaml.
#ifndef PEERKIT_DISCOVERY_PEERS_YAML_HPP
#define PEERKIT_DISCOVERY_PEERS_YAML_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/peer_entry.hpp>

#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {
namespace detail {

[[nodiscard]] PEERKIT_DECL result<parsed_peers> read_yaml_peers(std::string_view text,
                                                                peers_text_options const& options);

} // namespace detail

/// The reader for YAML and JSON peer lists. Pass it as the option `yaml` of a strategy, a `strategy_context` or
/// `parse_peers`. It has no state, and is thread-safe.
///
/// The document is a sequence, or a mapping whose only key, `peers`, holds one. Each item is one of these:
/// - a string with one entry of the plain format, such as `db1:9100 zone=a`;
/// - a mapping with `host` and optionally `port`, whose other keys are labels, as are those under `labels`;
/// - a Prometheus target group, with `targets` and optionally `labels`.
///
/// JSON may have comments and trailing commas. An invalid host or port refuses only its entry, and a label that a node
/// could not announce is left out and noted in `parsed_peers::doubtful`. A syntax error, any other structure, a
/// duplicate key, an alias, a merge key or a custom tag refuses the whole document: the result then has no entries, and
/// one `refused_entry` with the line and column.
///
/// @par Example
/// @code
/// config.discovery = discovery::peers_file::create({.path = "/etc/peerkit/peers.yaml", .yaml = discovery::libyaml});
/// @endcode
inline constexpr yaml_reader libyaml = &detail::read_yaml_peers;

} // namespace discovery
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/peers_yaml.ipp>
#endif

#endif
