// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An RTT histogram.
#ifndef PEERKIT_GOSSIP_DETAIL_ROUND_TRIP_COUNTS_HPP
#define PEERKIT_GOSSIP_DETAIL_ROUND_TRIP_COUNTS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// An RTT histogram with Prometheus-style buckets from 0.1 ms to 1 s. The counts are not cumulative.
///
/// @par Example
/// @code
/// gossip::round_trip_counts const& trips = node.counters().round_trips;
/// log(trips.counts[3]); // round trips between 0.5 and 1 ms
/// @endcode
struct round_trip_counts {
    /// The inclusive upper bounds of all buckets except the last.
    static constexpr std::array<duration, 12> bounds{
        std::chrono::microseconds{100}, std::chrono::microseconds{250},  std::chrono::microseconds{500},
        std::chrono::milliseconds{1},   std::chrono::microseconds{2500}, std::chrono::milliseconds{5},
        std::chrono::milliseconds{10},  std::chrono::milliseconds{25},   std::chrono::milliseconds{50},
        std::chrono::milliseconds{100}, std::chrono::milliseconds{250},  std::chrono::seconds{1}};

    /// `counts[i]` is the number of RTTs above `bounds[i - 1]` and up to `bounds[i]`. The last counts those above 1 s.
    std::array<std::uint64_t, bounds.size() + 1> counts{};
    duration sum{}; ///< of all round trips

    /// Records one sample.
    constexpr void add(duration rtt) noexcept {
        std::size_t i = 0;
        while (i < bounds.size() && rtt > bounds[i]) ++i;
        ++counts[i];
        sum += rtt;
    }
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
