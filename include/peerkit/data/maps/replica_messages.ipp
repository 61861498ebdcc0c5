// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica_messages.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MESSAGES_IPP
#define PEERKIT_DATA_MAPS_REPLICA_MESSAGES_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/data/maps/replica_messages.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

namespace sync_fields {

[[nodiscard]] constexpr std::size_t bitmap_size(std::size_t bits) noexcept { return (bits + 7) / 8; }

inline void write_bitmap(byte_sink& out, std::vector<bool> const& bits) {
    unsigned byte = 0;
    for (std::size_t i = 0; i < bits.size(); ++i) {
        if (bits[i]) byte |= 1U << (i % 8);
        if (i % 8 == 7 || i + 1 == bits.size()) out.u8(static_cast<std::uint8_t>(std::exchange(byte, 0U)));
    }
}

[[nodiscard]] inline std::vector<bool> read_bitmap(byte_reader& in, std::size_t count) {
    std::vector<bool> bits(count);
    unsigned byte = 0;
    for (std::size_t i = 0; i < count; ++i) {
        if (i % 8 == 0) byte = in.u8();
        bits[i] = (byte >> (i % 8) & 1U) != 0;
    }
    return bits;
}

inline void write_words(byte_sink& out, std::span<std::uint64_t const> words) {
    for (std::uint64_t const word : words) out.u64(word);
}

inline void read_words(byte_reader& in, std::span<std::uint64_t> words) noexcept {
    for (std::uint64_t& word : words) word = in.u64();
}

[[nodiscard]] constexpr std::uint64_t byteswap(std::uint64_t value) noexcept {
    std::uint64_t swapped = 0;
    for (int i = 0; i < 8; ++i, value >>= 8U) swapped = swapped << 8U | (value & 0xffU);
    return swapped;
}

} // namespace sync_fields

PEERKIT_DECL void open_sync_request::write(byte_sink& out) const {
    out.varint(partition);
    out.u64(wall_clock);
    out.u64(record_sum);
    out.varint(first_writer);
    sync_fields::write_words(out, bucket_sums);
}

PEERKIT_DECL std::optional<open_sync_request> open_sync_request::parse(byte_view bytes) {
    byte_reader in{bytes};
    open_sync_request request{read_varint(in), in.u64(), in.u64(), read_varint(in)};
    std::size_t const bucket_count = in.remaining() / sizeof(std::uint64_t);
    if (!in || bucket_count == 0 || bucket_count > max_buckets) return std::nullopt;
    request.bucket_sums.resize(bucket_count);
    sync_fields::read_words(in, request.bucket_sums);
    return request;
}

PEERKIT_DECL void open_sync_response::write(byte_sink& out) const {
    out.u8(pack_flags(status.is_ready, status.is_catching_up, status.is_draining, status.origin == lineage::damaged,
                      status.origin == lineage::blank));
    out.u64(wall_clock);
    out.u64(writer);
    out.varint(floor);
    out.u64(record_sum);
    out.varint(record_count);
    out.varint(next_writer);
    sync_fields::write_bitmap(out, bucket_differs);
    write_versions(out, versions);
    if (root_sums) sync_fields::write_words(out, *root_sums);
}

PEERKIT_DECL std::optional<open_sync_response> open_sync_response::parse(byte_view bytes, std::size_t bucket_count) {
    byte_reader in{bytes};
    open_sync_response response;
    sync_status& peer = response.status;
    bool is_damaged = false, is_blank = false;
    unpack_flags(in.u8(), peer.is_ready, peer.is_catching_up, peer.is_draining, is_damaged, is_blank);
    if (is_damaged) peer.origin = lineage::damaged;
    if (is_blank) peer.origin = lineage::blank;
    response.wall_clock = in.u64();
    response.writer = in.u64();
    response.floor = read_varint(in);
    response.record_sum = in.u64();
    response.record_count = read_varint(in);
    response.next_writer = read_varint(in);
    response.bucket_differs = sync_fields::read_bitmap(in, bucket_count);
    response.versions = read_versions(in);
    if (in.remaining() != 0) sync_fields::read_words(in, response.root_sums.emplace());
    if (!in || in.remaining() != 0) return std::nullopt;
    return response;
}

PEERKIT_DECL void range_query::write(byte_sink& out) const {
    // Splitting yields ranges such as 0x3a00...00 to 0x3aff...ff. Swapping the bytes makes them short varints.
    out.varint(sync_fields::byteswap(range.first));
    out.varint(sync_fields::byteswap(~range.last));
    out.varint(wants_sums ? 0 : ids.size() + 1);
    sync_fields::write_words(out, ids);
}

