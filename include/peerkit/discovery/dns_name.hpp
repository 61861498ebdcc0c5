// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for DNS names that have the addresses of several nodes.
#ifndef PEERKIT_DISCOVERY_DNS_NAME_HPP
#define PEERKIT_DISCOVERY_DNS_NAME_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/host_lookups.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `dns_name`.
struct dns_name_options {
    std::vector<std::string> names{};         ///< each "name" or "name:port"
    std::uint16_t port = default_gossip_port; ///< for names without a port
    address_families families = address_families::both;
    duration timeout = std::chrono::seconds{1}; ///< for one try; all names are looked up at the same time
    unsigned tries = 2;
    bool absolute = true;       ///< false: names without a final dot are also tried in the resolver's search domains
    std::size_t max_names = 64; ///< a longer list is refused
    std::size_t max_addresses = 256; ///< of one name; the others are ignored
    own_identity self{};             ///< this node, which is left out
};

/// Finds the nodes behind DNS names that are shared by several nodes. Each address of a name is a candidate. Such names
/// are a headless service in Kubernetes, a network alias in Docker Compose, or `tasks.SERVICE` in Docker Swarm.
///
/// If the name server does not answer, the strategy keeps the addresses that it found before. A name that does not
/// exist has no peers. A run fails if it finds no peers and a lookup has failed.
///
/// @par Example
/// @code
/// config.discovery = *discovery::dns_name::create({.names = {"peerkit.prod.svc.cluster.local"}});
/// @endcode
class dns_name {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `missing_option` if there are no names; `bad_entry` with the index of an invalid name; `too_large` with the
    /// number of names; `bad_option` with the name of an option that must not be 0.
    [[nodiscard]] static result<dns_name> create(dns_name_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "dns_name"; }

    [[nodiscard]] step begin(time_point);

    [[nodiscard]] step resume(ticket which, outcome got, time_point);
    /// @}

    /// Returns how the lookups of the last complete run ended.
    [[nodiscard]] lookup_counts const& statistics() const noexcept { return statistics_; }

private:
    dns_name(dns_name_options options, std::vector<known_host> hosts);

    own_identity self_;
    host_lookups lookups_;
    lookup_counts statistics_;
};

static_assert(check_strategy<dns_name>());

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE result<dns_name> dns_name::create(dns_name_options options) {
    if (options.names.empty()) return fail(discovery_error::missing_option, 0, "names");
    if (options.names.size() > options.max_names) {
        return fail(discovery_error::too_large, options.names.size(), "names");
    }
    if (options.port == 0) return fail(discovery_error::bad_option, 0, "port");
    if (options.timeout <= duration::zero()) return fail(discovery_error::bad_option, 0, "timeout");
    if (options.tries == 0) return fail(discovery_error::bad_option, 0, "tries");
    if (options.max_addresses == 0) return fail(discovery_error::bad_option, 0, "max_addresses");
    std::vector<known_host> hosts;
    for (std::size_t i = 0; i < options.names.size(); ++i) {
        auto const there = endpoint::parse(options.names[i], options.port);
        if (!there) return fail(discovery_error::bad_entry, i, there.error().field().data());
        if (!there->is_host_name()) return fail(discovery_error::bad_entry, i, "host name");
        std::string name{there->host_name()};
        if (options.absolute && !name.ends_with('.')) name.push_back('.');
        bool const twice = std::any_of(hosts.begin(), hosts.end(),
                                       [&](known_host const& h) { return h.name == name && h.port == there->port(); });
        if (!twice) hosts.push_back({.name = std::move(name), .port = there->port()});
    }
    return dns_name{std::move(options), std::move(hosts)};
}

PEERKIT_INLINE step dns_name::begin(time_point) {
    lookups_.begin();
    step next = step::wait();
    lookups_.ask(next);
    return next;
}

PEERKIT_INLINE step dns_name::resume(ticket which, outcome got, time_point) {
    if (!lookups_.take(which, got)) return step::failed(discovery_error::unexpected_answer);
    if (!lookups_.finished()) return step::wait();
    statistics_ = lookups_.counts();
    std::vector<candidate> found;
    for (known_host const& host : lookups_.hosts()) lookups_.add_candidates(found, host, host.port);
    step last = lookups_.finish(std::move(found), self_, name());
    last.watches() = lookups_.late();
    return last;
}

PEERKIT_INLINE dns_name::dns_name(dns_name_options options, std::vector<known_host> hosts)
    : self_{std::move(options.self)}, lookups_{{.timeout = options.timeout,
                                                .families = options.families,
                                                .tries = options.tries,
                                                .max_addresses = options.max_addresses,
                                                .strategy = "dns_name",
                                                .one_per_address = true}} {
    lookups_.assign(std::move(hosts));
}
#endif

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
