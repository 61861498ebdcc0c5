// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Faults that stress membership: short-lived nodes, outages, mass failure, CPU starvation and snapshot reverts.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_STRESS_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_STRESS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/network.hpp>
#include <peerkit/sim/scenarios.hpp>
#include <peerkit/sim/trace.hpp>
#include <support/sim/cpu.hpp>
#include <support/sim/snapshots.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

namespace detail {

/// The time between two outages of `heavy_tailed_outages`.
inline constexpr duration outage_gap = std::chrono::seconds{10};

/// Returns the nodes that are up and not leaving, in order.
template <typename World>
[[nodiscard]] std::vector<node_index> live_nodes(World const& world) {
    std::vector<node_index> live;
    for (node_index i = 0; i < world.size(); ++i) {
        if (world.up(i) && !world.leaving(i)) live.push_back(i);
    }
    return live;
}

} // namespace detail

/// Starts `count` nodes with new identities, evenly spread over `lasts`. Each ends for good after three seconds: three
/// out of four leave, and the others crash. Like those of `sim/scenarios.hpp`, the faults in this header begin now and
/// end by themselves.
///
/// @par Example
/// @code
/// sim::short_lives(world, 2000, 5min);
/// world.at(6min, [&] { sim::starve_host(world, 100, 1min); });
/// @endcode
template <typename World>
void short_lives(World& world, std::uint32_t count, duration lasts) {
    constexpr duration stay = std::chrono::seconds{3};
    constexpr duration time_to_leave = std::chrono::seconds{2};
    duration const within = std::max(lasts - stay - time_to_leave, duration::zero());
    for (std::uint32_t k = 0; k < count; ++k) {
        world.after(within / count * k, [&world, stay, time_to_leave, crashes = k % 4 == 3] {
            node_index const node = world.spawn();
            if (!crashes) world.after(stay, [&world, node] { world.leave(node); });
            world.after(crashes ? stay : stay + time_to_leave, [&world, node] { world.retire(node); });
        });
    }
}

/// Makes a node deaf for `gap`, lets it hear for `gap`, and so on. What it sends arrives. Ends after `lasts`.
template <typename World>
void flap_deaf(World& world, node_index node, duration gap, duration lasts) {
    detail::alternate(
        world, gap, lasts,
        [&world, node](std::uint32_t turn) { world.net().set_ingress_loss(node, turn % 2 == 0 ? percent(100) : 0); },
        [&world, node] { world.net().set_ingress_loss(node, 0); });
}

/// Cuts a node off again and again, with ten seconds in between. The outages follow a Pareto distribution with shape 1
/// and the given median: one in ten is over five times as long. Ends after `lasts`.
template <typename World>
void heavy_tailed_outages(World& world, node_index node, duration median, duration lasts) {
    if (lasts <= duration::zero()) return;
    constexpr std::uint64_t quantiles = 1000;
    auto const quantile = static_cast<duration::rep>(1 + uniform(world.rng(), quantiles));
    duration const outage = std::min(lasts, median * duration::rep{quantiles / 2} / quantile);
    isolate_for(world, node, outage);
    duration const round = outage + detail::outage_gap;
    if (round >= lasts) return;
    world.after(round,
                [&world, node, median, left = lasts - round] { heavy_tailed_outages(world, node, median, left); });
}

/// How the nodes of `fail_most` end.
enum class failure_mode : std::uint8_t {
    killed,      ///< as with `world::crash`
    powered_off, ///< as with `world::power_off`
};

/// Ends 95% of the running nodes at once, and restarts them after `lasts`. At least two survive.
template <typename World>
void fail_most(World& world, failure_mode mode, duration lasts) {
    std::vector<node_index> victims = detail::live_nodes(world);
    shuffle(std::span{victims}, world.rng());
    std::size_t const survivors = std::max<std::size_t>(victims.size() / 20, 2);
    victims.resize(victims.size() - std::min(survivors, victims.size()));
    for (node_index const node : victims) {
        if (mode == failure_mode::killed) {
            crash_for(world, node, lasts);
        } else {
            power_off_for(world, node, lasts);
        }
    }
}

/// Limits a node to `millicores` for `lasts`. Afterwards it has no limit.
template <typename World>
void starve(World& world, node_index node, std::uint32_t millicores, duration lasts) {
    cpu_of(world).set_limit(node, millicores);
    world.after(lasts, [&world, node] { cpu_of(world).set_limit(node, 0); });
}

/// Limits the host to `microcores` for each running node, for `lasts`. An idle node needs about 200. Afterwards the
/// host has no limit.
template <typename World>
void starve_host(World& world, std::uint32_t microcores, duration lasts) {
    cpu_of(world).set_host_limit(
        static_cast<std::uint32_t>(std::max<std::uint64_t>(std::uint64_t{microcores} * world.running() / 1000, 1)));
    world.after(lasts, [&world] { cpu_of(world).set_host_limit(0); });
}

/// Takes a snapshot of a node now, and reverts to it after `lasts`. Does nothing if `snapshots::take` fails.
template <typename World>
void revert_after(World& world, node_index node, revert_clock clock, duration lasts) {
    if (snapshots_of(world).take(node))
        world.after(lasts, [&world, node, clock] { snapshots_of(world).revert(node, clock); });
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
