// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/interfaces.hpp.
#ifndef PEERKIT_IO_DETAIL_INTERFACES_IPP
#define PEERKIT_IO_DETAIL_INTERFACES_IPP

#include <peerkit/io/interfaces.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<std::vector<interface_address>> list_interfaces() {
    // Documentation prefixes (RFC 5737, RFC 3849): routed like the rest of the world, and nothing is sent.
    ip_address const out_v4 = sys::outgoing_address(ip_address::v4(192, 0, 2, 1));
    ip_address const out_v6 = sys::outgoing_address(ip_address::parse("2001:db8::1").value_or(ip_address{}));
    std::vector<interface_address> found;
    int const failed = sys::for_each_address([&](sys::listed_address const& one) {
        bool const outgoing = one.address == out_v4 || one.address == out_v6;
        found.push_back({one.address, one.name, outgoing, one.prefix_length, one.running, one.point_to_point,
                         one.deprecated, one.temporary, sys::zone_of(one)});
    });
    if (failed != 0) return fail(net_error::interfaces_unknown, static_cast<std::uint64_t>(failed), "interfaces");
    sys::for_each_v6_address([&found](ip_address const& address, sys::address_flags const& flags) {
        for (interface_address& one : found) {
            if (one.address != address) continue;
            one.deprecated = flags.deprecated;
            one.temporary = flags.temporary;
        }
    });
    return found;
}

PEERKIT_DECL std::vector<typed_address> choose_addresses(std::vector<interface_address> const& from, ip_family family) {
    auto const makeshift = [](interface_address const& one, address_class c) {
        if (c == address_class::loopback) return 3;
        // Every interface has an IPv6 link-local address, whether or not it leads anywhere.
        if (c == address_class::link_local) return one.running && one.address.family() == ip_family::v4 ? 2 : -1;
        return !one.running || one.deprecated || one.temporary || c == address_class::excluded ? 1 : 0;
    };
    std::vector<ip_address> seen;
    std::array<std::vector<typed_address>, 8> by_rank;
    for (int pass = 0; pass < 4 && seen.empty(); ++pass) {
        for (interface_address const& one : from) {
            ip_address const& a = one.address;
            address_class const c = classify(a, {}, one.nic);
            if (c == address_class::unusable || makeshift(one, c) != pass) continue;
            if (family != ip_family::none && a.family() != family) continue;
            if (std::find(seen.begin(), seen.end(), a) != seen.end()) continue;
            seen.push_back(a);
            // An address on the loopback interface is often shared by several machines, behind a load balancer.
            bool const is_on_loopback = one.nic == "lo" || one.nic == "lo0";
            std::size_t const place = one.outgoing                                             ? 0
                                      : c == address_class::container_bridge || is_on_loopback ? 3
                                      : c == address_class::overlay                            ? 1
                                                                                               : 2;
            address_kind const kind = c == address_class::container_bridge ? address_kind::local : kind_of(a);
            by_rank[place * 2 + (a.family() == ip_family::v4 ? 0 : 1)].push_back({a, 0, kind});
        }
    }
    std::vector<typed_address> chosen;
    for (auto const& equals : by_rank) {
        for (typed_address const& one : equals) {
            if (chosen.size() < limits::addresses) chosen.push_back(one);
        }
    }
    return chosen;
}

PEERKIT_DECL std::vector<ip_prefix> own_subnets(std::vector<interface_address> const& from, ip_family family) {
    std::vector<ip_prefix> own;
    for (interface_address const& one : from) {
        address_class const c = classify(one.address, {}, one.nic);
        if (!one.running || c >= address_class::container_bridge) continue;
        if (family != ip_family::none && one.address.family() != family) continue;
        ip_prefix const made{one.address, one.prefix_length};
        if (std::find(own.begin(), own.end(), made) == own.end()) own.push_back(made);
    }
    return own;
}

PEERKIT_DECL result<std::vector<typed_address>> advertised_addresses(ip_address const& bound, ip_family family) {
    if (!bound.is_unspecified()) return std::vector<typed_address>{{bound, 0, kind_of(bound)}};
    auto const interfaces = list_interfaces();
    if (!interfaces) return fail(interfaces.error());
    std::vector<typed_address> chosen = choose_addresses(*interfaces, family);
    if (chosen.empty()) return fail(net_error::no_address, 0, "addresses");
    return chosen;
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
