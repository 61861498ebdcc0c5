// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counters of the sockets of a node.
#ifndef PEERKIT_IO_TRAFFIC_HPP
#define PEERKIT_IO_TRAFFIC_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Counters of one node's sockets since the node was made. Read them on the node's executor. `gossip::counters` has
/// those of the protocol.
struct traffic {
    std::uint64_t datagrams_received = 0;
    std::uint64_t bytes_received = 0;
    std::uint64_t datagrams_sent = 0; ///< passed to the system
    std::uint64_t bytes_sent = 0;
    std::uint64_t receive_errors = 0;  ///< such as ECONNREFUSED, which some systems report for a datagram sent earlier
    std::uint64_t send_errors = 0;     ///< datagrams the system refused (ENOBUFS, EMSGSIZE, EPERM, no route)
    std::uint64_t oversize = 0;        ///< received datagrams that were dropped because they exceed `limits::datagram`
    std::uint64_t unreachable = 0;     ///< datagrams for an IPv6 address from a node that has only IPv4, or the reverse
    std::uint64_t queue_overflows = 0; ///< datagrams dropped because the send queue was full
    std::uint64_t streams_dialled = 0; ///< TCP connections that this node tried to open
    std::uint64_t streams_dial_failed = 0;
    std::uint64_t streams_accepted = 0;
    std::uint64_t streams_refused = 0; ///< accepted and closed at once, because too many are open
    std::uint64_t streams_broken = 0;  ///< ended by an error
    std::uint64_t streams_open = 0;    ///< the present number, those that are being closed included
    std::uint64_t accept_errors = 0;   ///< such as EMFILE; the node tries again after a pause
    std::uint64_t stream_bytes_received = 0;
    std::uint64_t stream_bytes_sent = 0;
    std::uint64_t stream_bytes_waiting = 0; ///< the present number of bytes that wait to be written
    std::uint64_t discovery_runs = 0;
    std::uint64_t detached_failures = 0; ///< requests and reliable messages with `asio::detached` that have failed
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
