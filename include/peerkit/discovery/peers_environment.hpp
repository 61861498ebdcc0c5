// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for a list of peers in an environment variable.
#ifndef PEERKIT_DISCOVERY_PEERS_ENVIRONMENT_HPP
#define PEERKIT_DISCOVERY_PEERS_ENVIRONMENT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/entry_lookup.hpp>
#include <peerkit/discovery/detail/entry_source.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `peers_environment`.
struct peers_environment_options {
    std::string variable = "PEERKIT_PEERS";
    std::uint16_t default_port = default_gossip_port;   ///< for entries without a port
    own_identity self{};                                ///< left out by `drop_self`; a node needs none
    duration resolve_timeout = std::chrono::seconds{5}; ///< for each host name
    std::size_t max_entries = 1024;
    peers_format format = peers_format::plain; ///< never guessed from the text
    yaml_reader yaml = nullptr;                ///< `discovery::libyaml`; required for YAML and JSON
};

/// Finds the peers of a list in an environment variable, written as `parse_peers` reads it. Host names are looked up as
/// in `static_list`. A variable that is empty or not set means that there are no peers.
///
/// @par Example
/// @code
/// config.discovery = discovery::peers_environment::create({.variable = "PEERS"}); // PEERS="db1:9000, 192.0.2.7"
/// @endcode
class peers_environment {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `bad_option` for a variable name that is empty or contains '=', or a default port of 0; `no_yaml_reader`.
    [[nodiscard]] PEERKIT_DECL static result<peers_environment> create(peers_environment_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "environment"; }
    void append_sources(std::vector<std::string>& out) const { out.push_back("environment " + variable_); }

    [[nodiscard]] PEERKIT_DECL step begin(time_point);

    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point now);
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(candidate_check const& check) { source_.set_candidate_check(check); }

private:
    PEERKIT_DECL explicit peers_environment(peers_environment_options&& options);

    std::string variable_;
    entry_source source_;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/peers_environment.ipp>
#endif

#endif
