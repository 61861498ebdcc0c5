// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's local state for one map: its replicas, memory limit, clock and log.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MAP_STORE_HPP
#define PEERKIT_DATA_MAPS_REPLICA_MAP_STORE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/replica/map_clock.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/data/maps/replica/replica.hpp>
#include <peerkit/data/maps/replica/retired_replicas.hpp>
#include <peerkit/data/maps/storage/log_change.hpp>
#include <peerkit/data/maps/storage/map_journal.hpp>
#include <peerkit/data/maps/storage/map_log.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Owns one replica per locally stored partition; a replicated map has a single partition. Every change to a replica
/// passes through here, which keeps the memory accounting, the expiry timers and the log in step with the records.
class map_store final : private replica::owner, private map_journal::snapshot_source {
public:
    /// Decides which tombstones a full map may collect early. A deletion is undone if its tombstone goes before every
    /// replica has seen it.
    enum class peer_state : std::uint8_t {
        none,        ///< any
        in_sync,     ///< all but the latest, which may use `max_erasure_share`
        out_of_sync, ///< only those from before that began
    };

    PEERKIT_DECL map_store(host& node, map_options const& options, std::size_t partitions);
    map_store(map_store const&) = delete;
    map_store& operator=(map_store const&) = delete;
    ~map_store() = default;

    [[nodiscard]] PEERKIT_DECL static result<void> check(map_options const& options);
    [[nodiscard]] PEERKIT_DECL static result<void> check(std::string_view key, byte_view value,
                                                         value_options const& options);

    /// Called when a record changes, except by `release`. `before` is null for an insertion, and `after` for a removal.
    std::function<void(record const* before, record const* after)> on_change;

    [[nodiscard]] std::size_t partitions() const noexcept { return replicas_.size(); }
    /// Returns null if the partition is out of range or has no local replica.
    [[nodiscard]] replica* find(std::size_t partition) const noexcept {
        return partition < partitions() ? replicas_[partition].get() : nullptr;
    }
    /// @param writer the writer id if the replica has to be created; 0 draws a random one
    PEERKIT_DECL replica& get_or_create(std::size_t partition, std::uint64_t writer = 0);
    /// Discards a replica, in memory and in the log. If it is created again, it gets a new writer id.
    PEERKIT_DECL void release(std::size_t partition);
    /// Frees the released replicas at once, instead of over the next ticks.
    void free_released() noexcept { retired_ = {}; }
    /// A peer has writes under this writer id that the local replica did not make. Ignored if the id has changed.
    PEERKIT_DECL void report_reused_writer(std::size_t partition, std::uint64_t writer);
    /// Whether there has been such a report since the last call, for a replicated map.
    [[nodiscard]] bool take_reused_writer() { return !std::exchange(reused_writers_, {}).empty(); }
    /// Gives the reported replicas new writer ids, and drops what the old ones wrote. Returns true if there were any.
    [[nodiscard]] PEERKIT_DECL bool drop_reused_writers();
    /// Gives up all replicas, for the caller to free. The store may then only be destroyed.
    [[nodiscard]] PEERKIT_DECL retired_replicas retire_all();

    /// @name Metadata that is stored with the records
    /// @{
    /// Whether the local replica, which may be empty, descends from a complete one.
    [[nodiscard]] bool is_marked_complete(std::size_t partition) const noexcept { return complete_marks_[partition]; }
    PEERKIT_DECL void mark_complete(std::size_t partition, bool is_complete);
    /// Opaque to the store: a partitioned map's `roster`, or a replicated map's `lineage`.
    [[nodiscard]] bytes const& roster() const noexcept { return roster_; }
    PEERKIT_DECL void set_roster(byte_view encoded);
    /// @}

