// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// NAT traversal towards other members: UDP hole punching, with relays as a fallback.
#ifndef PEERKIT_GOSSIP_NAT_MEMBER_PATHS_HPP
#define PEERKIT_GOSSIP_NAT_MEMBER_PATHS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/address_book.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Tracks the path to each member behind NAT or a firewall and, for a while, to any member whose addresses have stopped
/// working. In most clusters it is empty.
///
/// Traffic to a member behind NAT starts on one of its relays. If it continues, the two nodes try *UDP hole punching*:
/// they exchange their observed (server-reflexive) addresses in `ping_me` messages and ping each other there, which
/// creates a mapping in both NATs. The first direct ack switches the path.
///
/// A path in use is verified by a *connectivity check*, as in ICE: one ping on the current path, then rounds on
/// all candidates, and the one that is acknowledged wins. An idle path is not checked. A failed check never makes the
/// member a suspect; that is left to SWIM's probes, which also try every path.
class member_paths
    : component<connection_table, dial_backs, known_relays, own_relays, path_selector, transport, upcalls> {
public:
    using relay_pair = std::array<short_id, wire::detail::hidden_block::most_relays>;

    /// How long a direct path is trusted after its latest packet. NAT mappings last at least twice as long.
    static constexpr duration mapping_ttl = std::chrono::seconds{15};

    /// Reserves space because one lost packet can add an entry, and a node in steady state must not allocate.
    member_paths() { paths_.reserve(8); }

    [[nodiscard]] bool empty() const noexcept { return paths_.empty(); }
    /// The direct path while it is open or if there is no relay, and otherwise the preferred relay.
    [[nodiscard]] PEERKIT_DECL ip_endpoint current_path(const_context node, slot at) const noexcept;
    [[nodiscard]] PEERKIT_DECL ip_endpoint direct_path(const_context node, slot at) const noexcept;
    /// Whether the member has responded at `where` and that NAT mapping should still exist.
    [[nodiscard]] PEERKIT_DECL bool is_open(const_context node, slot at, ip_endpoint const& where) const noexcept;
    /// For a tracked member: the current path, its relays, the direct path, then `defaults`. Otherwise just `defaults`.
    [[nodiscard]] PEERKIT_DECL membership::address_book::endpoints candidate_paths(
        const_context node, slot at, membership::address_book::endpoints const& defaults) const noexcept;
    /// The live relays to try for a member, the preferred one first. Unused elements are zero.
    [[nodiscard]] PEERKIT_DECL relay_pair relays_for(const_context node, slot at) const noexcept;
    /// Whether the member has an entry, even an expired one.
    [[nodiscard]] bool is_tracked(slot at) const noexcept { return find(at, time_point::min()) != nullptr; }
    /// Whether the member's record says that it is behind NAT or a firewall.
    [[nodiscard]] PEERKIT_DECL bool is_behind_nat(slot at) const noexcept;
    /// Whether the member is behind NAT and its record names a live relay.
    [[nodiscard]] PEERKIT_DECL bool has_relay(const_context node, slot at) const noexcept;
    [[nodiscard]] PEERKIT_DECL member_path describe(const_context node, slot at) const noexcept;
    /// For a live member behind NAT that has no relay and fails its checks: when the first one failed.
    [[nodiscard]] PEERKIT_DECL std::optional<time_point> cut_off_since(const_context node, slot at) const noexcept;
    /// When a check last found a member to be cut off.
    [[nodiscard]] time_point last_cut_off() const noexcept { return last_cut_off_; }

    PEERKIT_DECL void on_record(context node, slot at, bool same_session);
    PEERKIT_DECL void forget(slot at) noexcept;
    PEERKIT_DECL void forget_address(slot at, ip_endpoint const& where) noexcept;
    /// Removes the entries of members that are not behind NAT and whose `tracking_time` is over.
    PEERKIT_DECL void expire(time_point now) noexcept;

    /// Call before sending to a member. Schedules a check or hole punching if one is due.
    PEERKIT_DECL void on_use(context node, slot at);
    /// Call for a member's authenticated datagram, which refreshes the NAT mapping that it came through.
    PEERKIT_DECL void on_packet(context node, origin const& from);
    /// The member itself has acknowledged a ping on the path `where`.
    PEERKIT_DECL void on_ack(context node, slot at, ip_endpoint const& where);
    /// Starts a check if a relay could offer another path.
    PEERKIT_DECL void on_request_timeout(context node, slot at);
    /// A probe succeeded only indirectly, so the member is alive but the current path is broken.
    PEERKIT_DECL void on_indirect_ack(context node, slot at);
    /// Handles ICMP "port unreachable", which a NAT also sends for an expired mapping. Returns true if the member can
    /// be tried through a relay instead.
    [[nodiscard]] PEERKIT_DECL bool on_unreachable(context node, slot at);
    /// Prefers the member's other relay, because a connection through `relay` has stalled.
    PEERKIT_DECL void avoid_relay(const_context node, slot at, short_id relay) noexcept;
    /// Does this node's half of hole punching.
    PEERKIT_DECL void on_ping_me(context node, byte_view body, origin const& from);
    PEERKIT_DECL void tick(context node);

private:
    static constexpr std::uint8_t max_check_rounds = 4;
    /// The backoff for hole punching starts at one probe period and doubles this many times.
    static constexpr std::uint8_t max_backoff_doublings = 6;
    /// How long a member that is not behind NAT stays tracked after the last sign that its addresses fail.
    static constexpr duration tracking_time = std::chrono::minutes{1};

    struct path_state {
        slot at = no_slot;
        std::optional<wire::detail::hidden_block> nat{}; ///< from the member's record
        ip_endpoint direct{};                            ///< where a member behind NAT last responded
        short_id relay{};                                ///< the preferred relay
        time_point open_until{};                         ///< for the direct path
        time_point checked_until{};                      ///< using the path starts no check before this
        time_point busy_until{};                         ///< another send before this is sustained traffic
        time_point tracked_until{};                      ///< ignored for a member behind NAT
        time_point check_at = never;
        time_point punch_at = never;
        time_point punch_backoff_until{};
        std::optional<time_point> failed_since{}; ///< set while no path works
        std::uint8_t rounds = 0;                  ///< sent in the current check
        std::uint8_t punches = 0;                 ///< attempts since the last direct ack
    };

    [[nodiscard]] PEERKIT_DECL std::size_t lower_bound(slot at) const noexcept;
    /// Returns null for an untracked member. With `never` it finds only members behind NAT. Adding or removing any
    /// entry invalidates the result.
    [[nodiscard]] PEERKIT_DECL path_state const* find(slot at, time_point now) const noexcept;
    [[nodiscard]] PEERKIT_DECL path_state* find(slot at, time_point now) noexcept;
    PEERKIT_DECL path_state& find_or_add(slot at);
    /// Starts or extends tracking. A new entry keeps using the member's addresses until a check shows that they fail.
    PEERKIT_DECL path_state& track(const_context node, slot at);
    PEERKIT_DECL void schedule(context node, slot at, time_point& timer, time_point when);
    PEERKIT_DECL void run_check_round(context node, slot at, path_state& state);
    PEERKIT_DECL static void start_hole_punch(context node, slot at, path_state& state);
    PEERKIT_DECL static void ping_addresses(context node, slot at, ip_endpoint const& observed);

    membership::detail::plain_vector<path_state> paths_; ///< sorted by slot
    membership::detail::plain_vector<slot> scheduled_;   ///< members with a pending timer
    membership::detail::plain_vector<slot> ticking_;     ///< replaces `scheduled_` as the list that `tick` iterates
    shared_bucket ping_me_limit_{100, 200};
    time_point last_cut_off_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
