// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Interfaces, packet addresses and constants of multicast DNS (RFC 6762).
#ifndef PEERKIT_DISCOVERY_MDNS_MDNS_PROTOCOL_HPP
#define PEERKIT_DISCOVERY_MDNS_MDNS_PROTOCOL_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/wire/detail/dns_name.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// The UDP port of multicast DNS.
inline constexpr std::uint16_t mdns_port = 5353;
/// The IPv4 group, 224.0.0.251.
inline constexpr ip_address mdns_group_v4 = ip_address::v4(224, 0, 0, 251);
/// The IPv6 group, ff02::fb.
inline constexpr ip_address mdns_group_v6 = *ip_address::parse("ff02::fb");
/// The hop limit of sent packets. Routers reduce it, so a packet that arrives with it comes from the local network.
inline constexpr int mdns_hop_limit = 255;
/// Number of interfaces that are used; the others are ignored.
inline constexpr std::size_t mdns_interface_limit = 32;
/// Size of the largest packet to send in bytes: what an Ethernet frame has room for.
inline constexpr std::size_t mdns_send_limit = 1452;
/// Size of the largest packet to receive in bytes.
inline constexpr std::size_t mdns_receive_limit = 9000;

/// The service that nodes publish by default, without the domain "local".
inline constexpr std::string_view mdns_default_service = "_peerkit._udp";

/// A network interface for multicast DNS, with the addresses of this host to publish there.
struct mdns_interface {
    std::uint32_t index = 0; ///< as the system numbers it
    std::vector<ip_address> addresses{};
    [[nodiscard]] friend bool operator==(mdns_interface const&, mdns_interface const&) = default;
};

/// Where a received packet comes from.
struct mdns_origin {
    std::uint32_t nic = 0; ///< index of the interface that received it
    ip_endpoint from{};
    bool on_link = false;  ///< the source address belongs to a network of that interface
    bool multicast = true; ///< sent to the group; false: sent to this host only
    int hop_limit = -1;    ///< as received; -1: unknown
    bool loopback = false; ///< received on the loopback interface
};

/// Returns true if questions from there are answered: the sender is on the local link. Routers do not forward the
/// group, so whatever is sent to it is local, even from another subnet (RFC 6762, 11).
[[nodiscard]] constexpr bool may_be_answered(mdns_origin const& origin) noexcept {
    return (origin.multicast || origin.on_link) && static_cast<bool>(origin.from);
}
/// Returns true if answers from there are accepted: the sender is on the local link and uses `port`, and a packet to
/// this host only has the hop limit `mdns_hop_limit`.
[[nodiscard]] constexpr bool may_be_believed(mdns_origin const& origin, std::uint16_t port) noexcept {
    return origin.from.port == port && (origin.multicast || (origin.on_link && origin.hop_limit == mdns_hop_limit));
}

/// Where to send a packet.
struct mdns_destination {
    std::uint32_t nic = 0; ///< index of the interface to send on
    ip_endpoint to{};      ///< not set: to the group, in each address family of the interface

    [[nodiscard]] friend constexpr bool operator==(mdns_destination const&, mdns_destination const&) = default;
};

/// A function that sends packets: `send(destination, bytes)`. The bytes are valid only during the call.
template <typename T>
concept MdnsSend = std::invocable<T&, mdns_destination const&, byte_view>;

/// Returns the DNS name of a service.
///
/// @par Errors
/// `bad_option` (field "service") if the text is not "_name._udp" or "_name._tcp" with a name of 1 to 15 characters.
///
/// @par Example
/// @code
/// auto name = discovery::mdns_service_name("_peerkit._udp"); // _peerkit._udp.local
/// @endcode
[[nodiscard]] inline result<wire::dns_name> mdns_service_name(std::string_view service) {
    auto const dot = service.find('.');
    bool fine = service.starts_with('_') && dot != std::string_view::npos && dot >= 2 && dot <= 16;
    for (std::size_t i = 1; fine && i < dot; ++i) {
        char const c = service[i];
        fine = peerkit::detail::is_alphanumeric(c) || c == '-';
    }
    std::string_view const protocol = fine ? service.substr(dot + 1) : std::string_view{};
    if (protocol != "_udp" && protocol != "_tcp") return fail(discovery_error::bad_option, 0, "service");
    auto name = wire::dns_name::parse(std::string{service} + ".local");
    if (!name) return fail(discovery_error::bad_option, 0, "service");
    return *name;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
