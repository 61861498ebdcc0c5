// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Resolves the name in a DNS query to the members that it selects.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_NAMES_HPP
#define PEERKIT_SERVICES_DETAIL_DNS_NAMES_HPP

#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/member_index.hpp>
#include <peerkit/services/detail/dns_filter.hpp>

#include <cstddef>
#include <span>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// The labels of a name, from left to right.
using dns_labels = std::span<std::string_view const>;

/// The result of resolving a name.
struct dns_selection {
    bool exists = true; ///< false means NXDOMAIN; true for an empty non-terminal
    dns_filter filter{};
    /// How many labels at the end of the name form its subdomain: 1 for `service`, 2 for `service.ZONE`; 0 for none.
    std::size_t subdomain = 0;
};

/// Parses the Consul-style names that `dns_zone` documents, from right to left.
class dns_names {
public:
    /// Both arguments must outlive this object.
    dns_names(membership::member_index const& members, std::string_view zone_label) noexcept
        : members_{members}, zone_label_{zone_label} {}

    /// A name exists if a member in any state has it, even with a critical service.
    /// @param name without the domain
    [[nodiscard]] PEERKIT_DECL dns_selection select(dns_labels name) const;

    /// Parses a complete `in-addr.arpa` or `ip6.arpa` name. Returns an empty address for any other name.
    [[nodiscard]] PEERKIT_DECL static ip_address parse_reverse(dns_labels name);

private:
    /// Removes the trailing `ZONE` or `ZONE.dc` from a name, if present, and returns the zone.
    [[nodiscard]] PEERKIT_DECL std::string_view take_zone(dns_labels& name) const;
    [[nodiscard]] PEERKIT_DECL bool has_zone(std::string_view zone) const;
    [[nodiscard]] PEERKIT_DECL dns_selection select_nodes(dns_labels name) const;
    /// @param name a service, optionally preceded by a role or a label
    [[nodiscard]] PEERKIT_DECL dns_selection select_services(dns_labels name) const;
    /// @param name ends with `_PROTOCOL` or `_ROLE`, as in RFC 2782
    [[nodiscard]] PEERKIT_DECL dns_selection select_rfc2782(dns_labels name) const;

    membership::member_index const& members_;
    std::string_view zone_label_;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/services/detail/dns_names.ipp>
#endif

#endif
