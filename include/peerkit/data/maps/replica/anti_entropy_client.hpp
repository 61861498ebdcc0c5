// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The client side of anti-entropy: pulls the differences from another replica.
#ifndef PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_CLIENT_HPP
#define PEERKIT_DATA_MAPS_REPLICA_ANTI_ENTROPY_CLIENT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/pipeline.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/record_tree.hpp>
#include <peerkit/data/maps/replica/replica.hpp>
#include <peerkit/data/maps/replica/version_vector.hpp>
#include <peerkit/data/maps/replica_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// One pull-based sync from a peer, using Merkle-style range digests. Only the local replica changes.
///
/// 1. Fetch the peer's version vector.
/// 2. Split each hash range whose sums differ, until it holds few local records.
/// 3. List those records' ids. Merge the records that the peer returns, and drop those that it covers but lacks.
/// 4. Merge the version vector from step 1.
///
/// Step 4 runs only if every range succeeded, because covering a record that never arrived would make other replicas
/// drop it. It is therefore safe to cancel at any point, which is done by destroying the object.
class anti_entropy_client : public std::enable_shared_from_this<anti_entropy_client> {
public:
    using completion = std::function<void(result<void>)>;

    /// Concurrent syncs from one peer should share a pipeline.
    [[nodiscard]] static std::shared_ptr<pipeline> make_pipeline(host& node) {
        return std::make_shared<pipeline>(node,
                                          pipeline::options{.is_bulk = true, .expected_response = limits::payload / 8});
    }
    /// How long to wait after a failed sync.
    [[nodiscard]] static duration backoff_after(error const& reason) noexcept {
        // Retrying soon would only download and reject the same records again.
        bool const is_full = reason == data_error::map_full || reason == data_error::disk_behind;
        return is_full ? std::chrono::seconds{10} : max_foreground_backoff;
    }

    /// The partition must not be released while this object exists.
    anti_entropy_client(group& participants, map_store& store, std::size_t partition, node_id const& peer,
                        std::shared_ptr<pipeline> pipe, completion done)
        : group_{participants}, store_{store}, local_{store.get_or_create(partition)}, peer_{peer},
          pipe_{std::move(pipe)}, done_{std::move(done)} {}

    /// If set, it is called instead of dropping an ephemeral value that the local replica wrote.
    std::function<void(record const&)> on_ephemeral_dropped;

    /// If set, it is called once the peer's version vector has arrived.
    std::function<void()> on_peer_known;

    /// Set for a partition that its node has loaded from a file, which may be so old that the other side has forgotten
    /// the writers in it. Their records then count as covered, provided that the other side has since collected a
    /// tombstone. A replica that was merely cut off gets no such treatment, because it may have the only copy.
    bool is_local_from_file = false, is_peer_from_file = false;

    /// The peer must be in the group.
    PEERKIT_DECL void begin();

    [[nodiscard]] version_vector const& peer_versions() const noexcept { return peer_versions_; }
    [[nodiscard]] bool is_peer_ready() const noexcept { return peer_status_.is_ready; }
    [[nodiscard]] msg::lineage peer_lineage() const noexcept { return peer_status_.origin; }
    [[nodiscard]] bool is_peer_draining() const noexcept { return peer_status_.is_draining; }
    [[nodiscard]] std::uint64_t peer_record_count() const noexcept { return peer_record_count_; }
    /// Whether the peer has more records than the local replica, by more than `margin`.
    [[nodiscard]] bool is_behind(std::uint64_t margin) const noexcept {
        return peer_record_count_ > local_.records().summary().count + margin;
    }
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    /// A range with more local records than this is split rather than listed.
    static constexpr std::size_t split_threshold = 32;
    static constexpr std::size_t writers_per_bucket = 16;
    static constexpr std::size_t target_ids_per_query = 256;
    static constexpr std::size_t target_request_size = std::size_t{16} << 10U;

    struct pending_range {
        hash_range range{};
        bool wants_sums = false;
    };
    /// What is needed to interpret the response to one request.
    struct query_batch {
        std::vector<msg::range_query> queries;
        std::vector<std::uint64_t> hashes; ///< the key hash of each listed id, across all queries
    };

    /// Requests the page of the peer's version vector that starts at `first_writer`.
    PEERKIT_DECL void open(std::uint64_t first_writer);
    PEERKIT_DECL void on_opened(result<byte_view> const& body, std::uint64_t first_writer);
    PEERKIT_DECL void apply_version_page(msg::open_sync_response const& page, std::uint64_t first_writer);

    PEERKIT_DECL void enqueue(hash_range range);
    PEERKIT_DECL void enqueue_differing(hash_range parent, msg::subrange_sums const& peer_sums);
    PEERKIT_DECL void enqueue_remainder(hash_range remainder);
    /// Fills the request window, or completes the sync if nothing is left.
    PEERKIT_DECL void advance();
    PEERKIT_DECL void send_queries(std::size_t max_count);
    /// Moves the first pending range into `batch`.
    PEERKIT_DECL void add_query(query_batch& batch);
    PEERKIT_DECL void on_results(result<byte_view> const& body, query_batch const& batch);
    /// Returns false if a record is implausible.
    [[nodiscard]] PEERKIT_DECL bool reconcile(msg::range_query const& query, std::span<std::uint64_t const> hashes,
                                              msg::range_result const& difference);
    PEERKIT_DECL void drop_if_covered(std::uint64_t hash, std::uint64_t id);

    /// Counts a request as in flight, and wraps its handler so that it is skipped once the sync has ended.
    [[nodiscard]] PEERKIT_DECL group::response_handler track(std::size_t size, group::response_handler on_response);
    PEERKIT_DECL void finish(result<void> outcome);

    group& group_;
    map_store& store_;
    replica& local_;
    node_id peer_;
    std::shared_ptr<pipeline> pipe_;
    completion done_; ///< empty once finished
    std::uint64_t peer_token_ = 0, peer_writer_ = 0, peer_record_count_ = 0, peer_floor_ = 0;
    std::uint64_t local_floor_ = local_.floor(); ///< before the peer raised it
    msg::sync_status peer_status_;
    version_vector peer_versions_;
    std::vector<std::uint64_t> bucket_sums_; ///< of the local version vector at `begin`
    std::deque<pending_range> pending_;
    std::size_t in_flight_ = 0;
    std::optional<error> merge_error_; ///< why a record could not be stored
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/anti_entropy_client.ipp>
#endif

#endif
