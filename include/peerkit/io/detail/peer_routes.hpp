// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the source address and the IPv6 zone for traffic to a peer.
#ifndef PEERKIT_IO_DETAIL_PEER_ROUTES_HPP
#define PEERKIT_IO_DETAIL_PEER_ROUTES_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/sys/packet_info.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Source address selection for a wildcard socket, and zones for IPv6 link-local peers.
///
/// Datagrams leave from the address that the peer last sent to, because stateful firewalls and NATs drop all others.
/// An `ip_address` has no zone, so link-local peers are located as in a learning bridge: a datagram goes out on every
/// link until one arrives from the peer.
///
/// Both use a fixed-size, set-associative cache that evicts the entry closest to expiry. A machine with one address
/// per family and one link has nothing to choose, and never uses the cache. Not thread-safe.
class peer_routes {
public:
    using clock = std::chrono::steady_clock;

    /// Covers the UDP timeouts of common firewalls.
    static constexpr clock::duration source_ttl = std::chrono::minutes{3};
    /// Short, so that a peer is soon found again after its cable has moved to another port.
    static constexpr clock::duration zone_ttl = std::chrono::seconds{10};
    static constexpr std::size_t capacity = 2048;
    /// The most links on which a datagram for an unlocated peer is sent.
    static constexpr std::size_t max_flooded_links = 16;

    /// Returns the routes for a socket that is bound to `bound`.
    /// @param interfaces the machine's addresses; used only if `bound` is a wildcard
    /// @param advertised the addresses that the application has chosen to advertise, which are preferred as sources
    [[nodiscard]] PEERKIT_DECL static peer_routes for_socket(ip_address const& bound,
                                                             std::vector<interface_address> const& interfaces,
                                                             std::span<typed_address const> advertised);

    /// Sets the machine's addresses, and forgets the routes from those that it no longer has.
    PEERKIT_DECL void set_interfaces(std::vector<interface_address> const& interfaces,
                                     std::span<typed_address const> advertised);
    /// Starts learning regardless of the interfaces, for an owner that does not follow them.
    void start_learning() { cache_.resize(capacity); }

    /// Whether `learn` should be called for incoming datagrams. Once true, it stays true.
    [[nodiscard]] bool is_learning() const noexcept { return !cache_.empty(); }
    /// Records the local address and the interface at which traffic from `peer` has arrived.
    PEERKIT_DECL void learn(ip_endpoint const& peer, sys::packet_info const& arrival, clock::time_point now) noexcept;

    /// Calls `send(sys::packet_info const&)` for each copy of a datagram to `peer`, and at least once.
    template <typename Send>
    void for_each_route(ip_endpoint const& peer, Send send) {
        if (!is_learning() && !needs_zone(peer.address)) return send(sys::packet_info{});
        sys::packet_info const route = find(peer, clock::now());
        if (route.nic != 0 || !needs_zone(peer.address) || zones_.empty()) return send(route);
        for (std::uint32_t const zone : zones_) send(sys::packet_info{{}, zone});
    }
    /// Returns the route for a datagram. Its interface is 0 for a link-local peer that may be on several links.
    [[nodiscard]] PEERKIT_DECL sys::packet_info find(ip_endpoint const& peer, clock::time_point now) noexcept;
    /// Returns the route for a new connection. A link-local peer is dialled where it was last heard, or else on each
    /// link in turn.
    [[nodiscard]] PEERKIT_DECL sys::packet_info for_connection(ip_endpoint const& peer) noexcept;

    /// The link-local addresses of connected interfaces, those most likely to lead to other machines first.
    [[nodiscard]] std::span<sys::packet_info const> link_local() const noexcept { return link_local_; }

    [[nodiscard]] static bool needs_zone(ip_address const& address) noexcept {
        return address.family() == ip_family::v6 && address.is_link_local();
    }

private:
    static constexpr std::size_t ways = 4;

    struct entry {
        ip_endpoint peer{};
        sys::packet_info route{};
        clock::time_point expires = clock::time_point::min();
    };

    /// A zone belongs to the peer's address, so that it also applies to connections from ephemeral ports.
    [[nodiscard]] static ip_endpoint key_of(ip_endpoint const& peer) noexcept {
        return needs_zone(peer.address) ? ip_endpoint{peer.address, 0} : peer;
    }
    /// Returns the key's entry, or else the one to evict for it.
    [[nodiscard]] PEERKIT_DECL entry& slot_for(ip_endpoint const& key) noexcept;
    /// Returns the advertised address to use instead of the system's choice for `peer`, if there is one.
    [[nodiscard]] PEERKIT_DECL ip_address advertised_source(ip_address const& peer) const noexcept;
    PEERKIT_DECL void set_links(std::vector<interface_address> const& interfaces);
    PEERKIT_DECL void set_substitutes(std::vector<interface_address> const& interfaces,
                                      std::span<typed_address const> advertised);

    std::vector<entry> cache_;
    std::vector<sys::packet_info> link_local_;
    std::vector<std::uint32_t> zones_;
    std::vector<std::pair<ip_address, ip_address>> substitutes_; ///< an unadvertised address, and its replacement
    std::size_t blind_dials_ = 0;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/peer_routes.ipp>
#endif

#endif
