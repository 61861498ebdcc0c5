// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the smallest test scenario that still fails.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_SHRINK_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_SHRINK_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/trace.hpp>
#include <support/sim/incident.hpp>
#include <support/sim/plan.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Makes a failing plan as small as possible: it removes incidents (delta debugging, Zeller and Hildebrandt 2002),
/// nodes, time and unauthenticated packets as long as the plan still fails.
///
/// `fails(plan) -> bool` runs a plan and returns true if it fails in the same way. It is called at most `tries` times.
/// The returned plan fails. If the calls were enough, it no longer fails without any one of its incidents.
///
/// @par Example
/// @code
/// auto run = [](sim::plan const& p) {
///     sim::default_nodes nodes;
///     sim::default_world world{p.options(sim::options_for(nodes, 0)), nodes};
///     return sim::live_through(world, p).broken;
/// };
/// auto const failing = sim::plan::draw(42);
/// auto const broken = run(failing);
/// auto const small = sim::shrink(failing, [&](sim::plan const& p) { return run(p) == broken; });
/// log(small.code());
/// @endcode
template <typename Fails>
[[nodiscard]] plan shrink(plan p, Fails&& fails, std::size_t tries = 400) {
    auto const accept = [&](plan tried) {
        if (tried == p || tries == 0) return false;
        --tries;
        if (!fails(std::as_const(tried))) return false;
        p = std::move(tried);
        return true;
    };
    auto const fewer_incidents = [&] {
        bool any = false;
        for (std::size_t chunk = (p.incidents.size() + 1) / 2; chunk != 0 && !p.incidents.empty();) {
            bool gone = false;
            for (std::size_t at = 0; at < p.incidents.size();) {
                plan tried = p;
                auto const from = tried.incidents.begin() + static_cast<std::ptrdiff_t>(at);
                auto const to = from + static_cast<std::ptrdiff_t>(std::min(chunk, p.incidents.size() - at));
                tried.incidents.erase(from, to);
                if (accept(std::move(tried)))
                    gone = any = true;
                else
                    at += chunk;
            }
            if (chunk == 1 && !gone) break;
            chunk = std::max<std::size_t>(chunk / 2, 1);
        }
        return any;
    };
    auto const simpler = [&](auto change) {
        plan tried = p;
        change(tried);
        return accept(std::move(tried));
    };
    auto const least_nodes = [&] {
        std::uint32_t least = 1;
        for (incident const& i : p.incidents) least = std::max({least, i.node + 1, i.other + 1});
        return least;
    };
    bool changed = true;
    while (changed && tries != 0) {
        changed = fewer_incidents();
        changed |= simpler([](plan& q) { q.hosts = false; });
        changed |= simpler([](plan& q) { q.strangers = 0; });
        changed |= simpler([](plan& q) { q.timer_lateness = {}; });
        changed |= simpler([](plan& q) { q.join_within = {}; });
        for (bool gone = true; gone;) {
            std::uint32_t const least = least_nodes();
            gone = simpler([&](plan& q) { q.nodes = std::max(least, q.nodes / 2); }) ||
                   simpler([&](plan& q) { q.nodes = std::max(least, q.nodes - 1); });
            changed |= gone;
        }
        // The end of the faults moves to where nothing is left to happen, then closer.
        changed |= simpler([](plan& q) {
            duration last{};
            for (incident const& i : q.incidents) last = std::max(last, i.when + i.lasts);
            q.faults = std::min(q.faults, last + std::chrono::milliseconds{1});
        });
        for (std::size_t i = 0; i < p.incidents.size(); ++i) {
            if (p.incidents[i].lasts > std::chrono::milliseconds{100})
                changed |= simpler([i](plan& q) { q.incidents[i].lasts = q.incidents[i].lasts / 2; });
            changed |= simpler([i](plan& q) { q.incidents[i].amount /= 2; });
            changed |= simpler([i](plan& q) {
                incident& it = q.incidents[i];
                it.node = std::min(it.node, node_index{1});
                it.other = 1 - it.node;
            });
        }
    }
    return p;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
