// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Maps keys to partitions, and partitions to the nodes that own them.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PLACEMENT_HPP
#define PEERKIT_DATA_MAPS_PARTITION_PLACEMENT_HPP

#include <peerkit/core/detail/rendezvous.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/partition/roster.hpp>
#include <peerkit/data/maps/placement_messages.hpp>
#include <peerkit/data/maps/replica/counter.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/data/maps/replica/replica.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

using msg::partition_count;

/// Uses the low bits of the hash, because anti-entropy splits ranges by the high bits.
[[nodiscard]] inline std::size_t partition_of(std::string_view key) noexcept {
    return static_cast<std::size_t>(hash_of({key}) % partition_count);
}
/// A counter's records are all placed by its name, so that one node can sum them.
[[nodiscard]] inline std::size_t partition_of_record(record_key key) { return partition_of(name_of(key)); }

/// A live, unsuspected participant that may have data.
struct storage_node {
    node_id id;
    std::uint64_t token;
    bool is_draining = false; ///< set only in `placement::storage_nodes`

    friend bool operator==(storage_node const& left, storage_node const& right) noexcept {
        return left.id == right.id && left.token == right.token;
    }
};

/// Chooses each partition's owners among the storage nodes by weighted, zone-aware rendezvous hashing.
///
/// Nodes with the same `view` compute the same owners. These say where calls go, not where the data is: a suspect is
/// replaced at once, but stays on the `roster`. If nodes announce different replication factors or write quorums, the
/// highest applies.
class placement {
public:
    placement(group const& participants, roster const& known) noexcept : group_{participants}, roster_{known} {}

    [[nodiscard]] PEERKIT_DECL static result<void> check(partition_options const& options);

    /// Recomputes the placement from the group and the updated roster. Returns true if the view changed.
    PEERKIT_DECL bool update();

    /// A hash of the storage nodes, their tokens and their announcements.
    [[nodiscard]] std::uint64_t view() const noexcept { return view_; }
    [[nodiscard]] std::vector<storage_node> const& storage_nodes() const noexcept { return storage_nodes_; }
    [[nodiscard]] std::size_t replication_factor() const noexcept { return replication_factor_; }
    /// The number of owners, which is the same for all partitions.
    [[nodiscard]] std::size_t owner_count() const noexcept { return owners_.front().size(); }
    [[nodiscard]] bool has_enough_nodes() const noexcept { return owner_count() == replication_factor_; }
    [[nodiscard]] bool fails_on_loss() const noexcept { return fails_on_loss_; }
    [[nodiscard]] std::size_t write_quorum() const noexcept { return write_quorum_; }
    /// Whether every owner must acknowledge a write, so that any of them can serve reads.
    [[nodiscard]] bool writes_reach_all() const noexcept { return write_quorum_ == replication_factor_; }

    /// Whether a node without partitions will take some as soon as it is needed.
    [[nodiscard]] bool has_standby() const noexcept { return has_standby_; }
    /// The number of other nodes that accept partitions.
    [[nodiscard]] PEERKIT_DECL std::size_t successors() const noexcept;

    /// The nodes that should have a replica of the partition, starting with its primary.
    [[nodiscard]] std::vector<storage_node> const& owners(std::size_t partition) const noexcept {
        return owners_[partition];
    }
    /// The nodes that are the primary of at least one partition.
    [[nodiscard]] std::vector<storage_node> const& primaries() const noexcept { return primaries_; }
    /// A node's index in `owners`, if it is an owner.
    [[nodiscard]] PEERKIT_DECL std::optional<std::size_t> rank(std::size_t partition, node_id const& id) const noexcept;

    /// @name This node's role in a partition
    /// @{
    [[nodiscard]] bool is_owner(std::size_t partition) const noexcept {
        return rank(partition, group_.node().id()).has_value();
    }
    [[nodiscard]] bool is_primary(std::size_t partition) const noexcept {
        return rank(partition, group_.node().id()) == 0;
    }
    /// Whether it is an owner only in place of a node that is expected to return with its data.
    [[nodiscard]] bool is_fallback(std::size_t partition) const noexcept { return is_fallback_[partition]; }
    /// @}

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> owners_among(rendezvous const& candidates,
                                                                 std::size_t partition) const;

    group const& group_;
    roster const& roster_;
    std::uint64_t view_ = 0;
    std::size_t replication_factor_ = 1, write_quorum_ = 1;
    std::vector<storage_node> storage_nodes_, primaries_;
    bool fails_on_loss_ = false, has_standby_ = false;
    std::vector<std::vector<storage_node>> owners_{partition_count};
    std::vector<bool> is_fallback_ = std::vector<bool>(partition_count);
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/placement.ipp>
#endif

#endif
