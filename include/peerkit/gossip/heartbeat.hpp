// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A failure detector without probes: members send heartbeats, and a member that sends none is suspected.
#ifndef PEERKIT_GOSSIP_HEARTBEAT_HPP
#define PEERKIT_GOSSIP_HEARTBEAT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/suspicion.hpp>
#include <peerkit/gossip/tunables.hpp>

#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A simple failure detector with heartbeats. Each period, a node sends a heartbeat to the three members before it on a
/// ring. A member from which one of these three receives no heartbeat for five periods is suspected, and declared dead
/// if it does not refute within `suspicion_factor * max(1, log10(members))` periods.
///
/// It notices only that a member does not send. A member that sends but does not receive counts as alive for about half
/// a minute. The default detector, `corroborated`, does not have this weakness.
///
/// @par Example
/// @code
/// using policies = net::node::policies::with_detector<gossip::heartbeat>;
/// @endcode
struct heartbeat : no_self_health {
    using built_in = heartbeat; ///< lets the policy checks recognise a derived class
    static constexpr detector_traits traits{watching::heartbeats, accusing::openly, burying::on_hearsay};
    /// Periods without a heartbeat that lead to an accusation.
    static constexpr unsigned silence = 5;

    /// See `FailureDetector`. The node uses the plan only to probe members for others.
    /// @{
    [[nodiscard]] constexpr duration period(tunables const& t) const noexcept { return t.probe_period; }
    [[nodiscard]] constexpr probe_plan plan(tunables const& t) const noexcept { return full_plan(t); }
    [[nodiscard]] constexpr membership::suspicion_time suspicion(tunables const& t,
                                                                 std::size_t members) const noexcept {
        return membership::suspicion_time::of(members, t.probe_period, t.suspicion_factor, 1, 0);
    }
    /// @}
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
