// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// From a probe that failed to a member that is declared dead: witnesses, accusations, the last pings.
#ifndef PEERKIT_GOSSIP_DETAIL_DETECTION_ACCUSATIONS_HPP
#define PEERKIT_GOSSIP_DETAIL_DETECTION_ACCUSATIONS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/detection/accusation.hpp>
#include <peerkit/gossip/detail/detection/probe.hpp>
#include <peerkit/gossip/detail/detection/prober.hpp>
#include <peerkit/gossip/detail/detection/ring.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/message.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// What a node does about a member that it does not reach.
///
/// 1. It asks some other members, the witnesses, to probe the member as well (a detector that accuses openly skips
///    this).
/// 2. If none of them reaches it, the node publishes an accusation that names the witnesses. All members then suspect
///    it, and it can refute the accusation.
/// 3. When the time to refute is over, each node pings the member itself once more, and declares it dead if no answer
///    comes.
class accusations
    : component<path_selector, policy_calls, prober, ring, state_changes, suspicion_set, transport, updates> {
public:
    explicit accusations(tunables const& numbers) : looks_{numbers.looks_per_second, numbers.looks_per_second} {
        first_looks_.reserve(32); // as many as `suspicion_set` does, so a settled node allocates nothing
    }

    /// This node does not reach a member.
    PEERKIT_DECL void accuse(context node, slot at);
    /// A member on the ring does not answer, and with it the members behind it may have lost their watcher: probes the
    /// next two, and behind each of those that does not answer two more.
    PEERKIT_DECL void probe_successors(context node, short_id silent);
    /// Whether this node accuses a member already, or is probing it for that.
    [[nodiscard]] PEERKIT_DECL bool is_investigating(context node, short_id key) const noexcept;

    // Messages.
    /// A witness answers.
    PEERKIT_DECL void on_witness_report(context node, wire::message const& m, origin const& from, reply& answer);
    /// Whether a suspected member answers the last pings before it would be declared dead.
    [[nodiscard]] PEERKIT_DECL bool acks_final_probe(const_context node, wire::message const& ack,
                                                     member const& sender) const noexcept;
    /// The counter of the latest frame that such a member had sent before the first of these pings.
    [[nodiscard]] PEERKIT_DECL std::uint64_t counter_before_final_probe(member const& sender) const noexcept;
    /// When `tick` is due; suspicions have their own time.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    PEERKIT_DECL void tick(context node);
    /// Forgets everything that is under way: this node leaves, or did not run for a while.
    PEERKIT_DECL void clear() noexcept;
    /// A member is not admitted any more: forgets what concerns it or came from it.
    void forget(short_id key) noexcept { list_.forget(key); }
    /// Loads ahead what most calls need.
    void expect() const noexcept { prefetch(&next_); }

private:
    /// With so many witnesses a suspicion is as short as it gets.
    static constexpr unsigned witnesses = 3;

    /// Times from the beginning of an accusation.
    struct timetable {
        duration again;    ///< the questions are repeated
        duration patience; ///< the node stops waiting for answers
    };

    [[nodiscard]] PEERKIT_DECL static timetable times(const_context node) noexcept;
    /// The subject has refuted, has died, or is not known any more.
    [[nodiscard]] PEERKIT_DECL static bool is_outdated(const_context node, accusation const& a) noexcept;
    PEERKIT_DECL static void ask_jury(context node, accusation const& a);
    PEERKIT_DECL void publish(context node, accusation& a);
    PEERKIT_DECL void arm(context node) noexcept;
    PEERKIT_DECL void tick_accusations(context node);
    PEERKIT_DECL void tick_suspicions(context node);
    [[nodiscard]] PEERKIT_DECL std::uint64_t look_nonce(const_context node, member const& subject) const noexcept;

    PEERKIT_DECL void note_look(const_context node, member const& subject);

    struct first_look {
        short_id subject{};
        std::uint64_t incarnation = 0;
        std::uint64_t counter_before = 0;
    };

    accusation_list list_;
    membership::detail::plain_vector<first_look> first_looks_; ///< at most one for each suspicion
    time_point next_ = never;                                  ///< when an accusation is due
    token_bucket looks_;                                       ///< last pings
    std::uint64_t look_secret_ = 0;                            ///< drawn with the first of them
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
