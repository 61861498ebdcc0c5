// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a map through a plan and checks its history.
#ifndef PEERKIT_TESTS_SIM_MAPS_RUN_HPP
#define PEERKIT_TESTS_SIM_MAPS_RUN_HPP

#include <support/sim/plan.hpp>

#include <cstdint>
#include <functional>
#include <string_view>

#include "checker.hpp"
#include "client.hpp"
#include "history.hpp"

PEERKIT_BEGIN_NAMESPACE
namespace sim {
struct operations_plan;
enum class plan_mode : std::uint8_t;
} // namespace sim
PEERKIT_END_NAMESPACE

namespace maps {

/// Reported instead of the checker's anomalies if membership or an internal invariant fails.
inline constexpr std::string_view cluster_failure = "cluster-failure";

struct outcome {
    history recorded{};
    findings anomalies{};
    peerkit::sim::verdict verdict{}; ///< `what` describes the anomalies and the faults
};

/// Draws a plan in which the operations that move the most data are three times as likely as the others.
[[nodiscard]] peerkit::sim::operations_plan draw_operations(std::uint64_t seed, peerkit::sim::plan_mode mode,
                                                            std::uint32_t max_nodes);

/// Wraps the map of each process.
using decorator = std::function<client(client)>;

/// The plan's seed also chooses the map's options and size. After the plan, every node reads the whole map, once before
/// and once after a final crash.
/// @{
[[nodiscard]] outcome run(map_kind kind, peerkit::sim::plan const& plan);
[[nodiscard]] outcome run(map_kind kind, peerkit::sim::operations_plan const& plan, decorator const& decorate = {});
/// @}

} // namespace maps

#endif
