// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/candidate_gate.hpp.
#ifndef PEERKIT_NODE_DETAIL_CANDIDATE_GATE_IPP
#define PEERKIT_NODE_DETAIL_CANDIDATE_GATE_IPP

#include <peerkit/node/candidate_gate.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL candidate_gate::candidate_gate(discovery::own_identity own, dial_rule rule)
    : own_{std::move(own)}, rule_{std::move(rule)} {}

PEERKIT_DECL void candidate_gate::advertised(node_id const& id, description const& self) {
    if (!own_.id) own_.id = id;
    if (own_.port == 0) own_.port = self.gossip_port;
    places_.clear();
    loopback_ = !self.addresses.empty();
    link_local_ = false;
    for (typed_address const& a : self.addresses) {
        if (!places_.push_back({a.address, a.port != 0 ? a.port : self.gossip_port})) break;
        loopback_ = loopback_ && a.address.is_loopback();
        link_local_ = link_local_ || a.address.is_link_local();
    }
}

PEERKIT_DECL void candidate_gate::moved(std::vector<ip_address> own) { own_.addresses = std::move(own); }

PEERKIT_DECL bool candidate_gate::is_own(ip_endpoint const& there) const noexcept {
    return (!places_.empty() && places_.front() == there) || (there.address.is_loopback() && is_local(there));
}

PEERKIT_DECL bool candidate_gate::is_local(ip_endpoint const& there) const noexcept {
    return places_.contains(there) || own_.is_me(there);
}

PEERKIT_DECL std::optional<drop_reason> candidate_gate::why_not(discovery::candidate const& c,
                                                                ip_endpoint const& there) const {
    if (auto const why = why_unusable(c, there)) return why;
    if (rule_ && !rule_(there, c.source)) return drop_reason::ruled_out;
    return std::nullopt;
}

PEERKIT_DECL std::optional<drop_reason> candidate_gate::why_unusable(discovery::candidate const& c,
                                                                     ip_endpoint const& there) const noexcept {
    if (own_.is_me(c.id)) return drop_reason::own_id;
    if (!there || !discovery::is_unicast(there.address)) return drop_reason::unusable;
    if (c.id ? is_local(there) : is_own(there)) return drop_reason::own_address;
    if (trust_of(c.source) != trust::user && !may_be_remote(there.address, c.source)) return drop_reason::not_remote;
    return std::nullopt;
}

PEERKIT_DECL bool candidate_gate::may_be_remote(ip_address const& address, discovery::provenance from) const noexcept {
    if (address.is_loopback()) return loopback_;
    return !address.is_link_local() || link_local_ || from == discovery::provenance::mdns;
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