PEERKIT_DECL std::optional<range_query> range_query::read(byte_reader& in) {
    range_query query;
    query.range.first = sync_fields::byteswap(read_varint(in));
    query.range.last = ~sync_fields::byteswap(read_varint(in));
    std::uint64_t const count_plus_one = read_varint(in);
    query.wants_sums = count_plus_one == 0;
    if (query.range.first > query.range.last || count_plus_one > max_ids + 1) return std::nullopt;
    if (query.wants_sums && !query.range.can_split()) return std::nullopt;
    if (!query.wants_sums) query.ids.resize(static_cast<std::size_t>(count_plus_one - 1));
    sync_fields::read_words(in, query.ids);
    if (!in) return std::nullopt;
    return query;
}

PEERKIT_DECL void sync_ranges_request::write(byte_sink& out) const {
    out.varint(partition);
    out.u64(writer);
    for (range_query const& query : queries) query.write(out);
}

PEERKIT_DECL std::optional<sync_ranges_request> sync_ranges_request::parse(byte_view bytes) {
    byte_reader in{bytes};
    sync_ranges_request request{read_varint(in), in.u64()};
    if (!in) return std::nullopt;
    while (in.remaining() != 0 && request.queries.size() < max_queries) {
        auto query = range_query::read(in);
        if (!query) return std::nullopt;
        request.queries.push_back(std::move(*query));
    }
    return request;
}

PEERKIT_DECL std::optional<range_result> range_result::read(byte_reader& in, range_query const& query) {
    range_result parsed;
    if (query.wants_sums) {
        sync_fields::read_words(in, parsed.sums);
    } else {
        while (byte_reader{in}.u8() != map_record::end_mark) {
            auto const version = map_record::read(in);
            if (!version) return std::nullopt;
            parsed.records.push_back(*version);
        }
        static_cast<void>(in.u8()); // the end mark
        if (bool const is_complete = in.u8() != 0; !is_complete) parsed.resume_at = in.u64();
        parsed.server_has = sync_fields::read_bitmap(in, query.ids.size());
    }
    if (!in || (parsed.resume_at && !query.range.contains(*parsed.resume_at))) return std::nullopt;
    return parsed;
}

PEERKIT_DECL std::optional<sync_ranges_response> sync_ranges_response::parse(byte_view bytes,
                                                                             std::span<range_query const> queries) {
    byte_reader in{bytes};
    sync_ranges_response response{read_varint(in)};
    response.results.reserve(queries.size());
    for (range_query const& query : queries) {
        if (in.remaining() == 0) break;
        auto parsed = range_result::read(in, query);
        if (!parsed) return std::nullopt;
        response.results.push_back(std::move(*parsed));
    }
    // Without progress on its first query, the client would repeat the request forever.
    if (response.results.empty() || response.results.front().resume_at == queries.front().range.first)
        return std::nullopt;
    return response;
}

PEERKIT_DECL bool sync_ranges_builder::has_room() const noexcept {
    constexpr std::size_t max_size_without_records = 256;
    return out_.size() + max_size_without_records <= limits::payload;
}

PEERKIT_DECL void sync_ranges_builder::add_sums(subrange_sums const& sums) { sync_fields::write_words(out_, sums); }

PEERKIT_DECL bool sync_ranges_builder::add_record(range_query const& query, map_record const& version) {
    std::size_t const trailer_size = 16 + sync_fields::bitmap_size(query.ids.size()); // enough for `end_records`
    std::size_t const record_size = map_record::max_overhead + version.key.text.size() + version.value.size();
    if (out_.size() + record_size + trailer_size > limits::payload) return false;
    version.write(out_);
    return true;
}

PEERKIT_DECL void sync_ranges_builder::end_records(std::optional<std::uint64_t> resume_at,
                                                   std::vector<bool> const& server_has) {
    out_.u8(map_record::end_mark);
    out_.u8(resume_at ? 0 : 1);
    if (resume_at) out_.u64(*resume_at);
    sync_fields::write_bitmap(out_, server_has);
}

PEERKIT_DECL void ack_writes_request::write(byte_sink& out) const {
    out.u64(writer);
    out.varint(sequence);
}

PEERKIT_DECL std::optional<ack_writes_request> ack_writes_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    ack_writes_request const request{in.u64(), read_varint(in)};
    return in ? std::optional{request} : std::nullopt;
}

PEERKIT_DECL void ack_writes_response::write(byte_sink& out) const { out.varint(sequence); }

PEERKIT_DECL std::optional<ack_writes_response> ack_writes_response::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    ack_writes_response const response{read_varint(in)};
    return in ? std::optional{response} : std::nullopt;
}

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
