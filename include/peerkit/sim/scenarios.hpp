// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Faults that begin now and end by themselves: crashes, restarts, cuts, loss, nodes that get new addresses.
#ifndef PEERKIT_SIM_SCENARIOS_HPP
#define PEERKIT_SIM_SCENARIOS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/network.hpp>
#include <peerkit/sim/trace.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

// All functions draw their random numbers from `world.rng()`. Several faults may overlap: each undoes only what it did.

namespace detail {
/// Calls `turn(k)` now and then every `gap` until `lasts` is over, and `end()` then.
template <typename World, typename Turn, typename End = void (*)()>
void alternate(World& world, duration gap, duration lasts, Turn turn, End end = [] {}, std::uint32_t k = 0) {
    if (lasts <= duration::zero()) return end();
    turn(k);
    duration const wait = std::clamp(gap, duration{1}, lasts);
    world.after(wait,
                [&world, gap, lasts, wait, turn, end, k] { alternate(world, gap, lasts - wait, turn, end, k + 1); });
}
/// Restarts a node that is down.
template <typename World>
void revive(World& world, node_index node, memory what) {
    if (!world.up(node)) world.restart(node, what);
}
template <typename World>
void revive_once_gone(World& world, node_index node, duration wait) {
    world.after(wait, [&world, node] {
        if (world.up(node) && world.leaving(node)) return revive_once_gone(world, node, std::chrono::milliseconds{100});
        revive(world, node, memory::kept);
    });
}
/// Draws `count` different nodes.
template <typename World>
[[nodiscard]] std::vector<node_index> some(World& world, std::size_t count) {
    std::vector<node_index> all(world.size());
    for (node_index i = 0; i < all.size(); ++i) all[i] = i;
    shuffle(std::span{all}, world.rng());
    all.resize(std::min(count, all.size()));
    return all;
}
} // namespace detail

// --- runs of nodes ---
///
/// Crashes a node, and restarts it after `lasts`. Like all functions of this header, it begins now; use `world::at` to
/// begin later.
///
/// @par Example
/// @code
/// sim::crash_for(world, 3, 10s);                               // node 3 is down for ten seconds
/// world.at(30s, [&] { sim::flap(world, 4, 2s, 1min); });       // node 4 is cut off and back every two seconds
/// world.at(90s, [&] { sim::rolling_restart(world, 5s, 2s); }); // one node after the other
/// world.at(2min, [&] { sim::lose_in_bursts(world, 5, 4s, 1s, 1min); });
/// @endcode
template <typename World>
void crash_for(World& world, node_index node, duration lasts, memory what = memory::kept) {
    if (!world.crash(node)) return;
    world.after(lasts, [&world, node, what] { detail::revive(world, node, what); });
}
/// Switches off the machine of a node, and starts both again after `lasts`.
template <typename World>
void power_off_for(World& world, node_index node, duration lasts, memory what = memory::kept) {
    if (!world.power_off(node)) return;
    world.after(lasts, [&world, node, what] { detail::revive(world, node, what); });
}
/// Makes a node leave, and restarts it after `lasts`, or as soon as it has left if that takes longer.
template <typename World>
void leave_for(World& world, node_index node, duration lasts) {
    if (world.leave(node)) detail::revive_once_gone(world, node, lasts);
}
/// Crashes `count` random nodes at once, and restarts them together after `lasts`.
template <typename World>
void mass_failure(World& world, std::size_t count, duration lasts) {
    for (node_index const node : detail::some(world, count)) crash_for(world, node, lasts);
}
/// Starts `count` new nodes at once. They stay.
template <typename World>
void join_storm(World& world, std::size_t count) {
    world.spawn_many(count);
}
/// Crashes a random node every `gap`, and restarts it after `away`. Ends after `lasts`.
template <typename World>
void churn(World& world, duration gap, duration away, duration lasts) {
    detail::alternate(world, gap, lasts, [&world, away](std::uint32_t) {
        auto const node = static_cast<node_index>(uniform(world.rng(), std::uint64_t{world.size()}));
        crash_for(world, node, away);
    });
}
/// Restarts all nodes one after the other, as in an upgrade: every `gap` the next one crashes and is down for `away`.
template <typename World>
void rolling_restart(World& world, duration gap, duration away) {
    auto const count = static_cast<duration::rep>(world.size());
    detail::alternate(world, gap, gap * count, [&world, away](std::uint32_t k) { crash_for(world, k, away); });
}
/// Crashes all nodes now and restarts each at a random time within `lasts`. Each loses its memory with the probability
/// `lost`, in millionths.
template <typename World>
void cold_start(World& world, duration lasts, std::uint32_t lost = 0) {
    for (node_index node = 0; node < world.size(); ++node) {
        memory const what = happens(world.rng(), lost) ? memory::lost : memory::kept;
        crash_for(world, node, uniform(world.rng(), std::max(lasts, duration{1})), what);
    }
}
/// Suspends a node for `stall` again and again, with 5 ms between. Ends after `lasts`.
template <typename World>
void stutter(World& world, node_index node, duration stall, duration lasts) {
    duration const awake = std::chrono::milliseconds{5};
    detail::alternate(
        world, stall + awake, lasts, [&world, node, stall](std::uint32_t) { world.pause_for(node, stall); },
        [&world, node] { world.resume(node); });
}
/// Makes the clock of each node run too fast or too slow by a random rate of at most `most` millionths. This lasts
/// until the next call.
template <typename World>
void drift_clocks(World& world, std::uint32_t most) {
    for (node_index node = 0; node < world.size(); ++node) {
        auto const off = static_cast<std::int32_t>(uniform(world.rng(), std::uint64_t{most} * 2 + 1));
        world.set_drift(node, off - static_cast<std::int32_t>(most));
    }
}

