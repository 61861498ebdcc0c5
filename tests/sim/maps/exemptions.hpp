// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Every excuse that the map checker accepts, with the sentence of the manual that grants it.
#ifndef PEERKIT_TESTS_SIM_MAPS_EXEMPTIONS_HPP
#define PEERKIT_TESTS_SIM_MAPS_EXEMPTIONS_HPP

#include <string>
#include <vector>

#include "history.hpp"
#include "timeline.hpp"

namespace maps {

/// The manual's "Limitations" grant no exemption: the checker reports them, and expected_failures.txt lists the seeds.
class exemptions {
public:
    explicit exemptions(history const& run) : run_{run}, timeline_{run} {}

    // Manual (docs/data.md): "With a write quorum of 2 or more, a read sees the latest acknowledged write as long as
    // the participants are connected and agree on membership."
    // Manual (docs/data.md): "each side misses the writes that the other makes meanwhile"
    // Only an outage or the reader's own failure counts. One failure elsewhere, or a join or leave, must be masked.
    [[nodiscard]] bool may_read_stale(process_id reader, interval time) const;

    /// Overrides `may_read_stale` and `may_not_have_arrived`: a write that has had time to reach all its replicas must
    /// be visible to every read that succeeds, on any side of a split.
    // Manual (docs/data.md): "Nodes without map files create the map if they meet only each other, and so does one that
    // has no seeds."
    [[nodiscard]] bool is_everywhere(call const& write, process_id reader, interval time) const;

    // Manual (docs/data.md): "Writes are pushed to the other replicas in the background, and anti-entropy repairs
    // anything they miss."
    // Manual (docs/data.md): "Until `async_ready` succeeds, the local replica may be empty or stale."
    [[nodiscard]] bool may_not_have_arrived(call const& write, process_id reader, instant time) const;

    // Manual (docs/data.md): "Survives the writer's crash once `confirm` succeeds"
    [[nodiscard]] bool may_die_with_writer(call const& write) const;

    // Manual (docs/data.md): "With the default quorum, survives one crash; a second is safe only after re-replication"
    // Manual (docs/data.md): "How long to wait for a failed replica before re-replicating its keys"
    // Manual (docs/data.md): "With 1, a failover can lose acknowledged writes."
    // Manual (docs/data.md): "Maps are held in memory."
    // Manual (docs/reference/storage.md): "Each file holds what its node had stored when you began."
    // Manual (docs/reference/storage.md): "A partition that is in none of the files is unavailable after the restore."
    // That applies only if the nodes changed while their files were copied.
    // Manual (docs/data.md): "Once every node of an in-memory map has stopped, nothing remembers it"
    // If any participant survives, a partitioned map may lack a key only after the operator has accepted a loss.
    [[nodiscard]] bool may_be_destroyed(call const& write, instant time) const;

    // Manual (docs/data.md): "If a partition loses all its replicas, calls for its keys fail with `unavailable` until a
    // replica returns or you call `accept_loss`."
    [[nodiscard]] bool may_lack_replicas(interval time) const;

    // Manual (docs/data.md): "A write that fails or times out may still take effect, and concurrent calls may be
    // applied in any order."
    // Both are about partitioned maps.
    [[nodiscard]] bool may_take_effect(call const& write) const;
    [[nodiscard]] static bool may_apply_after(call const& write, call const& other);

    // Manual (docs/data.md): "If both wrote the same key, the later timestamp wins and **the other write is
    // discarded**, even if it was acknowledged."
    // Applies only if the second writer may not have seen the first write, and the clock skew exceeds their distance.
    [[nodiscard]] bool may_have_later_timestamp(call const& first, call const& second) const;

    // Manual (docs/reference/maps.md): "**An erased value can come back** if a replica that holds it is disconnected
    // until the tombstone is gone, and one of these applies:"
    // Manual (docs/reference/maps.md): "It is an ephemeral key in a replicated map."
    // Manual (docs/reference/maps.md): "The replica that erased it had missed earlier writes from the same writer, so
    // its version vector did not cover the value."
    [[nodiscard]] bool may_outlive_tombstone(call const& write, call const& removal, instant time) const;

    // Manual (docs/reference/maps.md): "An ephemeral key is hidden while its writer is considered dead, and reappears
    // if the writer reconnects without having restarted."
    // Manual (docs/reference/maps.md): "After `keep_erasures` the other replicas discard it, except for a replica that
    // is alone and so may itself be the one cut off."
    [[nodiscard]] bool may_consider_dead(process_id writer, process_id reader, interval time) const;
    [[nodiscard]] bool may_consider_alive(process_id writer, process_id reader, interval time) const;

    // Manual (docs/reference/maps.md): "Timestamps and TTLs use the wall clock."
    // Manual (docs/reference/maps.md): "If it is more than ten seconds away from a majority, it uses their time and
    // logs a warning."
    [[nodiscard]] duration ttl_tolerance(interval time) const;

    // Manual (docs/data.md): "Listings and watchers wait for the transfer."
    [[nodiscard]] duration watcher_delay() const;
    [[nodiscard]] bool may_wait_for_transfer(call const& made) const;

    // Manual (docs/data.md): "Writes succeed on any side with at least `confirmations` replicas."
    // Manual (docs/data.md): "Calls can time out while the replicas that they need are unreachable, and fail once their
    // own node is leaving."
    // Manual (docs/data.md): "After a full shutdown, start them in any order: the map is unavailable until all are
    // back, or `wait_for_return` has passed."
    // Manual (docs/reference/maps.md): "The others also wait for a node that leaves without completing its handoff. So
    // does a replica that missed the departure because it was down or isolated."
    // Manual (docs/reference/maps.md): "Until it recovers, any call to a partitioned map may fail"
    // Manual (docs/data.md): "While its disk is failing it acknowledges nothing, and `status().disk` holds the error."
    // Manual (docs/reference/maps.md): "A node whose disk is failing passes its partitions to the others until the disk
    // recovers, provided that they can form a write quorum."
    // Manual (docs/reference/storage.md): "The node logs the error, retries every second, and confirms nothing until it
    // succeeds."
    [[nodiscard]] bool may_fail(call const& made) const;

    // Manual (docs/data.md): "How long a call keeps retrying"
    // Manual (docs/reference/maps.md): "reads, listings and writes retry until their timeout"
    // A stable cluster gives no reason to retry.
    [[nodiscard]] bool may_retry(call const& made) const;

private:
    [[nodiscard]] bool is_disconnected(process_id id, interval time) const;
    [[nodiscard]] bool has_fault(fault_kind kind, interval time) const;
    [[nodiscard]] bool may_have_created_map(process_id reader, interval time) const;
    [[nodiscard]] std::vector<std::string> full_disks(interval time) const;

    history const& run_;
    timeline timeline_;
};

} // namespace maps

#endif
