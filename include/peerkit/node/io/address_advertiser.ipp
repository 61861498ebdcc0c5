// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Address selection, including link-local addresses.
#ifndef PEERKIT_NODE_IO_ADDRESS_ADVERTISER_IPP
#define PEERKIT_NODE_IO_ADDRESS_ADVERTISER_IPP

#include <peerkit/node/io/address_advertiser.hpp>

#include <cstdint>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void address_advertiser::on_interfaces(result<std::vector<interface_address>> const& interfaces) {
    if (!interfaces) return logger_.emit({discovery::notice::severity::warning, interfaces.error(), "interfaces"});
    std::vector<ip_address> own;
    for (interface_address const& nic : *interfaces) own.push_back(nic.address);
    auto subnets = own_subnets(*interfaces, options_.family);
    bool const reachable = !subnets.empty();
    std::erase_if(link_local_, [&](ip_address const& a) { return std::find(own.begin(), own.end(), a) == own.end(); });
    auto const& current = context_.logic().engine().self().addresses;
    bool const set_by_application = !options_.advertises_interfaces || current != options_.advertised;
    options_.routes->set_interfaces(*interfaces, set_by_application ? current : std::span<typed_address const>{});
    context_.logic().moved(std::move(subnets), std::move(own));
    if (!options_.advertises_interfaces) return;
    auto selected = select_addresses(advertisable(*interfaces, options_.may_advertise));
    // While the machine is offline, its old addresses remain the peers' best guess, so keep them.
    bool const is_worse = (reachable_ && !reachable) || (!only_loopback(selected_) && only_loopback(selected));
    if (!selected.empty() && !is_worse && selected != selected_) {
        reachable_ = reachable;
        selected_ = std::move(selected);
    }
    advertise();
}

PEERKIT_DECL bool address_advertiser::refresh(ip_address const& peer) {
    bool const was_loopback = advertises_loopback_;
    if (options_.interfaces || was_loopback) on_interfaces(list_interfaces());
    if (peer.is_link_local() && !context_.stopped()) {
        while (ip_address const own = next_link_local(peer)) link_local_.insert(link_local_.begin(), own);
        if (options_.advertises_interfaces) advertise();
        if (has_new_link_problem(peer)) warn_of_link_problem(peer);
    }
    return was_loopback != advertises_loopback_ || context_.stopped();
}

PEERKIT_DECL ip_address address_advertiser::next_link_local(ip_address const& peer) const noexcept {
    if (!options_.advertises_interfaces || options_.may_advertise) return {};
    peer_routes& routes = *options_.routes;
    bool const needs_zone = routes.needs_zone(peer);
    std::uint32_t const zone = needs_zone ? routes.find({peer, 0}, peer_routes::clock::now()).nic : 0;
    // Until a reply shows the peer's link, one guess is better than loopback.
    if (needs_zone && zone == 0 && !(advertises_loopback_ && link_local_.empty())) return {};
    for (sys::packet_info const& own : routes.link_local()) {
        if (own.local.family() != peer.family() || (zone != 0 && own.nic != zone)) continue;
        if (options_.family != ip_family::none && options_.family != peer.family()) continue;
        if (std::find(link_local_.begin(), link_local_.end(), own.local) == link_local_.end()) return own.local;
    }
    return {};
}

PEERKIT_DECL bool address_advertiser::has_new_link_problem(ip_address const& peer) const noexcept {
    if (warned_of_link_) return false;
    std::uint32_t link = 0;
    for (sys::packet_info const& own : options_.routes->link_local()) {
        if (own.local.family() != peer.family()) continue;
        // IPv4 has no zones, so the routing table sends all of 169.254.0.0/16 to one interface (RFC 3927, 3.2).
        if (link != 0 && link != own.nic) return peer.family() == ip_family::v4;
        link = own.nic;
    }
    return link == 0; // no link-local address of the peer's family
}

PEERKIT_DECL void address_advertiser::warn_of_link_problem(ip_address const& peer) {
    warned_of_link_ = true;
    auto const links = options_.routes->link_local();
    bool const has_address = std::any_of(
        links.begin(), links.end(), [&](sys::packet_info const& own) { return own.local.family() == peer.family(); });
    std::string text = "the link-local address " + peer.to_string() + " may be unreachable: ";
    text += has_address ? "several interfaces have an address in 169.254.0.0/16, and the system uses only one; enable "
                          "IPv6 on that link, or give it a subnet of its own"
                        : std::string{"this node is not listening on an "} +
                              (peer.family() == ip_family::v4 ? "IPv4" : "IPv6") +
                              " link-local address; add one to the interface that leads to the peer, and do not bind "
                              "the node to another address";
    logger_.warn({net_error::no_address, std::move(text)});
}

PEERKIT_DECL std::vector<typed_address> address_advertiser::select_addresses(
    std::vector<interface_address> interfaces) const {
    auto selected = choose_addresses(interfaces, options_.family);
    if (selected.size() < limits::addresses) return selected;
    std::vector<ip_address> const used = context_.logic().engine().used_addresses();
    for (interface_address& nic : interfaces)
        nic.outgoing = nic.outgoing || std::find(used.begin(), used.end(), nic.address) != used.end();
    return choose_addresses(interfaces, options_.family);
}

PEERKIT_DECL void address_advertiser::advertise() {
    std::vector<typed_address> selected = selected_;
    if (!link_local_.empty()) {
        // Make room for at least the newest link-local address.
        if (only_loopback(selected)) selected.clear();
        if (selected.size() == limits::addresses) selected.pop_back();
    }
    for (ip_address const& own : link_local_) {
        typed_address const address{own, 0, kind_of(own)};
        bool const listed = std::find(selected.begin(), selected.end(), address) != selected.end();
        if (!listed && selected.size() < limits::addresses) selected.push_back(address);
    }
    if (selected == options_.advertised || (!advertises_loopback_ && only_loopback(selected))) return;
    description changed = context_.logic().engine().self();
    bool const set_by_application = changed.addresses != options_.advertised;
    options_.advertised = std::move(selected);
    advertises_loopback_ = only_loopback(options_.advertised);
    if (set_by_application) return;
    changed.addresses = options_.advertised;
    if (auto const updated = context_.logic().update(std::move(changed), context_.now(), context_.outbox()); !updated)
        logger_.emit({discovery::notice::severity::warning, updated.error(),
                      "cannot announce the new addresses after an interface change"});
    context_.carry_out();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
