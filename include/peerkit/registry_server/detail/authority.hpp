// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The decisions of a root: which names nodes may have, and when they are removed.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_AUTHORITY_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_AUTHORITY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/detail/node_table.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/registry_options.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/detail/counters.hpp>
#include <peerkit/registry_server/detail/heartbeat_watch.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Applies the rules of a root to writes whose signatures were checked:
/// - A name in a domain belongs to the first key that registers it. A node that leaves frees its name at once. If a
///   node stops sending heartbeats, its name stays reserved until the row has expired and `name_hold` is over.
/// - An incarnation never goes back, and each incarnation has one announcement.
/// - A new announcement gets a new lease. The same announcement keeps its lease, however often it is registered.
/// - If the table is full, the node that has been offline for the longest time is removed. Nodes that are online stay.
///
/// Not thread-safe.
class authority {
public:
    /// What one call works on.
    struct turn {
        node_table& table;
        moment const& at;
        std::vector<durable_change>& changes; ///< gets the changes to store
        registry_counters& count;
    };

    PEERKIT_DECL authority(registry_options const& o, time_point now);

    [[nodiscard]] heartbeat_watch const& watch() const noexcept { return watch_; }

    /// Gives all nodes in the table that are online their whole time for the next heartbeat.
    PEERKIT_DECL void restore(node_table const& table, time_point now);
    /// See `heartbeat_watch::excuse_silence`.
    void excuse_silence(time_point now) noexcept { watch_.excuse_silence(now); }
    /// Records a request of a replica.
    PEERKIT_DECL heartbeat_watch::replica_number heard_replica(caller const& from, time_point now);

    /// @param source a number for the source address, to limit its rows; 0: no limit
    /// @param lease for a new announcement
    /// @par Errors
    /// `stale_record`, `conflicting_record`, `name_taken`, `table_full`, `too_many`
    PEERKIT_DECL result<write_answer> register_node(registration&& asked, caller const& from, std::uint64_t source,
                                                    lease_id lease, turn const& in);
    /// @par Errors `unknown_node` if the node is not here or the lease is another.
    PEERKIT_DECL result<write_answer> beat(heartbeat const& asked, turn const& in);
    /// Takes heartbeats that a replica has checked. Ignores nodes that are not in the table.
    PEERKIT_DECL void beats(std::span<node_id const> ids, caller const& from, turn const& in);
    /// @par Errors as `beat`.
    PEERKIT_DECL result<write_answer> deregister(deregistration const& asked, turn const& in);
    /// Frees a name: removes its node, and ends the reservation for a node that was removed. Returns that node.
    /// @par Errors
    /// `unknown_node`
    PEERKIT_DECL result<node_id> release(name_release const& asked, turn const& in);
    /// Sets nodes offline, and removes those that have been offline for too long.
    PEERKIT_DECL void tick(turn const& in);
    [[nodiscard]] time_point next_deadline() const noexcept { return watch_.next_deadline(); }

private:
    [[nodiscard]] PEERKIT_DECL result<void> make_room(std::uint64_t source, turn const& in);
    /// The same announcement came again: a heartbeat, perhaps with other texts.
    PEERKIT_DECL result<write_answer> refresh(registration&& asked, node_row const& known,
                                              heartbeat_watch::replica_number via, lease_id lease, turn const& in);
    PEERKIT_DECL result<write_answer> beat(node_row const& known, heartbeat_watch::replica_number via, turn const& in);
    /// Updates uptime and standing after a heartbeat. Each one that is missing since the last counts as missed. One
    /// that comes much too early does not count.
    PEERKIT_DECL void count_heartbeat(node_row& row, duration elapsed) const noexcept;
    PEERKIT_DECL result<write_answer> put(node_row&& row, turn const& in);
    PEERKIT_DECL void remove(node_id const& id, bool expired, turn const& in);

    registry_options options_;
    heartbeat_watch watch_;
    std::map<std::uint64_t, std::size_t> sources_; ///< number of rows of each, registered in this run
    std::map<node_id, std::uint64_t> source_of_;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/authority.ipp>
#endif

#endif
