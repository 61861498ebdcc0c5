// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The errors of the net layer: sockets, starting and stopping a node, HTTP, health checks.
#ifndef PEERKIT_IO_ERROR_HPP
#define PEERKIT_IO_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The errors of the net layer. `error::position()` has the number that the description of a value mentions; a system's
/// error code is an errno. Operations that belong to discovery, such as looking up names, fail with a
/// `discovery::discovery_error` instead.
enum class net_error : std::uint16_t {
    // Starting and stopping a node.
    bind_failed = 1,    ///< The node cannot listen on the address; position is the system's error code.
    port_in_use,        ///< Another program holds the port; position is the port, field says "udp" or "tcp".
    listen_failed,      ///< The bound socket cannot listen; position is the system's error code.
    no_free_port,       ///< No port is free for UDP and TCP alike; position is the number of attempts.
    no_address,         ///< No interface has an address that could be advertised.
    interfaces_unknown, ///< The interfaces cannot be listed; position is the system's error code.
    socket_failed,      ///< A socket cannot be prepared; position is the system's error code.
    already_started,    ///< The node was started before.
    not_started,        ///< The node was not started yet.
    stopped,            ///< The node was stopped; make a new one.
    no_key,             ///< A sealed network needs a network key.
    unwanted_key,       ///< A network key was given to a node of an open network.
    no_thread,          ///< The system cannot start a thread; position is the system's error code.

    // Streams.
    dial_failed,       ///< The connection was not made; position is the system's error code.
    dial_timed_out,    ///< The connection was not made in time; position is the time allowed in milliseconds.
    connection_closed, ///< The other side closed the connection within a frame.
    connection_failed, ///< The connection broke; position is the system's error code.
    connection_idle,   ///< No byte moved for too long; position is the time allowed in milliseconds.
    write_queue_full,  ///< More is waiting to be written than the queue may hold; see `error_detail::excess`.

    // HTTP messages; position is the offset in the message.
    http_bad_status,       ///< The first line is not an HTTP/1.x status line.
    http_bad_header,       ///< A header line is malformed.
    http_bad_length,       ///< The length of the body is malformed or stated in contradicting ways.
    http_bad_chunk,        ///< A chunk of the body is malformed.
    http_unknown_encoding, ///< The body has a transfer encoding other than chunked.
    http_head_too_large,   ///< The status line, headers, chunk lines or trailers are larger than the limit.
    http_body_too_large,   ///< The body is larger than the limit; see `error_detail::excess`.
    http_truncated,        ///< The response ends before its body is complete.
    http_bad_request,      ///< The first line is not an HTTP/1.x request line.

    cancelled, ///< The caller cancelled the operation.

    keys_changed, ///< Not a failure, but a notice: the node has other network keys now.

    // Health checks.
    bad_check_url,     ///< The URL is not one that `http_check` takes; position is an offset in it.
    bad_check_options, ///< A time or count of `check_options` is out of range; field names it.

    handler_failed, ///< A handler of what other members send threw an exception or returned an error.
    send_failed,    ///< A request or reliable message failed, and the application does not read its result.
    inbox_full,     ///< Messages were dropped because the application did not call `poll` in time.
    not_joined,     ///< The node does not know its members yet.
    not_delivered,  ///< Members have not confirmed all that the node has accepted; position is how many items are left.
    values_unkept,  ///< No member has room for values of a shared map; position is their number.

    no_report, ///< A `ttl_check` got no report in time; position is its time to live in milliseconds.

    handler_lagged, ///< The queue of a coroutine handler overflowed; position is the number of dropped calls.

    not_settled, ///< The membership was still changing at the timeout.
    forked,      ///< A `node_thread` was used in a child process, which does not have its thread.
};

} // namespace net

template <>
struct domain_of<net::net_error> {
    using enum net::net_error;
    using enum error_detail;
    static constexpr detail::error_row<net::net_error> rows[]{
        {{}, "unknown net error"},
        {bind_failed, "the node cannot listen at this address", system_code},
        {port_in_use, "the port is in use by another program", port},
        {listen_failed, "cannot listen on the socket", system_code},
        {no_free_port, "no port is free for both UDP and TCP", attempts},
        {no_address, "no interface has an address that other nodes could reach"},
        {interfaces_unknown, "cannot list the network interfaces", system_code},
        {socket_failed, "cannot set a socket option", system_code},
        {already_started, "the node has already been started and cannot be started again"},
        {not_started, "the node has not been started"},
        {stopped, "the node was stopped"},
        {no_key, "the node has no network key"},
        {unwanted_key, "an open node does not take a network key"},
        {no_thread, "cannot start a thread", system_code},
        {dial_failed, "the connection attempt failed", system_code},
        {dial_timed_out, "the connection attempt timed out", milliseconds},
        {connection_closed, "the other side closed the connection in the middle of a frame"},
        {connection_failed, "the connection broke", system_code},
        {connection_idle, "nothing was sent or received for too long", milliseconds},
        {write_queue_full, "the connection's write queue is full", excess},
        {http_bad_status, "the first line is not an HTTP/1.x status line"},
        {http_bad_header, "a header line is malformed"},
        {http_bad_length, "the body length is malformed or contradictory"},
        {http_bad_chunk, "a chunk of the body is malformed"},
        {http_unknown_encoding, "the body has a transfer encoding other than chunked"},
        {http_head_too_large, "the HTTP start line or headers are too large", excess},
        {http_body_too_large, "the body is too large", excess},
        {http_truncated, "the response ends before its body is complete"},
        {http_bad_request, "the first line is not an HTTP request line"},
        {cancelled, "the operation was cancelled"},
        {keys_changed, "the node's network keys have changed"},
        {bad_check_url, "a health check needs a URL such as http://127.0.0.1:8080/health"},
        {bad_check_options, "health check durations must be from 10 ms to 1 day, and counts from 1 to 1000", internal},
        {handler_failed, "a message handler failed"},
        {send_failed, "a detached message could not be delivered"},
        {inbox_full, "messages were dropped because the application did not call poll in time"},
        {not_joined, "the node has not joined the cluster yet"},
        {not_delivered, "some outgoing messages or updates have not been acknowledged", count},
        {values_unkept, "no member has space for the shared map values of a departed writer", count},
        {no_report, "the service has not reported its health", milliseconds},
        {handler_lagged, "a coroutine handler is too slow and missed calls", count},
        {not_settled, "the membership has not settled"},
        {forked, "the node's thread does not exist in this process; create the node after fork() or daemon()"},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("net");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
