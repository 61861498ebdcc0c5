// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides whether the reachable replicas of a partition have all its acknowledged writes.
#ifndef PEERKIT_DATA_MAPS_PARTITION_COMPLETENESS_HPP
#define PEERKIT_DATA_MAPS_PARTITION_COMPLETENESS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/partition/roster.hpp>
#include <peerkit/data/maps/placement_messages.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

using msg::evidence;

/// Tracks the `evidence` of each local replica, and judges partitions by it. The rules are modelled in
/// tests/model/ownership.pml.
///
/// A replica gains evidence by merging one that has it, by being part of a new map, or by being declared lost. Evidence
/// decays whenever the replica may have missed writes. Every acknowledged write is on a write quorum of nodes, so a
/// replica that is `behind` can still be caught up as long as fewer nodes than that are absent.
///
/// Evidence holds only for the creation of the map that it stems from, its *history*. Nodes without files may create
/// the map again while they cannot reach the others, so all evidence decays when two histories meet.
class completeness {
public:
    enum class verdict : std::uint8_t {
        available,   ///< merging the replicas in the view makes the partition complete
        new_map,     ///< no node has ever had data
        unavailable, ///< writes may exist only on nodes that are still awaited
        lost,        ///< writes may exist only on nodes that are no longer awaited
    };

    completeness(group const& participants, map_store& store, roster& known, placement const& layout) noexcept
        : group_{participants}, store_{store}, roster_{known}, placement_{layout} {}

    /// Reads the marks that were stored with the replicas.
    PEERKIT_DECL void load();

    [[nodiscard]] evidence of(std::size_t partition) const noexcept { return replicas_[partition].basis; }
    /// The local replica has merged one with this evidence.
    PEERKIT_DECL void inherit(std::size_t partition, evidence basis);
    /// The local replica is complete, and receives every write while this node owns the partition.
    PEERKIT_DECL void on_complete(std::size_t partition);
    PEERKIT_DECL void on_released(std::size_t partition);
    /// No node in the view has ever had data.
    PEERKIT_DECL void on_created();
    /// This node has offered its evidence to a peer, or taken some.
    void on_shared() noexcept { is_unshared_ = false; }
    /// Compares this node's history with those on the updated roster. Returns true if its evidence has decayed.
    PEERKIT_DECL bool compare_histories();
    /// Every peer has seen the histories in this view, so they can become one. Gives a new one its id.
    PEERKIT_DECL void unite_histories();
    void on_peer_history() noexcept { has_history_ = true; }
    /// Every partition is complete in this view.
    void on_synced() noexcept { is_established_ = true; }
    PEERKIT_DECL void on_view_changed(bool has_lost_node);
    /// The others have dropped this node from their views for a while, and may have written without it.
    PEERKIT_DECL void on_refuted();

    /// This node's contribution to `judge`.
    [[nodiscard]] PEERKIT_DECL msg::node_report report() const;
    /// @param best the strongest evidence in the view
    /// @param view the combined reports of all nodes in the view
    [[nodiscard]] PEERKIT_DECL verdict judge(evidence best, msg::node_report const& view) const noexcept;

private:
    /// How long a node that returns from isolation needs to find the others alive.
    static constexpr duration rejoin_time = std::chrono::seconds{3};

    struct replica_state {
        evidence basis = evidence::none;
        bool receives_writes = false; ///< it has been a complete owner without interruption
    };

    /// The lowest history of a live peer that differs from this node's, or 0.
    [[nodiscard]] PEERKIT_DECL std::uint64_t rival_history() const noexcept;
    /// Whether every node had every key before this one restarted, and most of them are back.
    [[nodiscard]] PEERKIT_DECL bool has_majority(std::size_t absent) const noexcept;

    group const& group_;
    map_store& store_;
    roster& roster_;
    placement const& placement_;
    std::vector<replica_state> replicas_{partition_count};
    time_point rejoining_until_ = time_point::min();
    bool has_history_ = false, is_established_ = false;
    bool is_unshared_ = false; ///< all its evidence is from creating the map alone
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/completeness.ipp>
#endif

#endif
