// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/key_messages.hpp.
#ifndef PEERKIT_DATA_MAPS_KEY_MESSAGES_IPP
#define PEERKIT_DATA_MAPS_KEY_MESSAGES_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/data/maps/key_messages.hpp>

#include <algorithm>
#include <bitset>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

PEERKIT_DECL std::optional<call_batch_request> call_batch_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    call_batch_request batch{0, bytes};
    for (; in && in.remaining() != 0; ++batch.count) static_cast<void>(read_block(in));
    if (!in || batch.count == 0 || batch.count > max_calls) return std::nullopt;
    return batch;
}

PEERKIT_DECL std::optional<call_batch_response> call_batch_response::parse(byte_view bytes,
                                                                           std::size_t call_count) noexcept {
    std::bitset<call_batch_request::max_calls> seen;
    for (byte_reader in{bytes}; in.remaining() != 0;) {
        std::size_t const index = in.u8();
        static_cast<void>(read_block(in));
        if (!in || index >= std::min(call_count, seen.size()) || seen[index]) return std::nullopt;
        seen[index] = true;
    }
    return call_batch_response{bytes};
}

PEERKIT_DECL bool call_batch_response::begin_result(byte_sink& out, std::size_t index, std::size_t size) {
    constexpr std::size_t overhead = 4; // the index and the length prefix
    if (out.size() + overhead + size > limits::payload) return false;
    out.u8(static_cast<std::uint8_t>(index));
    out.varint(size);
    return true;
}

PEERKIT_DECL void read_key_request::write(byte_sink& out) const {
    out.u8(is_counter ? 1 : 0);
    out.text(name);
}

PEERKIT_DECL std::optional<read_key_request> read_key_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    read_key_request request;
    request.is_counter = in.u8() != 0;
    request.name = read_text(in);
    if (!in || request.name.size() > map_key::max_size) return std::nullopt;
    return request;
}

PEERKIT_DECL void read_key_response::write(byte_sink& out) const {
    out.u8(value ? 1 : 0);
    if (value) out.raw(as_bytes(*value));
}

PEERKIT_DECL std::optional<read_key_response> read_key_response::parse(byte_view bytes) noexcept {
    if (bytes.empty()) return std::nullopt;
    if (bytes.front() == std::byte{0}) return read_key_response{};
    return read_key_response{as_text(bytes.subspan(1))};
}

PEERKIT_DECL void total_version::write(byte_sink& out) const {
    out.u64(timestamp);
    out.u64(writer);
    out.u64(sequence);
}

PEERKIT_DECL void write_key_request::write(byte_sink& out, std::string_view value_prefix) const {
    out.u64(expected_arrival);
    out.u8(pack_flags(is_erase, allow_fewer, key.is_counter, is_ephemeral, base.has_value()));
    out.varint(static_cast<std::uint64_t>(ttl.count()));
    out.text(key.text);
    out.varint(value_prefix.size() + value.size());
    out.raw(as_bytes(value_prefix));
    out.raw(as_bytes(value));
    if (base) base->write(out);
}

PEERKIT_DECL std::optional<write_key_request> write_key_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    write_key_request request{in.u64()};
    bool has_base = false;
    unpack_flags(in.u8(), request.is_erase, request.allow_fewer, request.key.is_counter, request.is_ephemeral,
                 has_base);
    request.ttl = duration{static_cast<std::int64_t>(read_varint(in))};
    request.key.text = read_text(in);
    request.value = read_text(in);
    if (has_base) request.base = total_version::read(in);

    map_record const proposal{.key = request.key, .value = request.value, .is_ephemeral = request.is_ephemeral};
    if (!in || !proposal.is_valid() || request.ttl < duration::zero()) return std::nullopt;
    return request;
}

PEERKIT_DECL void total_response::write(byte_sink& out) const {
    out.u8(is_base_erased ? 1 : 0);
    if (stored) stored->write(out);
}

PEERKIT_DECL total_response total_response::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    total_response response{.is_base_erased = in.u8() != 0};
    if (total_version const version = total_version::read(in); in) response.stored = version;
    return response;
}

PEERKIT_DECL void reload_totals_request::write(byte_sink& out) const {
    for (std::string const& name : names) out.text(name);
}

PEERKIT_DECL std::optional<reload_totals_request> reload_totals_request::parse(byte_view bytes) {
    byte_reader in{bytes};
    reload_totals_request request;
    while (in && in.remaining() != 0) request.names.emplace_back(read_text(in));
    if (!in) return std::nullopt;
    return request;
}

PEERKIT_DECL void list_totals_request::write(byte_sink& out) const {
    out.text(name);
    out.u64(first_slot);
    out.u16(limit);
}

PEERKIT_DECL std::optional<list_totals_request> list_totals_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    list_totals_request const request{read_text(in), in.u64(), in.u16()};
    if (!in || request.name.size() > map_key::max_size || request.limit > max_limit) return std::nullopt;
    return request;
}

PEERKIT_DECL void list_totals_response::write(byte_sink& out) const {
    for (total const& entry : totals) {
        out.u64(entry.slot);
        out.u64(entry.sum);
        out.u8(entry.expires ? 1 : 0);
        entry.version.write(out);
    }
}

PEERKIT_DECL std::optional<list_totals_response> list_totals_response::parse(byte_view bytes) {
    list_totals_response response;
    byte_reader in{bytes};
    while (in && in.remaining() != 0)
        response.totals.push_back({in.u64(), in.u64(), in.u8() != 0, total_version::read(in)});
    if (!in) return std::nullopt;
    return response;
}

PEERKIT_DECL void fetch_record_request::write(byte_sink& out) const {
    out.u8(key.is_counter ? 1 : 0);
    out.text(key.text);
}

PEERKIT_DECL std::optional<fetch_record_request> fetch_record_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    fetch_record_request request;
    request.key.is_counter = in.u8() != 0;
    request.key.text = read_text(in);
    if (!in || !request.key.is_valid()) return std::nullopt;
    return request;
}

PEERKIT_DECL void fetch_record_response::write(byte_sink& out) const {
    out.u8(record ? 1 : 0);
    if (record) record->write(out);
    byte_sink encoded;
    write_versions(encoded, versions);
    // Only a large record can crowd out the vector, and the receiver can still rank that record by its timestamp.
    if (out.size() + encoded.size() <= limits::payload)
        out.raw(encoded.bytes());
    else
        write_versions(out, {});
}

PEERKIT_DECL std::optional<fetch_record_response> fetch_record_response::parse(byte_view bytes) {
    byte_reader in{bytes};
    fetch_record_response response;
    if (in.u8() != 0) {
        response.record = map_record::read(in);
        if (!response.record) return std::nullopt;
    }
    response.versions = read_versions(in);
    if (!in) return std::nullopt;
    return response;
}

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
