// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Serves reads and writes for the partitions that this node owns.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PARTITION_SERVER_HPP
#define PEERKIT_DATA_MAPS_PARTITION_PARTITION_SERVER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/key_messages.hpp>
#include <peerkit/data/maps/partition/call_batcher.hpp>
#include <peerkit/data/maps/partition/handoff.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/presence.hpp>
#include <peerkit/data/maps/scan_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Primary-backup replication with a write quorum.
///
/// The primary timestamps a write, applies it and sends it to the other owners. It reports success once a quorum of the
/// owners has stored it, durably where they have a directory. A write that misses its quorum is not rolled back.
///
/// While a partition is incomplete, its primary first fetches each requested key from the handoff's sources.
/// Reads of an unavailable partition are rejected, because a missing key would prove nothing.
class partition_server {
public:
    partition_server(group& participants, call_batcher& batcher, map_store& store, presence const& visibility,
                     placement const& layout, handoff& transfers) noexcept
        : group_{participants}, batcher_{batcher}, store_{store}, presence_{visibility}, placement_{layout},
          handoff_{transfers} {}

    /// Whether the local replica can serve reads without consulting another node.
    [[nodiscard]] PEERKIT_DECL bool can_read(std::size_t partition) const noexcept;

    PEERKIT_DECL void handle(group::request const& request, msg::call_batch_request const& batch);
    PEERKIT_DECL void handle(group::request const& request, msg::fetch_record_request const& message);
    /// Serves a page of keys from the partitions whose primary is this node. Builds it with a k-way merge of their
    /// sorted indexes, which it searches once per page, and keeps no state between requests.
    ///
    /// Within a view every key has exactly one primary, so the pages of different nodes never share a key.
    PEERKIT_DECL void handle(group::request const& request, msg::list_keys_request const& message);
    PEERKIT_DECL void on_durable();
    /// Fails the writes that are waiting for the disk, so that their clients retry with the new owners.
    PEERKIT_DECL void abandon_disk_waits();
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr duration request_timeout = std::chrono::seconds{5};
    /// A write can sit in a TCP connection during an outage and arrive after its sender has retried and moved on. One
    /// that is later than this therefore keeps the timestamp that it would have had, and replaces nothing newer.
    static constexpr duration arrival_tolerance = std::chrono::seconds{1};

    using ticket = call_batcher::ticket;
    struct incoming_write {
        ticket call;
        msg::write_key_request request;
        bool changes_only_ttl;
        std::uint64_t delay = 0; ///< in microseconds, if it exceeds `arrival_tolerance`
    };

    struct quorum_wait {
        ticket call;
        std::variant<msg::empty_response, msg::read_key_response, msg::total_response> response{};
        std::size_t missing_acks = 0; ///< 0 once the call has succeeded or failed
        std::size_t tolerated_failures = 0;
        std::size_t partition = 0;
    };
    struct key_fetch {
        ticket call;
        std::string key;
        bool is_counter;
        std::uint64_t round;
        std::size_t missing_responses; ///< 0 after a failure
        std::function<void()> on_fetched;
        std::vector<bytes> responses{}; ///< kept encoded, because a parsed record is only a view
    };
    struct disk_wait {
        std::uint64_t log_position;
        group::response_handler resume;
    };

    PEERKIT_DECL void on_read(ticket const& call, request_kind kind, msg::read_key_request const& request);
    PEERKIT_DECL void on_list_totals(ticket const& call, msg::list_totals_request const& request);
    /// Rejects a call that needs all of a counter's records while the partition is incomplete.
    PEERKIT_DECL void reject_incomplete(ticket const& call, std::size_t partition);
    PEERKIT_DECL void on_write(incoming_write incoming, time_point now);
    PEERKIT_DECL void on_replicate(ticket const& call, node_id const& from, record const& version);
    /// Merges the sources' versions of a key and calls `on_fetched`, or else rejects the call.
    PEERKIT_DECL void fetch_key(ticket const& call, record_key key, std::function<void()> on_fetched);
    PEERKIT_DECL void on_fetch_response(key_fetch& fetch, result<byte_view> const& body);
    [[nodiscard]] PEERKIT_DECL result<void> merge(key_fetch const& fetch);
    PEERKIT_DECL void read_local(ticket const& call, request_kind kind, std::size_t partition,
                                 msg::read_key_request const& request);
    PEERKIT_DECL void write(incoming_write const& incoming, std::size_t partition, time_point now);
    PEERKIT_DECL void expire(incoming_write const& incoming, replica& local, time_point now);
    [[nodiscard]] PEERKIT_DECL static bool is_erased(replica const& local, record_key key,
                                                     msg::total_version const& base);
    /// Sends a record to the backups, and responds once a quorum has stored it.
    PEERKIT_DECL void replicate(record const& written, std::size_t partition, quorum_wait wait, time_point now);
    PEERKIT_DECL void on_ack(quorum_wait& quorum, result<byte_view> const& outcome);
    /// Calls `resume` once all changes so far are durable, which may be immediately.
    template <typename Function>
    void when_durable(Function resume) {
        if (store_.is_durable(store_.log_position())) return resume(byte_view{});
        disk_waits_.push_back({store_.log_position(), std::move(resume)});
    }

    group& group_;
    call_batcher& batcher_;
    map_store& store_;
    presence const& presence_;
    placement const& placement_;
    handoff& handoff_;
    byte_sink scratch_;                ///< reused to avoid an allocation per write
    std::deque<disk_wait> disk_waits_; ///< in log order
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/partition_server.ipp>
#endif

#endif
