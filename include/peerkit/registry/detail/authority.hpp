// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The decisions of a root: which names nodes may have, when they are offline, and when they are removed.
#ifndef PEERKIT_REGISTRY_DETAIL_AUTHORITY_HPP
#define PEERKIT_REGISTRY_DETAIL_AUTHORITY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/counters.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/node_table.hpp>
#include <peerkit/registry/registry_options.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Decides from heartbeats which nodes are offline:
/// - While a replica does not answer, the nodes that send their heartbeats to it stay online. This does not apply to a
///   replica inside a node, because it stops together with the node.
/// - If fewer than half of the nodes send heartbeats, the registry assumes that its own network failed, and sets no
///   node offline (self-preservation, as in Eureka).
/// - After that, and after a suspension of the machine, all nodes get their whole time again.
///
/// Times must continue while the machine is suspended, unlike those of CLOCK_MONOTONIC. Takes about 200 bytes for each
/// node. Not thread-safe.
class heartbeat_watch {
public:
    /// Number of a replica; 0: the node itself sends its heartbeats.
    using replica_number = std::uint32_t;
    static constexpr std::size_t max_replicas = 256;

    PEERKIT_DECL heartbeat_watch(registry_options const& o, time_point now);

    [[nodiscard]] std::size_t online() const noexcept { return by_heard_.size(); }
    /// Returns whether self-preservation is active.
    [[nodiscard]] bool preserving() const noexcept { return preserving_; }

    /// Records a request of a replica and returns its number. Returns 0 for a replica inside a node, and if there are
    /// more replicas than `max_replicas`.
    PEERKIT_DECL replica_number heard_replica(std::string_view name, registry_role role, time_point now);

    /// Records a heartbeat. Returns the time since the last one; zero if the node was not online.
    PEERKIT_DECL duration heard(node_id const& id, replica_number via, time_point now);
    /// Records that a node is offline, whether it was known or not.
    PEERKIT_DECL void set_offline(node_id const& id, time_point now);
    PEERKIT_DECL void forget(node_id const& id);

    /// Gives all nodes their whole time again, because the registry may have missed their heartbeats.
    void excuse_silence(time_point now) noexcept { judged_from_ = std::max(judged_from_, now); }

    PEERKIT_DECL void clear(time_point now);
    /// Returns the node that has been offline for the longest time, or null.
    [[nodiscard]] PEERKIT_DECL node_id const* longest_offline() const noexcept;

    /// Returns the nodes to set offline now, the longest silent ones first. Takes linear time if there are any, at most
    /// once a second.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> due_offline(time_point now);
    /// Returns the nodes to remove, because they have been offline for too long.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> due_expired(time_point now) const;
    /// Returns when to call `due_offline` and `due_expired` again, or `never`.
    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;

private:
    struct state {
        time_point since{}; ///< time of the last heartbeat, or since when the node is offline
        replica_number via = 0;
        bool online = false;
    };
    struct contact {
        time_point since{}; ///< since when it answers without a gap
        time_point last{};
        registry_role role = registry_role::secondary;
    };
    using order = std::set<std::pair<time_point, node_id>>;

    /// Returns a free number, or that of the replica that has been silent for the longest time; its nodes get their
    /// whole time again. Returns 0 if all replicas answer.
    [[nodiscard]] PEERKIT_DECL replica_number free_number(time_point now);
    [[nodiscard]] PEERKIT_DECL bool held(contact const& c, time_point now) const noexcept;
    [[nodiscard]] PEERKIT_DECL time_point look_at() const noexcept;
    PEERKIT_DECL void note_time(time_point now) noexcept;

    duration offline_after_, expire_after_, interval_, fresh_within_, replica_hold_, preservation_limit_;
    std::size_t preservation_min_;
    time_point judged_from_, ticked_;
    time_point looked_ = time_point::min();
    time_point preserving_since_ = never;
    bool preserving_ = false;
    std::map<node_id, state> nodes_;
    order by_heard_, by_offline_;
    std::map<std::string, replica_number, std::less<>> replicas_;
    std::vector<contact> contacts_;
};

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
#    include <peerkit/registry/impl/authority.ipp>
#endif

#endif
