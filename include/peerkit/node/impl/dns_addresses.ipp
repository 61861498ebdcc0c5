// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/detail/dns_addresses.hpp.
#ifndef PEERKIT_NODE_IMPL_DNS_ADDRESSES_IPP
#define PEERKIT_NODE_IMPL_DNS_ADDRESSES_IPP

#include <peerkit/node/detail/dns_addresses.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

PEERKIT_DECL ip_address dns_addresses::select(dns_member const& member, ip_family family,
                                              ip_address const& client) const noexcept {
    auto const is_eligible = [&](ip_address const& address) {
        // DNS cannot name the interface that a link-local IPv6 address needs.
        if (address.family() != family || (family == ip_family::v6 && address.is_link_local())) return false;
        return !address.is_loopback() || !client || client.is_loopback();
    };
    if (is_eligible(member.address) && share_subnet(member.address, client)) return member.address;
    for (typed_address const& announced : member.about.addresses) {
        if (is_eligible(announced.address) && share_subnet(announced.address, client)) return announced.address;
    }
    if (is_eligible(member.address)) return member.address;
    for (typed_address const& announced : member.about.addresses) {
        // A remote member's loopback address would lead the client back to itself.
        bool const is_usable =
            announced.address.is_loopback() ? member.address.is_loopback() : is_reachable(announced, client);
        if (is_eligible(announced.address) && is_usable) return announced.address;
    }
    return {};
}

PEERKIT_DECL bool dns_addresses::share_subnet(ip_address const& first, ip_address const& second) const noexcept {
    return subnets_ && std::any_of(subnets_->begin(), subnets_->end(), [&](ip_prefix const& subnet) {
               return subnet.contains(first) && subnet.contains(second);
           });
}

PEERKIT_DECL bool dns_addresses::is_reachable(typed_address const& announced, ip_address const& client) const noexcept {
    ip_address const& address = announced.address;
    if (!subnets_ || share_subnet(address, address)) return true;
    // Private ranges such as Docker's repeat across machines, so one outside our subnets is probably unreachable.
    if (announced.kind == address_kind::local || kind_of(address) == address_kind::local) return false;
    auto const has_same_scope = [&](ip_address const& own) {
        return own.family() == address.family() && kind_of(own) == kind_of(address);
    };
    // Private IPv4 networks reach the internet through NAT; private IPv6 networks rarely do.
    bool const is_reachable_by_nat = classify(address) == address_class::global_v4;
    return has_same_scope(client) || std::any_of(subnets_->begin(), subnets_->end(), [&](ip_prefix const& subnet) {
               return has_same_scope(subnet.address) ||
                      (is_reachable_by_nat && subnet.address.family() == ip_family::v4);
           });
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
