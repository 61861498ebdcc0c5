// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a simulated node is made from, at its start and at every restart.
#ifndef PEERKIT_SIM_BIRTH_HPP
#define PEERKIT_SIM_BIRTH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/shared_records.hpp>
#include <peerkit/node/remembered_peer.hpp>
#include <peerkit/sim/trace.hpp>

#include <cstdint>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What a factory of a `world` gets to make one run of a node.
struct birth {
    node_index index = 0;            ///< number of the node
    std::uint32_t life = 1;          ///< number of the run: 1 at the first start, one more after every restart
    std::string name;                ///< "n0", "n1", ... or as given to `spawn`
    ip_endpoint where;               ///< its first address
    std::uint64_t identity_seed = 0; ///< the same in every run: make the node's key from it
    std::uint64_t rng_seed = 0;      ///< another one in every run
    std::uint64_t incarnation = 1;   ///< the first incarnation of this run; see `memory`
    byte_view stored;                ///< what an earlier run asked to persist; empty if it is lost
    std::vector<node::remembered_peer> remembered; ///< peers that an earlier run knew; empty if they are lost
    membership::shared_records* shared = nullptr;  ///< of the cluster; nodes may keep records there
    bool relay = false;                            ///< the node should announce `gossip::relay_capability`
};

/// What a node still has after a restart. A real node starts with the incarnation `max(stored + 1, microseconds on the
/// wall clock)`, and so do simulated ones.
enum class memory : std::uint8_t {
    kept,                 ///< everything that it asked to persist
    lost,                 ///< its key; the wall clock is right
    lost_and_clock_wrong, ///< only its key; it starts again with incarnation 1
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
