// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/storage/log_change.hpp.
#ifndef PEERKIT_DATA_MAPS_STORAGE_LOG_CHANGE_IPP
#define PEERKIT_DATA_MAPS_STORAGE_LOG_CHANGE_IPP

#include <peerkit/data/maps/storage/log_change.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void log_change::write(byte_sink& out) const {
    out.u8(static_cast<std::uint8_t>(kind));
    out.varint(partition);
    switch (kind) {
    case change_kind::store: fields.write(out); break;
    case change_kind::drop:
        out.u8(fields.key.is_counter ? 1 : 0);
        out.text(fields.key.text);
        break;
    case change_kind::raise_version:
        out.u64(fields.writer);
        out.varint(fields.sequence);
        break;
    case change_kind::raise_floor: out.u64(fields.timestamp); break;
    case change_kind::set_roster: out.text(fields.value); break;
    case change_kind::mark_complete:
    case change_kind::unmark_complete:
    case change_kind::release_partition:
    case change_kind::begin_snapshot:
    case change_kind::end_snapshot: break;
    }
}

PEERKIT_DECL std::optional<log_change> log_change::read(byte_reader& in) noexcept {
    log_change change{static_cast<change_kind>(in.u8())};
    std::uint64_t const index = read_varint(in);
    if (!std::in_range<std::uint16_t>(index)) return std::nullopt;
    change.partition = static_cast<std::uint16_t>(index);
    switch (change.kind) {
    case change_kind::store: {
        auto const version = record::read(in);
        if (!version) return std::nullopt;
        change.fields = *version;
        break;
    }
    case change_kind::drop:
        change.fields.key.is_counter = in.u8() != 0;
        change.fields.key.text = read_text(in);
        break;
    case change_kind::raise_version:
        change.fields.writer = in.u64();
        change.fields.sequence = read_varint(in);
        break;
    case change_kind::raise_floor: change.fields.timestamp = in.u64(); break;
    case change_kind::set_roster: change.fields.value = read_text(in); break;
    case change_kind::mark_complete:
    case change_kind::unmark_complete:
    case change_kind::release_partition:
    case change_kind::begin_snapshot:
    case change_kind::end_snapshot: break;
    default: return std::nullopt;
    }
    return in ? std::optional{change} : std::nullopt;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
