// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Infection-style dissemination of membership updates and entries.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_UPDATES_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_UPDATES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/dissemination/farewell.hpp>
#include <peerkit/gossip/dissemination/newcomers.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/members/transmit_queue.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// SWIM's infection-style dissemination. The queue holds each member at most once, and an update is encoded from the
/// member table when it is sent, so a newer state supersedes an older one. Updates are piggybacked on outgoing packets,
/// least-transmitted first, until they reach the retransmit limit. While any are pending, gossip rounds also send them
/// to `tunables::fan_out` members: random ones, and in an update's first round the successor (`peer_selector`).
/// Suspicions go first, so that a backlog of large records does not delay failure detection.
///
/// A mass join bypasses the queue. Gossip would send each record many times, mostly to members that first need a key
/// agreement, whereas anti-entropy (`digest_sync`) transfers it once.
///
/// A leaving node gossips its final record until a few members have acknowledged it.
class updates : component<digest_sync, entries, peer_selector, ring, suspicion_set, transport, upcalls> {
public:
    /// Queues a member whose state has changed.
    PEERKIT_DECL void enqueue(context node, slot at) noexcept;
    /// Queues a new member, possibly this node, except in a flood. `is_news` is false if the cluster knows it already.
    PEERKIT_DECL void enqueue_newcomer(context node, slot at, bool is_news);
    /// Counts joins, seen or expected. In a flood, dequeues the latest joiners unless they have changed since.
    PEERKIT_DECL newcomers::pace count_newcomers(context node, std::size_t count) noexcept;
    /// Handles an update that we already have. If the queue is long, it counts as one of our own transmissions.
    PEERKIT_DECL void on_duplicate(context node, slot at) noexcept;
    PEERKIT_DECL void forget(context node, slot at) noexcept;
    /// Call after queueing an entry, which travels around the ring like any other update.
    void on_entry_queued() noexcept { is_successor_due_ = true; }
    void on_death(time_point now) noexcept { last_death_ = now; }

    [[nodiscard]] std::size_t size() const noexcept { return queue_.size(); }
    [[nodiscard]] bool empty() const noexcept { return queue_.empty(); }
    /// Fills the rest of a packet with pending membership updates and entries.
    PEERKIT_DECL void piggyback(context node, wire::packet_writer& packet);
    /// Does the same, unless the receiver is in another group of the peer selection policy.
    PEERKIT_DECL void piggyback_if_near(context node, slot receiver, wire::packet_writer& packet);

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// Recomputes `next()`. Call it after anything that may have queued an update.
    PEERKIT_DECL void schedule(context node) noexcept;
    /// Runs a gossip round. Returns true if this node is leaving and enough members have acknowledged that.
    [[nodiscard]] PEERKIT_DECL bool tick(context node);

    PEERKIT_DECL void begin_leave(context node) noexcept;
    /// If other members are leaving too, sends our final record once more: one that missed it would wait for our ack.
    PEERKIT_DECL void finish_leave(context node);
    /// When to stop waiting for acks.
    [[nodiscard]] time_point leave_deadline() const noexcept { return leave_deadline_; }
    /// Returns true if the ack belongs to our leave message.
    [[nodiscard]] bool on_leave_ack(std::uint64_t nonce, short_id sender) noexcept {
        return farewell_.heard(nonce, sender);
    }
    /// While leaving, stops expecting an ack from a member whose process has exited.
    PEERKIT_DECL void on_unreachable(short_id key);
    [[nodiscard]] std::size_t leave_acks() const noexcept { return farewell_.confirmed(); }

    /// Returns 0, or a `transmit_queue` code (21 to 23).
    [[nodiscard]] PEERKIT_DECL int check_invariants(const_context node) const noexcept;

    /// How many times each update is transmitted: SWIM's lambda * log(n).
    [[nodiscard]] PEERKIT_DECL static unsigned retransmit_limit(const_context node) noexcept;
    /// Writes a member's latest update: its record, or the accusation against it. Returns false if it does not fit.
    /// Writes nothing for a local verdict.
    [[nodiscard]] PEERKIT_DECL static bool write_update(const_context node, slot at, wire::packet_writer& packet);
    /// Writes a member's record together with any accusation, so that no receiver gets one without the other.
    PEERKIT_DECL static void write_member(const_context node, slot at, wire::packet_writer& packet);
    /// The bytes that `write_member` needs.
    [[nodiscard]] PEERKIT_DECL static std::size_t member_size(const_context node, slot at) noexcept;
    /// Membership updates and user data each get at least this much of a packet, so that neither starves the other.
    [[nodiscard]] static std::size_t reserved_share(wire::packet_writer const& packet) noexcept {
        return packet.remaining() / 4;
    }

private:
    static constexpr std::size_t max_successor_backlog = 4;
    /// More suspicions than this dominate the queue anyway, and priority would starve their refutations.
    static constexpr std::size_t max_urgent = 16;

    [[nodiscard]] PEERKIT_DECL slot pick_target(context node);
    /// The number of members that could acknowledge our leave message.
    [[nodiscard]] PEERKIT_DECL std::size_t possible_ackers(const_context node) const noexcept;
    PEERKIT_DECL void write_leave(context node, wire::packet_writer& packet);

    membership::detail::transmit_queue<48, 6> queue_;
    newcomers newcomers_;
    unsigned packet_count_ = 0;     ///< packets filled while entries were pending
    bool is_successor_due_ = false; ///< an update was queued since the last round
    time_point next_ = never;
    time_point last_round_{};
    time_point last_death_{};
    farewell farewell_;
    time_point leave_deadline_ = never;
    time_point leave_started_{};
    std::size_t departures_before_leave_ = 0;
    membership::detail::plain_vector<short_id> exited_; ///< members reported unreachable during our leave
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
