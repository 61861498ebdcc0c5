// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Map records, and the units in which replicas account for their memory and time.
#ifndef PEERKIT_DATA_MAPS_REPLICA_RECORD_HPP
#define PEERKIT_DATA_MAPS_REPLICA_RECORD_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/map_record.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

using record = wire::detail::map_record;
using record_key = wire::detail::map_key;
static_assert(record_key::max_size == most_key && record::max_value_size == most_value);

/// What a record counts towards `map_options::max_bytes`, including its share of the indexes.
[[nodiscard]] inline std::size_t memory_cost(record const& version) noexcept {
    return version.key.text.size() + version.value.size() + 96;
}

/// Converts to the unit of timestamps and deadlines, rounding up.
[[nodiscard]] constexpr std::uint64_t to_microseconds(duration time) noexcept {
    return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::microseconds>(time).count());
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
