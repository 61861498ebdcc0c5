// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One fault or action in a simulated cluster, as a value that can be drawn at random, carried out and written as code.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_INCIDENT_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_INCIDENT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/network.hpp>
#include <peerkit/sim/scenarios.hpp>
#include <peerkit/sim/trace.hpp>
#include <support/sim/cost_audit.hpp>
#include <support/sim/hosts.hpp>
#include <support/sim/snapshots.hpp>
#include <support/sim/stress.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What can happen in a simulated cluster. Most kinds have the name of the function that carries them out, in
/// `sim/scenarios.hpp`, `sim/stress.hpp`, `world` or `hosts`.
enum class incident_kind : std::uint8_t {
    crash,
    power_off,
    leave,
    mass_failure,
    join_storm,
    churn,
    rolling_restart,
    cold_start,
    pause,
    stutter,
    leap, ///< a steady clock that jumps ahead
    drift,
    cut,
    isolate,
    split,
    flap,
    bursts,
    deafen,
    silence,
    block,
    loss, ///< datagrams that get lost
    duplication,
    reordering,
    damage,   ///< datagrams with a flipped bit
    slowness, ///< a higher latency
    speak,    ///< the first kind that `hosts` carries out
    ask,
    change_entries,
    describe,
    move,
    clone,
    lie,
    replace, ///< the first kind in which keys or addresses change
    replace_all,
    rolling_replacement,
    relocate,
    exchange_addresses,
    trade_addresses,
    restart_routers, ///< only in plans with routers
    short_lives,     ///< the first kind that occurs only in plans with `plan_bounds::stress`
    go_deaf,         ///< a node receives nothing at all
    flap_deaf,
    heavy_tailed_outages,
    fail_most,
    starve,
    starve_host,
    revert,
};
/// The number of kinds.
inline constexpr std::size_t incident_kinds = static_cast<std::size_t>(incident_kind::revert) + 1;
/// The number of kinds that are faults and leave every node its key and address. They come first.
inline constexpr std::size_t fault_kinds = static_cast<std::size_t>(incident_kind::slowness) + 1;
/// The first kind in which keys or addresses change. The actions of `hosts` come before it.
inline constexpr std::size_t first_handover = static_cast<std::size_t>(incident_kind::replace);
/// The first of the kinds that stress membership. They come last.
inline constexpr std::size_t first_stress = static_cast<std::size_t>(incident_kind::short_lives);

