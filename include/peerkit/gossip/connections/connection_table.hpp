// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's TCP connections and their limits.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_CONNECTION_TABLE_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_CONNECTION_TABLE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/deadline_tree.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/hash_index.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Opens, finds and closes TCP connections, which the engine calls streams. Most serve one exchange or probe. A
/// *shared* one stays open for requests in both directions. Adding or dropping one invalidates pointers to the others.
///
/// Lookups and timers are indexed, so the cost of a frame does not depend on how many connections are idle. Opening and
/// closing one takes linear time. A connection's indexed deadline may be too early, but never too late.
class connection_table : component<path_selector, tcp_fallback, upcalls> {
public:
    PEERKIT_DECL connection_table();

    [[nodiscard]] membership::detail::plain_vector<stream_state>& all() noexcept { return streams_; }
    [[nodiscard]] membership::detail::plain_vector<stream_state> const& all() const noexcept { return streams_; }
    [[nodiscard]] PEERKIT_DECL stream_state* find(stream_id id) noexcept;
    /// Keeps a connection open for requests in both directions. Its `partner` must not change afterwards.
    PEERKIT_DECL void share(stream_state& s);
    /// The newest working shared connection with a member, preferring a direct one to a relayed one; or null.
    [[nodiscard]] PEERKIT_DECL stream_state* shared_with(short_id partner) noexcept;
    /// The connections that count towards `tunables::max_streams`. That excludes the pool of `max_connections`
    /// persistent ones, and unauthenticated inbound ones, which have a limit of their own.
    [[nodiscard]] PEERKIT_DECL std::size_t unpooled_count(const_context node) const noexcept;

    /// Adds a connection that expires after `timeout`. It counts as inbound until the caller sets its `use`.
    PEERKIT_DECL stream_state& add(const_context node, ip_endpoint const& where, duration timeout);
    /// @par Errors `too_many_streams`
    [[nodiscard]] PEERKIT_DECL result<stream_id> dial(context node, ip_endpoint const& where, purpose use,
                                                      exchange_reason reason);
    /// Dials the member's first address whose bit is not in `tried`. Returns 0 if there is none.
    PEERKIT_DECL stream_id dial_member(context node, slot at, purpose use, std::uint16_t tried);
    /// Whether a member may keep another inbound connection. A quarter of the slots is reserved for dialling, and one
    /// member gets at most half of the rest.
    [[nodiscard]] PEERKIT_DECL bool may_stay(const_context node, short_id key) const noexcept;

    /// Removes a connection, if it exists, and tells its users.
    PEERKIT_DECL void drop(context node, stream_id id, std::optional<error> why, bool close);
    /// Closes the least recently used idle connection. Returns false if there is none.
    PEERKIT_DECL bool drop_idlest(context node);
    /// Whether a persistent connection has unread bytes or unanswered requests.
    [[nodiscard]] PEERKIT_DECL static bool is_busy(context node, stream_state const& s) noexcept;
    /// Closes an idle connection if the pool is full. Returns false if all are busy.
    [[nodiscard]] PEERKIT_DECL bool make_room(context node);

    /// @name Marking connections to be closed on the next tick
    /// @{
    PEERKIT_DECL void outdate(stream_state& s, time_point now) noexcept;
    /// Those through a relay to `partner`, or to any member if that is zero.
    PEERKIT_DECL void outdate_relayed(const_context node, short_id relay, short_id partner) noexcept;
    /// Pending dials that a new connection has made redundant.
    PEERKIT_DECL void outdate_dials(const_context node, short_id partner) noexcept;
    /// Those to a member's previous session or address, which could otherwise look open for minutes.
    PEERKIT_DECL void outdate_stale(const_context node, wire::record_view const& before,
                                    wire::record_view const& now) noexcept;
    /// @}

    /// The earliest timeout or pending progress report.
    [[nodiscard]] time_point next() const noexcept { return deadlines_.earliest(); }
    /// The first connection at or after `position` in `all()` that may be due, or `deadline_tree::none`.
    [[nodiscard]] std::size_t next_due(std::size_t position, time_point now) const noexcept {
        return deadlines_.next_due(position, now);
    }
    /// Call after anything that can make a connection due earlier.
    PEERKIT_DECL void arm(stream_state const& s, time_point now) noexcept;
    /// Extends all timeouts after a pause of this process.
    PEERKIT_DECL void postpone(duration gap) noexcept;
    /// Returns 0, or the number of the violated invariant.
    [[nodiscard]] PEERKIT_DECL int check_invariants(const_context node) const noexcept;

private:
    [[nodiscard]] std::size_t persistent_count() const noexcept {
        return static_cast<std::size_t>(std::ranges::count_if(streams_, &stream_state::is_persistent));
    }

    /// Fibonacci hashing, because `hash_index` uses the upper bits and ids are sequential.
    template <typename Id>
    [[nodiscard]] static std::uint64_t hash(Id id) noexcept {
        return static_cast<std::uint64_t>(id) * 0x9e3779b97f4a7c15U;
    }
    [[nodiscard]] std::uint32_t position_of(stream_state const& s) const noexcept {
        return static_cast<std::uint32_t>(&s - streams_.begin());
    }

    membership::detail::plain_vector<stream_state> streams_;
    membership::detail::hash_index<std::uint32_t> positions_; ///< by id
    membership::detail::hash_index<stream_id> shared_;        ///< by partner
    deadline_tree deadlines_;                                 ///< by position
    std::uint32_t last_id_ = 0;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