// --- nodes that change keys or addresses ---
///
/// Ends a node for good and, after `away`, starts a new one with a new key at its address, as a container without a
/// volume does.
template <typename World>
void replace_after(World& world, node_index node, duration away) {
    (void)world.crash(node);
    world.after(away, [&world, node] { (void)world.replace(node); });
}
/// Ends all running nodes for good, and starts a new node at the address of each at a random time within `lasts`.
template <typename World>
void replace_all(World& world, duration lasts) {
    for (node_index node = 0, count = static_cast<node_index>(world.size()); node < count; ++node) {
        if (world.up(node)) replace_after(world, node, uniform(world.rng(), std::max(lasts, duration{1})));
    }
}
/// Replaces all nodes one after the other, as in an upgrade in which no node keeps its key: every `gap` the next one
/// ends for good, and a new one starts at its address after `away`.
template <typename World>
void rolling_replacement(World& world, duration gap, duration away) {
    duration when{};
    for (node_index node = 0, count = static_cast<node_index>(world.size()); node < count; ++node) {
        if (world.successor(node) != node) continue;
        world.after(when, [&world, node, away] { replace_after(world, node, away); });
        when += gap;
    }
}
/// Ends a node, starts a new one at its address, and restarts the first one after `away` with its key at another
/// address. This is what happens when a pod moves to another machine.
template <typename World>
void relocate(World& world, node_index node, duration away) {
    (void)world.crash(node);
    (void)world.spawn_at(node);
    world.after(away, [&world, node] { detail::revive(world, node, memory::kept); });
}
/// Crashes two nodes, and restarts them after `away` with their keys, each at the address of the other.
template <typename World>
void exchange_addresses(World& world, node_index one, node_index two, duration away) {
    for (node_index const node : {one, two}) crash_for(world, node, away);
    (void)world.swap_addresses(one, two);
}

// --- network ---

