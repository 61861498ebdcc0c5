// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Copies a status document of Tailscale without the peers whose names are not wanted.
#ifndef PEERKIT_DISCOVERY_DETAIL_TAILSCALE_EXCERPT_HPP
#define PEERKIT_DISCOVERY_DETAIL_TAILSCALE_EXCERPT_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/name_pattern.hpp>

#include <cstddef>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

/// Finding where a peer ends costs a fifth of what simdjson needs to index it.
///
/// Tailscale writes one field on each line, indented by its depth. A string of JSON cannot contain a line feed, so no
/// text that a user of the tailnet chooses looks like the beginning of a line. This class goes by the indentation
/// alone. From the first place where a document has another layout, it copies everything.
class tailscale_excerpt {
public:
    /// What the copy lacks.
    struct gap {
        std::size_t list = 0; ///< offset of the brace with which the list of peers begins
        std::size_t peers = 0;
    };

    /// Replaces the content of `copy`.
    [[nodiscard]] gap make(std::string_view document, name_pattern const& wanted, std::string& copy) {
        copy.clear();
        gap left_out;
        std::size_t copied = 0;
        bool const wants_all = wanted.text().empty() || wanted.text() == "*";
        if (std::size_t const list = wants_all ? none : find_list(document); list != none) {
            left_out.list = list;
            for (std::size_t at = list + 1, size = 0; (size = size_of_peer(document.substr(at))) != none; at += size) {
                if (may_want(document.substr(at, size), wanted)) continue;
                copy.append(document, copied, at - copied);
                copied = at + size;
                ++left_out.peers;
            }
        }
        copy.append(document, copied);
        return left_out;
    }

private:
    static constexpr std::size_t none = std::string_view::npos;

    /// Learns the indentation from the first field. Returns the offset of the brace after "Peer".
    [[nodiscard]] std::size_t find_list(std::string_view document) {
        if (!document.starts_with("{\n")) return none;
        std::string_view const step = document.substr(2, document.find_first_not_of(" \t", 2) - 2);
        if (step.empty() || step.size() > 8) return none;
        list_.assign("\n").append(step).append("\"Peer\": {\n");
        line_.assign("\n").append(step).append(step);
        name_.assign(line_).append(step).append("\"DNSName\": \"");
        std::size_t const found = document.find(list_);
        return found == none ? none : found + list_.size() - 2;
    }
    /// Returns the size of the peer with which `text` begins, from the line feed before it to the comma after it.
    /// Returns `none` for the last one, which has no comma.
    [[nodiscard]] std::size_t size_of_peer(std::string_view text) const noexcept {
        if (!text.starts_with(line_) || !text.substr(line_.size()).starts_with('"')) return none;
        std::size_t const body = text.find('\n', 1);
        if (body == none || text[body - 1] != '{') return none;
        for (std::size_t end = text.find('}', body); end != none; end = text.find('}', end + 1)) {
            if (text.substr(0, end).ends_with(line_)) return text.substr(end).starts_with("},") ? end + 2 : none;
        }
        return none;
    }
    /// Returns true as well if the peer has no DNS name, or one with escapes.
    [[nodiscard]] bool may_want(std::string_view peer, name_pattern const& wanted) const noexcept {
        // Of the letters of "DNSName", the fields before it have S least often.
        std::size_t const before_letter = name_.size() - std::string_view{"SName\": \""}.size();
        for (std::size_t at = peer.find('S', before_letter); at != none; at = peer.find('S', at + 1)) {
            if (!peer.substr(at - before_letter).starts_with(name_)) continue;
            std::string_view name = peer.substr(at - before_letter + name_.size());
            name = name.substr(0, name.find('"'));
            if (name.ends_with('.')) name.remove_suffix(1);
            return name.empty() || wanted.matches_host(name) || name.find('\\') != none;
        }
        return true;
    }

    std::string list_; ///< the line with which the list of peers begins
    std::string line_; ///< what stands before the first and the last character of a peer
    std::string name_; ///< what stands before the DNS name of a peer
};

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
