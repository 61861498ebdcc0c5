// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Pub/sub, stream and map errors.
#ifndef PEERKIT_DATA_ERROR_HPP
#define PEERKIT_DATA_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace data {

/// Pub/sub, stream and map errors. The values are part of the wire protocol and never change.
enum class data_error : std::uint16_t {
    name_in_use = 1,        ///< This node already has pub/sub, streams, or such a map or listener open.
    bad_option,             ///< An option is invalid; the field names it.
    key_too_long,           ///< The key is too long; position is the limit in bytes.
    value_too_large,        ///< The value or message is too large; position is the limit in bytes.
    too_many_subscriptions, ///< The subscribed prefixes are too large in total; position is the limit in bytes.
    queue_full,             ///< The queue had no space in time, so the message was not published.
    messages_lost,          ///< A subscription missed messages; position is the count.
    map_full,               ///< The map is full; position is the limit in bytes.
    disk_behind,            ///< The disk is failing or cannot keep up with the writes.
    not_confirmed,          ///< Too few replicas acknowledged the writes in time; position is how many did.
    not_ready,              ///< This node has not finished joining the map, or its initial sync.
    too_few_owners,         ///< Fewer replicas are alive than the write quorum; position is how many are.
    not_handed_over,        ///< The handoff timed out; position is the number of partitions left.
    owners_changing,        ///< The participants did not agree on the key's replicas in time.
    clock_differs,          ///< This machine's wall clock disagrees with those of other replicas.
    not_allowed,            ///< The sender is not on the receiver's list of allowed participants.
    other_run,              ///< The peer has restarted, or has reopened the map or pub/sub.
    malformed,              ///< A peer sent a malformed message.
    busy,                   ///< The peer cannot serve the request yet; the sender retries.
    batch_missing,          ///< A subscriber could not fetch a batch from the one chosen to forward it.
    write_is_late,          ///< A write reached the primary too late; position is the primary's clock.
    too_many_watchers,      ///< This node has too many watchers on a partitioned map; position is the limit.
    unavailable,            ///< The key's replicas are absent; in a notice, position is the number of partitions.
    partitions_lost,        ///< Partitions have lost all their replicas; position is how many.
    under_replicated,       ///< Partitions have fewer replicas than the replication factor; position is how many.
    options_differ,         ///< Participants have opened a map with different options, or as different kinds.
    replica_is_present,     ///< The node to forget is a live participant.
    needs_upgrade,          ///< A replica runs a release that lacks the call. No call of this release can cause it.
    not_key_owner,          ///< Only the node that set an ephemeral key in a replicated map can change its TTL.
    bad_backup,             ///< A backup is truncated or corrupt, or not a backup at all.
    streams_unsupported,    ///< The member has not opened `net::streams`.
    no_listener,            ///< Nothing on the member listens for streams with that name.
    stream_limit,           ///< This node or the member has too many streams; position is the limit.
    stream_reset,           ///< The peer closed the stream, or has left, restarted or been declared dead.
    stream_stalled,         ///< The peer acknowledged nothing within `stream_options::timeout`.
    stream_closed,          ///< This node closed the stream or listener, or wrote after `finish`.
    operation_pending,      ///< A stream allows one read and one write at a time.
    backup_is_empty,        ///< The map is empty, and its backup would replace one that is not.
    was_reverted,           ///< This node was reverted to a snapshot, and has recovered.
    other_kind_stored,      ///< The directory has a map with this name, but of the other kind.
    sole_copy_discarded,    ///< The node left with data that was neither on its disk nor on another replica.
    state_too_large,        ///< A shared state exceeds `max_state_bytes`; position is that limit.
};

} // namespace data

template <>
struct domain_of<data::data_error> {
    using enum data::data_error;
    using enum error_detail;
    static constexpr detail::error_row<data::data_error, internal> rows[]{
        {{}, "unknown data error"},
        {name_in_use,
         "the node already has pub/sub or streams open, or a map, shared state or listener with this name"},
        {bad_option, "an option has an invalid value"},
        {key_too_long, "the key is too long", limit},
        {value_too_large, "the value or message is too large", limit},
        {too_many_subscriptions, "the subscription prefixes are too long in total; use shorter ones", limit},
        {queue_full, "the publish queue is full, so the message was not published"},
        {messages_lost, "a subscription has missed messages", count},
        {map_full, "the map is full; erase keys, or raise max_bytes", limit},
        {disk_behind, "too many changes are waiting for the disk, which is full or too slow"},
        {not_confirmed, "too few replicas acknowledged the writes in time", count},
        {not_ready, "this node has not finished its initial sync of the map or shared state"},
        {too_few_owners, "there are too few replicas for the write quorum", count},
        {not_handed_over, "the handoff timed out with partitions remaining", count},
        {owners_changing, "the key's replicas did not agree on its placement in time"},
        {clock_differs, "this machine's clock differs from those of the other replicas"},
        {not_allowed, "the member is not an allowed participant"},
        {other_run, "the member has restarted, or has reopened the map or pub/sub instance"},
        {malformed, "a member sent a malformed message"},
        {busy, "the member is still working on an earlier batch or anti-entropy round"},
        {batch_missing, "a subscriber did not forward a batch"},
        {write_is_late, "the write spent too long in transit"},
        {too_many_watchers, "the map has too many watchers; watch a shorter prefix instead", limit},
        {unavailable, "no complete replica of the key's partition is reachable"},
        {partitions_lost, "partitions have lost all their replicas", count},
        {under_replicated, "partitions have fewer replicas than the replication factor", count},
        {options_differ, "the participants have opened the map with different options"},
        {replica_is_present, "the node is a live participant of the map; drain or stop it first"},
        {needs_upgrade, "a replica runs a release that does not support this call; upgrade it first"},
        {not_key_owner, "only the node that set an ephemeral key can change its TTL"},
        {bad_backup, "the file is not an intact backup of a map"},
        {streams_unsupported, "the member has not enabled streams"},
        {no_listener, "the member has no listener with this name"},
        {stream_limit, "too many streams are open", limit},
        {stream_reset, "the peer has closed the stream or is gone"},
        {stream_stalled, "the stream timed out"},
        {stream_closed, "the stream or listener is closed, or the stream was written to after finish()"},
        {operation_pending, "another read or write is in progress on this stream"},
        {backup_is_empty, "the map is empty but the existing backup is not; move that file away to continue"},
        {was_reverted, "this node was reverted to a snapshot"},
        {other_kind_stored, "the directory has the other kind of map with this name; back it up and restore it, or "
                            "move its file away; see upgrade step \"Map files\""},
        {sole_copy_discarded, "the node left with map data that no other replica is known to have"},
        {state_too_large, "the shared state is larger than max_state_bytes", limit},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("data");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
