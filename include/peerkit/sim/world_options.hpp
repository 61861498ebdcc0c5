// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The options of a simulated cluster.
#ifndef PEERKIT_SIM_WORLD_OPTIONS_HPP
#define PEERKIT_SIM_WORLD_OPTIONS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/invariants.hpp>
#include <peerkit/sim/network.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The options of a `world`. Every member has a useful default.
///
/// @par Example
/// @code
/// sim::world_options options{.seed = 42};
/// options.link.loss = sim::percent(5);
/// options.timer_lateness = 20ms;
/// @endcode
struct world_options {
    std::uint64_t seed = 1;                                   ///< the same seed gives the same run
    link_conditions link{};                                   ///< of all links at the beginning
    invariant_options invariants{};                           ///< what is checked
    duration discovery_delay = std::chrono::milliseconds{50}; ///< how long the default discovery takes
    duration timer_lateness{};                                ///< every timer fires late by up to this
    std::size_t socket_buffer = 256;                          ///< datagrams that can wait for a paused node
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
