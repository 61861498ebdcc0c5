// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/address_advertiser.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_ADDRESS_ADVERTISER_IPP
#define PEERKIT_NET_IMPL_NODE_ADDRESS_ADVERTISER_IPP

#include <peerkit/net/detail/node/address_advertiser.hpp>

#include <cstdint>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void address_advertiser::on_interfaces(result<std::vector<interface_address>> const& now) {
    if (!now) return notices_.emit({discovery::notice::severity::warning, now.error(), "interfaces"});
    std::vector<ip_address> own;
    for (interface_address const& one : *now) own.push_back(one.address);
    auto subnets = own_subnets(*now, options_.family);
    bool const reachable = !subnets.empty();
    std::erase_if(link_local_, [&](ip_address const& a) { return std::find(own.begin(), own.end(), a) == own.end(); });
    auto const& announced = context_.logic().engine().self().addresses;
    bool const set_by_application = !options_.advertises_interfaces || announced != options_.advertised;
    options_.routes->set_interfaces(*now, set_by_application ? announced : std::span<typed_address const>{});
    context_.logic().moved(std::move(subnets), std::move(own));
    if (!options_.advertises_interfaces) return;
    auto chosen = choose(*now);
    // While other machines do not reach this one, they have nothing better than its old addresses.
    bool const worse = (reachable_ && !reachable) || (!only_loopback(chosen_) && only_loopback(chosen));
    if (!chosen.empty() && !worse && chosen != chosen_) {
        reachable_ = reachable;
        chosen_ = std::move(chosen);
    }
    announce();
}

PEERKIT_DECL bool address_advertiser::refresh(ip_address const& other) {
    bool const announced_loopback = announces_loopback_;
    if (options_.interfaces || announced_loopback) on_interfaces(list_interfaces());
    if (other.is_link_local() && !context_.stopped()) {
        while (ip_address const own = next_link_local(other)) link_local_.insert(link_local_.begin(), own);
        if (options_.advertises_interfaces) announce();
        if (has_new_link_problem(other)) warn_of_link_problem(other);
    }
    return announced_loopback != announces_loopback_ || context_.stopped();
}

PEERKIT_DECL ip_address address_advertiser::next_link_local(ip_address const& peer) const noexcept {
    if (!options_.advertises_interfaces) return {};
    peer_routes& routes = *options_.routes;
    bool const needs_zone = routes.needs_zone(peer);
    std::uint32_t const zone = needs_zone ? routes.find({peer, 0}, peer_routes::clock::now()).nic : 0;
    // Until a reply shows the peer's link, one guess is better than loopback.
    if (needs_zone && zone == 0 && !(announces_loopback_ && link_local_.empty())) return {};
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
    return link == 0;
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
    notices_.emit({discovery::notice::severity::warning, net_error::no_address, std::move(text), true});
}

PEERKIT_DECL std::vector<typed_address> address_advertiser::choose(std::vector<interface_address> from) const {
    auto chosen = choose_addresses(from, options_.family);
    if (chosen.size() < limits::addresses) return chosen;
    std::vector<ip_address> const used = context_.logic().engine().used_addresses();
    for (interface_address& one : from)
        one.outgoing = one.outgoing || std::find(used.begin(), used.end(), one.address) != used.end();
    return choose_addresses(from, options_.family);
}

PEERKIT_DECL void address_advertiser::announce() {
    std::vector<typed_address> chosen = chosen_;
    if (!link_local_.empty()) {
        if (only_loopback(chosen)) chosen.clear();
        if (chosen.size() == limits::addresses) chosen.pop_back();
    }
    for (ip_address const& own : link_local_) {
        typed_address const address{own, 0, kind_of(own)};
        bool const listed = std::find(chosen.begin(), chosen.end(), address) != chosen.end();
        if (!listed && chosen.size() < limits::addresses) chosen.push_back(address);
    }
    if (chosen == options_.advertised || (!announces_loopback_ && only_loopback(chosen))) return;
    description changed = context_.logic().engine().self();
    bool const set_by_application = changed.addresses != options_.advertised;
    options_.advertised = std::move(chosen);
    announces_loopback_ = only_loopback(options_.advertised);
    if (set_by_application) return;
    changed.addresses = options_.advertised;
    if (auto const done = context_.logic().update(std::move(changed), context_.now(), context_.outbox()); !done)
        notices_.emit({discovery::notice::severity::warning, done.error(),
                       "cannot announce the new addresses after an interface change"});
    context_.carry_out();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
