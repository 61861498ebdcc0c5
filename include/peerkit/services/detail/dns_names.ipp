// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of services/detail/dns_names.hpp.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_NAMES_IPP
#define PEERKIT_SERVICES_DETAIL_DNS_NAMES_IPP

#include <peerkit/services/detail/dns_names.hpp>
#include <peerkit/wire/detail/dns_name.hpp>

#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

namespace dns_syntax {

[[nodiscard]] inline std::string joined(dns_labels parts) {
    std::string text;
    for (std::string_view const part : parts) text.append(text.empty() ? "" : ".").append(part);
    return text;
}

[[nodiscard]] inline dns_labels without_last(dns_labels parts) noexcept { return parts.first(parts.size() - 1); }

/// Parents must exist: a resolver may query "org" before "db1.example.org", and stops at NXDOMAIN (RFC 8020).
[[nodiscard]] inline bool is_below(std::string_view name, std::string_view parent) noexcept {
    if (name.size() <= parent.size()) return false;
    std::size_t const dot = name.size() - parent.size() - 1;
    return name[dot] == '.' && wire::same_label(name.substr(dot + 1), parent);
}

[[nodiscard]] inline bool is_protocol(std::string_view label) noexcept {
    return wire::same_label(label, "_tcp") || wire::same_label(label, "_udp");
}

[[nodiscard]] inline bool is_subdomain(std::string_view label) noexcept {
    return wire::same_label(label, "node") || wire::same_label(label, "service");
}

[[nodiscard]] inline bool has_label(dns_member const& member, std::string_view key, std::string_view value) noexcept {
    return std::any_of(member.about.labels.begin(), member.about.labels.end(), [&](label const& pair) {
        return wire::same_label(pair.key, key) && wire::same_label(pair.value, value);
    });
}

[[nodiscard]] inline bool has_role(dns_member const& member, std::string_view wanted) noexcept {
    return std::any_of(member.about.roles.begin(), member.about.roles.end(),
                       [&](std::string const& role) { return wire::same_label(role, wanted); });
}

/// @param conditions none, a role, or the value and the key of a label; roles and values may have dots
[[nodiscard]] inline bool matches(dns_member const& member, dns_labels conditions) {
    if (conditions.empty() || has_role(member, joined(conditions))) return true;
    return conditions.size() > 1 && has_label(member, conditions.back(), joined(without_last(conditions)));
}

} // namespace dns_syntax

PEERKIT_DECL dns_selection dns_names::select(dns_labels name) const {
    std::size_t const all_labels = name.size();
    std::string_view const zone = take_zone(name);
    // `dc` is the parent of `ZONE.dc`.
    if (!zone.empty() && !has_zone(zone)) return {.exists = all_labels == 1 && wire::same_label(zone, "dc")};
    if (name.empty()) return {};

    dns_selection found{.exists = false};
    if (dns_syntax::is_subdomain(name.back())) {
        dns_labels const front = dns_syntax::without_last(name);
        bool const is_node_query = wire::same_label(name.back(), "node");
        found = is_node_query ? select_nodes(front) : select_services(front);
        if (!is_node_query && !front.empty() && (!found.exists || dns_syntax::is_protocol(front.back())))
            found = select_rfc2782(front);
        found.subdomain = all_labels - front.size();
    } else {
        found = select_rfc2782(name);
    }
    std::erase_if(found.instances, [&](dns_instance const& instance) {
        return !zone.empty() && !dns_syntax::has_label(*instance.member, zone_label_, zone);
    });
    return found;
}

PEERKIT_DECL ip_address dns_names::parse_reverse(dns_labels name) {
    constexpr std::size_t v4_labels = 4 + 2, v6_labels = 32 + 2;
    bool const is_v4 = name.size() == v4_labels;
    if (!is_v4 && name.size() != v6_labels) return {};
    if (!wire::same_label(dns_syntax::joined(name.last(2)), is_v4 ? "in-addr.arpa" : "ip6.arpa")) return {};
    std::string text;
    for (std::size_t i = name.size() - 2; i-- != 0;) {
        if (!is_v4 && name[i].size() != 1) return {};
        text.append(name[i]).append(i == 0 ? "" : is_v4 ? "." : i % 4 == 0 ? ":" : "");
    }
    return ip_address::parse(text).value_or(ip_address{});
}

PEERKIT_DECL std::string_view dns_names::take_zone(dns_labels& name) const {
    if (name.size() >= 2 && wire::same_label(name.back(), "dc") && has_zone(name[name.size() - 2]))
        name = dns_syntax::without_last(name);
    if (name.empty()) return {};
    std::string_view const last = name.back();
    if (dns_syntax::is_subdomain(last) || dns_syntax::is_protocol(last)) return {};
    if (last.starts_with('_') && !has_zone(last)) return {};
    name = dns_syntax::without_last(name);
    return last;
}

PEERKIT_DECL bool dns_names::has_zone(std::string_view zone) const {
    return std::any_of(members_.begin(), members_.end(),
                       [&](dns_member const& member) { return dns_syntax::has_label(member, zone_label_, zone); });
}

PEERKIT_DECL dns_selection dns_names::select_nodes(dns_labels name) const {
    if (name.empty()) return {};
    std::string const wanted = dns_syntax::joined(name);
    constexpr std::size_t id_digits = 16;
    dns_selection found{.exists = false};
    for (dns_member const& member : members_) {
        bool const named = wire::same_label(member.about.name, wanted) ||
                           (wanted.size() == id_digits && wire::same_label(to_string(member.id.short_id()), wanted));
        if (named || dns_syntax::is_below(member.about.name, wanted)) found.exists = true;
        if (named) found.instances.push_back({&member, member.about.gossip_port});
    }
    return found;
}

PEERKIT_DECL dns_selection dns_names::select_services(dns_labels name) const {
    if (name.empty()) return {};
    // Service names may contain dots, so try the longest suffix first.
    bool is_parent = false;
    for (std::size_t conditions = 0; conditions < name.size(); ++conditions) {
        std::string const wanted = dns_syntax::joined(name.subspan(conditions));
        dns_selection found{.exists = false};
        for (dns_member const& member : members_) {
            for (service const& offered : member.about.services) {
                is_parent = is_parent || (conditions == 0 && dns_syntax::is_below(offered.name, wanted));
                if (!wire::same_label(offered.name, wanted)) continue;
                found.exists = true;
                if (offered.health != service_health::critical && dns_syntax::matches(member, name.first(conditions)))
                    found.instances.push_back({&member, offered.port});
            }
        }
        if (found.exists) return found;
    }
    return {.exists = is_parent};
}

PEERKIT_DECL dns_selection dns_names::select_rfc2782(dns_labels name) const {
    std::string_view const last = name.back();
    if (!last.starts_with('_')) return {.exists = false};
    std::vector<std::string_view> front{name.begin(), name.end() - 1};
    if (!front.empty() && front.back().starts_with('_')) front.back().remove_prefix(1);
    dns_selection found = select_services(front);
    if (dns_syntax::is_protocol(last)) return found;

    auto const has_role = [last](dns_member const& member) { return dns_syntax::has_role(member, last.substr(1)); };
    if (std::none_of(members_.begin(), members_.end(), has_role)) return {.exists = false};
    std::erase_if(found.instances, [&](dns_instance const& instance) { return !has_role(*instance.member); });
    return found;
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