namespace detail {

/// How incidents of one kind are drawn and written.
struct incident_row {
    std::string_view name;
    std::string_view code;    ///< `incident::code` replaces the words in capitals
    std::uint32_t least = 0;  ///< the smallest amount that is drawn
    std::uint32_t spread = 0; ///< how much greater it can be; 0: the row gives no amount
};
/// In the order of `incident_kind`.
inline constexpr incident_row incident_rows[]{
    {"crash", "sim::crash_for(world, NODE, LASTS, MEMORY)", 0, 2},
    {"power off", "sim::power_off_for(world, NODE, LASTS, MEMORY)", 0, 2},
    {"leave", "sim::leave_for(world, NODE, LASTS)"},
    {"mass failure", "sim::mass_failure(world, AMOUNT, LASTS)"},
    {"join storm", "sim::join_storm(world, AMOUNT)"},
    {"churn", "sim::churn(world, AMOUNTms, AMOUNTms / 2, LASTS)", 200, 10'000},
    {"rolling restart",
     "auto const gap = duration{LASTS} / (world.size() + 1); sim::rolling_restart(world, gap, gap / 2)", 200, 10'000},
    {"cold start", "sim::cold_start(world, LASTS, AMOUNT)", 0, percent(100)},
    {"pause", "world.pause_for(NODE, LASTS)"},
    {"stutter", "sim::stutter(world, NODE, AMOUNTms, LASTS)", 1'000, 10'000},
    {"leap", "world.leap_clock(NODE, LASTS)"},
    {"drift", "sim::drift_clocks(world, AMOUNT)", 0, 1'000}, // a part in a thousand: a bad quartz
    {"cut", "sim::cut_for(world, NODE, OTHER, LASTS)"},
    {"isolate", "sim::isolate_for(world, NODE, LASTS)"},
    {"split", "sim::split_for(world, NODE, LASTS)"},
    {"flap", "sim::flap(world, NODE, AMOUNTms, LASTS)", 200, 10'000},
    {"bursts", "sim::lose_in_bursts(world, NODE, 4 * AMOUNTms, AMOUNTms, LASTS)", 200, 10'000},
    {"deafen", "sim::deafen_for(world, NODE, AMOUNT, LASTS)", percent(20), percent(80)},
    {"silence", "sim::silence_for(world, NODE, AMOUNT, LASTS)", percent(20), percent(80)},
    {"block", "sim::block_for(world, NODE, LASTS)"},
    {"loss", "sim::weather_for(world, &sim::link_conditions::loss, AMOUNT, LASTS)", 0, percent(30)},
    {"duplication", "sim::weather_for(world, &sim::link_conditions::duplicate, AMOUNT, LASTS)", 0, percent(50)},
    {"reordering", "sim::weather_for(world, &sim::link_conditions::reorder, AMOUNT, LASTS)", 0, percent(50)},
    {"damage", "sim::weather_for(world, &sim::link_conditions::corrupt, AMOUNT, LASTS)", 0, percent(5)},
    {"slowness", "sim::slow_down_for(world, AMOUNTms, LASTS)", 2, 60},
    {"speak", "hosts.speak(NODE, AMOUNTms, LASTS)", 500, 5'000},
    {"ask", "hosts.ask(NODE, AMOUNTms, LASTS)", 500, 5'000},
    {"change entries", "hosts.change_entries(NODE, AMOUNTms, LASTS)", 500, 5'000},
    {"describe", "hosts.describe(NODE, AMOUNTms, LASTS)", 500, 5'000},
    {"move", "hosts.move(NODE, LASTS)"},
    {"clone", "hosts.clone(NODE, LASTS)"},
    {"lie", "hosts.lie(NODE, AMOUNT, LASTS)", 0, 4}, // which of `hosts::lies`
    {"replace", "sim::replace_after(world, NODE, LASTS)"},
    {"replace all", "sim::replace_all(world, LASTS)"},
    {"rolling replacement",
     "auto const gap = duration{LASTS} / (world.size() + 1); sim::rolling_replacement(world, gap, gap / 2)"},
    {"relocate", "sim::relocate(world, NODE, LASTS)"},
    {"exchange addresses", "sim::exchange_addresses(world, NODE, OTHER, LASTS)"},
    {"trade addresses", "hosts.trade_addresses(NODE, OTHER)"},
    {"restart routers", "world.restart_routers(NODE)"},
    {"short lives", "sim::short_lives(world, AMOUNT, LASTS)", 1, 20},
    {"go deaf", "sim::deafen_for(world, NODE, sim::percent(100), LASTS)"},
    {"flap deaf", "sim::flap_deaf(world, NODE, AMOUNTms, LASTS)", 1'000, 20'000},
    {"heavy-tailed outages", "sim::heavy_tailed_outages(world, NODE, AMOUNTms, LASTS)", 1'000, 5'000},
    {"fail most", "sim::fail_most(world, FAILURE, LASTS)", 0, 1},
    {"starve", "sim::starve(world, NODE, AMOUNT, LASTS)", 1, 4},
    {"starve host", "sim::starve_host(world, AMOUNT, LASTS)", 50, 450},
    {"revert", "sim::revert_after(world, NODE, CLOCK, LASTS)", 0, 1},
    {"unknown", "/* unknown */"},
};
static_assert(std::size(incident_rows) == incident_kinds + 1);

[[nodiscard]] constexpr incident_row const& row_of(incident_kind kind) noexcept {
    return incident_rows[std::min(static_cast<std::size_t>(kind), incident_kinds)];
}

} // namespace detail

/// Returns the name of a kind, such as "power off".
[[nodiscard]] constexpr std::string_view to_string(incident_kind kind) noexcept { return detail::row_of(kind).name; }

/// One fault or action: what happens, when, to which node, for how long, and how much. Each kind ignores the members
/// that it does not need.
///
/// @par Example
/// @code
/// sim::incident const cut{.what = sim::incident_kind::cut, .when = 30s, .lasts = 10s, .node = 3, .other = 4};
/// log(cut.code()); // "world.at(30000ms, [&] { sim::cut_for(world, 3, 4, 10000ms); });"
/// @endcode
struct incident {
    incident_kind what{};
    duration when{};          ///< time since the start of the simulation
    duration lasts{};         ///< it ends by itself after this
    node_index node = 0;      ///< the node; of a split: how many nodes are on one side
    node_index other = 0;     ///< the second node; of a cut: the one that receives nothing
    std::uint32_t amount = 0; ///< depends on the kind: millionths, nodes, milliseconds, or a `memory`

    [[nodiscard]] friend bool operator==(incident const&, incident const&) noexcept = default;

    /// Draws an incident of that kind for a cluster of `nodes` nodes. It begins after `begin` and is over before `end`.
    [[nodiscard]] static incident draw(incident_kind what, std::size_t nodes, duration begin, duration end,
                                       seeded_rng& dice) {
        auto const up_to = [&](std::uint64_t most) { return static_cast<std::uint32_t>(uniform(dice, most + 1)); };
        incident made;
        made.what = what;
        made.when = begin + uniform(dice, std::max(end - begin, duration{1}));
        // Most are short; some are longer than every timeout.
        duration const most = up_to(3) == 0 ? std::chrono::minutes{5} : std::chrono::seconds{30};
        made.lasts = std::min(duration{std::chrono::milliseconds{100}} + uniform(dice, most), end - made.when);
        made.node = up_to(nodes - 1);
        made.other = up_to(nodes - 1);
        if (auto const& row = detail::row_of(what); row.spread != 0) made.amount = row.least + up_to(row.spread);
        if (what == incident_kind::mass_failure) made.amount = 1 + up_to(nodes / 2);
        if (what == incident_kind::join_storm) made.amount = 1 + up_to(nodes / 4);
        return made;
    }

    /// Carries the incident out now. `hosts` are those of `world`. If a node was replaced, its successor takes its
    /// place.
    template <typename World>
    void carry_out(World& world, hosts<World>& hosts) const {
        node_index const struck = counts_nodes() ? node : world.successor(node);
        node_index const second = world.successor(other);
        duration const step = std::chrono::milliseconds{amount};
        duration const gap = lasts / static_cast<duration::rep>(world.size() + 1);
        switch (what) {
        case incident_kind::crash: return crash_for(world, struck, lasts, memory_of_amount());
        case incident_kind::power_off: return power_off_for(world, struck, lasts, memory_of_amount());
        case incident_kind::leave: return leave_for(world, struck, lasts);
        case incident_kind::mass_failure: return mass_failure(world, amount, lasts);
        case incident_kind::join_storm: return join_storm(world, amount);
        case incident_kind::churn: return churn(world, step, step / 2, lasts);
        case incident_kind::rolling_restart: return rolling_restart(world, gap, gap / 2);
        case incident_kind::cold_start: return cold_start(world, lasts, amount);
        case incident_kind::pause: world.pause_for(struck, lasts); return;
        case incident_kind::stutter: return stutter(world, struck, step, lasts);
        case incident_kind::leap: world.leap_clock(struck, lasts); return;
        case incident_kind::drift: return drift_clocks(world, amount);
        case incident_kind::cut:
            if (struck != second) cut_for(world, struck, second, lasts);
            return;
        case incident_kind::isolate: return isolate_for(world, struck, lasts);
        case incident_kind::split: return split_for(world, struck, lasts);
        case incident_kind::flap: return flap(world, struck, step, lasts);
        case incident_kind::bursts: return lose_in_bursts(world, struck, step * 4, step, lasts);
        case incident_kind::deafen: return deafen_for(world, struck, amount, lasts);
        case incident_kind::silence: return silence_for(world, struck, amount, lasts);
        case incident_kind::block: return block_for(world, struck, lasts);
        case incident_kind::loss: return weather_for(world, &link_conditions::loss, amount, lasts);
        case incident_kind::duplication: return weather_for(world, &link_conditions::duplicate, amount, lasts);
        case incident_kind::reordering: return weather_for(world, &link_conditions::reorder, amount, lasts);
        case incident_kind::damage: return weather_for(world, &link_conditions::corrupt, amount, lasts);
        case incident_kind::slowness: return slow_down_for(world, step, lasts);
        case incident_kind::speak: return hosts.speak(struck, step, lasts);
        case incident_kind::ask: return hosts.ask(struck, step, lasts);
        case incident_kind::change_entries: return hosts.change_entries(struck, step, lasts);
        case incident_kind::describe: return hosts.describe(struck, step, lasts);
        case incident_kind::move: return hosts.move(struck, lasts);
        case incident_kind::clone: return hosts.clone(struck, lasts);
        case incident_kind::lie: return hosts.lie(struck, amount, lasts);
        case incident_kind::replace: return replace_after(world, struck, lasts);
        case incident_kind::replace_all: return replace_all(world, lasts);
        case incident_kind::rolling_replacement: return rolling_replacement(world, gap, gap / 2);
        case incident_kind::relocate: return relocate(world, struck, lasts);
        case incident_kind::exchange_addresses: return exchange_addresses(world, struck, second, lasts);
        case incident_kind::trade_addresses: return hosts.trade_addresses(struck, second);
        case incident_kind::restart_routers: return world.restart_routers(struck);
        case incident_kind::short_lives: return short_lives(world, amount, lasts);
        case incident_kind::go_deaf: return deafen_for(world, struck, percent(100), lasts);
        case incident_kind::flap_deaf: return flap_deaf(world, struck, step, lasts);
        case incident_kind::heavy_tailed_outages: return heavy_tailed_outages(world, struck, step, lasts);
        case incident_kind::fail_most: return fail_most(world, failure_of_amount(), lasts);
        case incident_kind::starve: return starve(world, struck, amount, lasts);
        case incident_kind::starve_host: return starve_host(world, amount, lasts);
        case incident_kind::revert: return revert_after(world, struck, clock_of_amount(), lasts);
        }
    }

    /// Checks what the incident costs when it occurs alone, which runs the simulation; see `cost_audit`. Short lives
    /// are not repeated: the check is of what they left behind. Kinds without a bound do nothing.
    template <typename World>
    void check_cost(World& world, hosts<World>& hosts, cost_audit<World>& costs) const {
        if (node >= world.size()) return;
        node_index const struck = world.successor(node);
        auto const repeat = [&] { carry_out(world, hosts); };
        auto const contain = [&](duration cycle) {
            auto const outages = static_cast<std::uint64_t>(lasts / std::max(cycle, duration{1})) + 1;
            costs.check_containment(struck, outages, lasts, repeat);
        };
        switch (what) {
        case incident_kind::short_lives: costs.check_join(); return costs.check_spread();
        case incident_kind::isolate:
        case incident_kind::go_deaf:
        case incident_kind::starve: return costs.check_containment(struck, 1, lasts, repeat);
        case incident_kind::flap:
        case incident_kind::flap_deaf: return contain(2 * std::chrono::milliseconds{amount});
        case incident_kind::heavy_tailed_outages: return contain(detail::outage_gap);
        case incident_kind::fail_most: return costs.check_mass_failure(failure_of_amount());
        case incident_kind::starve_host: costs.check_recovery(lasts, repeat); return costs.check_mass_start();
        case incident_kind::revert: return costs.check_revert(struck, clock_of_amount(), lasts);
        default: return;
        }
    }

    /// Returns a line of C++ that does the same. Pass true if nodes may have been replaced before.
    [[nodiscard]] std::string code(bool replaced = false) const {
        auto const name = [replaced](node_index which) {
            return replaced ? "world.successor(" + std::to_string(which) + ")" : std::to_string(which);
        };
        static constexpr char const* memories[]{"kept", "lost", "lost_and_clock_wrong"};
        std::string call{detail::row_of(what).code};
        auto const fill_in = [&call](std::string_view word, std::string const& value) {
            while (call.find(word) != std::string::npos) call.replace(call.find(word), word.size(), value);
        };
        fill_in("NODE", counts_nodes() ? std::to_string(node) : name(node));
        fill_in("OTHER", name(other));
        fill_in("AMOUNT", std::to_string(amount));
        fill_in("LASTS", milliseconds(lasts));
        fill_in("FAILURE", amount == 0 ? "sim::failure_mode::killed" : "sim::failure_mode::powered_off");
        fill_in("CLOCK", amount == 0 ? "sim::revert_clock::shows_gap" : "sim::revert_clock::hides_gap");
        fill_in("MEMORY", std::string{"sim::memory::"} + memories[static_cast<std::size_t>(memory_of_amount())]);
        return "world.at(" + milliseconds(when) + ", [&] { " + call + "; });";
    }
    /// Returns a line of C++ that does the same as `check_cost`.
    [[nodiscard]] std::string cost_code() const {
        std::string kind{to_string(what)};
        std::ranges::replace_if(kind, [](char c) { return c == ' ' || c == '-'; }, '_');
        return "sim::incident{.what = sim::incident_kind::" + kind + ", .lasts = " + milliseconds(lasts) +
               ", .node = " + std::to_string(node) + ", .amount = " + std::to_string(amount) +
               "}.check_cost(world, hosts, costs);";
    }
    /// Returns true if `check_cost` has a bound for this kind.
    [[nodiscard]] bool has_cost_bound() const noexcept {
        return static_cast<std::size_t>(what) >= first_stress || what == incident_kind::isolate ||
               what == incident_kind::flap;
    }

private:
    /// True if `node` is a number of nodes.
    [[nodiscard]] bool counts_nodes() const noexcept { return what == incident_kind::split; }
    [[nodiscard]] memory memory_of_amount() const noexcept { return static_cast<memory>(std::min(amount, 2U)); }
    [[nodiscard]] failure_mode failure_of_amount() const noexcept {
        return static_cast<failure_mode>(std::min(amount, 1U));
    }
    [[nodiscard]] revert_clock clock_of_amount() const noexcept {
        return static_cast<revert_clock>(std::min(amount, 1U));
    }
    // Whole milliseconds if possible, nanoseconds otherwise.
    [[nodiscard]] static std::string milliseconds(duration d) {
        return d.count() % 1'000'000 == 0 ? std::to_string(d.count() / 1'000'000) + "ms"
                                          : std::to_string(d.count()) + "ns";
    }
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
