// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One node's copy of a map or partition, and its merge rules.
#ifndef PEERKIT_DATA_MAPS_REPLICA_REPLICA_HPP
#define PEERKIT_DATA_MAPS_REPLICA_REPLICA_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/detail/siphash.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/maps/replica/counter.hpp>
#include <peerkit/data/maps/replica/deadline_queue.hpp>
#include <peerkit/data/maps/replica/key_index.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/data/maps/replica/record_tree.hpp>
#include <peerkit/data/maps/replica/version_vector.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// The hash that places a key in a partition and in the anti-entropy ranges. It is part of the wire protocol.
[[nodiscard]] inline std::uint64_t hash_of(record_key key) noexcept {
    crypto::siphash hash{{0, key.is_counter ? 1U : 0U}};
    hash.bytes(as_bytes(key.text));
    return hash.value();
}

/// Values expire by the map's clock, whereas tombstones age by the steady clock, so their deadlines are kept apart.
enum class deadline_kind : std::uint8_t { value, tombstone };

/// A last-writer-wins map CRDT that uses a version vector to garbage-collect its tombstones.
///
/// Invariant: every write that `versions` covers is either stored here or has been superseded or collected. Other
/// replicas rely on this to infer deletions, so covering a write too early loses it everywhere.
/// docs/internals/topics_and_maps.md gives the merge rules and their limits.
class replica {
public:
    /// The memory limit and the log, which all of a map's local replicas share.
    class owner {
    public:
        /// Fails unless the map may grow by `size` bytes. May remove records from any replica.
        /// @param is_deletion a tombstone replaces a value
        [[nodiscard]] virtual result<void> make_room(std::size_t size, bool is_deletion) = 0;
        /// The deadline for a tombstone stored now. Never 0.
        [[nodiscard]] virtual std::uint64_t tombstone_deadline() const = 0;
        /// `before` is null for an insertion, and `after` for a removal.
        virtual void on_changed(replica const& source, record const* before, record const* after) = 0;
        virtual void on_version_raised(replica const& source, std::uint64_t writer, std::uint64_t sequence) = 0;
        /// The version vector covers less than before, which a log of raised entries cannot express.
        virtual void on_version_lowered(replica const& source) = 0;
        virtual void on_floor_raised(replica const& source) = 0;

    protected:
        ~owner() = default;
    };
    struct options {
        std::uint16_t partition = 0;
        std::uint64_t writer = 0;
        bool is_whole_map = false;   ///< a replicated map rather than a partition
        std::size_t max_writers = 0; ///< the capacity of the version vector
    };

    replica(owner& map, options const& settings) : owner_{map}, options_{settings} {}

    [[nodiscard]] std::uint16_t partition() const noexcept { return options_.partition; }
    [[nodiscard]] std::uint64_t writer() const noexcept { return options_.writer; }
    /// The sequence number of this replica's latest write.
    [[nodiscard]] std::uint64_t last_sequence() const noexcept { return last_sequence_; }
    [[nodiscard]] record_tree const& records() const noexcept { return records_; }
    /// Excludes tombstones.
    [[nodiscard]] key_index const& index() const noexcept { return index_; }
    [[nodiscard]] version_vector const& versions() const noexcept { return versions_; }
    /// The highest timestamp known to have been collected, here or by a peer. A write to an absent key must exceed it,
    /// to beat any tombstone that survives elsewhere.
    [[nodiscard]] std::uint64_t floor() const noexcept { return floor_; }
    /// A digest of the records and the version vector. Replicas with equal fingerprints need no sync.
    [[nodiscard]] std::uint64_t fingerprint() const noexcept {
        return records_.summary().sum ^ word_hash::mixed(versions_.sum());
    }
    /// The ephemeral keys, grouped by `owner_token_of`.
    [[nodiscard]] std::map<std::uint64_t, std::set<std::string>> const& ephemeral_keys() const noexcept {
        return ephemeral_keys_;
    }
    /// The token of the participant whose presence keeps an ephemeral value visible.
    [[nodiscard]] std::uint64_t owner_token_of(record const& version) const noexcept {
        return options_.is_whole_map ? version.writer : decode_u64(version.value);
    }
    /// The application's value, without any owner token.
    [[nodiscard]] std::string_view value_of(record const& version) const {
        if (!version.is_ephemeral || options_.is_whole_map) return version.value;
        return version.value.substr(std::min(version.value.size(), record::owner_token_size));
    }

    [[nodiscard]] std::optional<record> find(record_key key) const noexcept {
        stored_record const* const found = records_.find(hash_of(key), key);
        return found != nullptr ? std::optional{found->view()} : std::nullopt;
    }

    /// Calls `visit(record)` for a counter's totals from `first_slot` onwards, until it returns false.
    template <typename Visit>
    void for_each_total(std::string_view counter, std::uint64_t first_slot, Visit const& visit) const {
        std::string const first = counter_key(counter, first_slot);
        std::string_view const prefix = std::string_view{first}.substr(0, first.size() - sizeof first_slot);
        index_.for_each({first, true},
                        [&](record const& total) { return total.key.text.starts_with(prefix) && visit(total); });
    }

