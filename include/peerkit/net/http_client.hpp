// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An HTTP and HTTPS client.
#ifndef PEERKIT_NET_HTTP_CLIENT_HPP
#define PEERKIT_NET_HTTP_CLIENT_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/http/any_http_client.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system_resolver.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The settings of an `http_client`.
struct http_client_options {
    std::size_t workers = 8;        ///< the number of requests that run at a time
    std::size_t most_waiting = 256; ///< requests that may wait for their turn; others fail with `too_many`
    /// How long an idle connection is kept for another GET request to the same server. Zero: connections are not kept.
    std::chrono::milliseconds keep_alive{3'000};
};

/// An HTTP and HTTPS client, which nodes need for registries. An `HttpClient`.
///
/// Host names are looked up with a resolver, and all addresses of a host are tried. If the server has closed an idle
/// connection, the client sends the request again on a new one.
///
/// HTTPS needs OpenSSL, which the CMake target `peerkit::http` links. Programs that are compiled without CMake define
/// `PEERKIT_HTTPS` and link with `-lssl -lcrypto`. Otherwise requests with https fail with `unsupported`.
/// @par Example
/// @code
/// config.http = net::http_client{loop.get_executor()};
/// @endcode
/// @par Errors
/// Of `discovery::discovery_error`: `timed_out` (position: the timeout in milliseconds); `unavailable` (position:
/// errno, 0 if it is not known); `unresolved` and `server_failed` for the host's name; `too_large`; `bad_reply`;
/// `bad_option`; `unsupported`; and with OpenSSL's reason as the field: `untrusted_server`, `certificate_missing`,
/// `certificate_refused`, `not_tls`, `tls_failed`
/// @par Lifetime
/// Copies share connections. A client may be destroyed while requests run; they continue.
class http_client {
public:
    /// Makes a client.
    /// @param executor the executor of the node; its strand, if several threads run the `io_context`
    /// @param how number of requests at a time, and other settings
    /// @param resolver looks up host names; empty: the system's resolver
    PEERKIT_DECL explicit http_client(asio::any_io_executor executor, http_client_options const& how = {},
                                      any_resolver resolver = {});

    /// Makes a request and waits for the reply. Ends at once when `stop` is called.
    template <std::convertible_to<discovery::http_request> Request = detail::braced<discovery::http_request>>
    [[nodiscard]] http_answer request(std::shared_ptr<stop_state> stop, Request what) {
        return ask(shared_, std::move(stop), std::move(what));
    }
    /// @cond
    [[nodiscard]] http_answer request(std::shared_ptr<stop_state> stop,
                                      detail::enclosed<discovery::http_request> what) {
        return request(std::move(stop), std::move(what.value));
    }
    /// @endcond

    /// Returns the number of requests that run or wait for their turn.
    [[nodiscard]] PEERKIT_DECL std::size_t under_way() const noexcept;
    /// Returns the number of idle connections that are kept for further requests.
    [[nodiscard]] PEERKIT_DECL std::size_t kept_connections() const;

private:
    struct shared;

    [[nodiscard]] PEERKIT_DECL static http_answer ask(std::shared_ptr<shared> self, std::shared_ptr<stop_state> stop,
                                                      discovery::http_request what);

    std::shared_ptr<shared> shared_;
};

static_assert(check_http_client<http_client>());

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http/detail/http_client.ipp>
#endif

#endif
