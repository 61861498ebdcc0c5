// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// SWIM's state machine: every change of another member's state.
#ifndef PEERKIT_GOSSIP_DETECTION_TRANSITIONS_HPP
#define PEERKIT_GOSSIP_DETECTION_TRANSITIONS_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/members/precedence.hpp>
#include <peerkit/wire/record.hpp>

#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Moves members between alive, suspect, dead and left, and emits the events. Nothing else changes the state of another
/// member's row. `membership::detail::judge` decides precedence.
///
/// A node that hears from nobody must report its peers as dead, since it may be the last one left. More often it is cut
/// off, and gossiping those verdicts would make every member sign a refutation. So they are *local*: they are never
/// sent, and this node withdraws them by itself.
class transitions : component<accusations, broadcasts, digest_sync, events, peer_selector, policy_calls, prober,
                              request_client, ring, suspicion_set, transport, upcalls, updates> {
public:
    /// How a member's new record differs from its previous one.
    struct renewal {
        bool has_changed;   ///< its description or its impairment
        bool has_restarted; ///< its session
    };

    /// @name What the member says
    /// Call `before_renewal`, replace the record, and then call `on_alive` or `on_left`.
    /// @{
    PEERKIT_DECL static void before_renewal(context node, slot at, wire::record_view const& record, renewal change);
    PEERKIT_DECL static void on_alive(context node, slot at, renewal change, origin const& from);
    PEERKIT_DECL static void on_left(context node, slot at, short_id by);
    /// Withdraws all local suspicions, and the sender's local death. Other deaths wait for `on_vouched_for`, because
    /// the sender may be a newcomer and the dead may really have failed.
    /// @param sender of a fresh, authenticated packet; may be `no_slot`
    PEERKIT_DECL void on_heard_from(context node, slot sender);
    /// @}

    /// @name What other members say
    /// @{
    PEERKIT_DECL void on_accusation(context node, slot at, membership::detail::belief const& claim,
                                    std::span<short_id const> accusers, origin const& from, reply& answer);
    /// The member came back and died again, and this node learnt both at once.
    PEERKIT_DECL static void on_died_again(context node, slot at);
    /// Another node counts the member as live.
    PEERKIT_DECL static void on_vouched_for(context node, slot at);
    /// @}

    /// @name This node's own decisions
    /// @{
    /// Starts the member's suspicion timer, or shortens it if `accusers` are independent confirmations.
    PEERKIT_DECL void suspect(context node, slot at, std::span<short_id const> accusers, cause why,
                              short_id by = short_id{});
    /// Nothing listens at the member's port. That is neither a flap nor overload, so a suspect gets no extra time.
    PEERKIT_DECL static void on_port_closed(context node, slot at) noexcept;
    /// Shortens the running suspicions to what the load factor now allows.
    PEERKIT_DECL static void on_load_fallen(context node) noexcept;
    /// Gossips the death, unless its suspicion was local.
    PEERKIT_DECL static void declare_dead(context node, slot at, cause why, short_id by);
    /// Marks a dead member as one that will not come back, and gossips that.
    PEERKIT_DECL static void force_out(context node, slot at);
    /// Marks a departed member for removal, and gossips that.
    PEERKIT_DECL static void prune(context node, slot at);
    /// Reports a live member as dead without telling anyone, because this node is about to forget it.
    PEERKIT_DECL static void evict(context node, slot at, cause why, short_id by);
    /// Ends the suspicions that rest only on the word of an excluded member.
    PEERKIT_DECL static void discount_accuser(context node, short_id accuser);
    /// @}

    /// May be true after they have ended.
    [[nodiscard]] bool has_local_suspicions() const noexcept { return has_local_suspicions_; }

private:
    PEERKIT_DECL void on_suspect(context node, slot at, std::span<short_id const> accusers);
    PEERKIT_DECL void on_dead(context node, slot at, membership::departure how, std::span<short_id const> accusers,
                              origin const& from);
    /// Returns true if the accusers are not to be believed, in which case this node checks for itself.
    [[nodiscard]] PEERKIT_DECL static bool verify_instead(context node, slot at, std::span<short_id const> accusers);
    /// Whether a member is suspected or dead, or was until a few seconds ago.
    [[nodiscard]] PEERKIT_DECL static bool was_cut_off(const_context node, short_id key) noexcept;
    PEERKIT_DECL static void withdraw_verdict(context node, slot at);
    [[nodiscard]] PEERKIT_DECL static flap_history history_of(const_context node, slot at) noexcept;
    [[nodiscard]] PEERKIT_DECL static membership::suspicion_time timeout_for(const_context node, slot at,
                                                                             flap_history const& history,
                                                                             unsigned factor) noexcept;
    /// Saves the old state's evidence for the next event, ends any suspicion, and sets the state.
    PEERKIT_DECL static void conclude(context node, slot at, member_state state);
    PEERKIT_DECL static void set_state(context node, slot at, member_state state);

    bool has_local_suspicions_ = false;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
