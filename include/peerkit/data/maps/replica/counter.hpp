// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The keys and values of CRDT counters.
#ifndef PEERKIT_DATA_MAPS_REPLICA_COUNTER_HPP
#define PEERKIT_DATA_MAPS_REPLICA_COUNTER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// The prefix shared by all records of a counter. It includes the name's length, so "hits" does not match "hits2".
[[nodiscard]] inline std::string counter_prefix(std::string_view name) {
    std::array<std::byte, 2> size{};
    store_big(size.data(), static_cast<std::uint16_t>(name.size()));
    return std::string{as_text(size)}.append(name);
}

/// Encodes 8 big-endian bytes for use in a key or value.
[[nodiscard]] inline std::string encode_u64(std::uint64_t number) {
    std::array<std::byte, 8> encoded{};
    store_big(encoded.data(), number);
    return std::string{as_text(encoded)};
}
/// Decodes the first 8 bytes, or returns 0 if there are fewer.
[[nodiscard]] inline std::uint64_t decode_u64(std::string_view text) noexcept {
    return byte_reader{as_bytes(text)}.u64();
}

/// Each writer keeps its running total in a *slot* of its own, so concurrent additions never conflict. The counter's
/// value is the sum of those totals, modulo 2^64.
[[nodiscard]] inline std::string counter_key(std::string_view name, std::uint64_t slot) {
    return counter_prefix(name) + encode_u64(slot);
}

/// `key` must be the valid key of a total.
[[nodiscard]] inline std::uint64_t slot_of(record_key key) { return decode_u64(key.text.substr(key.text.size() - 8)); }

/// A slot starts with 40 bits of its node's id, so that a node can find and continue its totals after a restart. The
/// rest comes from `session`, so that one that cannot find them never overwrites them.
[[nodiscard]] inline std::uint64_t make_slot(node_id const& owner, std::uint64_t session) noexcept {
    constexpr std::uint64_t session_mask = 0xff'ffff;
    return (static_cast<std::uint64_t>(owner.short_id()) & ~session_mask) | (session & session_mask);
}

[[nodiscard]] inline bool is_slot_of(node_id const& owner, std::uint64_t slot) noexcept {
    return make_slot(owner, slot) == slot;
}

/// The counter name or key as the application knows it. `key` must be valid.
[[nodiscard]] inline std::string_view name_of(record_key key) {
    return key.is_counter ? key.text.substr(2, key.text.size() - record_key::counter_overhead) : key.text;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
