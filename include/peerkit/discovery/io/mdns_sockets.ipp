// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/io/mdns_sockets.hpp.
#ifndef PEERKIT_DISCOVERY_IO_MDNS_SOCKETS_IPP
#define PEERKIT_DISCOVERY_IO_MDNS_SOCKETS_IPP

#include <peerkit/discovery/io/mdns_sockets.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL bool mdns_nic::has(ip_family family) const noexcept {
    return std::any_of(subnets.begin(), subnets.end(),
                       [family](ip_prefix const& p) { return p.address.family() == family; });
}

PEERKIT_DECL bool mdns_nic::reaches(ip_address const& other) const noexcept {
    return (other.is_link_local() && other.family() == ip_family::v6) ||
           std::any_of(subnets.begin(), subnets.end(), [&other](ip_prefix const& p) { return p.contains(other); });
}

PEERKIT_DECL std::vector<mdns_nic> without_inner(std::vector<mdns_nic> all, std::vector<sys::link_facts> const& links) {
    auto const facts_of = [&links](std::uint32_t index) {
        auto const found =
            std::find_if(links.begin(), links.end(), [=](sys::link_facts const& l) { return l.index == index; });
        return found == links.end() ? sys::link_facts{} : *found;
    };
    std::vector<std::uint32_t> to_others; // bridges with a port that is no end of a container or virtual machine
    for (sys::link_facts const& l : links) {
        if (l.master != 0 && l.kind != "veth" && l.kind != "tun") to_others.push_back(l.master);
    }
    std::vector<mdns_nic> outer, inner, makeshift;
    for (mdns_nic& nic : all) {
        sys::link_facts const facts = facts_of(nic.index);
        if (facts.master != 0 && facts.port_of != "vrf") continue; // it has no traffic of its own
        bool const leads_out = std::find(to_others.begin(), to_others.end(), nic.index) != to_others.end();
        bool const is_inner = facts.kind == "veth" || (facts.kind == "bridge" && !leads_out);
        bool const has_address = std::any_of(nic.subnets.begin(), nic.subnets.end(),
                                             [](ip_prefix const& p) { return !p.address.is_link_local(); });
        bool const is_uplink = nic.name.starts_with("eth"); // the end of a veth that is inside a container
        (!is_inner ? outer : has_address || is_uplink ? inner : makeshift).push_back(std::move(nic));
    }
    std::move(inner.begin(), inner.end(), std::back_inserter(outer));
    bool const others = std::any_of(outer.begin(), outer.end(), [](mdns_nic const& n) { return !n.loopback; });
    if (!others) std::move(makeshift.begin(), makeshift.end(), std::back_inserter(outer));
    if (outer.size() > discovery::mdns_interface_limit) outer.resize(discovery::mdns_interface_limit);
    return outer;
}

PEERKIT_DECL result<std::vector<mdns_nic>> list_mdns_interfaces(std::vector<std::string> const& names,
                                                                mdns_loopback loopback) {
    std::vector<mdns_nic> found;
    int const failed = sys::for_each_address([&](sys::listed_address const& one) {
        bool const named = std::find(names.begin(), names.end(), one.name) != names.end();
        bool const fit = one.loopback || (one.multicast && !one.point_to_point);
        if (!one.running || !(names.empty() ? fit : named)) return;
        if (one.loopback && loopback == mdns_loopback::never) return;
        std::uint32_t const index = sys::interface_number(one);
        if (index == 0) return;
        auto nic = std::find_if(found.begin(), found.end(), [index](mdns_nic const& n) { return n.index == index; });
        if (nic == found.end()) nic = found.insert(nic, {index, one.name, one.loopback, {}});
        nic->subnets.push_back({one.address, one.prefix_length});
    });
    if (failed != 0) return fail(net_error::interfaces_unknown, static_cast<std::uint64_t>(failed), "interfaces");
    if (names.empty()) found = without_inner(std::move(found), sys::list_links());
    bool const others = std::any_of(found.begin(), found.end(), [](mdns_nic const& n) { return !n.loopback; });
    if (others && loopback == mdns_loopback::if_alone && names.empty()) {
        std::erase_if(found, [](mdns_nic const& n) { return n.loopback; });
    }
    auto const before = [](ip_prefix const& a, ip_prefix const& b) { return a.address < b.address; };
    for (mdns_nic& n : found) std::sort(n.subnets.begin(), n.subnets.end(), before);
    std::sort(found.begin(), found.end(), [](mdns_nic const& a, mdns_nic const& b) { return a.index < b.index; });
    return found;
}

PEERKIT_DECL result<mdns_socket> mdns_socket::open(ip_family family, mdns_nic const& nic, std::uint16_t port) {
    ip_address const group = family == ip_family::v6 ? discovery::mdns_group_v6 : discovery::mdns_group_v4;
    sys::multicast_group at{{group, port}, nic.index, {}, discovery::mdns_hop_limit};
    for (ip_prefix const& own : nic.subnets) {
        if (!at.own && own.address.family() == ip_family::v4) at.own = own.address;
    }
    mdns_socket made;
    char const* const step = made.socket_.open(at);
    if (step == nullptr) return made;
    net_error const why = step == std::string_view{"port"} ? net_error::bind_failed : net_error::socket_failed;
    return fail(why, static_cast<std::uint64_t>(errno), step);
}

PEERKIT_DECL mdns_socket::outcome mdns_socket::receive(byte_span into, std::size_t& size,
                                                       discovery::mdns_origin& origin) const noexcept {
    sys::arrival got;
    int const failed = socket_.receive(into, got);
    if (failed == EAGAIN) return outcome::empty;
    // Errors of earlier sends are reported here, too, once each.
    if (failed != 0)
        return failed == EBADF || failed == ENOTSOCK || failed == ENOMEM ? outcome::failed : outcome::useless;
    size = got.size;
    origin = {};
    origin.from = got.from;
    origin.nic = got.nic;
    origin.multicast = got.to_group;
    if (got.hop_limit) origin.hop_limit = *got.hop_limit;
    if (got.cut_off || !got.from) return outcome::useless;
    // A socket may receive a group on every interface on which any socket has joined it.
    return got.to_group && got.nic != nic() ? outcome::useless : outcome::packet;
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
