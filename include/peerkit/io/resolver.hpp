// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of a resolver, which looks up host names and DNS records for discovery strategies.
#ifndef PEERKIT_IO_RESOLVER_HPP
#define PEERKIT_IO_RESOLVER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/detail/braced.hpp>

#include <asio/awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class stop_state; // <peerkit/io/cancellation.hpp>

/// The result of a lookup: the addresses, records or name that belong to this type of request, or an error.
/// @tparam Request `discovery::resolve_name`, `resolve_service`, `resolve_text` or `resolve_address`
template <typename Request>
using lookup_of = asio::awaitable<result<typename Request::outcome_type>>;

/// @cond
template <>
struct detail::braced<discovery::resolve_name> {
    std::string const& host = defaults<discovery::resolve_name>().host;
    duration timeout = defaults<discovery::resolve_name>().timeout;
    discovery::address_families families = defaults<discovery::resolve_name>().families;
    unsigned tries = defaults<discovery::resolve_name>().tries;
    bool needs_all = defaults<discovery::resolve_name>().needs_all;

    operator discovery::resolve_name() const { return {host, timeout, families, tries, needs_all}; }
};
/// @endcond

/// Fails at once with `discovery_error::unsupported`. Use it in a resolver that supports some types of requests only.
/// @par Example
/// @code
/// net::lookup_of<discovery::resolve_text> resolve(std::shared_ptr<net::stop_state>, discovery::resolve_text asked) {
///     return net::unsupported_lookup(std::move(asked));
/// }
/// @endcode
template <typename Request>
[[nodiscard]] lookup_of<Request> unsupported_lookup(Request) {
    constexpr bool is_record =
        std::same_as<Request, discovery::resolve_service> || std::same_as<Request, discovery::resolve_text>;
    co_return fail(discovery::discovery_error::unsupported, 0,
                   is_record ? "this resolver cannot look up SRV or TXT records; set config.resolver = "
                               "net::cares_resolver{executor}, or name a DNS server on the command line"
                             : "lookup");
}

/// Returns how long a lookup may take: `tries` times `timeout` of the request.
template <typename Request>
[[nodiscard]] constexpr duration lookup_bound(Request const& asked) noexcept {
    duration const once = std::max(asked.timeout, duration::zero());
    if constexpr (requires { asked.tries; }) {
        auto const tries = std::max<duration::rep>(1, asked.tries);
        return once > duration::max() / tries ? duration::max() : once * tries;
    } else {
        return once;
    }
}

/// Returns the error of a lookup that took too long. Its position is the time allowed in milliseconds.
[[nodiscard]] constexpr error lookup_timed_out(duration bound) noexcept {
    return {discovery::discovery_error::timed_out,
            static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(bound).count()), "lookup"};
}

// ---- The concept -----------------------------------------------------------------------------------------------

/// A resolver can be moved without throwing.
template <typename R>
concept HasResolverMove = std::move_constructible<R> && peerkit::detail::moves_safely<R>;

/// `r.resolve(stop, Request)` supports one type of request. For any type but `discovery::resolve_name`, it may fail
/// with `unsupported`.
template <typename R, typename Request>
concept HasResolve = requires(R& resolver, std::shared_ptr<stop_state> stop, Request request) {
    { resolver.resolve(std::move(stop), std::move(request)) } -> std::same_as<lookup_of<Request>>;
};

/// A resolver that does not block. `system_resolver` uses getaddrinfo, `cares_resolver` uses c-ares.
/// docs/internals/extend.md has an example.
///
/// The contract of `resolve`:
/// - It ends within `tries` times `timeout` of the request, with `discovery_error::timed_out` (position: this time in
///   milliseconds).
/// - It ends at once when `stop` is called, or was called before, with `discovery_error::unavailable` (ECANCELED).
/// - It fails with `unresolved` if the name service answers that there is no such name or record, with `server_failed`
///   if the name service reports a failure, and with `bad_reply` if the answer is malformed.
/// - It does not throw.
///
/// Several lookups may run at once. All calls are made on one executor, and coroutines are resumed there. The resolver
/// must outlive the awaitables that it returned, unless its documentation says otherwise.
template <typename R>
concept Resolver =
    HasResolverMove<R> && HasResolve<R, discovery::resolve_name> && HasResolve<R, discovery::resolve_service> &&
    HasResolve<R, discovery::resolve_text> && HasResolve<R, discovery::resolve_address>;

/// Checks at compile time that `R` is a `Resolver`. If not, the error of the compiler names the missing member.
/// @par Example
/// @code
/// static_assert(net::check_resolver<net::system_resolver>());
/// @endcode
template <typename R>
consteval bool check_resolver() {
    static_assert(HasResolverMove<R>,
                  "peerkit: a Resolver must be movable without throwing; see docs/internals/extend.md");
    static_assert(HasResolve<R, discovery::resolve_name>,
                  "peerkit: a Resolver needs `asio::awaitable<result<discovery::resolved>> "
                  "resolve(std::shared_ptr<stop_state>, discovery::resolve_name)`; see docs/internals/extend.md");
    static_assert(HasResolve<R, discovery::resolve_service>,
                  "peerkit: a Resolver needs `asio::awaitable<result<discovery::service_records>> "
                  "resolve(std::shared_ptr<stop_state>, discovery::resolve_service)`; see docs/internals/extend.md");
    static_assert(HasResolve<R, discovery::resolve_text>,
                  "peerkit: a Resolver needs `asio::awaitable<result<discovery::text_records>> "
                  "resolve(std::shared_ptr<stop_state>, discovery::resolve_text)`; see docs/internals/extend.md");
    static_assert(HasResolve<R, discovery::resolve_address>,
                  "peerkit: a Resolver needs `asio::awaitable<result<discovery::named>> "
                  "resolve(std::shared_ptr<stop_state>, discovery::resolve_address)`; see docs/internals/extend.md");
    return Resolver<R>;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
