// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides when a replicated map runs anti-entropy, and with which peer.
#ifndef PEERKIT_DATA_MAPS_REPLICA_REPAIR_SCHEDULE_HPP
#define PEERKIT_DATA_MAPS_REPLICA_REPAIR_SCHEDULE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/replica/anti_entropy_client.hpp>
#include <peerkit/data/maps/replica/map_problems.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/successor_watch.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Syncs on request, and otherwise periodically with a random peer. Only one sync runs at a time, so that a new replica
/// does not download the same records from several peers.
class repair_schedule {
public:
    /// Why a replica that has synced with every live peer is still not ready.
    enum class obstacle : std::uint8_t {
        none,
        damage,       ///< no replica within reach is whole
        absent_peers, ///< the map exists, but only on members that are believed dead
        other_kind,   ///< other members have a partitioned map with this name, and no peer has this one
    };

    repair_schedule(group& participants, map_store& store, map_problems const& problems) noexcept
        : group_{participants}, store_{store}, problems_{problems} {}

    /// Reads the lineage that was stored with the replica.
    PEERKIT_DECL void load();

    /// Called when a sync succeeds or fails.
    std::function<void(bool has_succeeded)> on_synced;
    /// @see anti_entropy_client::on_ephemeral_dropped
    std::function<void(record const&)> on_ephemeral_dropped;

    /// Queues a sync with a live peer, ahead of the next periodic one.
    PEERKIT_DECL void request_sync(node_id const& peer);
    /// Syncs with every peer again, because the replica may have missed anything.
    PEERKIT_DECL void restart();
    PEERKIT_DECL void on_member_changed(node_id const& member);
    PEERKIT_DECL void on_tick();

    /// The replica becomes ready after syncing with one ready peer, or else with every peer that is not dead, unless
    /// that reveals an `obstacle`.
    [[nodiscard]] msg::sync_status status() const noexcept {
        return {is_ready_, active_ && active_->is_behind(is_ready_ ? catch_up_threshold : 0), is_draining_, lineage_};
    }
    [[nodiscard]] obstacle blocked_by() const noexcept { return obstacle_; }
    /// Declares the replica whole, if all that keeps it from being ready is damage or absent peers.
    [[nodiscard]] PEERKIT_DECL result<void> accept_loss();
    /// Whether the replica has merged every participant's, including those that are believed dead, since it was opened.
    [[nodiscard]] bool has_synced_with_all() const noexcept { return has_synced_with_all_; }
    /// Whether a live peer has appeared or returned, and the replica has not merged it since.
    [[nodiscard]] bool has_unmerged_peers() const noexcept { return !is_ready_ || !unmerged_peers_.empty(); }
    [[nodiscard]] successor_watch const& successors() const noexcept { return successors_; }
    /// Checks right away, and often, whether a peer has everything that the replica has now.
    PEERKIT_DECL void find_successor();
    /// Also stops being a successor, so that two replicas cannot rely on each other.
    void drain() {
        if (!std::exchange(is_draining_, true)) successors_.forget_successor();
        find_successor();
    }
    void cancel_drain() noexcept { is_draining_ = false; }
    /// @see map_status::lag
    [[nodiscard]] std::uint64_t lag() const noexcept {
        return store_.find(0)->versions().lag_behind(active_ ? active_->peer_versions() : unmerged_);
    }

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr duration sync_interval = std::chrono::seconds{2};
    /// A ready replica that lacks this many records tells its peers not to sync from it yet.
    static constexpr std::uint64_t catch_up_threshold = 1'000;

    [[nodiscard]] PEERKIT_DECL std::vector<node_id> live_peers() const;
    PEERKIT_DECL void update_readiness();
    [[nodiscard]] PEERKIT_DECL obstacle find_obstacle(bool has_absent_peers) const;
    PEERKIT_DECL void set_lineage(msg::lineage origin);
    /// The time until the next sync, which is shorter than `usual` just after `find_successor`.
    [[nodiscard]] PEERKIT_DECL duration interval(duration usual) const;
    PEERKIT_DECL void on_finished(result<void> const& outcome);

    group& group_;
    map_store& store_;
    map_problems const& problems_;
    msg::lineage lineage_ = msg::lineage::blank;
    obstacle obstacle_ = obstacle::none;
    std::shared_ptr<anti_entropy_client> active_;
    node_id peer_;
    successor_watch successors_{group_, *store_.find(0)};
    time_point search_began_{};
    std::set<node_id> unmerged_peers_;
    std::deque<node_id> queue_;
    std::set<node_id> synced_peers_; ///< recorded only until it has synced with all
    version_vector unmerged_;        ///< the peer's vector, if a sync has run out of room since the last success
    time_point next_periodic_ = time_point::min(), not_before_ = time_point::min();
    bool is_ready_ = false, has_synced_with_all_ = false, is_draining_ = false;
    bool has_failed_ = false; ///< the latest sync
    bool has_met_whole_peer_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/repair_schedule.ipp>
#endif

#endif