/// Cuts one direction for `lasts`: nothing gets from `from` to `to`.
template <typename World>
void cut_for(World& world, node_index from, node_index to, duration lasts) {
    world.net().cut(from, to);
    world.after(lasts, [&world, from, to] { world.net().mend(from, to); });
}
/// Cuts a node off from all others for `lasts`.
template <typename World>
void isolate_for(World& world, node_index node, duration lasts) {
    world.net().set_group(node, node + 2); // no two alike, and none of `split_for`
    world.after(lasts, [&world, node] { world.net().set_group(node, 0); });
}
/// Cuts the network into two parts for `lasts`: the first `count` nodes, and all others.
template <typename World>
void split_for(World& world, node_index count, duration lasts) {
    auto const all = [&world, count](std::uint32_t group) {
        for (node_index node = 0; node < std::min<std::size_t>(count, world.size()); ++node)
            world.net().set_group(node, group);
    };
    all(1);
    world.after(lasts, [all] { all(0); });
}
/// Cuts a node off for `gap`, lets it back for `gap`, and so on. Ends after `lasts`.
template <typename World>
void flap(World& world, node_index node, duration gap, duration lasts) {
    detail::alternate(
        world, gap, lasts, [&world, node](std::uint32_t k) { world.net().set_group(node, k % 2 == 0 ? node + 2 : 0); },
        [&world, node] { world.net().set_group(node, 0); });
}
/// Drops everything that a node sends and receives for a random time of at most `bad`, then nothing for at most `good`,
/// and so on. Ends after `lasts`.
template <typename World>
void lose_in_bursts(World& world, node_index node, duration good, duration bad, duration lasts) {
    if (lasts <= duration::zero()) return;
    auto const all = [&world, node](std::uint32_t loss) {
        world.net().set_ingress_loss(node, loss);
        world.net().set_egress_loss(node, loss);
    };
    all(percent(100));
    duration const dark = std::min(lasts, duration{1} + uniform(world.rng(), std::max(bad, duration{1})));
    world.after(dark, [all] { all(0); });
    duration const round = dark + duration{1} + uniform(world.rng(), std::max(good, duration{1}));
    if (round >= lasts) return;
    world.after(round,
                [&world, node, good, bad, left = lasts - round] { lose_in_bursts(world, node, good, bad, left); });
}
/// Drops a part of what a node receives for `lasts`, in millionths. What it sends arrives.
template <typename World>
void deafen_for(World& world, node_index node, std::uint32_t loss, duration lasts) {
    world.net().set_ingress_loss(node, loss);
    world.after(lasts, [&world, node] { world.net().set_ingress_loss(node, 0); });
}
/// Drops a part of what a node sends for `lasts`, in millionths. What is sent to it arrives.
template <typename World>
void silence_for(World& world, node_index node, std::uint32_t loss, duration lasts) {
    world.net().set_egress_loss(node, loss);
    world.after(lasts, [&world, node] { world.net().set_egress_loss(node, 0); });
}
/// Blocks the datagrams from and to a node for `lasts`. Streams still work.
template <typename World>
void block_for(World& world, node_index node, duration lasts) {
    world.net().block_datagrams(node);
    world.after(lasts, [&world, node] { world.net().block_datagrams(node, false); });
}
/// Sets one of the probabilities of `link_conditions` for all links without conditions of their own. After `lasts` it
/// is 0 again.
///
/// @par Example
/// @code
/// sim::weather_for(world, &sim::link_conditions::loss, sim::percent(20), 1min);
/// @endcode
template <typename World>
void weather_for(World& world, std::uint32_t link_conditions::* chance, std::uint32_t value, duration lasts) {
    auto const set = [&world, chance](std::uint32_t to) {
        link_conditions c = world.net().default_conditions();
        c.*chance = to;
        world.net().set_default(c);
    };
    set(value);
    world.after(lasts, [set, chance] { set(link_conditions{}.*chance); });
}
/// Sets `link_conditions::latency_max` for all links without conditions of their own. After `lasts` it has its default
/// again.
template <typename World>
void slow_down_for(World& world, duration latency_max, duration lasts) {
    auto const set = [&world](duration to) {
        link_conditions c = world.net().default_conditions();
        c.latency_max = to;
        world.net().set_default(c);
    };
    set(latency_max);
    world.after(lasts, [set] { set(link_conditions{}.latency_max); });
}
/// Distributes the present nodes over `sites` data centres, for good: node `i` belongs to site `i % sites`. The latency
/// is `within` inside a site. Each pair of sites gets a random latency between a quarter of `farthest` and `farthest`.
/// A single datagram may take up to a fifth longer. Loss and other probabilities are those of the default conditions
/// now.
template <typename World>
void spread_over_sites(World& world, node_index sites, duration within, duration farthest) {
    std::vector<duration> ways(std::size_t{sites} * sites, within);
    for (node_index a = 0; a < sites; ++a) {
        for (node_index b = a + 1; b < sites; ++b) {
            duration const way = farthest / 4 + uniform(world.rng(), farthest - farthest / 4 + duration{1});
            ways[a * sites + b] = ways[b * sites + a] = way;
        }
    }
    link_conditions c = world.net().default_conditions();
    for (node_index from = 0; from < world.size(); ++from) {
        for (node_index to = 0; to < world.size(); ++to) {
            c.latency_min = ways[from % sites * sites + to % sites];
            c.latency_max = c.latency_min + c.latency_min / 5;
            world.net().set_link(from, to, c);
        }
    }
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
