// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the address of a member that a DNS client can reach.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_ADDRESSES_HPP
#define PEERKIT_SERVICES_DETAIL_DNS_ADDRESSES_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/snapshot_row.hpp>

#include <algorithm>
#include <optional>
#include <string>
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
    [[nodiscard]] ip_address select(membership::snapshot_row const& member, ip_family family,
                                    ip_address const& client) const noexcept {
        auto const is_eligible = [&](ip_address const& address) { return can_return(address, family, client); };
        ip_address const reached = member.endpoint().address;
        if (share_subnet(client, client)) {
            if (is_eligible(reached) && share_subnet(reached, client)) return reached;
            for (typed_address const& announced : member.record().addresses()) {
                if (is_eligible(announced.address) && share_subnet(announced.address, client)) return announced.address;
            }
        }
        if (is_eligible(reached)) return reached;
        for (typed_address const& announced : member.record().addresses()) {
            // A remote member's loopback address would lead the client back to itself.
            bool const is_usable =
                announced.address.is_loopback() ? reached.is_loopback() : is_reachable(announced, client);
            if (is_eligible(announced.address) && is_usable) return announced.address;
        }
        return {};
    }

    /// Returns whether an address may appear in a response to this client at all.
    [[nodiscard]] static bool can_return(ip_address const& address, ip_family family,
                                         ip_address const& client) noexcept {
        // DNS cannot name the interface that a link-local IPv6 address needs.
        if (address.family() != family || (family == ip_family::v6 && address.is_link_local())) return false;
        return !address.is_loopback() || !client || client.is_loopback();
    }

    /// Appends all that `select` needs to know about a client: clients with the same text get the same addresses.
    void describe_client(ip_address const& client, std::string& out) const {
        out +=
            {static_cast<char>(client.family()), static_cast<char>(kind_of(client)), client.is_loopback() ? '1' : '0'};
        if (!subnets_) return;
        for (ip_prefix const& subnet : *subnets_) out += subnet.contains(client) ? '1' : '0';
    }

private:
    [[nodiscard]] bool share_subnet(ip_address const& first, ip_address const& second) const noexcept {
        return subnets_ && std::any_of(subnets_->begin(), subnets_->end(), [&](ip_prefix const& subnet) {
                   return subnet.contains(first) && subnet.contains(second);
               });
    }
    [[nodiscard]] bool is_reachable(typed_address const& announced, ip_address const& client) const noexcept {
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

    std::optional<std::vector<ip_prefix>> subnets_;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
