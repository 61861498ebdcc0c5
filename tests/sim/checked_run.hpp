// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a plan of the sweep with applications on its nodes, and holds their history against the promises.
#ifndef PEERKIT_TESTS_SIM_CHECKED_RUN_HPP
#define PEERKIT_TESTS_SIM_CHECKED_RUN_HPP

#include <peerkit/sim/plan.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include <support/promises.hpp>

#include "applications.hpp"

namespace sweep {

/// Draws a plan for `run_with`. By default it has few nodes and a short time, so that faults and calls often meet.
[[nodiscard]] inline peerkit::sim::plan plan_for_traffic(std::uint64_t seed, std::uint32_t most_nodes = 8,
                                                         bool routers = false) {
    auto const faults = std::chrono::seconds{15} * std::max(most_nodes, 8U);
    auto plan = peerkit::sim::plan::draw(
        seed, {.nodes_least = 2, .nodes_most = most_nodes, .faults_most = faults, .hosts = false, .routers = routers});
    plan.strangers = 0;
    return plan;
}

/// Checks all that `live_through` checks, and the history that `Applications::result` returns.
/// @param about what the verdict names if a promise is broken
template <typename Applications>
[[nodiscard]] peerkit::sim::verdict run_with(peerkit::sim::plan const& plan, peerkit::sim::property about,
                                             peerkit::sim::default_nodes const& nodes = {}) {
    namespace sim = peerkit::sim;
    auto options = sim::options_for(nodes, plan.seed);
    scenario::allow_any_traffic(options);
    sim::default_world world{plan.options(options), nodes};
    // `live_through` sets handlers of its own, which these replace.
    std::optional<Applications> applications;
    world.at({}, [&] { applications.emplace(world, plan); });
    sim::verdict found = sim::live_through(world, plan);
    if (!found.fine()) {
        found.what += "\nat that moment:\n" + tests::describe_broken_promises(applications->result());
        return found;
    }
    // Some promises hold only in the end: after two members have compared, or have taken over values.
    for (std::uint32_t minutes = 0; minutes < std::max(10U, 2 * plan.nodes); ++minutes) {
        world.run_for(std::chrono::minutes{1});
        found.what = tests::describe_broken_promises(applications->result());
        if (found.fine()) return found;
    }
    found.broken = about;
    return found;
}

} // namespace sweep

#endif
