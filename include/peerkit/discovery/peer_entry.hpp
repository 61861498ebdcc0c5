// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The entries of a written list of peers.
#ifndef PEERKIT_DISCOVERY_PEER_ENTRY_HPP
#define PEERKIT_DISCOVERY_PEER_ENTRY_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// One peer of a written list.
struct peer_entry {
    endpoint there{};            ///< an address or a host name, always with a port
    std::vector<label> labels{}; ///< in the order written; each key occurs once
    [[nodiscard]] friend bool operator==(peer_entry const&, peer_entry const&) = default;
};

/// An entry of a written list that is invalid, and what to write instead.
struct refused_entry {
    std::size_t index;      ///< among all entries, from 0
    std::size_t offset;     ///< of the entry in the text
    std::string text;       ///< the first 128 bytes of the entry
    error why;              ///< position: an offset in the entry, or a length if a part is too long
    std::size_t line = 1;   ///< where the entry begins, from 1
    std::string advice{};   ///< what to write instead, as a sentence
    std::size_t column = 0; ///< where the entry begins, from 1; 0 in the plain format
};

/// The result of `parse_peers`.
struct parsed_peers {
    std::vector<peer_entry> entries;    ///< in the order written; a peer can occur twice
    std::vector<refused_entry> refused; ///< invalid entries, in the order written
    /// Valid entries that the user may have meant differently: `2001:db8::7:9100` is an address without a port.
    std::vector<refused_entry> doubtful{};
    /// Returns the number of all entries, valid or not.
    [[nodiscard]] std::size_t size() const noexcept { return entries.size() + refused.size(); }
};

/// How a list of peers is written.
enum class peers_format : std::uint8_t {
    plain, ///< entries such as `db1:9100 zone=a`, or a table with a header row
    yaml,  ///< needs a `yaml_reader`
    json,  ///< needs a `yaml_reader`
};

struct peers_text_options;

/// Reads YAML and JSON for `parse_peers`, which has checked the text's size and encoding. `discovery::libyaml`, in
/// `<peerkit/discovery/peers_yaml.hpp>`, is one.
using yaml_reader = result<parsed_peers> (*)(std::string_view text, peers_text_options const& options);

/// Options of `parse_peers`.
struct peers_text_options {
    std::uint16_t default_port = default_gossip_port; ///< for entries without a port; not 0
    std::size_t max_entries = 1024;                   ///< invalid ones included
    std::size_t max_bytes = std::size_t{1} << 20U;    ///< limit for the whole text
    peers_format format = peers_format::plain;        ///< never guessed from the text
    yaml_reader yaml = nullptr;                       ///< `discovery::libyaml`; required for YAML and JSON
};

/// Longest entry in bytes, labels included.
inline constexpr std::size_t max_peer_entry = 4096;

/// Returns a message for the user, with the entry and what to write instead.
/// @param where place of the entry, such as "peers.txt:3"; if empty, the message begins with "line 3", and the column
/// if there is one
[[nodiscard]] inline std::string to_string(refused_entry const& refused, std::string_view where = {}) {
    std::string place = "line " + std::to_string(refused.line);
    if (refused.column != 0) place += ", column " + std::to_string(refused.column);
    return explain(where.empty() ? place : where, refused.text,
                   refused.advice.empty() ? advice_for(refused.text, refused.why) : refused.advice);
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
