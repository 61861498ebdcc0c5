// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A simulated cluster of peerkit's own nodes, with fake keys and random numbers from a seed.
#ifndef PEERKIT_SIM_DEFAULT_WORLD_HPP
#define PEERKIT_SIM_DEFAULT_WORLD_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/policy_objects.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/policies.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/node/discovery_schedule.hpp>
#include <peerkit/node/node_logic.hpp>
#include <peerkit/sim/invariants.hpp>
#include <peerkit/sim/world.hpp>

#include <functional>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The policies of simulated nodes: fake signatures and encryption, which cost little time, and random numbers from a
/// seed.
using default_policies = gossip::policies<crypto::fake_identity, crypto::fake_sealing, seeded_rng>;
/// What `net::node` runs on sockets, here without I/O.
using default_node = node::node_logic<default_policies>;

/// Makes the nodes of a `world`. Change its members before you create the cluster.
///
/// @par Example
/// @code
/// sim::default_nodes nodes;
/// nodes.tunables = gossip::wan();
/// nodes.describe = [](sim::birth const& b, description& d) { d.roles.push_back(b.index == 0 ? "leader" : "worker"); };
/// sim::default_world world{sim::options_for(nodes, 42), nodes};
/// @endcode
template <typename Policies>
struct basic_nodes {
    /// The type of the nodes.
    using node_type = node::node_logic<Policies>;

    gossip::tunables tunables = gossip::lan();
    node::discovery_schedule discovery{};
    network_id network{};
    std::uint64_t network_key = 1; ///< nodes with different keys ignore each other
    bool remembers = false;        ///< nodes remember their peers over a restart with `memory::kept`
    /// Changes what a node announces about itself, such as roles and labels. May be empty.
    std::function<void(birth const&, description&)> describe{};
    gossip::relay_limits relay_limits{}; ///< of the nodes that `world::make_relay` has named

    /// Returns the options of a node for one run.
    [[nodiscard]] typename node_type::options options_for(birth const& b) const {
        typename node_type::options o;
        o.network = network;
        o.tunables = tunables;
        o.discovery = discovery;
        o.incarnation = b.incarnation;
        o.shared = b.shared;
        o.relay_limits = relay_limits;
        if (remembers) o.remembered = b.remembered;
        o.self.name = b.name;
        o.self.gossip_port = b.where.port;
        o.self.addresses.push_back({b.where.address, 0, address_kind::local});
        if (b.relay) o.self.capabilities.emplace_back(gossip::relay_capability);
        if (describe) describe(b, o.self);
        return o;
    }
    /// Makes a `Node`, which is `node_type` or a class derived from it with the same constructor.
    template <typename Node>
    [[nodiscard]] std::unique_ptr<Node> make(birth const& b) const {
        return std::make_unique<Node>(crypto::fake_identity{b.identity_seed}, crypto::fake_sealing{network_key},
                                      seeded_rng{b.rng_seed}, options_for(b));
    }
    /// Does the same with gossip policy objects, in any order. Call it from the factory that you give to the `world`.
    template <typename Node = node_type, typename... Objects>
        requires(sizeof...(Objects) > 0)
    [[nodiscard]] std::unique_ptr<Node> make(birth const& b, Objects... objects) const {
        // The three types come first because the simulator supplies them: passing one again is an error.
        static_assert(
            gossip::detail::check_policy_objects<Policies, typename Policies::signing, typename Policies::sealing,
                                                 typename Policies::rng, Objects...>());
        using gossip::detail::take_policy;
        return std::make_unique<Node>(crypto::fake_identity{b.identity_seed}, crypto::fake_sealing{network_key},
                                      seeded_rng{b.rng_seed}, options_for(b),
                                      take_policy<typename Policies::announcements>(objects...),
                                      take_policy<typename Policies::anti_entropy>(objects...),
                                      take_policy<typename Policies::detector>(objects...),
                                      take_policy<typename Policies::compression>(objects...),
                                      take_policy<typename Policies::peer_selection>(objects...));
    }
    /// Makes a node. This is what `world` calls.
    [[nodiscard]] std::unique_ptr<node_type> operator()(birth const& b) const { return make<node_type>(b); }
};
/// Makes the nodes of a `default_world`.
using default_nodes = basic_nodes<default_policies>;

/// A simulated cluster of peerkit's own nodes.
using default_world = world<default_node>;

/// Returns options for a cluster of these nodes, with the limits of `invariant_options` that follow from their
/// tunables.
///
/// @par Example
/// @code
/// sim::default_nodes nodes;
/// sim::default_world world{sim::options_for(nodes, 42), nodes};
/// @endcode
template <typename Policies>
[[nodiscard]] world_options options_for(basic_nodes<Policies> const& nodes, std::uint64_t seed) {
    world_options o;
    o.seed = seed;
    o.invariants = invariants_of(nodes.tunables);
    o.invariants.relayed_streams = nodes.relay_limits.streams;
    // A run begins up to a fifth later than planned.
    o.invariants.discovery_gap = nodes.discovery.refresh * 5 / 4;
    return o;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
