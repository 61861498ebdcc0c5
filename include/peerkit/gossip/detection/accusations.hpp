// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// From a failed probe to a death: witnesses, suspicion and final probes.
#ifndef PEERKIT_GOSSIP_DETECTION_ACCUSATIONS_HPP
#define PEERKIT_GOSSIP_DETECTION_ACCUSATIONS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detection/accusation.hpp>
#include <peerkit/gossip/detection/probe.hpp>
#include <peerkit/gossip/detection/prober.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/members/ring.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// SWIM's suspicion mechanism (step 2 below), with a safeguard against false positives on either side of it.
///
/// 1. **Witnesses** (`accuse`, only with `accusing::quietly`). After its own probe has failed, the node asks other
///    members to probe the subject. The accusation is dropped if one proves an ack or none confirms the failure, so a
///    single bad link causes no cluster-wide gossip. It goes ahead on three confirmations, or in the end on one.
/// 2. **Suspicion** (`publish`). The node gossips a suspicion that names the witnesses whose probes failed. Each counts
///    as one of Lifeguard's independent confirmations, which shorten the timeout. The subject can refute it as in SWIM.
/// 3. **Final probes** (`expire_suspicions`, if `suspicion_time::looks` is not 0). Each node pings the suspect itself
///    before declaring it dead, so neither a lost refutation nor a false accusation kills a member that it can reach.
///
/// This class holds at most one pending accusation per subject, which outlasts its publication while a second group of
/// witnesses is asked. The suspicions are in `suspicion_set`.
class accusations : component<contact_log, path_selector, policy_calls, prober, ring, suspicion_set, transitions,
                              transport, updates> {
public:
    explicit accusations(tunables const& tuning)
        : final_probe_budget_{tuning.looks_per_second, tuning.looks_per_second} {
        pending_.reserve(max_pending / 2);
        baselines_.reserve(32); // like `suspicion_set`, so that a stable cluster causes no allocation
    }

    /// Call when a member has failed a probe and this node is not to blame.
    PEERKIT_DECL void accuse(context node, slot at);
    /// On the ring, a failed member leaves its successor unprobed. This probes the next two members, and each of those
    /// probes that fails leads to two more, so the search through a run of failed members widens exponentially.
    PEERKIT_DECL void probe_successors(context node, short_id silent);
    /// Whether an accusation or an extra probe of the member is in progress.
    [[nodiscard]] PEERKIT_DECL bool is_investigating(context node, short_id key) const noexcept;

    /// Handles a `heard` or `unheard` message.
    PEERKIT_DECL void on_witness_report(context node, wire::message const& m, origin const& from, packet_notes& said);
    /// Postpones the death of a suspect that is still sending on a shared connection, whose traffic may be crowding the
    /// probes out of a slow link.
    PEERKIT_DECL static void on_shared_frame(context node, slot sender) noexcept;
    [[nodiscard]] PEERKIT_DECL bool acks_final_probe(const_context node, wire::message const& ack,
                                                     member const& sender) const noexcept;
    /// The suspect's highest frame counter before its first final probe. An ack is compared with this counter, not the
    /// current one, to tell a member that was restored from a snapshot from an ack that was merely overtaken.
    [[nodiscard]] PEERKIT_DECL std::uint64_t counter_before_final_probe(member const& sender) const noexcept;
    /// When `tick` is due for an accusation. `suspicion_set::next` gives the same for suspicions.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    PEERKIT_DECL void tick(context node);
    /// Drops the pending accusations, when this node leaves.
    PEERKIT_DECL void clear() noexcept;
    /// Call after the process was paused for `gap`.
    PEERKIT_DECL void postpone(duration gap) noexcept;
    /// Pings a suspect directly. Step 3 does that, and so does a lengthened suspicion, to find a closed port.
    PEERKIT_DECL void send_final_probe(context node, slot at);
    /// Drops the accusations against, or confirmed by, a member that is no longer admitted.
    PEERKIT_DECL void forget(short_id key) noexcept;

private:
    /// The number of witnesses that reduces the suspicion timeout to its minimum.
    static constexpr unsigned enough_witnesses = 3;
    static constexpr std::size_t max_pending = 64;

    /// Measured from when a group of witnesses was first asked.
    struct witness_timeouts {
        duration retransmit;
        duration give_up;
    };
    struct counter_baseline {
        short_id subject{};
        std::uint64_t incarnation = 0;
        std::uint64_t counter_before = 0;
    };

    [[nodiscard]] PEERKIT_DECL bool is_pending(short_id subject) const noexcept;
    PEERKIT_DECL void drop(short_id subject) noexcept;
    PEERKIT_DECL static void ask_witnesses(context node, accusation const& pending);
    PEERKIT_DECL void publish(context node, accusation& pending);
    PEERKIT_DECL void expire_accusations(context node);
    /// Whether the subject has since refuted, died, left or been removed.
    [[nodiscard]] PEERKIT_DECL static bool is_outdated(const_context node, accusation const& pending) noexcept;
    [[nodiscard]] PEERKIT_DECL static bool awaits_stalling_witness(const_context node,
                                                                   accusation const& pending) noexcept;
    [[nodiscard]] PEERKIT_DECL static witness_timeouts timeouts(const_context node) noexcept;
    PEERKIT_DECL void update_deadline(context node) noexcept;

    PEERKIT_DECL void expire_suspicions(context node);
    [[nodiscard]] PEERKIT_DECL std::uint64_t final_probe_nonce(const_context node,
                                                               member const& subject) const noexcept;
    PEERKIT_DECL void record_baseline(const_context node, member const& subject);

    membership::detail::plain_vector<accusation> pending_;
    membership::detail::plain_vector<counter_baseline> baselines_; ///< at most one per suspicion
    time_point next_ = never;
    token_bucket final_probe_budget_;
    std::uint64_t nonce_secret_ = 0; ///< zero until the first final probe
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
