// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/map_record.hpp.
#ifndef PEERKIT_DATA_MAPS_MAP_RECORD_IPP
#define PEERKIT_DATA_MAPS_MAP_RECORD_IPP

#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/data/maps/map_record.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

PEERKIT_DECL bool map_key::is_valid() const noexcept {
    std::size_t const overhead = is_counter ? counter_overhead : 0;
    return text.size() >= overhead && text.size() <= max_size + overhead;
}

PEERKIT_DECL bool map_record::is_valid() const noexcept {
    if (!key.is_valid()) return false;
    if (is_tombstone) return value.empty() && !is_ephemeral;
    if (key.is_counter) return value.size() == sizeof(std::uint64_t);
    return value.size() <= max_value_size + (is_ephemeral ? owner_token_size : 0);
}

PEERKIT_DECL void map_record::write(byte_sink& out) const {
    bool const expires = deadline != 0 && !is_tombstone;
    out.u8(pack_flags(is_tombstone, is_ephemeral, key.is_counter, expires));
    out.u64(timestamp);
    out.u64(writer);
    out.varint(sequence);
    if (expires) out.u64(deadline);
    out.text(key.text);
    out.text(value);
}

PEERKIT_DECL std::optional<map_record> map_record::read(byte_reader& in) noexcept {
    constexpr unsigned known_flags = 0b1111;
    map_record parsed;
    unsigned const flags = in.u8();
    bool expires = false;
    unpack_flags(flags, parsed.is_tombstone, parsed.is_ephemeral, parsed.key.is_counter, expires);
    parsed.timestamp = in.u64();
    parsed.writer = in.u64();
    parsed.sequence = read_varint(in);
    if (expires) parsed.deadline = in.u64();
    parsed.key.text = read_text(in);
    parsed.value = read_text(in);

    // Replicas increment these fields, so leave room below the point where they would wrap.
    constexpr std::uint64_t limit = std::uint64_t{1} << 62U;
    bool const in_range =
        parsed.sequence != 0 && std::max({parsed.sequence, parsed.timestamp, parsed.deadline}) < limit;
    if (!in || flags > known_flags || !parsed.is_valid() || !in_range) return std::nullopt;
    return parsed;
}

PEERKIT_DECL void write_versions(byte_sink& out, version_entries const& entries) {
    out.varint(entries.size());
    for (auto const& [writer, sequence] : entries) {
        out.u64(writer);
        out.varint(sequence);
    }
}

PEERKIT_DECL version_entries read_versions(byte_reader& in) {
    version_entries entries;
    for (std::uint64_t remaining = read_varint(in); remaining != 0 && in; --remaining) {
        std::uint64_t& sequence = entries[in.u64()];
        sequence = std::max(sequence, read_varint(in));
    }
    return entries;
}

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
