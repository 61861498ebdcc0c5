// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A resolver that uses c-ares: it looks up many names at once and supports SRV and TXT records.
#ifndef PEERKIT_NET_CARES_RESOLVER_HPP
#define PEERKIT_NET_CARES_RESOLVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/name_server_reply.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/resolver.hpp>
#include <peerkit/net/cares_options.hpp>
#include <peerkit/wire/detail/dns_message.hpp>
#include <peerkit/wire/detail/dns_name.hpp>

#include <ares.h>
#include <asio/any_io_executor.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Looks up names, SRV records, TXT records and the names of addresses with DNS. A `Resolver`. Needs c-ares 1.18 or
/// later.
///
/// It sends the questions itself and needs no threads, so many lookups can run at once. It adds no search domains:
/// write names in full. Addresses in the hosts file follow those from DNS, for which a lookup that needs only one
/// address then waits at most half a second. "localhost" and names that end with it are this machine.
///
/// When one address family of a name has an answer, the lookup waits for the other for at most a quarter of a second.
/// @par Example
/// @code
/// net::cares_resolver names{executor, {.servers = "192.0.2.1"}};
/// discovery::resolve_name wanted{.host = "db1.example.org", .timeout = 2s};
/// auto found = co_await names.resolve(stop, std::move(wanted));
/// if (found) use(found->addresses);
/// @endcode
/// @par Errors
/// Of `discovery::discovery_error`: `unresolved` (position: the code of c-ares, 4: no such name, 1: no such record);
/// `server_failed` (3: SERVFAIL, 6: REFUSED, 11: no server could be reached, or with c-ares 1.18, each of several
/// servers failed); `timed_out`; `bad_reply`; `unavailable` (position: errno; ECANCELED: stopped, or the resolver was
/// destroyed); `bad_option` for wrong `servers`
/// @par Lifetime
/// It may be moved while lookups run. Destroying it ends them. Destroy it before its `io_context`.
/// @par Thread safety
/// Distinct resolvers: safe. One resolver: call all functions on its executor.
class cares_resolver {
public:
    /// Makes a resolver. Errors of the options are reported by lookups.
    PEERKIT_DECL explicit cares_resolver(asio::any_io_executor executor, cares_options options = {});
    /// Moves a resolver with its lookups. Assignment first ends the lookups of the target.
    /// @{
    cares_resolver(cares_resolver&&) noexcept = default;
    PEERKIT_DECL cares_resolver& operator=(cares_resolver&& from) noexcept;
    /// @}
    /// Ends all lookups.
    ~cares_resolver() { close(); }

    /// Looks up a name, SRV records, TXT records or an address.
    /// @{
    template <std::convertible_to<discovery::resolve_name> Request = detail::braced<discovery::resolve_name>>
    [[nodiscard]] lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop, Request request) {
        return resolve_host(std::move(stop), std::move(request));
    }
    /// @cond
    [[nodiscard]] lookup_of<discovery::resolve_name> resolve(std::shared_ptr<stop_state> stop,
                                                             detail::enclosed<discovery::resolve_name> request) {
        return resolve(std::move(stop), std::move(request.value));
    }
    /// @endcond
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_service> resolve(std::shared_ptr<stop_state> stop,
                                                                             discovery::resolve_service request);
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_text> resolve(std::shared_ptr<stop_state> stop,
                                                                          discovery::resolve_text request);
    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_address> resolve(std::shared_ptr<stop_state> stop,
                                                                             discovery::resolve_address request);

    /// @}

    /// Returns the number of queries that were sent and not answered yet.
    [[nodiscard]] PEERKIT_DECL std::size_t under_way() const noexcept;
    /// Returns the number of queries that wait because of `cares_options::max_queries`.
    [[nodiscard]] PEERKIT_DECL std::size_t in_line() const noexcept;

private:
    struct engine;

    [[nodiscard]] PEERKIT_DECL lookup_of<discovery::resolve_name> resolve_host(std::shared_ptr<stop_state> stop,
                                                                               discovery::resolve_name request);
    PEERKIT_DECL void close() noexcept;

    std::shared_ptr<engine> engine_;
};

static_assert(check_resolver<cares_resolver>());

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/io/cares_resolver.ipp>
#endif

#endif
