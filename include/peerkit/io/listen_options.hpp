// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The address and port that a node listens on.
#ifndef PEERKIT_IO_LISTEN_OPTIONS_HPP
#define PEERKIT_IO_LISTEN_OPTIONS_HPP

#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The address and port that a node listens on, and the buffers of its UDP socket.
struct listen_options {
    ip_address address{};                     ///< none: every address of this machine
    std::uint16_t port = default_gossip_port; ///< for UDP and TCP; 0: any port that is free for both
    ip_family family = ip_family::none;       ///< without an address: v4 or v6 only; none: both, if the system has both
    int receive_buffer = 1 << 20;             ///< bytes; the system may grant less
    int send_buffer = 1 << 20;                ///< bytes; the system may grant less
    bool streams_only = false;                ///< set by the node if `node_config::datagrams` replaces the UDP socket
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
