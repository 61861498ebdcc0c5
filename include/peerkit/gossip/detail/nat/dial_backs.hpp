// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Connections with members to which this node cannot connect.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_DIAL_BACKS_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_DIAL_BACKS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>

#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A node that cannot connect to a member asks it to connect: to this node, or to a relay, which then joins the
/// connections of both. Either way the two get a connection that stays open, and carries requests and fetched
/// broadcasts in both directions.
class dial_backs : component<broadcasts, connection_table, known_relays, own_relays, path_selector, relay_server,
                             request_client, transport> {
public:
    /// Requests or a fetch wait for a connection with a member. Unless the member is known to accept none, the caller's
    /// own dial gets one probe period first. Call it again while they wait.
    PEERKIT_DECL void request_connection(context node, slot at);
    /// A hidden member answers at an address of its own: a connection that goes through a relay may not have to.
    PEERKIT_DECL void on_direct_path(context node, slot at);
    /// A member asks this node in a datagram to connect to `target`: the member itself, or a relay.
    PEERKIT_DECL void on_connect(context node, short_id target, origin const& from);

    /// This node has connected to a member: it need not be asked.
    PEERKIT_DECL void on_connected(short_id key) noexcept;
    /// A stream that this node has dialled for requests is proven. Returns true if the member waits for it; the member
    /// is then told.
    [[nodiscard]] PEERKIT_DECL bool on_opened(context node, stream_state& s);
    /// The member at the other end of a shared stream says that this is the connection that was asked for.
    PEERKIT_DECL void on_arranged(context node, stream_state& s);
    /// A stream to a relay has ended before it led to the member.
    PEERKIT_DECL void on_relay_refused(context node, short_id member_key);

    /// Does what is due. Returns when to call it again.
    [[nodiscard]] PEERKIT_DECL time_point tick(context node);

private:
    /// A member is asked so often for one target before the next one has its turn.
    static constexpr unsigned asks_per_target = 3;
    /// So long a member that had to dial back is asked without a wait.
    static constexpr duration remembered_for = std::chrono::minutes{1};

    struct attempt {
        short_id member_key{};
        time_point next{};
        time_point until{};
        unsigned asks = 0;
    };
    struct note {
        short_id member_key{};
        time_point until{};
    };
    using notes = membership::detail::plain_vector<note>;

    PEERKIT_DECL static void add(notes& to, note const& one, time_point now);
    [[nodiscard]] PEERKIT_DECL static bool has(notes const& all, short_id key, time_point now) noexcept;
    PEERKIT_DECL void ask(context node, slot at, attempt& one);
    /// Dials a member, or a relay for it, unless that is under way.
    PEERKIT_DECL void dial(context node, slot at, short_id target);

    membership::detail::plain_vector<attempt> attempts_;
    shared_bucket dials_{100, 200}; ///< that members ask for
    notes awaiting_;                ///< members that wait for a stream of this node
    notes connected_; ///< members with which a connection was arranged a moment ago; their questions are repetitions
    notes unreached_; ///< members that had to dial back
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
