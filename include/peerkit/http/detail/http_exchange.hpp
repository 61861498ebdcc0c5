// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What all HTTP clients of peerkit share: URLs, the text of a request, connecting, and one exchange over a connection.
#ifndef PEERKIT_HTTP_DETAIL_HTTP_EXCHANGE_HPP
#define PEERKIT_HTTP_DETAIL_HTTP_EXCHANGE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/sys/async.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/buffer.hpp>
#include <asio/error.hpp>
#include <asio/error_code.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Scheme, host and port of a URL (RFC 6454, section 4).
struct http_origin {
    bool secure = false; ///< https
    endpoint where;      ///< port 80 or 443 where the URL names none

    /// Parses "http://host:port" or "https://host:port". Nothing may follow but one '/'.
    /// @par Errors `bad_option`, field "http url"; position: offset in `url`
    [[nodiscard]] PEERKIT_DECL static result<http_origin> parse(std::string_view url);

    /// The host as a certificate names it: without brackets, without port.
    [[nodiscard]] PEERKIT_DECL std::string host() const;
    /// The host as the Host header names it: with the port if the scheme has another one.
    [[nodiscard]] PEERKIT_DECL std::string authority() const;
    /// The same scheme and port under another host name. An empty name changes nothing.
    [[nodiscard]] PEERKIT_DECL http_origin renamed(std::string_view name) const;

    [[nodiscard]] friend bool operator==(http_origin const&, http_origin const&) = default;
};

/// Whether target and headers can stand in a request as they are, and leave the framing to the client.
/// @par Errors `bad_option`, field "http target" (position: offset) or "http header" (position: index)
[[nodiscard]] PEERKIT_DECL result<void> check_http_request(discovery::http_request const& request);

/// A checked request as it is sent.
/// @param host value of the Host header
/// @param keep_alive the connection will be used again
[[nodiscard]] PEERKIT_DECL std::string http_request_text(discovery::http_request const& request, std::string_view host,
                                                         bool keep_alive);

/// Looks up a host and connects to the first of its addresses that accepts. Each has its share of the time that is
/// left, so that one that does not answer leaves time for the next.
/// @param names must outlive the coroutine
/// @par Errors those of the resolver; `cancelled`; `dial_failed` (errno)
[[nodiscard]] PEERKIT_DECL asio::awaitable<result<void>> connect_to(asio::ip::tcp::socket& socket,
                                                                    std::shared_ptr<stop_state> stop,
                                                                    any_resolver& names, endpoint where,
                                                                    std::chrono::steady_clock::time_point until);

/// How an exchange ended. The answer is in the parser, if that is complete.
struct http_exchange {
    asio::error_code broken{}; ///< the error that ended the connection
    result<void> read{};       ///< the error in the answer
    bool answered = false;     ///< the server sent something
    bool reusable = false;     ///< the connection can carry another exchange
    bool is_tls = false;       ///< the answer begins like an alert of TLS

    /// The error for a strategy if there is no answer: `unavailable` (errno, 0 if there is none), `too_large`,
    /// `bad_reply` (position: offset in the answer).
    [[nodiscard]] PEERKIT_DECL error failure() const noexcept;
};

/// Sends a request and reads the answer, at the same time: a server may answer before it has the whole request, and
/// read no more of it. The exchange ends early if the socket is closed.
/// @param on_part is called after each part of the answer that the parser has taken
template <typename Stream>
[[nodiscard]] asio::awaitable<http_exchange> exchange_http(std::shared_ptr<Stream> stream, std::string request,
                                                           http_parser& parser, std::function<void()> on_part = {}) {
    struct sending {
        std::string text;
        bool done = false;
    };
    auto const sent = std::make_shared<sending>(sending{std::move(request)});
    asio::async_write(*stream, asio::buffer(sent->text), [stream, sent](asio::error_code failed, std::size_t) {
        sent->done = !failed; // a failure is seen where the answer is read
    });
    http_exchange how;
    std::array<char, std::size_t{16} << 10U> block;
    while (how.read && !parser.complete()) {
        std::size_t const got = co_await stream->async_read_some(asio::buffer(block),
                                                                 asio::redirect_error(asio::use_awaitable, how.broken));
        if (sys::is_end(how.broken)) {
            how.broken.clear();
            how.read = parser.finish();
            break;
        }
        if (how.broken) break;
        constexpr char tls_alert = 21;
        if (!std::exchange(how.answered, true)) how.is_tls = block[0] == tls_alert;
        auto const used = parser.feed({block.data(), got});
        if (!used)
            how.read = fail(used.error());
        else
            how.reusable = *used == got && parser.complete() && parser.message().keep_alive && sent->done;
        if (used && on_part) on_part();
    }
    if (!sent->done) {
        detail::close_quietly(stream->lowest_layer()); // ends the writing
    }
    co_return how;
}

/// Why an operation has failed that a watchdog may have ended: then that counts, not what became of it.
/// @param limit of the watchdog
[[nodiscard]] PEERKIT_DECL error why_ended(watchdog const& guard, duration limit, error const& otherwise) noexcept;

/// Carries out `discovery::http_get`. Ends within its timeout, and at once when `stop` comes (as `unavailable` with
/// ECANCELED). Runs on `executor`, never blocks it; the coroutine must be resumed there.
/// @par Errors `unavailable` (errno), `timed_out`, `too_large`, `bad_reply` (position: offset in the response),
/// `bad_option` for a host or target that cannot stand in a request.
[[nodiscard]] PEERKIT_DECL asio::awaitable<result<discovery::http_reply>> http_get(asio::any_io_executor executor,
                                                                                   std::shared_ptr<stop_state> stop,
                                                                                   discovery::http_get request);

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http/detail/http_exchange.ipp>
#endif

#endif
