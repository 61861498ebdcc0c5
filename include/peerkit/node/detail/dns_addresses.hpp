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
namespace node::detail {

/// Split-horizon address selection, based on this machine's subnets. Until those are set, every announced address is
/// assumed to be reachable.
class dns_addresses {
public:
    /// @param own this machine's subnets, excluding loopback and container bridges
    void set_subnets(std::vector<ip_prefix> own) { subnets_ = std::move(own); }

    /// Prefers an address in the client's subnet, then the address at which this node reaches the member, then one in
    /// a network that this machine or the client belongs to. Returns an empty address if none qualifies.
    [[nodiscard]] PEERKIT_DECL ip_address select(dns_member const& member, ip_family family,
                                                 ip_address const& client) const noexcept;

private:
    [[nodiscard]] PEERKIT_DECL bool share_subnet(ip_address const& first, ip_address const& second) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_reachable(typed_address const& announced,
                                                 ip_address const& client) const noexcept;

    std::optional<std::vector<ip_prefix>> subnets_;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/dns_addresses.ipp>
#endif

#endif
