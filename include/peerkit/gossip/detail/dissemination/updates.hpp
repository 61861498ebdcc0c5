// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends news of members and entries to a few members at a time, until enough have them.
#ifndef PEERKIT_GOSSIP_DETAIL_DISSEMINATION_UPDATES_HPP
#define PEERKIT_GOSSIP_DETAIL_DISSEMINATION_UPDATES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/dissemination/farewell.hpp>
#include <peerkit/gossip/detail/dissemination/newcomers.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/detail/transmit_queue.hpp>
#include <peerkit/wire/message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A member whose state changes is queued. Every packet that this node sends takes along queued updates, those first
/// that were sent the fewest times; while there are any, packets of their own go to `tunables::fan_out` random members.
/// After `transmit_limit` copies an update leaves the queue.
///
/// A flood of new members is not queued. Gossip would send each record many times, and mostly to members that need a
/// key agreement first; a comparison or an exchange sends it once.
///
/// A node that leaves sends its last record so, until a few members have confirmed it.
class updates : component<broadcasts, digest_sync, entries, ring, suspicion_set, transport> {
public:
    /// A member has changed.
    PEERKIT_DECL void enqueue(context node, slot at) noexcept;
    /// A member is new; it may be this node. `is_news` is false if the rest of the cluster knows it already.
    PEERKIT_DECL void enqueue_newcomer(context node, slot at, bool is_news);
    /// So many new members have come, or will come. If that makes a flood, the latest ones leave the queue, unless
    /// there is other news of them.
    PEERKIT_DECL newcomers::pace count_newcomers(context node, std::size_t count) noexcept;
    /// Another member sends the same update. While there is much news, that counts as a copy sent by this node.
    PEERKIT_DECL void on_duplicate(context node, slot at) noexcept;
    PEERKIT_DECL void forget(context node, slot at) noexcept;
    void on_death(time_point now) noexcept { last_death_ = now; }

    [[nodiscard]] std::size_t size() const noexcept { return queue_.size(); }
    [[nodiscard]] bool empty() const noexcept { return queue_.empty(); }
    /// Writes updates of members and entries, as far as they fit.
    PEERKIT_DECL void piggyback(context node, wire::packet_writer& packet);

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// To be called when there may be news: sets `next`.
    PEERKIT_DECL void schedule(context node) noexcept;
    /// Sends one round of packets. True if this node was leaving and enough members know it.
    [[nodiscard]] PEERKIT_DECL bool tick(context node);

    /// This node leaves.
    PEERKIT_DECL void begin_leave(context node) noexcept;
    /// This node has left. If others leave at the same time, they get its leave message once more: one that missed it
    /// would wait for a confirmation of this node.
    PEERKIT_DECL void finish_leave(context node);
    /// When it leaves without waiting for further confirmations.
    [[nodiscard]] time_point leave_deadline() const noexcept { return leave_by_; }
    /// True if a member confirms the leave message.
    [[nodiscard]] bool on_leave_ack(std::uint64_t nonce, short_id sender) noexcept {
        return farewell_.heard(nonce, sender);
    }
    /// This node leaves, and the program of a member has ended: it cannot confirm the leave message.
    PEERKIT_DECL void on_unreachable(short_id key);
    [[nodiscard]] std::size_t leave_acks() const noexcept { return farewell_.confirmed(); }

    /// Loads ahead what most calls need.
    void prefetch() const noexcept { queue_.expect(); }
    /// 0, or the code of `transmit_queue` (21 to 23).
    [[nodiscard]] PEERKIT_DECL int check_invariants(const_context node) const noexcept;

    /// How many times each update is transmitted: SWIM's lambda * log(n).
    [[nodiscard]] PEERKIT_DECL static unsigned retransmit_limit(const_context node) noexcept;
    /// Writes a member's latest update: its record, or the accusation against it. Returns false if it does not fit.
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
    [[nodiscard]] PEERKIT_DECL static slot receiver(context node) noexcept;
    /// Members that can confirm the leave message.
    [[nodiscard]] PEERKIT_DECL std::size_t confirming(const_context node) const noexcept;
    PEERKIT_DECL void write_leave(context node, wire::packet_writer& packet);

    membership::detail::transmit_queue<48, 6> queue_;
    newcomers newcomers_;
    unsigned turn_ = 0;
    time_point next_ = never;
    time_point last_{};
    time_point last_death_{};
    farewell farewell_;
    time_point leave_by_ = never;
    time_point began_{};          ///< to leave
    std::size_t left_before_ = 0; ///< members that had left when this node began to leave
    membership::detail::plain_vector<short_id>
        ended_; ///< members whose programs have ended since this node began to leave
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
