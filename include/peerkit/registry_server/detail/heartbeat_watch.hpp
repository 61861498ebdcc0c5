// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the registered nodes whose heartbeats have ended.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_HEARTBEAT_WATCH_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_HEARTBEAT_WATCH_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/registry_options.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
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

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/heartbeat_watch.ipp>
#endif

#endif
