// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reports to each member how many broadcasts this node has made for it.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGING_BROADCAST_TALLIES_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGING_BROADCAST_TALLIES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/message.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A member sees a gap only between two broadcasts that it gets. From a tally it learns of those that it has missed
/// before the first and after the last one.
///
/// Tallies travel in comparisons, which never end, so they need no confirmation. Only a member that was dead and is
/// back gets a datagram for its tally. A node that has not broadcast sends none, and keeps nothing.
class broadcast_tallies : component<transport> {
public:
    /// Returns what names the present run of the member in a tally.
    [[nodiscard]] PEERKIT_DECL static std::uint64_t session_tag(member const& row) noexcept;

    /// This node has made a broadcast.
    PEERKIT_DECL void on_sent(std::uint64_t session, std::uint64_t sequence) noexcept;
    /// A row has a new member, or a new run of its member. All later broadcasts are meant for that run.
    void on_new_session(slot at) {
        if (last_ != 0) receiver_at(at) = {.before = last_};
    }
    /// A member that was dead is alive again.
    PEERKIT_DECL void on_recovery(const_context node, slot at);

    /// Writes the tally for a member, if there is one and it fits. `to` may be `no_slot`.
    PEERKIT_DECL void write(const_context node, slot to, wire::packet_writer& packet) const noexcept;

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// Sends their tallies to some of the members that have returned.
    PEERKIT_DECL void tick(context node);

private:
    static constexpr std::size_t datagrams_per_tick = 4;

    struct receiver {
        std::uint64_t before = 0; ///< the latest sequence when this node learnt of the member's run
        bool has_returned = false;
    };
    [[nodiscard]] PEERKIT_DECL receiver& receiver_at(slot at);

    time_point next_ = never;
    std::uint64_t session_ = 0;
    std::uint64_t before_session_ = 0; ///< sequences go on when a run changes its session
    std::uint64_t last_ = 0;
    membership::detail::plain_vector<receiver> receivers_; ///< by row; rows beyond its end have the defaults
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
