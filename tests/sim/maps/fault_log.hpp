// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Translates both kinds of plan into the faults that the map checker distinguishes.
#ifndef PEERKIT_TESTS_SIM_MAPS_FAULT_LOG_HPP
#define PEERKIT_TESTS_SIM_MAPS_FAULT_LOG_HPP

#include <peerkit/simnet/operation.hpp>
#include <support/sim/plan.hpp>

#include <vector>

#include "history.hpp"

namespace maps {

/// Stops, starts and clock errors are left out, because the testbed records them as they happen. So are duplicated,
/// reordered and delayed packets, which excuse nothing.
/// @{
void log_faults(peerkit::sim::plan const& plan, std::vector<fault>& log);
void log_faults(peerkit::sim::operation_record const& record, std::vector<fault>& log);
/// @}

} // namespace maps

#endif
