// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A small HTTP/1.1 server that slow, idle and crowding clients cannot hold up.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_SERVER_HPP
#define PEERKIT_HTTP_DETAIL_HTTP_SERVER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/http/http_server_options.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/sys/socket.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/buffer.hpp>
#include <asio/error.hpp>
#include <asio/error_code.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/socket_base.hpp>
#include <asio/steady_timer.hpp>
#include <asio/write.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class http_responder;
class http_stream;

namespace detail {

class http_connection;
struct http_server_state;

/// One IPv4 address, or the /64 a single host can choose its IPv6 addresses from.
[[nodiscard]] PEERKIT_DECL ip_address source_of(ip_address const& address) noexcept;

} // namespace detail

/// Answers one request, now or later, on the server's executor. If it is destroyed without an answer, the client gets
/// status 500.
class http_responder {
public:
    PEERKIT_DECL explicit http_responder(std::shared_ptr<detail::http_connection> to) noexcept;
    http_responder(http_responder&&) noexcept = default;
    PEERKIT_DECL http_responder& operator=(http_responder&& from) noexcept;
    PEERKIT_DECL ~http_responder();

    PEERKIT_DECL void operator()(http_response answer);
    /// Answers with a body that goes on until the stream is destroyed. `what.body` is its beginning.
    /// @param earlier pieces that follow the beginning. They do not count towards `stream_bytes`.
    [[nodiscard]] PEERKIT_DECL http_stream stream(http_response what,
                                                  std::vector<std::shared_ptr<std::string const>> earlier = {});
    /// Like `stream`, for a body that ends by itself. A client that half-closes the connection still gets all of it.
    [[nodiscard]] PEERKIT_DECL http_stream finite_stream(http_response what);
    /// Returns false if the client has closed the connection.
    [[nodiscard]] PEERKIT_DECL bool wanted() const noexcept;
    /// Returns the address of this machine that the client reached; none if the connection is closed.
    [[nodiscard]] PEERKIT_DECL ip_endpoint called() const;

private:
    std::shared_ptr<detail::http_connection> to_;
};

/// The body of an answer that is sent in pieces as they come, such as server-sent events. On the server's executor. The
/// connection ends with it, after everything was sent. It uses chunked encoding, and asks proxies not to buffer it.
class http_stream {
public:
    using piece = std::shared_ptr<std::string const>; ///< many streams may send the same one

    explicit http_stream(std::shared_ptr<detail::http_connection> to) noexcept : to_{std::move(to)} {}
    http_stream(http_stream&&) noexcept = default;
    PEERKIT_DECL http_stream& operator=(http_stream&& from) noexcept;
    PEERKIT_DECL ~http_stream();

    /// @returns false if the client has gone, or was disconnected because more than `stream_bytes` wait for it
    PEERKIT_DECL bool send(piece what);
    /// Sends with backpressure instead of the `stream_bytes` limit: the caller waits for `on_drained` before it
    /// produces more. The handler runs once the queue is empty, never within this call, and is discarded if the
    /// connection closes. It replaces any earlier handler.
    /// @param stall_timeout disconnects a client that takes longer than this to accept one write
    PEERKIT_DECL void write(std::string bytes, std::function<void()> on_drained,
                            duration stall_timeout = std::chrono::minutes{1});
    /// Shrinks the socket's send buffer, so that `on_drained` follows a slow client's progress more closely.
    PEERKIT_DECL void limit_send_buffer(int bytes);
    /// Closes the connection without the last chunk, which tells the client that the body is incomplete.
    PEERKIT_DECL void abort();
    [[nodiscard]] PEERKIT_DECL bool open() const noexcept;

private:
    std::shared_ptr<detail::http_connection> to_;
};

/// Called on the server's executor. It may keep the responder and answer later, and must limit how many it keeps. If it
/// throws, the client gets status 500, the exception leaves `run()`, and the server continues.
using http_handler = std::function<void(http_request, ip_endpoint const&, http_responder)>;

/// Serves HTTP/1.1 without a thread of its own: one strand, one timer, no allocation per wait.
///
/// - A request has one deadline from its first byte to its last, however it drips in, and so has the taking of an
///   answer: a slow client holds one connection for seconds.
/// - Connections are limited in all and for each source. If all are in use, a new one replaces the one that has kept
///   the server waiting longest for a whole request. If all are being answered, it gets status 503.
/// - Heads, bodies and the memory of answers under way are bounded.
///
/// No TLS: put a proxy in front of it, or keep it on a private network.
///
/// Everything happens on `executor`, which must run handlers one at a time. Ends with the object, at once.
/// @code{.unparsed}
/// auto server = net::http_server::listen(executor, {.port = 8000});
/// server->serve([](net::http_request request, ip_endpoint const&, net::http_responder answer) {
///     answer({200, "text/plain", {}, "you asked for " + request.target + "\n"});
/// });
/// @endcode
class http_server {
public:
    /// Takes the first free port. Nothing is answered before `serve`.
    /// @par Errors `no_free_port` (position: how many were tried), `bind_failed`, `listen_failed`, `socket_failed`
    [[nodiscard]] PEERKIT_DECL static result<http_server> listen(asio::any_io_executor const& executor,
                                                                 http_server_options options);

    http_server(http_server&&) noexcept = default;
    PEERKIT_DECL http_server& operator=(http_server&& from) noexcept;
    ~http_server() { stop(); }

    /// Answers from now on; to be called once.
    PEERKIT_DECL void serve(http_handler handle);
    /// Closes everything at once. Called by the destructor, too.
    PEERKIT_DECL void stop();

    [[nodiscard]] PEERKIT_DECL ip_endpoint local() const;
    [[nodiscard]] std::uint16_t port() const { return local().port; }
    [[nodiscard]] PEERKIT_DECL http_server_counters counters() const;

private:
    PEERKIT_DECL explicit http_server(std::shared_ptr<detail::http_server_state> state) noexcept;

    std::shared_ptr<detail::http_server_state> state_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http/detail/http_server.ipp>
#endif

#endif
