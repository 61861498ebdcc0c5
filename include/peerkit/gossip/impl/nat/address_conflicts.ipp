// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/nat/address_conflicts.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_ADDRESS_CONFLICTS_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_ADDRESS_CONFLICTS_IPP

#include <peerkit/gossip/detail/nat/address_conflicts.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL bool address_conflicts::on_hello(ip_endpoint const& where, node const& caller, node const& there,
                                              time_point now) {
    if (find(where) == nullptr) {
        if (places_.size() == most) places_.erase(places_.begin());
        places_.push_back({where, {there}, 0, now});
    }
    return on_packet(where, caller, now);
}

PEERKIT_DECL bool address_conflicts::on_packet(ip_endpoint const& where, node const& by, time_point now) noexcept {
    place* const at = find(where);
    if (at == nullptr) return false;
    auto const known = std::find_if(at->nodes.begin(), at->nodes.end(), [&](node const& n) { return n.id == by.id; });
    bool const returns = known != at->nodes.end();
    if (returns && by.frame != node{}.frame && by.frame <= known->frame) return false;
    auto const frame = returns ? std::max(by.frame, known->frame) : by.frame;
    bool const same = known == at->nodes.begin();
    std::rotate(at->nodes.begin(), returns ? known : at->nodes.end() - 1, returns ? known + 1 : at->nodes.end());
    at->nodes.front() = {by.id, by.name, frame};
    if (same) return false;
    if (returns && now - at->changed < pace) return false;
    at->changed = now;
    at->returns += returns ? 1 : 0;
    return at->returns >= needed;
}

PEERKIT_DECL void address_conflicts::expire(time_point now) noexcept {
    places_.erase_if([&](place const& p) { return now - p.changed >= memory; });
}

PEERKIT_DECL std::array<address_conflicts::node, 2> address_conflicts::nodes_at(
    ip_endpoint const& where) const noexcept {
    place const* const at = find(where);
    return at == nullptr ? std::array<node, 2>{} : std::array<node, 2>{at->nodes[0], at->nodes[1]};
}

PEERKIT_DECL address_conflicts::place* address_conflicts::find(ip_endpoint const& where) const noexcept {
    return places_.find_if([&](place const& p) { return p.where == where; });
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
