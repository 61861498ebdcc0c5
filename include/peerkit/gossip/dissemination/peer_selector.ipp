// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/dissemination/peer_selector.hpp.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_PEER_SELECTOR_IPP
#define PEERKIT_GOSSIP_DISSEMINATION_PEER_SELECTOR_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/dissemination/peer_selector.hpp>
#include <peerkit/gossip/members/health_block.hpp>

#include <algorithm>
#include <tuple>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void peer_selector::on_record(context node, slot at) {
    if (at == successor_ || has_lossy_members_) has_successor_ = false;
    if (node.self().traits().selects_uniformly) return;
    if (at != node.self().own_slot()) return evaluate(node, at);
    node.table().for_each([&](slot other, member const&) { evaluate(node, other); });
    own_group_ = groups_[at];
}

PEERKIT_DECL void peer_selector::evaluate(context node, slot at) {
    wire::record_view const record = node.table()[at].record();
    std::uint8_t const weight = node.policies().peer_weight(node.table()[node.self().own_slot()].record(), record);
    std::uint64_t const group = node.policies().peer_group(record);
    if (weight != weights_[at] || group != groups_[at]) on_state_change();
    weights_.set(at, weight);
    groups_.set(at, group);
}

PEERKIT_DECL membership::slot peer_selector::pick(context node) {
    slot const self = node.self().own_slot();
    if (!has_candidates_ && !node.self().traits().selects_uniformly) {
        candidates_.clear();
        std::uint32_t total = 0;
        node.table().for_each_live([&](slot at, member const&) {
            if (at != self && weights_[at] != 0) candidates_.push_back({total += weights_[at], at});
        });
        has_candidates_ = true;
    }
    // A leave needs acks from several members, and the weights may favour just one.
    if (!candidates_.empty() && !node.self().leaving()) {
        std::uint64_t const point = uniform(node.rng(), std::uint64_t{candidates_.back().weight_through});
        auto const is_before = [&](candidate const& c) { return c.weight_through <= point; };
        return std::partition_point(candidates_.begin(), candidates_.end(), is_before)->at;
    }
    if (node.table().reachable() <= (node.is_live(self) ? 1U : 0U)) return no_slot;
    // At least every second draw succeeds. The bound is for a broken generator.
    for (int tries = 0; tries < 24; ++tries) {
        if (slot const at = node.table().any_live(node.rng()); at != self) return at;
    }
    return node.random_alive(node.self().key());
}

PEERKIT_DECL membership::slot peer_selector::pick_alive(context node, short_id except) {
    for (int tries = node.self().traits().selects_uniformly ? 0 : 8; tries > 0; --tries) {
        slot const at = pick(node);
        if (at == no_slot || (node.table()[at].state == member_state::alive && node.table()[at].key != except))
            return at;
    }
    return node.random_alive(except);
}

PEERKIT_DECL membership::slot peer_selector::successor(const_context node) noexcept {
    if (std::exchange(has_successor_, true)) return successor_;
    using position = std::pair<std::uint64_t, short_id>;
    position const own{own_group_, node.self().key()};
    std::tuple<bool, bool, position> nearest{}; // members before this node come later, since the ring wraps around
    successor_ = no_slot;
    has_lossy_members_ = false;
    node.table().for_each_live([&](slot at, member const& row) {
        if (at == node.self().own_slot() || row.state != member_state::alive) return;
        position const theirs{groups_[at], row.key};
        bool const is_lossy = impairment_of(row.record()) == impairment::lossy;
        has_lossy_members_ = has_lossy_members_ || is_lossy;
        if (std::tuple const rank{is_lossy, theirs < own, theirs}; successor_ == no_slot || rank < nearest) {
            nearest = rank;
            successor_ = at;
        }
    });
    return successor_;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
