// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fault plans for the sweeps that run applications and check their history.
#ifndef PEERKIT_TESTS_SIM_CHECKED_RUN_HPP
#define PEERKIT_TESTS_SIM_CHECKED_RUN_HPP

#include <support/sim/plan.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace sweep {

/// Draws a fault plan. By default it has few nodes and a short time, so that faults and calls often meet.
[[nodiscard]] inline peerkit::sim::plan plan_for_traffic(std::uint64_t seed, std::uint32_t most_nodes = 8,
                                                         bool routers = false) {
    auto const faults = std::chrono::seconds{15} * std::max(most_nodes, 8U);
    auto plan = peerkit::sim::plan::draw(
        seed, {.nodes_least = 2, .nodes_most = most_nodes, .faults_most = faults, .hosts = false, .routers = routers});
    plan.strangers = 0;
    return plan;
}

} // namespace sweep

#endif
