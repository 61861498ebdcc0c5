// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A member's round-trip time (RTT).
#ifndef PEERKIT_GOSSIP_MEMBERS_ROUND_TRIP_HPP
#define PEERKIT_GOSSIP_MEMBERS_ROUND_TRIP_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// The RTT from a ping to its ack, estimated by this node in the same way as TCP's.
///
/// @par Example
/// @code
/// membership::round_trip const trip{.smoothed = 20ms, .variation = 5ms};
/// duration const longest = trip.timeout(); // 40ms
/// @endcode
struct round_trip {
    duration smoothed{};  ///< exponentially weighted moving average (SRTT)
    duration variation{}; ///< mean deviation from `smoothed` (RTTVAR)

    /// Returns the retransmission timeout of RFC 6298, after which an ack is unlikely to arrive.
    [[nodiscard]] constexpr duration timeout() const noexcept { return smoothed + 4 * variation; }
    [[nodiscard]] friend constexpr bool operator==(round_trip const&, round_trip const&) noexcept = default;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
