// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One connection of the HTTP client to a server, over TCP or TLS.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_CLIENT_CONNECTION_HPP
#define PEERKIT_HTTP_DETAIL_HTTP_CLIENT_CONNECTION_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_exchange.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/ip/tcp.hpp>

#include <chrono>
#include <memory>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Where the certificates for https are, PEM.
struct tls_files {
    std::string authorities; ///< empty: those that the system trusts
    std::string certificate; ///< empty: none is shown
    std::string key;
    std::string server_name{}; ///< what the certificate must be valid for; empty: the host
    [[nodiscard]] friend bool operator==(tls_files const&, tls_files const&) = default;
};

/// The authorities that the system trusts. Reading them takes 40 ms, so they serve several connections.
struct tls_trust {
    std::shared_ptr<void> context{}; ///< of Asio
    std::chrono::steady_clock::time_point until{};
};

struct tls_stream; ///< of Asio, where https is compiled

/// One connection to one server, for one exchange at a time. Its layout does not depend on whether https is compiled.
/// @code{.unparsed}
/// auto const connection = std::make_shared<http_client_connection>(executor);
/// auto const opened = co_await connection->open(stop, names, origin, {}, until, trust);
/// auto const ended = co_await connection->exchange(text, parser);
/// @endcode
class http_client_connection : public std::enable_shared_from_this<http_client_connection> {
public:
    explicit http_client_connection(asio::any_io_executor const& executor) : socket_{executor} {}

    /// Connects. With https it checks that the server's certificate is valid for this host. `stop` ends the connecting;
    /// during the TLS handshake, `close` has to.
    /// @param names, trust must outlive the coroutine
    /// @par Errors those of the resolver; `unavailable` (errno); `untrusted_server`, `certificate_missing`,
    /// `certificate_refused`, `not_tls`, `tls_failed`; `bad_option` for one of the files; `unsupported`
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<void>> open(std::shared_ptr<stop_state> stop, any_resolver& names,
                                                                  http_origin to, tls_files files,
                                                                  std::chrono::steady_clock::time_point until,
                                                                  tls_trust& trust);
    [[nodiscard]] PEERKIT_DECL asio::awaitable<http_exchange> exchange(std::string request, http_parser& parser);
    /// Returns why an exchange has no answer: as `http_exchange::failure` does, or with the reason that TLS gives.
    [[nodiscard]] PEERKIT_DECL error failure(http_exchange const& ended);

    /// Returns false if the server has closed the connection meanwhile, or sent what no request asked for.
    [[nodiscard]] PEERKIT_DECL bool idle();
    PEERKIT_DECL void close() noexcept;

private:
    asio::ip::tcp::socket socket_;
    std::shared_ptr<tls_stream> tls_; ///< null: http
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http/detail/http_client.ipp>
#endif

#endif