    /// Prepares a record for `replica::write`. Without a value it is a tombstone.
    [[nodiscard]] PEERKIT_DECL record make_record(record_key key, std::optional<std::string_view> value,
                                                  value_options const& options) const;
    /// The time left until a record's deadline: zero if it has none, and otherwise at least a microsecond.
    [[nodiscard]] PEERKIT_DECL duration ttl_until(std::uint64_t deadline) const;
    /// Returns false for a remote timestamp so high that later writes might be unable to exceed it.
    [[nodiscard]] PEERKIT_DECL bool is_plausible(std::uint64_t timestamp) const;
    /// Logs that a replicated write could not be stored, at most once a minute.
    PEERKIT_DECL void report_rejected_write(error const& reason);

    [[nodiscard]] map_clock& clock() noexcept { return clock_; }
    [[nodiscard]] map_clock const& clock() const noexcept { return clock_; }
    [[nodiscard]] duration tombstone_retention() const noexcept { return tombstone_retention_; }
    /// The number of values, including hidden ones but not counters.
    [[nodiscard]] std::size_t values() const noexcept { return usage_.values; }
    /// The bytes counted towards `map_options::max_bytes`.
    [[nodiscard]] std::size_t size() const noexcept { return usage_.memory; }
    [[nodiscard]] std::size_t max_size() const noexcept { return max_bytes_; }
    /// Whether the latest write that was refused for lack of space would still not fit.
    [[nodiscard]] bool is_full() const noexcept { return refused_size_ != 0; }

    /// Whether there is anything but tombstones.
    [[nodiscard]] bool has_values() const override { return usage_.values + usage_.counter_totals != 0; }
    /// Whether there is anything but tombstones and ephemeral values.
    [[nodiscard]] PEERKIT_DECL bool has_lasting_values() const;
    [[nodiscard]] bool evicts_values() const noexcept { return evicts_values_; }
    [[nodiscard]] std::uint64_t evictions() const noexcept { return evictions_; }
    PEERKIT_DECL void set_peer_state(peer_state state);

    /// Expires values and collects tombstones.
    PEERKIT_DECL void on_tick();
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

    /// @name Persistence
    /// @{
    /// Starts logging changes, once the existing files have been loaded.
    PEERKIT_DECL void begin_log(map_journal::file_state const& file, bool is_damaged);
    /// Identifies all changes so far, for a later call to `is_durable`.
    [[nodiscard]] std::uint64_t log_position() const noexcept { return journal_ ? journal_->log_position() : 0; }
    /// Always true for a map without a log.
    [[nodiscard]] bool is_durable(std::uint64_t log_position) const noexcept {
        return !journal_ || journal_->durable_position() >= log_position;
    }
    [[nodiscard]] bool has_log() const noexcept { return journal_.has_value(); }
    [[nodiscard]] bool had_file() const noexcept { return had_file_; }
    [[nodiscard]] bool was_damaged() const noexcept { return was_damaged_; }
    [[nodiscard]] std::optional<error> disk_error() const noexcept {
        return journal_ ? journal_->disk_error() : std::nullopt;
    }
    /// Whether even a deletion cannot become durable for now.
    [[nodiscard]] bool is_log_failing() const noexcept { return disk_error() && !journal_->is_logging(); }
    /// @see map_journal::next_write
    [[nodiscard]] std::shared_ptr<disk_write const> next_write(bool is_closing = false) {
        return journal_ ? journal_->next_write(is_closing) : nullptr;
    }
    void on_written(result<void> const& outcome) { journal_->on_written(outcome); }
    /// @}

private:
    static constexpr std::size_t max_queued_bytes = std::size_t{64} << 20U;
    static constexpr std::size_t snapshot_bytes_per_write = std::size_t{512} << 10U;
    static constexpr std::size_t max_expiries_per_tick = 1'000;
    static constexpr std::size_t eviction_samples = 8;
    /// The tombstones that have to be kept may exceed `max_bytes` by a quarter.
    static constexpr std::size_t max_erasure_share = 4;
    /// A deletion this recent may have been missed by a replica whose failure has yet to be detected.
    static constexpr duration detection_time = std::chrono::seconds{10};
    static constexpr duration erasure_scan_interval = std::chrono::milliseconds{100};
    static constexpr std::size_t max_logged_version_size = 21;

    struct usage {
        std::size_t memory = 0, values = 0, counter_totals = 0, expiries = 0, erasure_bytes = 0;

