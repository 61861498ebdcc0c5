// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The limits, options and status of replicated and partitioned maps.
#ifndef PEERKIT_DATA_MAP_HPP
#define PEERKIT_DATA_MAP_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data {

/// Maximum size of a key or counter name, in bytes. Keys may contain any bytes.
inline constexpr std::size_t most_key = 1'024;
/// Maximum size of a value, in bytes.
inline constexpr std::size_t most_value = 60'000;

/// Checks that a map name consists of 1 to 40 letters, digits, hyphens, underscores and dots.
/// @par Errors
/// `core_error::empty`, `too_long` or `bad_character`
[[nodiscard]] inline result<void> check_map_name(std::string_view name) noexcept {
    if (std::size_t const at = name.find_first_of("/:"); at != name.npos)
        return fail(core_error::bad_character, at, "name");
    return check_name(name, 40, "name");
}

/// Options for both replicated and partitioned maps.
struct map_options {
    /// Size limit on this node, in bytes; must be positive. Each key counts with its value and 96 bytes of overhead. A
    /// full map rejects writes unless `evict_when_full` is set. With very small values, actual memory use is higher.
    std::size_t max_bytes = std::size_t{512} << 20U;
    /// Directory in which this node persists the map, or empty to keep it in memory only. Maps may share a directory.
    std::string directory{};
    /// The members that may participate, and therefore read, write and erase every key. Empty allows all. Give every
    /// participant the same list.
    std::vector<node_id> holders{};
    /// How long tombstones are kept, unless the map needs the memory and all replicas are in sync; must be positive.
    /// Some erased keys can come back if a replica is disconnected for longer.
    duration keep_erasures = std::chrono::hours{1};
    /// Makes room in a full map by evicting values that were written long ago, chosen by sampling. An eviction spreads
    /// to the other replicas like a deletion. Counters and ephemeral keys are never evicted. Such a map is a cache, so
    /// it also continues without the keys of lost replicas and damaged files.
    bool evict_when_full = false;
};

/// Replication and placement options of a partitioned map. Give every participant the same `copies` and
/// `confirmations`; if they differ, the highest values among the live replicas apply.
struct partition_options {
    /// Replication factor, from 1 to 8.
    std::size_t copies = 2;
    /// Write quorum, from 1 to `copies`. The default is 2, or 1 with `{.copies = 1}`. With a quorum of 1, a failover
    /// can lose acknowledged writes.
    std::size_t confirmations = copies == 1 ? 1 : 2;
    /// If fewer replicas are alive than the write quorum, lets this node's writes succeed once all of them have
    /// acknowledged, instead of failing with `data_error::too_few_owners`.
    bool allow_fewer = false;
    /// This node's relative share of the keys, up to 100. With 0 it is only a client.
    std::uint32_t weight = 1;
    /// Failure domain, up to `limits::label_value` bytes. A key's replicas go to different zones where possible. A
    /// participant without a zone counts as a zone of its own.
    std::string zone{};
    /// How long to wait for an absent replica that has a `directory`. Until then its keys are not re-replicated, and
    /// those without another replica are unavailable rather than lost.
    duration wait_for_return = std::chrono::minutes{1};
    /// How long a call keeps retrying; must be positive. To ride out a failover, it must exceed the failure detection
    /// time.
    duration timeout = std::chrono::seconds{10};
    /// Keeps a partition that has lost all its replicas unavailable, for writes too, until one of them returns or
    /// `accept_loss` is called. With `false`, it continues without its keys. The default is `true`, unless the map has
    /// `map_options::evict_when_full`. Applies if it is true on any live replica.
    std::optional<bool> fail_on_loss{};
};

/// Controls the lifetime of a value.
struct value_options {
    /// TTL, measured on the wall clock. Zero means no expiry; a negative TTL is rejected.
    duration time_to_live{};
    /// Makes the key ephemeral: it disappears when this node fails, restarts or closes the map.
    bool with_writer = false;
};

/// Selects one page of a partitioned map's listing.
struct list_options {
    /// Maximum number of keys to return.
    std::size_t most = std::numeric_limits<std::size_t>::max();
    /// Lists only the keys that sort after this one. Pass the last key of the previous page.
    std::optional<std::string> after{};
};

/// The contents of a backup file.
struct backup_summary {
    std::uint64_t keys = 0;     ///< values, including any that have expired since the backup
    std::uint64_t counters = 0; ///< distinct counter names
    std::uint64_t bytes = 0;    ///< the size of the file
    std::uint64_t missing = 0;  ///< after a restore, the keys that the map lacks because they expired or were evicted
};

/// The state of a map on one node.
struct map_status {
    std::size_t keys = 0;    ///< values stored on this node
    std::size_t bytes = 0;   ///< size counted towards `map_options::max_bytes`
    std::size_t holders = 0; ///< live participants, except those that opened a partitioned map only as clients
    /// Replicated map: the number of writes that this node may still lack, as of the latest anti-entropy round.
    /// Partitioned map: the number of partitions that it has yet to receive or hand off.
    std::uint64_t lag = 0;
    /// Replicated map: the initial sync has finished, so that a key which is missing here did not exist then.
    /// Partitioned map: this node knows which participants store each partition. Transfers may still be running.
    bool is_ready = false;
    std::optional<error> disk{}; ///< set if the latest disk write failed
    std::uint64_t evictions = 0; ///< values that this node has evicted since it opened the map
    bool is_draining = false;    ///< true from the start of a drain until it is cancelled, even once it is complete
};

/// What an operator needs to know about a map before stopping a node, as that node sees it.
struct map_overview {
    std::size_t max_bytes = 0;    ///< this node's `map_options::max_bytes`
    std::vector<node_id> nodes{}; ///< the participants that `map_status::holders` counts
    /// Why stopping this node now could lose data or make calls fail. Empty if it is safe, provided that no other node
    /// stops.
    std::string stop_risk{};
    /// Whether this node has keys or counters that no other is known to have. After `leave`, that means they were not
    /// handed off. False after `prepare_restart`.
    bool has_sole_copy = false;
    std::size_t successors = 0; ///< other nodes that can take over its data
    /// Replicated map: the participants that are dead. Partitioned map: see `replication_status::absent`.
    std::vector<node_id> absent{};
};

/// The redundancy of a partitioned map, as one node sees it. A map has 1,024 partitions.
struct replication_status {
    std::size_t replicas = 0;    ///< nodes that each partition is assigned to; at most `partition_options::copies`
    std::size_t successors = 0;  ///< other nodes that could take over partitions, because they are not draining
    std::size_t incoming = 0;    ///< partitions that this node has yet to receive
    std::size_t outgoing = 0;    ///< partitions that it has yet to hand off
    std::size_t sole_copies = 0; ///< outgoing partitions with keys that no other node has acknowledged
    std::size_t unavailable = 0; ///< partitions with this node as their primary and no complete replica within reach
    /// Partitions that are short of the replication factor: all of them if there are too few nodes, and otherwise those
    /// that this node will re-replicate unless an absent one returns.
    std::size_t under_replicated = 0;
    std::uint64_t lost = 0;        ///< partitions that this node has declared lost since it opened the map
    std::vector<node_id> absent{}; ///< the nodes that have gone without their data being fully re-replicated
    bool is_draining = false;
    /// Whether every partition is complete on as many nodes as the replication factor, so that one node may be stopped.
    bool is_synced = false;
};

} // namespace data
PEERKIT_END_NAMESPACE

#endif
