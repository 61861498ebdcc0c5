// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// world: snapshots of machines. Nodes cannot be copied, but they are deterministic, so a twin that has had the same
// inputs is an exact image. Taking a snapshot stops its inputs, and a revert puts it in the place of the node.
#ifndef PEERKIT_SIM_DETAIL_WORLD_SNAPSHOTS_HPP
#define PEERKIT_SIM_DETAIL_WORLD_SNAPSHOTS_HPP

#include <peerkit/sim/world.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

template <SimulatedNode Node>
void world<Node>::make_twin(node_index i) {
    if (NodeIsProcess<Node> || std::ranges::find(revertible_, i) == revertible_.end()) return;
    snapshots_[i].twin = make_(residents_[i].self);
}

template <SimulatedNode Node>
bool world<Node>::take_snapshot(node_index i) {
    if (busy() || twin_of(i) == nullptr || leaving(i)) return false;
    resident_type& r = residents_[i];
    snapshot& image = snapshots_[i];
    if (audit_.digest(*image.twin, true) != audit_.digest(*r.node, true))
        audit_.violate(i, "differs from its twin: the node or a function given to `call` is not deterministic");
    image.taken_at = clock_of(i);
    image.streams = streams_.ids(i);
    image.discovering = r.discovering;
    image.state = r.revertible();
    return true;
}

template <SimulatedNode Node>
bool world<Node>::revert(node_index i, revert_clock clock) {
    auto const found = snapshots_.find(i);
    if (busy() || found == snapshots_.end() || found->second.taken_at == never || leaving(i)) return false;
    snapshot image = std::move(found->second);
    take_down(i, true);
    --stats_.crashes;

    resident_type& r = residents_[i];
    r.revertible() = std::move(image.state);
    ++r.self.life;
    r.machine_down = false;
    r.looked = now_;
    r.reverted_at = elapsed();
    if (clock == revert_clock::hides_gap) r.clock.leap(image.taken_at - clock_of(i));
    residents_.set_node(i, std::move(image.twin));
    ++running_;
    for (gossip::stream_id const stream : image.streams) streams_.restore_broken(i, stream);
    if (image.discovering) begin_discovery(i);
    arm(i);
    audit_.impair();
    return true;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
