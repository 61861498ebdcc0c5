// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Derives a partitioned map's readiness and problems from its roster and handoff.
#ifndef PEERKIT_DATA_MAPS_PARTITION_REPLICATION_MONITOR_HPP
#define PEERKIT_DATA_MAPS_PARTITION_REPLICATION_MONITOR_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/partition/handoff.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/partition/roster.hpp>
#include <peerkit/data/maps/replica/map_problems.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// A node becomes ready once no node in its view has a partition left to receive, so that a rollout may stop the next
/// one. Unavailable partitions do not count: the nodes that have them may be waiting for this one to be ready. It then
/// stays ready, or one crash would take every node out of its load balancer. They do count if this node is the cause,
/// because its files are damaged or it has opened the wrong kind of map.
class replication_monitor {
public:
    replication_monitor(group const& participants, map_problems const& common, roster& known, placement const& layout,
                        handoff const& transfers) noexcept
        : group_{participants}, common_{common}, roster_{known}, placement_{layout}, handoff_{transfers} {}

    /// Fills in all but the fields about outgoing partitions.
    [[nodiscard]] PEERKIT_DECL replication_status status() const;
    [[nodiscard]] PEERKIT_DECL std::vector<node::trouble> problems() const;
    /// The number of lost partitions that are still listed as a problem.
    [[nodiscard]] std::uint64_t recently_lost() const noexcept { return roster_.loss().partitions; }
    /// Stops listing past losses as a problem, as well as the one that the acceptance is about to cause.
    void acknowledge_loss() {
        roster_.set_loss({});
        is_loss_expected_ = status().unavailable != 0;
    }
    /// Continues the stored report of a loss. A node without data takes over that of a peer, so that a rollout does
    /// not forget it. Requires an updated roster.
    PEERKIT_DECL void resume_loss_report(bool has_data);
    PEERKIT_DECL void on_tick();

private:
    static constexpr duration loss_report_time = std::chrono::minutes{15};

    /// Why this node cannot become ready although no transfer is running, as the rest of a sentence; or else empty.
    [[nodiscard]] PEERKIT_DECL std::string_view obstacle() const;
    [[nodiscard]] PEERKIT_DECL node::trouble loss(std::uint64_t partitions) const;
    PEERKIT_DECL void record_loss(std::uint64_t partitions);
    /// Whether all the nodes whose absence caused the loss are back with their data, as after a network partition.
    [[nodiscard]] PEERKIT_DECL bool is_loss_undone() const;
    /// "node A" or "nodes A, B"
    [[nodiscard]] PEERKIT_DECL std::string names_of(std::vector<node_id> const& nodes) const;
    PEERKIT_DECL void add_option_mismatch(std::vector<node::trouble>& problems) const;

    group const& group_;
    map_problems const& common_;
    roster& roster_;
    placement const& placement_;
    handoff const& handoff_;
    std::uint64_t logged_lost_ = 0;
    time_point loss_expires_at_ = never;
    bool is_ready_ = false, is_loss_expected_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/replication_monitor.ipp>
#endif

#endif
