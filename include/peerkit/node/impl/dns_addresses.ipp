// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/dns_addresses.hpp.
#ifndef PEERKIT_NODE_IMPL_DNS_ADDRESSES_IPP
#define PEERKIT_NODE_IMPL_DNS_ADDRESSES_IPP

#include <peerkit/node/detail/dns_addresses.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL ip_address dns_addresses::of(dns_member const& member, ip_family family,
                                          ip_address const& client) const noexcept {
    auto const can_be_given = [&](ip_address const& address) {
        // DNS cannot name the interface that a link-local IPv6 address needs.
        if (address.family() != family || (family == ip_family::v6 && address.is_link_local())) return false;
        return !address.is_loopback() || !client || client.is_loopback();
    };
    if (can_be_given(member.address) && share_subnet(member.address, client)) return member.address;
    for (typed_address const& one : member.about.addresses) {
        if (can_be_given(one.address) && share_subnet(one.address, client)) return one.address;
    }
    if (can_be_given(member.address)) return member.address;
    for (typed_address const& one : member.about.addresses) {
        // The loopback address of a member on another machine leads the client to itself.
        bool const is_good = one.address.is_loopback() ? member.address.is_loopback() : is_reachable(one, client);
        if (can_be_given(one.address) && is_good) return one.address;
    }
    return {};
}

PEERKIT_DECL bool dns_addresses::share_subnet(ip_address const& one, ip_address const& other) const noexcept {
    return subnets_ && std::any_of(subnets_->begin(), subnets_->end(), [&](ip_prefix const& subnet) {
               return subnet.contains(one) && subnet.contains(other);
           });
}

PEERKIT_DECL bool dns_addresses::is_reachable(typed_address const& announced, ip_address const& client) const noexcept {
    ip_address const& address = announced.address;
    if (!subnets_ || share_subnet(address, address)) return true;
    // Many machines have the same private networks, such as that of Docker.
    if (announced.kind == address_kind::local || kind_of(address) == address_kind::local) return false;
    auto const is_alike = [&](ip_address const& own) {
        return own.family() == address.family() && kind_of(own) == kind_of(address);
    };
    // Private IPv4 networks reach the internet through address translation; private IPv6 networks rarely do.
    bool const is_translated = classify(address) == address_class::global_v4;
    return is_alike(client) || std::any_of(subnets_->begin(), subnets_->end(), [&](ip_prefix const& subnet) {
               return is_alike(subnet.address) || (is_translated && subnet.address.family() == ip_family::v4);
           });
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
