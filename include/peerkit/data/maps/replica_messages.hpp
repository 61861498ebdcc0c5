// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The messages between replicas: anti-entropy and write acknowledgements.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MESSAGES_HPP
#define PEERKIT_DATA_MAPS_REPLICA_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/maps/map_record.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// The key hashes from `first` to `last`, inclusive. The default is the full range.
struct hash_range {
    static constexpr std::size_t fanout = 16;

    std::uint64_t first = 0;
    std::uint64_t last = ~std::uint64_t{0};

    [[nodiscard]] bool contains(std::uint64_t hash) const noexcept { return first <= hash && hash <= last; }
    /// In a narrower range, rounding could leave the last subranges empty.
    [[nodiscard]] bool can_split() const noexcept { return last - first >= fanout * fanout - 1; }
    /// One of `fanout` nearly equal parts. Requires `can_split`.
    [[nodiscard]] hash_range subrange(std::size_t index) const noexcept {
        std::uint64_t const width = (last - first) / fanout + 1;
        return {first + index * width, index == fanout - 1 ? last : first + (index + 1) * width - 1};
    }
};

/// The sum of the record ids in each subrange of a `hash_range`.
using subrange_sums = std::array<std::uint64_t, hash_range::fanout>;

/// What a replicated map's replica descends from. Merging another replica yields the higher of the two.
enum class lineage : std::uint8_t {
    blank,   ///< nothing: it has never finished an initial sync
    damaged, ///< a file from which records are missing
    whole,   ///< a replica that was ready
};

/// The progress of a replica's initial sync. Partitioned maps set no flag.
struct sync_status {
    bool is_ready = false;
    bool is_catching_up = false; ///< it is syncing from a replica with far more records
    bool is_draining = false;    ///< an operator is about to remove it
    lineage origin = lineage::whole;
};

/// Starts anti-entropy, or requests the next page of the server's version vector.
struct open_sync_request {
    static constexpr request_kind kind = request_kind::open_sync;
    static constexpr std::size_t max_buckets = 1'024;

    std::uint64_t partition = 0;
    std::uint64_t wall_clock = 0;
    std::uint64_t record_sum = 0;   ///< 0 if the client does not want `root_sums`
    std::uint64_t first_writer = 0; ///< where the page starts
    /// Digests of the client's version vector, at least one. An entry belongs to bucket `writer % size()`.
    std::vector<std::uint64_t> bucket_sums{};

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<open_sync_request> parse(byte_view bytes);
};

struct open_sync_response {
    sync_status status{};
    std::uint64_t wall_clock = 0;
    std::uint64_t writer = 0; ///< identifies the server's replica; 0 if it has none
    std::uint64_t floor = 0;
    std::uint64_t record_sum = 0;
    std::uint64_t record_count = 0;
    std::uint64_t next_writer = 0; ///< where the next page starts; 0 on the last page
    std::vector<bool> bucket_differs{};
    version_entries versions{};               ///< this page's entries in the buckets that differ
    std::optional<subrange_sums> root_sums{}; ///< saves a round trip when the record sums differ

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<open_sync_response> parse(byte_view bytes,
                                                                              std::size_t bucket_count);
};

/// Requests either the sums of a range's subranges, or the records in it that the client lacks.
struct range_query {
    static constexpr std::size_t max_ids = 511;

    hash_range range{};
    bool wants_sums = false;
    std::vector<std::uint64_t> ids{}; ///< the client's records in the range; empty if it wants sums

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<range_query> read(byte_reader& in);
};

/// The queries run to the end of the message, so a sender can append them until it reaches its size limit.
struct sync_ranges_request {
    static constexpr request_kind kind = request_kind::sync_ranges;
    /// Further queries are ignored, as if the response were full.
    static constexpr std::size_t max_queries = 256;

    std::uint64_t partition = 0;
    std::uint64_t writer = 0; ///< from `open_sync_response`
    std::vector<range_query> queries{};

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<sync_ranges_request> parse(byte_view bytes);
};

/// The result of a `range_query`: `sums` if it wanted them, otherwise the other fields.
struct range_result {
    subrange_sums sums{};
    std::vector<map_record> records{};        ///< those that the query did not list, in hash order
    std::optional<std::uint64_t> resume_at{}; ///< the first hash that did not fit
    std::vector<bool> server_has{};           ///< per listed id; meaningless from `resume_at` onwards

    [[nodiscard]] PEERKIT_DECL static std::optional<range_result> read(byte_reader& in, range_query const& query);
};

/// Written by `sync_ranges_builder`.
struct sync_ranges_response {
    std::uint64_t floor = 0;
    std::vector<range_result> results{}; ///< for as many queries as fitted, in order; at least one

    [[nodiscard]] PEERKIT_DECL static std::optional<sync_ranges_response> parse(byte_view bytes,
                                                                                std::span<range_query const> queries);
};

/// Appends a `sync_ranges_response` to a payload, keeping it within `limits::payload`.
class sync_ranges_builder {
public:
    sync_ranges_builder(byte_sink& payload, std::uint64_t floor) : out_{payload} { out_.varint(floor); }

    /// Whether another result can be started.
    [[nodiscard]] PEERKIT_DECL bool has_room() const noexcept;
    PEERKIT_DECL void add_sums(subrange_sums const& sums);
    /// Adds a record to the result of `query`. Returns false if it does not fit.
    [[nodiscard]] PEERKIT_DECL bool add_record(range_query const& query, map_record const& version);
    PEERKIT_DECL void end_records(std::optional<std::uint64_t> resume_at, std::vector<bool> const& server_has);

private:
    byte_sink& out_;
};

/// Asks a replica to respond once it has stored all of `writer`'s writes up to `sequence`.
struct ack_writes_request {
    static constexpr request_kind kind = request_kind::ack_writes;

    std::uint64_t writer = 0;
    std::uint64_t sequence = 0;

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<ack_writes_request> parse(byte_view bytes) noexcept;
};

struct ack_writes_response {
    std::uint64_t sequence = 0; ///< as requested, or 0 if the replica stopped waiting

    PEERKIT_DECL void write(byte_sink& out) const;
    [[nodiscard]] PEERKIT_DECL static std::optional<ack_writes_response> parse(byte_view bytes) noexcept;
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica_messages.ipp>
#endif

#endif
