// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of an HTTP client, and a type that can have any such client.
#ifndef PEERKIT_HTTP_ANY_HTTP_CLIENT_HPP
#define PEERKIT_HTTP_ANY_HTTP_CLIENT_HPP

#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/detail/braced.hpp>

#include <asio/awaitable.hpp>

#include <concepts>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class stop_state; // <peerkit/io/cancellation.hpp>

/// The result of an HTTP request: the reply, whatever its status, or an error if there is none.
using http_answer = asio::awaitable<result<discovery::http_reply>>;

/// @cond
template <>
struct detail::braced<discovery::http_request> {
    discovery::http_method method = defaults<discovery::http_request>().method;
    std::string const& url = defaults<discovery::http_request>().url;
    std::string const& target = defaults<discovery::http_request>().target;
    std::vector<discovery::http_header> const& headers = defaults<discovery::http_request>().headers;
    std::string const& body = defaults<discovery::http_request>().body;
    duration timeout = defaults<discovery::http_request>().timeout;
    std::size_t max_bytes = defaults<discovery::http_request>().max_bytes;
    std::string const& ca_file = defaults<discovery::http_request>().ca_file;
    std::string const& cert_file = defaults<discovery::http_request>().cert_file;
    std::string const& key_file = defaults<discovery::http_request>().key_file;
    std::size_t enough_lines = defaults<discovery::http_request>().enough_lines;
    std::string const& server_name = defaults<discovery::http_request>().server_name;
    bool truncate_body = defaults<discovery::http_request>().truncate_body;

    operator discovery::http_request() const {
        return {method,  url,       target,   headers,      body,        timeout,      max_bytes,
                ca_file, cert_file, key_file, enough_lines, server_name, truncate_body};
    }
};
/// @endcond

/// A client can be moved without throwing.
template <typename C>
concept HasHttpClientMove = std::move_constructible<C> && peerkit::detail::moves_safely<C>;

/// `c.request(stop, discovery::http_request)` makes one request.
template <typename C>
concept HasHttpRequest = requires(C& client, std::shared_ptr<stop_state> stop, discovery::http_request request) {
    { client.request(std::move(stop), std::move(request)) } -> std::same_as<http_answer>;
};

/// An HTTP client that does not block. `http_client` is one. docs/internals/extend.md has an example.
///
/// The contract of `request`:
/// - It ends within the timeout of the request, with `discovery_error::timed_out` (position: the timeout in
///   milliseconds). The time to connect and to wait for a free connection counts.
/// - It ends at once when `stop` is called, or was called before, with `discovery_error::unavailable` (ECANCELED).
/// - It follows no redirects and uses no proxy. Only GET requests may be sent more than once.
/// - With https it ends with `discovery_error::untrusted_server` if the certificate of the server is not valid for the
///   host of the URL.
/// - It reads no more of the reply than `max_bytes` and a limited head. Names of headers are in lower case.
/// - It does not throw.
///
/// Several requests may run at once. All calls are made on one executor, and coroutines are resumed there. The client
/// must outlive the awaitables that it returned, unless its documentation says otherwise.
template <typename C>
concept HttpClient = HasHttpClientMove<C> && HasHttpRequest<C>;

/// Checks at compile time that `C` is an `HttpClient`. If not, the error of the compiler names the missing member.
/// @par Example
/// @code
/// static_assert(net::check_http_client<net::any_http_client>());
/// @endcode
template <typename C>
consteval bool check_http_client() {
    static_assert(HasHttpClientMove<C>,
                  "peerkit: an HttpClient must be movable without throwing; see docs/internals/extend.md");
    static_assert(HasHttpRequest<C>,
                  "peerkit: an HttpClient needs `asio::awaitable<result<discovery::http_reply>> "
                  "request(std::shared_ptr<stop_state>, discovery::http_request)`; see docs/internals/extend.md");
    return HttpClient<C>;
}

/// An HTTP client of any type, chosen at run time, or none. Without a client every request fails with
/// `discovery_error::unsupported`. It is an `HttpClient` itself. It may be moved while requests run.
/// @par Example
/// @code
/// config.http = net::http_client{loop.get_executor()};
/// @endcode
class any_http_client {
public:
    /// Makes an object without a client.
    any_http_client() noexcept = default;
    /// Takes a client.
    // It is a client itself: that must be ruled out before the concept is asked.
    template <typename C>
        requires(!std::same_as<C, any_http_client> && HttpClient<C>)
    any_http_client(C client) // NOLINT: every client is an any_http_client
        : held_{new model<C>{std::move(client)}} {}

    /// Returns false if there is no client.
    [[nodiscard]] explicit operator bool() const noexcept { return held_ != nullptr; }

    /// Makes a request with the client.
    template <std::convertible_to<discovery::http_request> Request = detail::braced<discovery::http_request>>
    [[nodiscard]] http_answer request(std::shared_ptr<stop_state> stop, Request what) {
        return held_ ? held_->request(std::move(stop), std::move(what)) : none();
    }
    /// @cond
    [[nodiscard]] http_answer request(std::shared_ptr<stop_state> stop,
                                      detail::enclosed<discovery::http_request> what) {
        return request(std::move(stop), std::move(what.value));
    }
    /// @endcond

private:
    struct base {
        virtual ~base() = default;
        [[nodiscard]] virtual http_answer request(std::shared_ptr<stop_state> stop, discovery::http_request what) = 0;
    };
    template <typename C>
    struct model final : base {
        explicit model(C&& from) noexcept : client{std::move(from)} {}
        [[nodiscard]] http_answer request(std::shared_ptr<stop_state> stop, discovery::http_request what) override {
            return client.request(std::move(stop), std::move(what));
        }
        C client;
    };

    [[nodiscard]] PEERKIT_DECL static http_answer none();

    std::unique_ptr<base> held_;
};

static_assert(check_http_client<any_http_client>());

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http/detail/any_http_client.ipp>
#endif

#endif