        [[nodiscard]] PEERKIT_DECL static usage of(record const& version) noexcept;
        PEERKIT_DECL void add(usage const& part) noexcept;
        PEERKIT_DECL void remove(usage const& part) noexcept;
        friend bool operator==(usage const&, usage const&) = default;
    };
    struct snapshot_cursor {
        std::size_t partition = 0;
        std::uint64_t hash = 0;
    };

    [[nodiscard]] PEERKIT_DECL result<void> make_room(std::size_t size, bool is_deletion) override;
    [[nodiscard]] std::uint64_t tombstone_deadline() const override {
        return age() + to_microseconds(tombstone_retention_);
    }
    PEERKIT_DECL void on_changed(replica const& source, record const* before, record const* after) override;
    PEERKIT_DECL void on_version_raised(replica const& source, std::uint64_t writer, std::uint64_t sequence) override;
    PEERKIT_DECL void on_version_lowered(replica const& source) override;
    PEERKIT_DECL void on_floor_raised(replica const& source) override;

    [[nodiscard]] std::size_t live_size() const override { return size() + writers_ * max_logged_version_size; }
    PEERKIT_DECL void count_writers(std::size_t partition);
    PEERKIT_DECL bool write_snapshot(bool restart, map_journal::change_sink const& emit) override;
    void log(log_change const& change) {
        if (journal_) journal_->append(change);
    }

    /// Expiry is irreversible and spreads to other replicas, so it needs a majority of clocks. A map loaded from disk
    /// also waits for a peer's clock, for up to `keep_erasures`, in case the machine booted with the wrong time.
    [[nodiscard]] bool trusts_clock() const {
        return clock_.has_majority() && (clock_.has_samples() || node_.now() >= trust_local_clock_at_);
    }
    /// Steady microseconds since the map was opened. Tombstones age by this, so a clock jump cannot collect them early.
    [[nodiscard]] std::uint64_t age() const { return to_microseconds(node_.now() - opened_at_); }
    /// @param now the time on the clock that `kind` uses
    PEERKIT_DECL void expire_due(deadline_kind kind, std::uint64_t now);
    /// Reports the values that the clock has hidden or revealed without their being freed.
    PEERKIT_DECL void report_unfreed(std::uint64_t now);
    /// Each frees some memory, or returns false.
    /// @{
    PEERKIT_DECL bool evict_erasure();
    /// Tries each partition in turn.
    PEERKIT_DECL bool evict_with(std::function<bool(replica&)> const& evict);
    PEERKIT_DECL bool expire_early();
    PEERKIT_DECL bool evict_value();
    /// @}

    host& node_;
    time_point opened_at_ = node_.now();
    std::size_t max_bytes_;
    duration tombstone_retention_;
    bool evicts_values_;
    std::vector<std::unique_ptr<replica>> replicas_;
    std::vector<bool> complete_marks_;
    bytes roster_;
    map_clock clock_;
    usage usage_;
    std::vector<usage> partition_usage_;
    std::size_t writers_ = 0; ///< the entries of all version vectors
    std::vector<std::size_t> partition_writers_;
    std::set<std::size_t> reused_writers_; ///< partitions
    retired_replicas retired_;
    peer_state peers_ = peer_state::none;
    std::uint64_t out_of_sync_since_ = 0, evictions_ = 0;
    time_point next_erasure_scan_ = time_point::min();
    std::size_t refused_size_ = 0;
    std::uint64_t reported_until_ = 0; ///< the map's clock at the latest tick
    std::size_t eviction_cursor_ = 0;  ///< the next partition to evict tombstones from
    /// Lower bounds on the deadlines of values and of tombstones, or 0 if there are none.
    std::uint64_t next_expiry_ = 0, next_collection_ = 0;
    time_point trust_local_clock_at_ = time_point::min(), next_rejection_warning_ = time_point::min();

    std::optional<map_journal> journal_;
    snapshot_cursor snapshot_;
    bool had_file_ = false, was_damaged_ = false;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/map_store.ipp>
#endif

#endif
