// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The paths to members that cannot simply be reached at the addresses that they announce.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_MEMBER_PATHS_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_MEMBER_PATHS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/membership/detail/address_book.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/detail/path_messages.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Follows the members that are hidden, and others while their addresses do not answer. In most clusters there are
/// none.
///
/// A hidden member is reached through one of its relays at first. If the node sends it more, both ping the address at
/// which a relay sees the other one, and so open their routers. The direct path is used from its first answer on.
///
/// A path is checked only while it is used: if nothing was acknowledged lately, the node pings on that path, and then
/// on all. The path that answers is used. A path that fails accuses no member; that is left to probes, which try all
/// paths.
class member_paths
    : component<connection_table, dial_backs, known_relays, own_relays, path_selector, request_client, transport> {
public:
    using relay_pair = std::array<short_id, wire::detail::hidden_block::most_relays>;

    /// Routers keep a path open for at least twice as long after its latest packet.
    static constexpr duration open_for = std::chrono::seconds{15};

    /// A lost packet can make any node follow a member for a while, and a settled node allocates nothing.
    member_paths() { paths_.reserve(8); }

    [[nodiscard]] bool empty() const noexcept { return paths_.empty(); }

    /// Where datagrams for a member go now: an address, or a way through a relay.
    [[nodiscard]] PEERKIT_DECL ip_endpoint current_path(const_context node, slot at) const noexcept;
    /// The address at which this node reaches a member, if it does.
    [[nodiscard]] PEERKIT_DECL ip_endpoint direct_path(const_context node, slot at) const noexcept;
    /// Whether the member has answered at an address lately.
    [[nodiscard]] PEERKIT_DECL bool is_open(const_context node, slot at, ip_endpoint const& where) const noexcept;
    /// All ways to try, the one in use first. `usual` are those that the node would try otherwise.
    [[nodiscard]] PEERKIT_DECL membership::address_book::endpoints candidate_paths(
        const_context node, slot at, membership::address_book::endpoints const& usual) const noexcept;
    /// The live relays through which a member may be reached, the better one first; zero: none.
    [[nodiscard]] PEERKIT_DECL relay_pair relays_for(const_context node, slot at) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_behind_nat(slot at) const noexcept;
    /// Whether a hidden member names a relay that is alive.
    [[nodiscard]] PEERKIT_DECL bool has_relay(const_context node, slot at) const noexcept;
    [[nodiscard]] PEERKIT_DECL member_path describe(const_context node, slot at) const noexcept;
    /// When the node found that it does not reach a hidden member that has no relay; nothing if that is not so.
    [[nodiscard]] PEERKIT_DECL std::optional<time_point> cut_off_since(const_context node, slot at) const noexcept;
    /// The latest of these times.
    [[nodiscard]] time_point last_cut_off() const noexcept { return last_cut_off_; }

    /// The record of a member is new.
    PEERKIT_DECL void on_record(context node, slot at, bool same_run);
    PEERKIT_DECL void forget(slot at) noexcept;
    /// Stops using an address that no longer leads to the member.
    PEERKIT_DECL void forget_address(slot at, ip_endpoint const& where) noexcept;
    /// Forgets members that are not hidden, and were not sent anything for a while.
    PEERKIT_DECL void expire(time_point now) noexcept;

    /// This node is about to send a member something.
    PEERKIT_DECL void on_use(context node, slot at);
    /// A datagram of a member has arrived.
    PEERKIT_DECL void on_packet(context node, origin const& from);
    /// The member itself has answered a ping that took this way.
    PEERKIT_DECL void on_answer(context node, slot at, ip_endpoint const& where);
    /// A member does not answer a request: looks for a path through a relay, if there is one.
    PEERKIT_DECL void on_request_timeout(context node, slot at);
    /// A member has answered a probe only through a helper.
    PEERKIT_DECL void on_indirect_ack(context node, slot at);
    /// The network reports that no program listens where the member is reached. A router does that, too, when it has
    /// forgotten a path. Returns true if the member can be tried through a relay instead.
    [[nodiscard]] PEERKIT_DECL bool on_unreachable(context node, slot at);
    /// A connection through a relay has stalled: prefers another relay.
    PEERKIT_DECL void avoid_relay(const_context node, slot at, short_id relay) noexcept;
    PEERKIT_DECL void on_ping_me(context node, byte_view body, origin const& from);

    /// Does what is due.
    PEERKIT_DECL void tick(context node);

private:
    /// Rounds of pings in a check: the first on the path in use, the others on all.
    static constexpr std::uint8_t most_rounds = 4;
    /// The wait between two searches for a direct path doubles so often, from one probe period.
    static constexpr std::uint8_t most_doublings = 6;
    /// So long a member that is not hidden is followed after its addresses have failed.
    static constexpr duration doubted_for = std::chrono::minutes{1};

    struct path {
        slot at = no_slot;
        std::optional<wire::detail::hidden_block> hidden{};
        ip_endpoint direct{};                     ///< where a hidden member has answered last
        short_id relay{};                         ///< through which it has answered last
        time_point open_until{};                  ///< the direct path counts as open
        time_point sure_until{};                  ///< the path in use needs no check
        time_point busy_until{};                  ///< the member was sent something lately
        time_point followed_until{};              ///< if it is not hidden
        time_point check_at = never;              ///< the next round of a check
        time_point search_at = never;             ///< the next search for a direct path
        time_point search_again{};                ///< no search begins before
        std::optional<time_point> silent_since{}; ///< no path has answered the latest check
        std::uint8_t rounds = 0;                  ///< of the check that is under way
        std::uint8_t searches = 0;                ///< in vain, in a row
    };

    /// The index that the path to a member has, or would have.
    [[nodiscard]] PEERKIT_DECL std::size_t index_of(slot at) const noexcept;
    /// Null for a member that is not followed. Following or forgetting any member moves the paths.
    [[nodiscard]] PEERKIT_DECL path const* find(slot at, time_point now) const noexcept;
    [[nodiscard]] PEERKIT_DECL path* find(slot at, time_point now) noexcept;
    /// The path to a member, which is added if there is none.
    PEERKIT_DECL path& find_or_add(slot at);
    /// Follows a member. Its addresses count as working until a check shows otherwise.
    PEERKIT_DECL path& follow(const_context node, slot at);
    PEERKIT_DECL void schedule(context node, slot at, time_point& timer, time_point when);
    PEERKIT_DECL void check(context node, slot at, path& p);
    PEERKIT_DECL static void search(context node, slot at, path& p);
    /// Pings the addresses that a member announces, and the one at which a relay sees it.
    PEERKIT_DECL static void ping_addresses(context node, slot at, ip_endpoint const& seen_at);

    membership::detail::plain_vector<path> paths_;  ///< sorted by slot
    membership::detail::plain_vector<slot> timed_;  ///< members with a check or a search to come
    membership::detail::plain_vector<slot> ticked_; ///< the same while `tick` runs
    shared_bucket invitations_{100, 200};           ///< `ping_me` messages that are followed
    time_point last_cut_off_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
