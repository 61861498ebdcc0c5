// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the address of a member that a DNS client can reach.
#ifndef PEERKIT_NODE_DETAIL_DNS_ADDRESSES_HPP
#define PEERKIT_NODE_DETAIL_DNS_ADDRESSES_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/dns_member.hpp>

#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Knows the networks of the machine that answers. Until it does, it takes every announced address as reachable.
class dns_addresses {
public:
    /// @param own the subnets of this machine, without loopback and the bridges of containers
    void set_subnets(std::vector<ip_prefix> own) { subnets_ = std::move(own); }

    /// Returns the first of these that exists: an announced address in the client's subnet, the address at which this
    /// node reaches the member, and an announced address in a network that this machine or the client is part of.
    [[nodiscard]] PEERKIT_DECL ip_address of(dns_member const& member, ip_family family,
                                             ip_address const& client) const noexcept;

private:
    [[nodiscard]] PEERKIT_DECL bool share_subnet(ip_address const& one, ip_address const& other) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_reachable(typed_address const& announced,
                                                 ip_address const& client) const noexcept;

    std::optional<std::vector<ip_prefix>> subnets_;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/dns_addresses.ipp>
#endif

#endif
