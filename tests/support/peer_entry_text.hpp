// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Prints an entry of a peer list, so that tests can compare it and parse it again.
#ifndef PEERKIT_TESTS_PEER_ENTRY_TEXT_HPP
#define PEERKIT_TESTS_PEER_ENTRY_TEXT_HPP

#include <peerkit/discovery/peer_entry.hpp>

#include <algorithm>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

/// Returns the entry as text that `parse_peers` reads.
[[nodiscard]] inline std::string to_string(peer_entry const& entry) {
    std::string text = entry.there.to_string();
    for (label const& l : entry.labels) {
        text.append(" ").append(l.key).append("=");
        bool const plain = std::none_of(l.value.begin(), l.value.end(), [](char c) {
            return c == ' ' || c == ',' || c == ';' || c == '"' || c == '\'' || static_cast<unsigned char>(c) >= 0x80;
        });
        if (plain) {
            text += l.value;
            continue;
        }
        text += '"';
        for (char const c : l.value) {
            if (c == '"' || c == '\\') text += '\\';
            text += c;
        }
        text += '"';
    }
    return text;
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
