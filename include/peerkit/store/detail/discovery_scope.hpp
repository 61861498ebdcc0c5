// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Ties saved peers to the discovery settings under which they were saved.
#ifndef PEERKIT_STORE_DETAIL_DISCOVERY_SCOPE_HPP
#define PEERKIT_STORE_DETAIL_DISCOVERY_SCOPE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/store/detail/checksum.hpp>
#include <peerkit/store/stored_state.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace store::detail {

/// The places where a node looks for peers, as a set of hashes: a command line may contain a secret.
class discovery_scope {
public:
    /// The key in `stored_state::settings`. Earlier releases ignore it, and do not write it.
    static constexpr char const* setting = "discovery";

    /// @param sources as `discovery::append_sources_of` lists them
    explicit discovery_scope(std::vector<std::string> const& sources = {}) {
        for (std::string const& source : sources) hashes_.insert(hash_of(source));
    }
    [[nodiscard]] static discovery_scope parse(std::string_view text) {
        discovery_scope scope;
        for (std::size_t at = 0; at < text.size(); at += digits) scope.hashes_.emplace(text.substr(at, digits));
        return scope;
    }
    /// A scope that is too large for a setting is represented by its lowest hashes.
    [[nodiscard]] std::string to_string() const {
        std::string text;
        for (std::string const& hash : hashes_) text += hash;
        return text.substr(0, max_setting_value);
    }

    /// Whether these settings still mean the cluster of `state`: sources were only added or only removed, or a seed is
    /// one of the saved peers. Merely sharing a source is not enough, because seed lists often name the node itself.
    [[nodiscard]] bool continues(stored_state const& state) const {
        auto const saved = state.settings.find(setting);
        if (saved == state.settings.end() || saved->second == to_string()) return true;
        auto const earlier = parse(saved->second).hashes_;
        bool const is_nested = std::ranges::includes(hashes_, earlier) || std::ranges::includes(earlier, hashes_);
        return (is_nested && !earlier.empty() && !hashes_.empty()) ||
               std::ranges::any_of(state.peers, [this](stored_peer const& peer) { return has_seed(peer); });
    }

private:
    static constexpr std::size_t digits = 8;

    [[nodiscard]] static std::string hash_of(std::string_view source) { return checksum_text(source).substr(digits); }
    [[nodiscard]] bool has_seed(stored_peer const& peer) const {
        auto const is_seed = [this](ip_endpoint const& where) {
            return hashes_.contains(hash_of("seed " + where.to_string()));
        };
        auto const record = wire::record_view::trusted(peer.record);
        for (std::size_t i = 0; i < record.address_count(); ++i) {
            if (is_seed(record.gossip_endpoint(i))) return true;
        }
        return peer.last_endpoint && is_seed(peer.last_endpoint);
    }

    std::set<std::string> hashes_;
};

} // namespace store::detail
PEERKIT_END_NAMESPACE

#endif
