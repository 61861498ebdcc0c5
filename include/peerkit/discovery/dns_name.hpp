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
    own_identity self{};             ///< left out by `drop_self`; a node needs none
};

/// Finds the nodes behind DNS names that are shared by several nodes. Each address of a name is a candidate. Such names
/// are a headless service in Kubernetes, a network alias in Docker Compose, or `tasks.SERVICE` in Docker Swarm.
///
/// If the name server does not answer, the strategy keeps the addresses that it found before. A name that does not
/// exist has no peers. A run fails if it finds no peers and a lookup has failed.
///
/// @par Example
/// @code
/// config.discovery = discovery::dns_name::create({.names = {"peerkit.prod.svc.cluster.local"}});
/// @endcode
class dns_name {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `missing_option` if there are no names; `bad_entry` with the index of an invalid name; `too_large` above
    /// `max_names`; `bad_option` with the name of an option that must not be 0.
    [[nodiscard]] PEERKIT_DECL static result<dns_name> create(dns_name_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "dns_name"; }
    void append_sources(std::vector<std::string>& out) const {
        for (auto const& host : lookups_.hosts())
            out.push_back("dns_name " + host.name + ' ' + std::to_string(host.port));
    }

    [[nodiscard]] PEERKIT_DECL step begin(time_point);

    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point);
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(candidate_check const& check) { lookups_.set_candidate_check(check); }

private:
    PEERKIT_DECL dns_name(dns_name_options options, std::vector<known_host> hosts);

    own_identity self_;
    host_lookups lookups_;
};

static_assert(check_strategy<dns_name>());

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/dns_name.ipp>
#endif

#endif
