// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a `cluster` configures the nodes of an application.
#ifndef PEERKIT_SIMNET_APP_OPTIONS_HPP
#define PEERKIT_SIMNET_APP_OPTIONS_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/sim/default_world.hpp>
#include <peerkit/sim/discovery_source.hpp>

#include <asio/any_io_executor.hpp>

#include <functional>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What a simulated node is created from. Cryptography is replaced by fast, deterministic checksums.
struct node_parts {
    asio::any_io_executor executor; ///< of the simulated process
    net::node_config config;        ///< adapted to the simulated machine
    crypto::fake_identity identity; ///< replaces the Ed25519 identity
    crypto::fake_sealing sealing;   ///< replaces the network key
    seeded_rng rng;                 ///< derived from the cluster's seed
};

/// Creates a simulated node. Derive `Policies` from `default_policies` to simulate your own gossip policies.
///
/// @par Example
/// @code
/// using closed = sim::default_policies::with_announcements<gossip::allow_list>;
/// sim::app_options options;
/// options.create = [=](sim::node_parts parts) {
///     return sim::create_node<closed>(std::move(parts), gossip::allow_list{{member}});
/// };
/// @endcode
/// @par Errors
/// those of `net::basic_node::create`
template <typename Policies = default_policies>
[[nodiscard]] result<net::node_base> create_node(node_parts parts, typename Policies::announcements handler = {}) {
    network_id const id = crypto::network_id_of(parts.config.network);
    auto created = net::basic_node<Policies>::create(std::move(parts.executor), std::move(parts.config), id,
                                                     {parts.identity, parts.sealing, parts.rng, std::move(handler)});
    if (!created) return fail(created.error());
    return static_cast<net::node_base&&>(*created);
}

/// The part of an application that its `main` provides. Every function is optional.
///
/// @par Example
/// @code
/// sim::app_options options;
/// options.configure = [](net::node_config& config, sim::node_index) {
///     config.identity_file = "/var/lib/app/node.key"; // on the simulated disk
///     config.discovery = discovery::static_list::parse("n0, n1").value();
/// };
/// @endcode
struct app_options {
    /// Edits the configuration at every start. It arrives with the machine's name and a strategy that finds the seeds.
    ///
    /// `identity_file`, a `file_store` and a `sqlite_store` use the simulated disk. As on real machines, a node without
    /// an identity gets a new one at every start. Keys are optional, but nodes with different keys do not join.
    /// `key_file`, `listen`, `datagrams`, `resolver`, `http` and `link` are ignored.
    std::function<void(net::node_config&, node_index)> configure{};
    /// Plays the services that discovery strategies query, such as DNS or Tailscale. If it returns nothing, machine
    /// names resolve to their addresses, files come from the simulated disk, and everything else is unavailable.
    std::function<std::optional<effect_reply>(discovery::effect const&, node_index)> services{};
    /// Creates the node; see `create_node`, which is the default.
    std::function<result<net::node_base>(node_parts)> create{};
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
