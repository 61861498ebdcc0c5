// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The settings of an HTTP server, such as that of a registry, and its counters.
#ifndef PEERKIT_HTTP_HTTP_SERVER_OPTIONS_HPP
#define PEERKIT_HTTP_HTTP_SERVER_OPTIONS_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The largest request that an HTTP server accepts.
struct http_request_limits {
    std::size_t head = std::size_t{16} << 10U; ///< bytes of the request line and all headers
    std::size_t headers = 64;
    std::size_t body = std::size_t{64} << 10U;
};

/// An answer to an HTTP request. Answer HEAD like GET: the server then sends the headers without the body.
struct http_response {
    unsigned status = 200;
    std::string content_type = "application/json";
    std::vector<std::pair<std::string, std::string>> headers{}; ///< further headers: name and value
    std::string body{};
};

/// The settings of an HTTP server.
struct http_server_options {
    ip_address address{};      ///< the address to listen on; none: all addresses of this machine, IPv4 and IPv6
    std::uint16_t port = 8000; ///< the first port to try; 0: any free port
    unsigned ports = 100;      ///< how many ports to try, from `port` upwards

    std::size_t connections = 1024;           ///< connections at once
    std::size_t connections_per_source = 256; ///< connections at once from one IPv4 address or one IPv6 /64 network
    /// Addresses of proxies. Their connections do not count towards `connections_per_source`, and the address of a
    /// client is taken from the header `X-Forwarded-For`.
    std::vector<ip_prefix> proxies{};
    std::size_t requests_per_connection = 10'000;    ///< the connection is closed after so many requests
    duration request_time = std::chrono::seconds{5}; ///< time for a client to send a whole request
    duration idle_time = std::chrono::seconds{60};   ///< time between two requests on one connection
    duration write_time = std::chrono::seconds{5};   ///< time for an answer, plus one second for `slowest` bytes each
    std::size_t slowest = std::size_t{64} << 10U;    ///< bytes per second that a client must be able to receive
    std::size_t answer_bytes = std::size_t{256} << 20U; ///< memory for all answers that are being sent
    std::size_t stream_bytes = std::size_t{1} << 20U;   ///< bytes of new events that may wait for one client
    http_request_limits request{};

    /// Makes the answer to a request that is refused before a handler is called. The status is 400, 408, 411, 413, 431,
    /// 500 or 503.
    std::function<http_response(unsigned status, std::string_view why)> refusal = [](unsigned status,
                                                                                     std::string_view why) {
        return http_response{status, "text/plain; charset=utf-8", {}, std::string{why} + "\n"};
    };
};

/// The counters of an HTTP server.
struct http_server_counters {
    std::uint64_t open = 0;      ///< the present number of connections
    std::uint64_t requests = 0;  ///< requests that a handler was called for
    std::uint64_t malformed = 0; ///< requests that were answered with 4xx before a handler was called
    std::uint64_t timed_out = 0; ///< connections that were closed because a request or an answer took too long
    std::uint64_t evicted = 0;   ///< idle connections that were closed to accept another one
    std::uint64_t refused = 0;   ///< connections that were answered with 503 or closed because there were too many
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
