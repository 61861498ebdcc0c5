// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detail/nat/address_conflicts.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_ADDRESS_CONFLICTS_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_ADDRESS_CONFLICTS_IPP

#include <peerkit/gossip/detail/nat/address_conflicts.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL bool address_conflicts::on_hello(ip_endpoint const& where, node const& sender, node const& occupant,
                                              time_point now) {
    if (find(where) == nullptr) {
        if (watched_.size() == max_watched) watched_.erase(watched_.begin());
        watched_.push_back({where, {occupant}, 0, now});
    }
    return on_packet(where, sender, now);
}

PEERKIT_DECL bool address_conflicts::on_packet(ip_endpoint const& where, node const& sender, time_point now) noexcept {
    watched_address* const entry = find(where);
    if (entry == nullptr) return false;
    auto const known =
        std::find_if(entry->nodes.begin(), entry->nodes.end(), [&](node const& n) { return n.id == sender.id; });
    bool const is_known = known != entry->nodes.end();
    if (is_known && sender.frame != node{}.frame && sender.frame <= known->frame) return false; // a replay
    auto const frame = is_known ? std::max(sender.frame, known->frame) : sender.frame;
    bool const is_same_sender = known == entry->nodes.begin();
    std::rotate(entry->nodes.begin(), is_known ? known : entry->nodes.end() - 1,
                is_known ? known + 1 : entry->nodes.end());
    entry->nodes.front() = {sender.id, sender.name, frame};
    if (is_same_sender) return false;
    if (is_known && now - entry->changed < min_interval) return false;
    entry->changed = now;
    entry->alternations += is_known ? 1 : 0;
    return entry->alternations >= min_alternations;
}

PEERKIT_DECL void address_conflicts::expire(time_point now) noexcept {
    watched_.erase_if([&](watched_address const& entry) { return now - entry.changed >= watch_time; });
}

PEERKIT_DECL std::array<address_conflicts::node, 2> address_conflicts::nodes_at(
    ip_endpoint const& where) const noexcept {
    watched_address const* const entry = find(where);
    return entry == nullptr ? std::array<node, 2>{} : std::array<node, 2>{entry->nodes[0], entry->nodes[1]};
}

PEERKIT_DECL address_conflicts::watched_address* address_conflicts::find(ip_endpoint const& where) const noexcept {
    return watched_.find_if([&](watched_address const& entry) { return entry.where == where; });
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
