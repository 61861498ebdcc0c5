// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The options of a sans-I/O node.
#ifndef PEERKIT_NODE_NODE_OPTIONS_HPP
#define PEERKIT_NODE_NODE_OPTIONS_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/gossip/members/shared_records.hpp>
#include <peerkit/gossip/name_policy.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/node/candidate_gate.hpp>
#include <peerkit/node/discovery_schedule.hpp>
#include <peerkit/node/remembered_peer.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace gossip {
class flight_recorder;
} // namespace gossip

namespace node {

/// The configuration of a `node_logic`, apart from its policies.
///
/// @par Example
/// @code
/// node::node_options options;
/// options.network = crypto::network_id_of("demo");
/// options.self.name = "db1";
/// options.self.addresses = {{ip_address::v4(10, 0, 0, 1)}};
/// options.self.gossip_port = 9000;
/// @endcode
struct node_options {
    network_id network{}; ///< the same on every node of a network; see `crypto::network_id_of`
    description self{};   ///< what the node announces about itself; needs at least one address
    gossip::tunables tunables = gossip::lan();
    discovery_schedule discovery{};
    /// The initial incarnation number, which must exceed any that this identity has used. Pass the stored number plus
    /// one or the Unix time in microseconds, whichever is greater. If other members know a higher number, the node
    /// jumps past it.
    std::uint64_t incarnation = 1;
    /// This host's subnets, each given with the host's own address, excluding loopback and container bridges. They
    /// decide which of a member's addresses is tried first; if empty, that is the first one it announces.
    std::vector<ip_prefix> subnets{};
    bool advertise_observed = false;              ///< also announce the address at which other members see this node
    membership::shared_records* shared = nullptr; ///< saves memory if one thread runs many nodes; must outlive them
    discovery::own_identity own{};                ///< this machine's addresses
    dial_rule may_dial{};                         ///< decides which addresses the node may contact; empty: all
    gossip::name_policy names = gossip::name_policy::allow;
    /// Peers saved before the last restart, most recently active first; see `node_core::recollect`. The caller must
    /// have verified their signatures.
    std::vector<remembered_peer> remembered{};
    std::size_t most_remembered = 1024; ///< limit for `node_core::recollect`, not counting revocations
    /// Set this if the host stores the contents of the `persist` action and then calls `on_kept`. The node sends
    /// nothing until then, but waits no longer than `start_order::store_patience`.
    bool has_store = false;
    /// Records the node's inputs for `sim::replay`. Must outlive the node; null disables recording.
    gossip::flight_recorder* recorder = nullptr;
    gossip::relay_limits relay_limits{}; ///< apply while `self` has `gossip::relay_capability`
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
