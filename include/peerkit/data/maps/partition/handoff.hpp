// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Rebalances partitions to their owners, and tracks which local replicas are complete.
#ifndef PEERKIT_DATA_MAPS_PARTITION_HANDOFF_HPP
#define PEERKIT_DATA_MAPS_PARTITION_HANDOFF_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/completeness.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/partition/survey_client.hpp>
#include <peerkit/data/maps/placement_messages.hpp>
#include <peerkit/data/maps/replica/anti_entropy_client.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Pull-based partition handoff. Each view change starts a new round:
///
/// 1. An owner surveys every other storage node for its fingerprints and evidence of the owner's partitions. A node
///    responds only if it has the same view, which means that it has stopped writing as a former primary.
/// 2. `completeness` judges from the evidence whether the view can supply each partition. If so, the owner runs
///    anti-entropy wherever the fingerprints differ.
/// 3. Once the result is durable, the owner acknowledges the fingerprint in its next survey.
/// 4. `handoff_source` drops a former owner's replica when all current owners have acknowledged it.
///
/// Afterwards, steps 1 and 2 repeat with each node in turn to repair missed writes.
///
/// Invariant: a replica is complete only if its partition is available and it has merged every replica in the view.
class handoff {
public:
    handoff(group& participants, map_store& store, placement const& layout, completeness& evidence_held) noexcept
        : group_{participants}, store_{store}, placement_{layout}, completeness_{evidence_held} {}

    /// Starts a new round.
    /// @param may_be_stale others may have written without this node, even to partitions whose owners are unchanged
    PEERKIT_DECL void restart(bool may_be_stale);
    /// Judges no partition while this node may not have seen all participants. Call `restart` after a change.
    void set_suspended(bool is_suspended) noexcept { is_suspended_ = is_suspended; }
    [[nodiscard]] bool is_suspended() const noexcept { return is_suspended_; }
    /// Keeps a new map unavailable, because other members have the other kind of map with its name.
    void set_creation_blocked(bool is_blocked) noexcept { is_creation_blocked_ = is_blocked; }
    [[nodiscard]] bool is_creation_blocked() const noexcept { return is_creation_blocked_; }
    /// Counts the calls to `restart`.
    [[nodiscard]] std::uint64_t round() const noexcept { return round_; }

    /// Whether this node owns the partition and its replica is complete.
    [[nodiscard]] bool is_complete(std::size_t partition) const noexcept { return partitions_[partition].is_complete; }
    /// Whether this node owns the partition, and has found that the view cannot supply it.
    [[nodiscard]] bool is_unavailable(std::size_t partition) const noexcept {
        return knows_sources() && partitions_[partition].is_owned && !partitions_[partition].is_available;
    }
    /// Succeeds if this node shares `view`, and all partitions for which it is the primary are complete.
    [[nodiscard]] PEERKIT_DECL result<void> check_listable(std::uint64_t view) const noexcept;
    /// Syncs a partition ahead of its turn, because a call needs all of it.
    PEERKIT_DECL void prioritise(std::size_t partition);
    /// Whether every peer has responded to a survey in this round.
    [[nodiscard]] bool knows_sources() const noexcept {
        return round_ != 0 && !is_suspended_ && surveys_.has_all_responses();
    }
    /// The nodes that an incomplete partition has yet to sync from. Requires `knows_sources`.
    [[nodiscard]] std::set<node_id> const& sources(std::size_t partition) const noexcept {
        return partitions_[partition].sources;
    }

    /// Whether the local replica, or one that it has yet to sync from, is as it was loaded from a file.
    [[nodiscard]] PEERKIT_DECL bool involves_file(std::size_t partition) const;

    /// The number of owned partitions that are incomplete, including the unavailable ones.
    [[nodiscard]] std::size_t incoming() const noexcept { return incomplete_; }
    /// The number of partitions that this node has declared lost.
    [[nodiscard]] std::uint64_t lost() const noexcept { return lost_; }
    /// Lets the partitions that are unavailable now continue without their data, once no node is awaited.
    PEERKIT_DECL void accept_loss();
    [[nodiscard]] PEERKIT_DECL msg::node_report report() const;
    /// The combined reports of this node and, as of their latest responses, all peers.
    [[nodiscard]] msg::node_report view_report() const { return surveys_.combined_with(report()); }

    PEERKIT_DECL void on_tick();
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    /// How many syncs may start for waiting calls although their pipelines are full.
    static constexpr std::size_t max_prioritised_syncs = 12;

    struct offer {
        std::uint64_t fingerprint;
        evidence basis;
    };
    struct partition_state {
        std::vector<storage_node> owners{};
        bool is_owned = false, is_available = false, is_complete = false;
        bool accepts_loss = false; ///< survives new rounds until the partition is available or moves away
        evidence best_offer = evidence::none;
        std::set<node_id> sources{};
        std::map<node_id, offer> differing{};      ///< the peers to sync from
        std::map<node_id, std::uint64_t> merged{}; ///< each peer's fingerprint before the last sync from it
        time_point retry_at = time_point::min();
    };

    PEERKIT_DECL void on_survey(node_id const& from, msg::survey_response const& response, bool is_first);
    PEERKIT_DECL void on_merged(std::size_t partition, node_id const& from, offer const& replica_held);
    /// Decides about the partitions that are not available yet.
    PEERKIT_DECL void judge_partitions();
    /// Returns true once a verdict of `lost` has held through a second survey of every peer.
    [[nodiscard]] PEERKIT_DECL bool confirms_loss();
    PEERKIT_DECL void make_available(std::size_t partition);
    PEERKIT_DECL void complete_if_merged(std::size_t partition);
    [[nodiscard]] PEERKIT_DECL bool defers_sync(std::size_t partition) const;
    PEERKIT_DECL void start_syncs();
    /// A random peer to sync from, which spreads the load and keeps a failing peer from blocking the rest.
    [[nodiscard]] PEERKIT_DECL node_id choose_source(std::size_t partition) const;
    PEERKIT_DECL void start_sync(std::size_t partition, node_id const& peer);
    [[nodiscard]] PEERKIT_DECL std::string_view check_partition(std::size_t partition) const;

    group& group_;
    map_store& store_;
    placement const& placement_;
    completeness& completeness_;
    survey_client surveys_{group_, store_, placement_, [this](auto const& from, auto const& response, bool is_first) {
                               on_survey(from, response, is_first);
                           }};
    std::uint64_t round_ = 0, lost_ = 0;
    std::vector<partition_state> partitions_{partition_count};
    std::size_t incomplete_ = 0, undecided_ = 0; ///< owned partitions that are not complete, or not available
    std::set<std::size_t> needs_sync_;           ///< the partitions whose `differing` is not empty
    std::map<std::size_t, std::shared_ptr<anti_entropy_client>> syncs_;
    std::set<std::size_t> prioritised_;                      ///< a subset of `syncs_`
    std::map<node_id, std::shared_ptr<pipeline>> pipelines_; ///< one per source, while there is something to sync
    bool is_confirming_loss_ = false, is_suspended_ = false, is_creation_blocked_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/handoff.ipp>
#endif

#endif
