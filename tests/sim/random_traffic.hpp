// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep with bursts of requests, messages and broadcasts, at up to ten times the limits.
#ifndef PEERKIT_TESTS_SIM_RANDOM_TRAFFIC_HPP
#define PEERKIT_TESTS_SIM_RANDOM_TRAFFIC_HPP

#include <support/sim/plan.hpp>

#include <cstdint>
#include <string>

#include "checked_run.hpp"

namespace sweep {

/// Runs a fault plan under this workload. Checks the clients' history, and everything that `live_through` checks.
[[nodiscard]] peerkit::sim::verdict run_with_traffic(peerkit::sim::plan const& plan);
/// Runs a random operations plan under this workload. Returns the violations, or an empty string.
[[nodiscard]] std::string run_operations_with_traffic(std::uint64_t seed);

} // namespace sweep

#endif