    /// Assigns a timestamp, writer and sequence number to a local write, and stores it. `proposal` must not point into
    /// this replica. With a `clock` of 0 it barely outranks the current record, and so loses to any concurrent write.
    [[nodiscard]] PEERKIT_DECL result<record> write(record proposal, std::uint64_t clock);
    /// Stores a remote record unless it is covered or loses to the current one. Fails only if `make_room` does.
    /// @param peer_versions the sender's version vector, if `remote` is its current record for the key
    [[nodiscard]] PEERKIT_DECL result<void> merge(record const& remote, version_vector const* peer_versions = nullptr);
    /// Merges a record from its writer's ordered stream, and advances the version vector unless there is a gap.
    [[nodiscard]] PEERKIT_DECL result<void> merge_in_order(record const& remote);
    /// Whether a record is covered although it cannot have been superseded. Its writer must have been reverted to a
    /// snapshot.
    [[nodiscard]] PEERKIT_DECL bool reuses_sequence(record const& remote) const noexcept;
    /// Continues under a new writer id, and ceases to cover the old one's writes after `trusted`. Returns copies of
    /// those, which the caller must drop or write again.
    [[nodiscard]] PEERKIT_DECL std::vector<stored_record::pointer> change_writer(std::uint64_t id,
                                                                                 std::uint64_t trusted);
    /// Removes a record without leaving a tombstone.
    PEERKIT_DECL void drop(record_key key);
    /// Stores `after`, or removes the key if it is null, bypassing the merge rules and the memory limit.
    PEERKIT_DECL void restore(std::uint64_t hash, record_key key, record const* after);

    /// Like `restore`, but suspends the key index. Call `finish_loading` before using it again.
    PEERKIT_DECL void load(std::uint64_t hash, record_key key, record const* after);
    PEERKIT_DECL void finish_loading();

    /// Requires that all of the writer's records up to `sequence` have been merged.
    PEERKIT_DECL void raise_version(std::uint64_t writer, std::uint64_t sequence);
    PEERKIT_DECL void raise_floor(std::uint64_t timestamp);

    /// The earliest deadline of that kind, or 0 if there is none.
    [[nodiscard]] std::uint64_t next_deadline(deadline_kind kind) const noexcept {
        deadline_queue const& queue = earliest_queue(kind);
        return queue.empty() ? 0 : queue.front().first;
    }
    /// Calls `visit(record)` for each value whose deadline is after `from` and no later than `until`.
    template <typename Visit>
    void for_each_expiring(std::uint64_t from, std::uint64_t until, Visit const& visit) const {
        value_deadlines_.for_each({from + 1, 0}, [&](deadline_queue::entry const& entry) {
            if (entry.first <= until) visit(record_at(value_deadlines_, entry));
            return entry.first <= until;
        });
    }
    /// Handles `next_deadline`: a value becomes a tombstone, and a tombstone is collected or gets a new deadline.
    PEERKIT_DECL void expire_next(deadline_kind kind);
    /// Evicts the oldest tombstone of an expired value, if there is one.
    PEERKIT_DECL bool evict_expiry();
    /// Evicts one of the oldest other tombstones, if its timestamp is below `before`.
    PEERKIT_DECL bool evict_erasure(std::uint64_t before);
    /// Removes a record to make room. If it is not covered, the next sync may fetch it once more.
    PEERKIT_DECL void evict(record const& version);
    /// Garbage-collects a record. Returns false if it is not covered, since anti-entropy would then bring it back.
    PEERKIT_DECL bool collect(record const& version);

    /// Frees about `budget` records, and reduces it by as many. Returns true once the destructor has little left to do.
    /// After the first call, the replica may only be dismantled further or destroyed.
    PEERKIT_DECL bool dismantle(std::size_t& budget) noexcept;

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    struct sequence_range {
        std::uint64_t first = 0, last = 0;
    };

    [[nodiscard]] PEERKIT_DECL result<void> store_if_room(std::uint64_t hash, record const& after);
    PEERKIT_DECL void store(std::uint64_t hash, stored_record const* before, record const* after);
    /// Adds a record to the deadline queues and ephemeral keys, where applicable.
    PEERKIT_DECL void track(std::uint64_t hash, record const& version);
    PEERKIT_DECL void untrack(std::uint64_t hash, record const& version);
    [[nodiscard]] PEERKIT_DECL std::string_view check_indexes() const;
    [[nodiscard]] PEERKIT_DECL record record_at(deadline_queue const& queue, deadline_queue::entry entry) const;
    /// The queue for a record's deadline.
    [[nodiscard]] static deadline_queue replica::* queue_of(record const& version) noexcept {
        if (!version.is_tombstone) return &replica::value_deadlines_;
        return version.is_expiry ? &replica::expiry_deadlines_ : &replica::erasure_deadlines_;
    }
    [[nodiscard]] PEERKIT_DECL deadline_queue const& earliest_queue(deadline_kind kind) const noexcept;
    /// Keeps the version vector within its limits.
    PEERKIT_DECL void forget_old_writers();

    owner& owner_;
    options options_;
    std::uint64_t last_sequence_ = 0, floor_ = 0;
    record_tree records_;
    key_index index_;
    bool is_loading_ = false;
    version_vector versions_;
    std::map<std::uint64_t, std::size_t> record_counts_; ///< by writer; only for a partition
    deadline_queue value_deadlines_, expiry_deadlines_, erasure_deadlines_;
    std::map<std::uint64_t, std::set<std::string>> ephemeral_keys_;
    /// Per writer, the latest consecutive writes that were merged beyond a gap in its sequence.
    std::map<std::uint64_t, sequence_range> out_of_order_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/replica.ipp>
#endif

#endif
