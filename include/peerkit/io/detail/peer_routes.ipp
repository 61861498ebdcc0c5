// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of io/detail/peer_routes.hpp.
#ifndef PEERKIT_IO_DETAIL_PEER_ROUTES_IPP
#define PEERKIT_IO_DETAIL_PEER_ROUTES_IPP

#include <peerkit/io/detail/peer_routes.hpp>
#include <peerkit/sys/interfaces.hpp>

#include <algorithm>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL peer_routes peer_routes::for_socket(ip_address const& bound,
                                                 std::vector<interface_address> const& interfaces,
                                                 std::span<typed_address const> advertised) {
    peer_routes routes;
    interface_address only{bound, {}};
    only.zone = sys::zone_of(bound);
    routes.set_interfaces(bound.is_unspecified() ? interfaces : std::vector{only}, advertised);
    return routes;
}

PEERKIT_DECL void peer_routes::set_interfaces(std::vector<interface_address> const& interfaces,
                                              std::span<typed_address const> advertised) {
    set_links(interfaces);
    set_substitutes(interfaces, advertised);
    auto const has_several = [&](ip_family family) {
        return std::count_if(interfaces.begin(), interfaces.end(), [family](interface_address const& own) {
                   return own.address.family() == family && !own.address.is_loopback() && !needs_zone(own.address);
               }) > 1;
    };
    if (zones_.size() > 1 || has_several(ip_family::v4) || has_several(ip_family::v6)) start_learning();
    for (entry& cached : cache_) {
        auto const is_source = [&](interface_address const& own) { return own.address == cached.route.local; };
        if (cached.peer.address && std::none_of(interfaces.begin(), interfaces.end(), is_source)) cached = {};
    }
}

PEERKIT_DECL void peer_routes::set_links(std::vector<interface_address> const& interfaces) {
    link_local_.clear();
    zones_.clear();
    for (bool const to_containers : {false, true}) {
        for (interface_address const& own : interfaces) {
            if (own.zone == 0 || !own.running || is_container_bridge(own.nic) != to_containers) continue;
            link_local_.push_back({own.address, own.zone});
            bool const listed = std::find(zones_.begin(), zones_.end(), own.zone) != zones_.end();
            if (needs_zone(own.address) && !listed && zones_.size() < max_flooded_links) zones_.push_back(own.zone);
        }
    }
}

// Only a secondary address of the same interface is certain to work on the routes of the address that it replaces.
PEERKIT_DECL void peer_routes::set_substitutes(std::vector<interface_address> const& interfaces,
                                               std::span<typed_address const> advertised) {
    auto const is_advertised = [&](interface_address const& own) {
        return std::any_of(advertised.begin(), advertised.end(),
                           [&](typed_address const& a) { return a.address == own.address; });
    };
    auto const device = [](interface_address const& own) { // "eth0:1" is a label on eth0
        return std::string_view{own.nic}.substr(0, own.nic.find(':'));
    };
    substitutes_.clear();
    for (interface_address const& primary : interfaces) {
        ip_address const& from = primary.address;
        if (from.is_loopback() || from.is_link_local() || primary.temporary || is_advertised(primary)) continue;
        auto const found = std::find_if(interfaces.begin(), interfaces.end(), [&](interface_address const& own) {
            bool const floating =
                own.prefix_length == from.bytes().size() * 8 && classify(own.address) == classify(from);
            return own.address.family() == from.family() && is_advertised(own) && device(own) == device(primary) &&
                   (floating || ip_prefix{from, primary.prefix_length}.contains(own.address));
        });
        if (found != interfaces.end()) substitutes_.emplace_back(from, found->address);
    }
}

PEERKIT_DECL void peer_routes::learn(ip_endpoint const& peer, sys::packet_info const& arrival,
                                     clock::time_point now) noexcept {
    if (!is_learning() || !arrival.local || arrival.local.is_multicast()) return;
    ip_endpoint const key = key_of(peer);
    // The system already replies to an address of this machine from the same one.
    sys::packet_info const route{arrival.local == peer.address ? ip_address{} : arrival.local, arrival.nic};
    slot_for(key) = {key, route, now + (needs_zone(peer.address) ? zone_ttl : source_ttl)};
}

PEERKIT_DECL sys::packet_info peer_routes::find(ip_endpoint const& peer, clock::time_point now) noexcept {
    ip_endpoint const key = key_of(peer);
    entry* const cached = is_learning() ? &slot_for(key) : nullptr;
    if (cached != nullptr && cached->peer == key && now < cached->expires) return cached->route;
    if (needs_zone(peer.address)) {
        for (sys::packet_info const& own : link_local_) {
            if (own.local == peer.address) return {{}, own.nic};
        }
        return {{}, zones_.size() == 1 ? zones_.front() : 0};
    }
    if (cached == nullptr || substitutes_.empty()) return {};
    *cached = {key, {advertised_source(peer.address)}, now + source_ttl};
    return cached->route;
}

PEERKIT_DECL sys::packet_info peer_routes::for_connection(ip_endpoint const& peer) noexcept {
    if (!needs_zone(peer.address)) return {advertised_source(peer.address)};
    std::uint32_t const zone = find(peer, clock::time_point::min()).nic; // even an expired entry beats a guess
    return {{}, zone != 0 || zones_.empty() ? zone : zones_[blind_dials_++ % zones_.size()]};
}

PEERKIT_DECL peer_routes::entry& peer_routes::slot_for(ip_endpoint const& key) noexcept {
    std::uint32_t hash = key.port;
    for (std::byte const b : key.address.bytes().last(std::min<std::size_t>(key.address.bytes().size(), 4)))
        hash = hash * 257U + std::to_integer<std::uint32_t>(b);
    std::size_t const set = (hash * 0x9E3779B1U >> 16U) % (capacity / ways); // Fibonacci hashing
    entry* oldest = &cache_[set * ways];
    for (entry& way : std::span{oldest, ways}) {
        if (way.peer == key) return way;
        if (way.expires < oldest->expires) oldest = &way;
    }
    return *oldest;
}

PEERKIT_DECL ip_address peer_routes::advertised_source(ip_address const& peer) const noexcept {
    if (substitutes_.empty()) return {};
    ip_address const chosen = sys::outgoing_address(peer);
    for (auto const& [unadvertised, replacement] : substitutes_) {
        if (unadvertised == chosen) return replacement;
    }
    return {};
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
