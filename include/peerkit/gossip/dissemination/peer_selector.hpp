// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Applies the peer selection policy to the member table.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_PEER_SELECTOR_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_PEER_SELECTOR_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/members/slot_column.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Chooses the targets of gossip, broadcasts and anti-entropy. Failure detection does not use it.
///
/// Random targets occasionally miss a member, which would then wait seconds for repair. So each node also forwards news
/// to its successor on a ring of the alive members, and the successors cover the whole cluster (RingCast; Voulgaris and
/// van Steen, 2007). The ring is ordered by group and then by key, so it enters each group once. It skips lossy
/// members, which would break it.
///
/// With `uniform_peers`, nothing is stored per member and the policy is never called.
class peer_selector : component<policy_calls> {
public:
    /// Call when a member is added or its record is replaced, including this node's own.
    PEERKIT_DECL void on_record(context node, slot at);
    /// Call when a member is added or changes its state.
    void on_state_change() noexcept { has_successor_ = has_candidates_ = false; }

    /// Samples the other live members by weight. Returns `no_slot` if there are none.
    [[nodiscard]] PEERKIT_DECL slot pick(context node);
    /// Like `pick`, but only among the alive members other than `except`.
    [[nodiscard]] PEERKIT_DECL slot pick_alive(context node, short_id except);
    /// Returns `no_slot` if no other member is alive.
    [[nodiscard]] PEERKIT_DECL slot successor(const_context node) noexcept;
    /// Whether a member is in this node's group. Accepts `no_slot`.
    [[nodiscard]] bool is_near(slot at) const noexcept { return at == no_slot || groups_[at] == own_group_; }

private:
    struct candidate {
        std::uint32_t weight_through = 0; ///< its weight plus those of all earlier candidates
        slot at = no_slot;
    };

    PEERKIT_DECL void evaluate(context node, slot at);

    membership::slot_column<std::uint8_t> weights_;
    membership::slot_column<std::uint64_t> groups_;
    std::uint64_t own_group_ = 0;
    membership::detail::plain_vector<candidate> candidates_;
    slot successor_ = no_slot;
    bool has_candidates_ = false;
    bool has_successor_ = false;
    bool has_lossy_members_ = false; ///< when `successor_` was chosen
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
