// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/map_record.hpp.
#ifndef PEERKIT_DATA_MAPS_MAP_RECORD_IPP
#define PEERKIT_DATA_MAPS_MAP_RECORD_IPP

#include <peerkit/data/maps/map_record.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

namespace map_record_flags {
inline constexpr unsigned tombstone = 1, ephemeral = 2, counter = 4, has_deadline = 8, all = 15;
} // namespace map_record_flags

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
    namespace flag = map_record_flags;
    bool const expires = deadline != 0 && !is_tombstone;
    out.u8(static_cast<std::uint8_t>((is_tombstone ? flag::tombstone : 0) | (is_ephemeral ? flag::ephemeral : 0) |
                                     (key.is_counter ? flag::counter : 0) | (expires ? flag::has_deadline : 0)));
    out.u64(timestamp);
    out.u64(writer);
    out.varint(sequence);
    if (expires) out.u64(deadline);
    out.text(key.text);
    out.text(value);
}

PEERKIT_DECL std::optional<map_record> map_record::read(byte_reader& in) noexcept {
    namespace flag = map_record_flags;
    map_record parsed;
    unsigned const flags = in.u8();
    parsed.is_tombstone = (flags & flag::tombstone) != 0;
    parsed.is_ephemeral = (flags & flag::ephemeral) != 0;
    parsed.timestamp = in.u64();
    parsed.writer = in.u64();
    parsed.sequence = read_varint(in);
    if ((flags & flag::has_deadline) != 0) parsed.deadline = in.u64();
    parsed.key = {read_text(in), (flags & flag::counter) != 0};
    parsed.value = read_text(in);

    // Replicas increment these fields, so leave room below the point where they would wrap.
    constexpr std::uint64_t limit = std::uint64_t{1} << 62U;
    bool const in_range =
        parsed.sequence != 0 && std::max({parsed.sequence, parsed.timestamp, parsed.deadline}) < limit;
    if (!in || flags > flag::all || !parsed.is_valid() || !in_range) return std::nullopt;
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
