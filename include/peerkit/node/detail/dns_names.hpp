// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the members that a name in a DNS question stands for.
#ifndef PEERKIT_NODE_DETAIL_DNS_NAMES_HPP
#define PEERKIT_NODE_DETAIL_DNS_NAMES_HPP

#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/dns_member.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// The labels of a name, from left to right.
using dns_labels = std::span<std::string_view const>;

/// A member, with the port that a name stands for.
struct dns_instance {
    dns_member const* member = nullptr;
    std::uint16_t port = 0;
};

/// What a name stands for.
struct dns_selection {
    bool exists = true; ///< also if only names below it have instances
    std::vector<dns_instance> instances{};
    /// How many labels at the end of the name form its subdomain: 1 for `service`, 2 for `service.ZONE`; 0 for none.
    std::size_t subdomain = 0;
};

/// Reads the forms of names that `dns_zone` lists.
class dns_names {
public:
    /// Refers to both arguments.
    dns_names(std::span<dns_member const> members, std::string_view zone_label) noexcept
        : members_{members}, zone_label_{zone_label} {}

    /// Returns members in any state, but no critical services.
    /// @param name without the domain
    [[nodiscard]] PEERKIT_DECL dns_selection select(dns_labels name) const;

    /// Returns the address of a whole name below `in-addr.arpa` or `ip6.arpa`; none for any other name.
    [[nodiscard]] PEERKIT_DECL static ip_address reversed(dns_labels name);

private:
    /// Takes the zone from the end of a name, if it has one.
    [[nodiscard]] PEERKIT_DECL std::string_view take_zone(dns_labels& name) const;
    [[nodiscard]] PEERKIT_DECL bool has_zone(std::string_view zone) const;
    [[nodiscard]] PEERKIT_DECL dns_selection nodes(dns_labels name) const;
    /// @param name a service, with a role or a label in front
    [[nodiscard]] PEERKIT_DECL dns_selection services(dns_labels name) const;
    /// @param name ends with `_PROTOCOL` or `_ROLE`, as in RFC 2782
    [[nodiscard]] PEERKIT_DECL dns_selection services_by_underscores(dns_labels name) const;

    std::span<dns_member const> members_;
    std::string_view zone_label_;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/impl/dns_names.ipp>
#endif

#endif
