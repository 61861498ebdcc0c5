// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/access_lists.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_ACCESS_LISTS_IPP
#define PEERKIT_GOSSIP_DETAIL_ACCESS_LISTS_IPP

#include <peerkit/gossip/access_lists.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

namespace detail {

inline std::vector<node_id> sorted_unique(std::vector<node_id> ids) {
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    return ids;
}

/// A short id is a prefix of its id, so sorted ids are also sorted by short id.
inline bool contains_short_id(std::vector<node_id> const& ids, short_id key) noexcept {
    auto const at =
        std::partition_point(ids.begin(), ids.end(), [&](node_id const& id) { return id.short_id() < key; });
    return at != ids.end() && at->short_id() == key;
}

} // namespace detail

PEERKIT_DECL void access_lists::allow_only(std::vector<node_id> ids) {
    allowed_ = detail::sorted_unique(std::move(ids));
}

PEERKIT_DECL std::span<node_id const> access_lists::allowed() const noexcept {
    return allowed_ ? std::span<node_id const>{*allowed_} : std::span<node_id const>{};
}

PEERKIT_DECL void access_lists::set_banned(std::vector<node_id> ids) {
    banned_ = detail::sorted_unique(std::move(ids));
}

PEERKIT_DECL bool access_lists::ban(node_id const& id) {
    auto const at = std::lower_bound(banned_.begin(), banned_.end(), id);
    if (at != banned_.end() && *at == id) return false;
    banned_.insert(at, id);
    return true;
}

PEERKIT_DECL bool access_lists::unban(node_id const& id) noexcept {
    auto const at = std::lower_bound(banned_.begin(), banned_.end(), id);
    if (at == banned_.end() || *at != id) return false;
    banned_.erase(at);
    return true;
}

PEERKIT_DECL bool access_lists::admits(node_id const& id) const noexcept {
    return (!allowed_ || std::binary_search(allowed_->begin(), allowed_->end(), id)) &&
           !std::binary_search(banned_.begin(), banned_.end(), id);
}

PEERKIT_DECL bool access_lists::refuses(short_id key) const noexcept {
    return (allowed_ && !detail::contains_short_id(*allowed_, key)) || detail::contains_short_id(banned_, key);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
