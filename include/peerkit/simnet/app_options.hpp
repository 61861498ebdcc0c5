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

#include <concepts>
#include <functional>
#include <optional>
#include <type_traits>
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

namespace detail {

/// `Policies` with the simulator's cryptography and random numbers.
template <typename Policies>
using with_fake_crypto =
    gossip::policies<crypto::fake_identity, crypto::fake_sealing, seeded_rng, typename Policies::announcements,
                     typename Policies::anti_entropy, typename Policies::detector, typename Policies::compression,
                     typename Policies::peer_selection>;

/// True for policies that are, or wrap, the simulator's own.
template <typename Policies>
concept UsesFakeCrypto = requires(node_parts& parts) {
    (typename Policies::signing{parts.identity});
    (typename Policies::sealing{parts.sealing});
    (typename Policies::rng{parts.rng});
};

/// A single argument that is to be converted to the handler. Converting to an empty handler could only discard the
/// argument's rules, so that case is left to the checker.
template <typename Handler, typename... Objects>
concept ConvertsToHandler = sizeof...(Objects) == 1 && !std::is_empty_v<Handler> &&
                            ((std::convertible_to<Objects, Handler> && !std::same_as<Objects, Handler>) && ...);

} // namespace detail

/// Creates a simulated node with the gossip policies of `Policies`, which may be those of your real nodes. The
/// simulator supplies the signing, sealing and random number policies.
/// @param objects gossip policy objects in any order, as for `net::basic_node::create`
/// @par Example
/// @code
/// using policies = net::node::policies::with_announcements<gossip::allow_list>;
/// sim::app_options options;
/// options.create = [=](sim::node_parts parts) {
///     gossip::allow_list allowed{{member, parts.identity.id()}};
///     return sim::create_node<policies>(std::move(parts), std::move(allowed));
/// };
/// @endcode
/// @par Errors
/// those of `net::basic_node::create`
template <typename Policies = default_policies, typename... Objects>
    requires(!detail::ConvertsToHandler<typename Policies::announcements, Objects...>)
[[nodiscard]] result<net::node_base> create_node(node_parts parts, Objects... objects) {
    using policies = std::conditional_t<detail::UsesFakeCrypto<Policies>, Policies, detail::with_fake_crypto<Policies>>;
    auto created = net::basic_node<policies>::create(
        std::move(parts.executor), std::move(parts.config), typename policies::signing{parts.identity},
        typename policies::sealing{parts.sealing}, typename policies::rng{parts.rng}, std::move(objects)...);
    if (!created) return fail(created.error());
    return static_cast<net::node_base&&>(*created);
}
/// Does the same with a braced initialiser for the announcement handler, or a value that converts to it.
template <typename Policies = default_policies>
[[nodiscard]] result<net::node_base> create_node(node_parts parts, typename Policies::announcements handler) {
    return create_node<Policies, typename Policies::announcements>(std::move(parts), std::move(handler));
}

/// Returns a function for `app_options::create` that gives each start of a node its own copy of the policy objects.
///
/// @par Example
/// @code
/// using policies = net::node::policies::with_announcements<gossip::allow_list>;
/// sim::app_options const options{.create = sim::node_factory<policies>(gossip::allow_list{{member}})};
/// @endcode
template <typename Policies, typename... Objects>
[[nodiscard]] std::function<result<net::node_base>(node_parts)> node_factory(Objects... objects) {
    return [... objects = std::move(objects)](node_parts parts) {
        return create_node<Policies>(std::move(parts), objects...);
    };
}

/// The part of an application that its `main` provides. Every function is optional.
///
/// @par Example
/// @code
/// sim::app_options options;
/// options.configure = [](net::node_config& config, sim::node_index) {
///     config.identity_file = "/var/lib/app/node.key"; // on the simulated disk
///     config.discovery = discovery::static_list::create("n0, n1");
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
    /// Creates the node; see `node_factory` and `create_node`, which is the default.
    std::function<result<net::node_base>(node_parts)> create{};
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
