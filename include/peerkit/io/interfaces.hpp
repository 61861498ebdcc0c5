// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The addresses of this machine's network interfaces, and which of them a node announces.
#ifndef PEERKIT_IO_INTERFACES_HPP
#define PEERKIT_IO_INTERFACES_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/sys/interfaces.hpp>
#include <peerkit/sys/netlink.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// An address of a network interface that is up.
struct interface_address {
    ip_address address;
    std::string nic;                ///< name of the interface, such as "eth0"; empty: not known
    bool outgoing = false;          ///< packets to the internet are sent from this address
    std::uint8_t prefix_length = 0; ///< length of the subnet's prefix in bits; 0: not known
    bool running = true;            ///< the interface is connected
    bool point_to_point = false;    ///< the interface is a tunnel or similar
    bool deprecated = false; ///< an IPv6 address that should not be used for new connections; on Linux and Windows
    bool temporary = false;  ///< an IPv6 privacy address, which changes; on Linux and Windows
    std::uint32_t zone = 0;  ///< the interface index if the address is link-local, otherwise 0

    [[nodiscard]] friend bool operator==(interface_address const&, interface_address const&) noexcept = default;
};

/// Returns all addresses of all interfaces that are up.
/// @par Example
/// @code
/// if (auto all = net::list_interfaces()) {
///     for (net::interface_address const& one : *all) log(one.nic, one.address.to_string());
/// }
/// @endcode
/// @par Errors
/// `net_error::interfaces_unknown` (position: errno)
[[nodiscard]] PEERKIT_DECL result<std::vector<interface_address>> list_interfaces();

/// Chooses the addresses that a node announces, at most `limits::addresses`, the best one first:
/// - first the addresses from which this machine reaches the internet, then those of overlay networks such as
///   Tailscale,
///   then others, and at last those of bridges for containers and virtual machines; IPv4 before IPv6;
/// - addresses of disconnected interfaces, deprecated and temporary ones only if there are no others;
/// - IPv4 link-local addresses only if there are none of the above, and loopback only if there is nothing else;
/// - no IPv6 link-local, multicast and unspecified addresses.
/// @param from the addresses of this machine
/// @param family only addresses of this family; `none`: both
[[nodiscard]] PEERKIT_DECL std::vector<typed_address> choose_addresses(std::vector<interface_address> const& from,
                                                                       ip_family family = ip_family::none);

/// Returns the subnets that this machine is connected to, for `gossip::engine::options::subnets`. Leaves out loopback,
/// link-local addresses and bridges for containers, because many machines have the same ones.
/// @param from the addresses of this machine
/// @param family only subnets of this family; `none`: both
[[nodiscard]] PEERKIT_DECL std::vector<ip_prefix> own_subnets(std::vector<interface_address> const& from,
                                                              ip_family family = ip_family::none);

/// Returns the addresses that a node announces if it listens on `bound`: this address, or for a wildcard those of
/// `choose_addresses`.
/// @param bound the address that the node listens on
/// @param family only addresses of this family; `none`: both
/// @par Errors
/// `net_error::no_address`, `net_error::interfaces_unknown`
[[nodiscard]] PEERKIT_DECL result<std::vector<typed_address>> advertised_addresses(ip_address const& bound,
                                                                                   ip_family family = ip_family::none);

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/interfaces.ipp>
#endif

#endif
