// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of services/detail/dns_names.hpp.
#ifndef PEERKIT_SERVICES_DETAIL_DNS_NAMES_IPP
#define PEERKIT_SERVICES_DETAIL_DNS_NAMES_IPP

#include <peerkit/services/detail/dns_names.hpp>
#include <peerkit/wire/detail/dns_name.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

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

[[nodiscard]] inline std::optional<short_id> parse_short_id(std::string_view text) noexcept {
    std::uint64_t value = 0;
    char const* const end = text.data() + text.size();
    if (text.size() != 2 * sizeof value || std::from_chars(text.data(), end, value, 16).ptr != end) return std::nullopt;
    return short_id{value};
}

/// Returns whether `has(record_view)` holds for a member with this term. Barring a hash collision, the first decides.
template <typename F>
[[nodiscard]] bool any_member(membership::member_index const& members, membership::term wanted, F const& has) {
    auto const listed = members.find(wanted);
    for (std::size_t i = 0; i < listed.size(); ++i) {
        if (has(members[listed[i]].record())) return true;
    }
    return false;
}

/// The same, for `compare(name, text)` with the name of any of the member's services.
template <typename F>
[[nodiscard]] bool any_service(membership::member_index const& members, membership::term wanted, F const& compare,
                               std::string_view text) {
    return any_member(members, wanted, [&](wire::record_view record) {
        auto const services = record.services();
        return std::any_of(services.begin(), services.end(),
                           [&](wire::service_view const& offered) { return compare(offered.name, text); });
    });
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
    found.filter.zone = {zone_label_, zone};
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
    return dns_syntax::any_member(members_, membership::term::label(zone_label_, zone),
                                  [&](wire::record_view record) { return has_label(record, zone_label_, zone); });
}

PEERKIT_DECL dns_selection dns_names::select_nodes(dns_labels name) const {
    using membership::term;
    if (name.empty()) return {};
    std::string wanted = dns_syntax::joined(name);
    auto const id = dns_syntax::parse_short_id(wanted);
    auto const is_named = [&](wire::record_view record) { return wire::same_label(record.name(), wanted); };
    if ((id && members_.find(*id) != membership::no_slot) ||
        dns_syntax::any_member(members_, term::name(wanted), is_named))
        return {.filter = {.subject = dns_subject::node, .name = std::move(wanted), .id = id}};
    auto const is_child = [&](wire::record_view record) { return dns_syntax::is_below(record.name(), wanted); };
    return {.exists = dns_syntax::any_member(members_, term::name_parent(wanted), is_child)};
}

PEERKIT_DECL dns_selection dns_names::select_services(dns_labels name) const {
    using membership::term;
    if (name.empty()) return {};
    // Service names may contain dots, so try the longest suffix first.
    for (std::size_t tag_labels = 0; tag_labels < name.size(); ++tag_labels) {
        std::string wanted = dns_syntax::joined(name.subspan(tag_labels));
        if (!dns_syntax::any_service(members_, term::service(wanted), wire::same_label, wanted)) continue;
        return {.filter = {.subject = dns_subject::service,
                           .name = std::move(wanted),
                           .tag = dns_syntax::joined(name.first(tag_labels)),
                           .tag_key = tag_labels > 1 ? name[tag_labels - 1] : std::string_view{}}};
    }
    std::string const parent = dns_syntax::joined(name);
    return {.exists = dns_syntax::any_service(members_, term::service_parent(parent), dns_syntax::is_below, parent)};
}

PEERKIT_DECL dns_selection dns_names::select_rfc2782(dns_labels name) const {
    std::string_view const last = name.back();
    if (!last.starts_with('_')) return {.exists = false};
    std::vector<std::string_view> front{name.begin(), name.end() - 1};
    if (!front.empty() && front.back().starts_with('_')) front.back().remove_prefix(1);
    dns_selection found = select_services(front);
    if (dns_syntax::is_protocol(last)) return found;

    std::string_view const role = last.substr(1);
    auto const is_in_role = [role](wire::record_view record) { return has_role(record, role); };
    if (!dns_syntax::any_member(members_, membership::term::role(role), is_in_role)) return {.exists = false};
    found.filter.role = role;
    return found;
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
