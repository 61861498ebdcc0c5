// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep with bursts of `shared_map` writes and flushes, at up to ten times the limits.
#ifndef PEERKIT_TESTS_SIM_RANDOM_SHARING_HPP
#define PEERKIT_TESTS_SIM_RANDOM_SHARING_HPP

#include <support/sim/plan.hpp>

#include "checked_run.hpp"

namespace sweep {

/// Runs a fault plan under this workload. Checks the clients' history, and everything that `live_through` checks.
[[nodiscard]] peerkit::sim::verdict run_with_sharing(peerkit::sim::plan const& plan);

} // namespace sweep

#endif
