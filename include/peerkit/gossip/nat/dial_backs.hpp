// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Connection reversal: TCP connections to members that this node cannot dial.
#ifndef PEERKIT_GOSSIP_NAT_DIAL_BACKS_HPP
#define PEERKIT_GOSSIP_NAT_DIAL_BACKS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A node that cannot dial a member sends it a `connect` datagram that names a target. If that is the node itself, the
/// member dials back (*connection reversal*). If it is a relay, both dial the relay, which splices their connections.
/// Either way the connection stays open, and carries requests and fetched broadcasts in both directions.
class dial_backs
    : component<connection_table, known_relays, own_relays, path_selector, relay_server, transport, upcalls> {
public:
    /// Call repeatedly while requests or a fetch are waiting for a connection. Unless the member is known to accept
    /// none, the caller's own dial gets a head start of one probe period.
    PEERKIT_DECL void request_connection(context node, slot at);
    /// A member behind NAT responds at an announced address: tries to replace a relayed connection with a direct one.
    PEERKIT_DECL void on_direct_path(context node, slot at);
    /// Handles a `connect` datagram. `target` must be its sender or a relay.
    PEERKIT_DECL void on_connect(context node, short_id target, origin const& from);
    /// Cancels the attempt for a member, if there is one.
    PEERKIT_DECL void on_connected(short_id key) noexcept;
    /// An outbound connection for requests has completed its handshake. If it is relayed or the member asked for it,
    /// confirms that with a `connect` frame and returns true.
    [[nodiscard]] PEERKIT_DECL bool on_opened(context node, stream_state& s);
    /// Puts a reversed or relayed connection to use, once its `connect` frame has been sent or received.
    PEERKIT_DECL void on_arranged(context node, stream_state& s);
    /// Dialling a relay has failed. If that was the attempt's first target, moves on to the second at once.
    PEERKIT_DECL void on_relay_refused(context node, short_id member_key);
    /// Returns the next deadline.
    [[nodiscard]] PEERKIT_DECL time_point tick(context node);

private:
    static constexpr unsigned tries_per_target = 3;
    /// For this long after a member had to dial back, the next attempt skips the head start.
    static constexpr duration undialable_ttl = std::chrono::minutes{1};

    struct attempt {
        short_id member_key{};
        time_point next{};
        time_point until{};
        unsigned tries = 0;
    };
    struct expiring_key {
        short_id member_key{};
        time_point until{};
    };
    using expiring_set = membership::detail::plain_vector<expiring_key>;

    PEERKIT_DECL static void insert(expiring_set& set, expiring_key const& added, time_point now);
    [[nodiscard]] PEERKIT_DECL static bool contains(expiring_set const& set, short_id key, time_point now) noexcept;
    PEERKIT_DECL void send_connect(context node, slot at, attempt& pending);
    /// Dials `target`, which is the member or a relay to it, unless such a dial is already in flight.
    PEERKIT_DECL void dial(context node, slot at, short_id target);

    membership::detail::plain_vector<attempt> attempts_;
    shared_bucket dial_limit_{100, 200}; ///< for dials that other members request
    expiring_set awaiting_dial_;         ///< members that this node is dialling back
    expiring_set just_connected_;        ///< a `connect` from these is a retransmission
    expiring_set undialable_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
