// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tells each member which of this node's broadcasts it should have received.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCAST_TALLIES_HPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCAST_TALLIES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Tail loss detection. Sequence gaps reveal only the losses between two received broadcasts. A *tally* gives a member
/// the whole range that was sent during its session, which also reveals losses at either end.
///
/// Tallies ride on anti-entropy, which repeats forever, so they need no ack. Only a member that returns from the dead
/// gets a separate datagram. A node that has never broadcast sends and stores nothing. See broadcast_recovery.ipp.
class broadcast_tallies : component<transport> {
public:
    /// Identifies the member's current session in a tally: the first 8 bytes of its session key.
    [[nodiscard]] PEERKIT_DECL static std::uint64_t session_tag(member const& row) noexcept;

    PEERKIT_DECL void on_sent(std::uint64_t session, std::uint64_t sequence);
    /// The member is new or has restarted, so only later broadcasts are meant for it.
    void on_new_session(slot at) {
        if (last_ != 0) receiver_at(at) = {.base = last_};
    }
    /// The member was declared dead and is alive again.
    PEERKIT_DECL void on_recovery(const_context node, slot at);

    /// Writes the member's tally for each recent session, as far as they fit. `to` may be `no_slot`.
    PEERKIT_DECL void write(const_context node, slot to, wire::packet_writer& packet) const noexcept;

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// Sends tallies to a few of the recovered members.
    PEERKIT_DECL void tick(context node);

private:
    static constexpr std::size_t datagrams_per_tick = 4;

    struct session_range {
        std::uint64_t session = 0;
        std::uint64_t before = 0; ///< `last_` when it began
        std::uint64_t last = 0;
    };
    struct receiver {
        std::uint64_t base = 0; ///< `last_` when this node learnt of the member's session
        bool has_recovered = false;
    };
    [[nodiscard]] PEERKIT_DECL receiver& receiver_at(slot at);

    time_point next_ = never;
    std::uint64_t last_ = 0; ///< the latest sequence number sent; the numbers continue across sessions
    membership::detail::plain_vector<session_range>
        sessions_;                                         ///< the latest in which this node broadcast, oldest first
    membership::detail::plain_vector<receiver> receivers_; ///< by slot; slots beyond the end have the defaults
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
