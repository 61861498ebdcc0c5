// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The network interfaces and sockets that multicast DNS uses.
#ifndef PEERKIT_DISCOVERY_IO_MDNS_SOCKETS_HPP
#define PEERKIT_DISCOVERY_IO_MDNS_SOCKETS_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/mdns/mdns_protocol.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/sys/interfaces.hpp>
#include <peerkit/sys/multicast.hpp>
#include <peerkit/sys/netlink.hpp>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Whether multicast DNS uses the loopback interface.
enum class mdns_loopback : std::uint8_t {
    if_alone, ///< only if there is no other interface, for nodes of one machine without a network
    always,
    never,
};

/// A network interface that supports multicast.
struct mdns_nic {
    std::uint32_t index = 0; ///< the system's number of the interface
    std::string name{};
    bool loopback = false;
    std::vector<ip_prefix> subnets{}; ///< the addresses of the interface, with the lengths of their prefixes
    [[nodiscard]] friend bool operator==(mdns_nic const&, mdns_nic const&) noexcept = default;

    /// Returns true if the interface has an address of this family.
    [[nodiscard]] PEERKIT_DECL bool has(ip_family family) const noexcept;
    /// Returns true if an address is in a subnet of this interface.
    [[nodiscard]] PEERKIT_DECL bool reaches(ip_address const& other) const noexcept;
};

/// Leaves out the interfaces that lead only to containers and virtual machines of this host, unless they have addresses
/// of their own or there are no others. Ports of a bridge or bond are always left out. At most
/// `discovery::mdns_interface_limit` interfaces stay, those to other machines first.
/// @param links what the kernel tells of them; see `sys::list_links`
[[nodiscard]] PEERKIT_DECL std::vector<mdns_nic> without_inner(std::vector<mdns_nic> all,
                                                               std::vector<sys::link_facts> const& links);

/// Returns the interfaces that are up, support multicast and are not tunnels, as `without_inner` chooses them.
/// @param names return only these interfaces, even if they are tunnels; empty: all
/// @param loopback whether to return the loopback interface
/// @par Example
/// @code
/// if (auto all = net::list_mdns_interfaces()) {
///     for (net::mdns_nic const& one : *all) log(one.name);
/// }
/// @endcode
/// @par Errors
/// `net_error::interfaces_unknown` (position: errno)
[[nodiscard]] PEERKIT_DECL result<std::vector<mdns_nic>> list_mdns_interfaces(
    std::vector<std::string> const& names = {}, mdns_loopback loopback = mdns_loopback::if_alone);

/// A non-blocking socket for multicast DNS on one interface, for one address family. `mdns_link` uses these sockets.
/// Other programs of the machine can use the same port: all of them receive multicast packets, but only one of them
/// receives a packet that is sent to the machine's own address.
/// @par Example
/// @code
/// auto socket = net::mdns_socket::open(ip_family::v4, interface, discovery::mdns_port);
/// if (socket && !socket->send({}, packet)) log("not sent");
/// @endcode
class mdns_socket {
public:
    /// Opens a socket and joins the multicast group.
    /// @par Errors
    /// `net_error::socket_failed`, `net_error::bind_failed` (position: errno; the field names the step)
    [[nodiscard]] PEERKIT_DECL static result<mdns_socket> open(ip_family family, mdns_nic const& nic,
                                                               std::uint16_t port);

    /// Returns the descriptor, which this object owns.
    [[nodiscard]] sys::socket_handle descriptor() const noexcept { return socket_.handle(); }
    /// Returns the system's number of the interface.
    [[nodiscard]] std::uint32_t nic() const noexcept { return socket_.where().nic; }
    /// Returns the address family.
    [[nodiscard]] ip_family family() const noexcept { return socket_.where().group.address.family(); }

    /// The result of `receive`.
    enum class outcome : std::uint8_t {
        packet,  ///< a packet was received
        useless, ///< a packet was received and dropped: it is too large, or came from another interface
        empty,   ///< there was no packet
        failed,  ///< the socket cannot be used any more
    };
    /// Receives one packet, without waiting. Sets `size` to its size and `origin` to its source; the caller sets
    /// `origin.on_link` and `origin.loopback`.
    [[nodiscard]] PEERKIT_DECL outcome receive(byte_span into, std::size_t& size,
                                               discovery::mdns_origin& origin) const noexcept;

    /// Sends a packet to the multicast group, or to `to` if it is not empty. Returns false if the system refuses it.
    [[nodiscard]] bool send(ip_endpoint const& to, byte_view bytes) const noexcept { return socket_.send(to, bytes); }

private:
    mdns_socket() noexcept = default;

    sys::multicast_socket socket_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/io/mdns_sockets.ipp>
#endif

#endif
