// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Remembers which nodes hold a partitioned map's data, whether or not they are reachable.
#ifndef PEERKIT_DATA_MAPS_PARTITION_ROSTER_HPP
#define PEERKIT_DATA_MAPS_PARTITION_ROSTER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/placement_messages.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// The nodes that may have acknowledged writes. Those with files are stored with the data, so a node that restarts
/// knows whom to wait for. Rosters are not exchanged: each node reports whether it is waiting, and a partition waits
/// while any node is.
///
/// Invariant: an absent node stays until every partition is complete without it, or an operator forgets it.
class roster {
public:
    struct holder {
        msg::placement_entry entry{};
        std::uint64_t token = 0; ///< unknown after a restart of this node
        time_point absent_since = never;
        bool is_suspect = false;
        bool is_expected = false; ///< it has failed or is restarting, as opposed to having left
        bool is_replaced = false; ///< another storage node has its address, so re-replication does not wait for it

        /// Stays the same for as long as the node keeps its data.
        [[nodiscard]] std::uint64_t data_id() const noexcept {
            return entry.storage_id.value_or(0) != 0 ? *entry.storage_id : token;
        }
    };
    /// Partitions that were declared lost, unless an operator has accepted that.
    struct recent_loss {
        std::uint64_t partitions = 0;
        std::uint64_t until = 0; ///< Unix time in microseconds
        /// The `data_id` of each node that was absent. Empty if their return would not undo the loss.
        std::vector<std::uint64_t> holders{};

        friend bool operator==(recent_loss const&, recent_loss const&) = default;
    };

    roster(group const& participants, map_store& store, duration wait_for_return) noexcept
        : group_{participants}, store_{store}, wait_for_return_{wait_for_return} {}

    /// Returns nullopt unless the participant is a storage node.
    [[nodiscard]] PEERKIT_DECL static std::optional<msg::placement_entry> entry_of(group::participant const& node);

    /// Reads the stored roster, or starts one.
    PEERKIT_DECL void load();
    /// @see msg::placement_entry::storage_id
    [[nodiscard]] std::uint64_t storage_id() const noexcept { return storage_id_; }
    /// Whether the stored roster named other nodes.
    [[nodiscard]] bool was_shared() const noexcept { return was_shared_; }
    /// @name Stored with the roster
    /// @{
    /// @see msg::placement_entry::history
    [[nodiscard]] std::uint64_t history() const noexcept { return history_; }
    PEERKIT_DECL void set_history(std::uint64_t id);
    [[nodiscard]] recent_loss const& loss() const noexcept { return loss_; }
    PEERKIT_DECL void set_loss(recent_loss loss);
    /// Whether the files were found damaged, and this node's partitions have not all been complete since.
    [[nodiscard]] bool is_damaged() const noexcept { return is_damaged_; }
    void on_repaired() {
        if (std::exchange(is_damaged_, false)) store();
    }
    /// @}
    /// Whether the files came from release 0.2, which stored no roster. Any peer that has not joined then counts as
    /// an absent node.
    [[nodiscard]] bool is_guessed() const noexcept { return is_guessed_; }
    /// Whether the latest change is on disk, or cannot get there.
    [[nodiscard]] bool is_stored() const noexcept { return store_.is_durable(log_position_) || store_.disk_error(); }

    /// Applies the group's current state. Call it again at `next_deadline`.
    PEERKIT_DECL void update();
    [[nodiscard]] PEERKIT_DECL time_point next_deadline() const noexcept;
    /// Removes the absent nodes, because every partition is complete without them. With fewer nodes than the
    /// replication factor, those that are awaited stay.
    PEERKIT_DECL void retire_absent(bool has_enough_nodes);
    /// Removes an absent node, or all of them.
    PEERKIT_DECL void forget(std::optional<node_id> const& node);

    /// Excludes this node.
    [[nodiscard]] std::map<node_id, holder> const& holders() const noexcept { return holders_; }
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> absent() const;
    /// Includes the peers that a guessed roster misses.
    [[nodiscard]] std::size_t absent_count() const { return absent().size() + (is_guessed_ ? missing_peers_ : 0); }
    /// Whether a node is absent, but may still return with its data. Without files, only a suspect may.
    [[nodiscard]] PEERKIT_DECL bool is_awaited(holder const& node) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_waiting() const noexcept;

private:
    /// Starts the stored block with this node's own fields. Release 0.3 skips that as an invalid `placement_entry`.
    static constexpr std::uint8_t own_block_mark = 0xff;
    static constexpr duration guess_interval = std::chrono::milliseconds{250};
    /// How long a member needs from joining until it has announced the map.
    static constexpr duration announce_time = std::chrono::seconds{3};

    PEERKIT_DECL void load_own_block(byte_reader in);
    PEERKIT_DECL void update_guess();
    PEERKIT_DECL void add_participants();
    PEERKIT_DECL void find_replaced();
    PEERKIT_DECL void store();

    group const& group_;
    map_store& store_;
    duration wait_for_return_;
    std::uint64_t storage_id_ = 0, history_ = 0, log_position_ = 0;
    recent_loss loss_;
    std::map<node_id, holder> holders_;
    time_point updated_at_ = never;
    time_point guess_deadline_ = never, peers_missing_until_ = time_point::min();
    std::size_t missing_peers_ = 0;
    bool was_shared_ = false, is_guessed_ = false, is_damaged_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/roster.ipp>
#endif

#endif
