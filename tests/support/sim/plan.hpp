// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A test scenario as a value: drawn from a seed, run in a simulated cluster, and written as a program.
#ifndef PEERKIT_TESTS_SUPPORT_SIM_PLAN_HPP
#define PEERKIT_TESTS_SUPPORT_SIM_PLAN_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/sim/detail/property.hpp>
#include <peerkit/sim/statistics.hpp>
#include <peerkit/sim/trace.hpp>
#include <peerkit/sim/world_options.hpp>
#include <support/sim/cost_audit.hpp>
#include <support/sim/cpu.hpp>
#include <support/sim/incident.hpp>
#include <support/sim/intruder.hpp>
#include <support/sim/snapshots.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Limits for the plans that `plan::draw` makes.
struct plan_bounds {
    std::uint32_t nodes_least = 3;
    std::uint32_t nodes_most = 40;
    duration faults_most = std::chrono::minutes{10}; ///< the longest time in which faults happen
    duration patience = std::chrono::minutes{3};     ///< for `plan::patience`
    bool hosts = true; ///< host programs use the nodes; the faults of a seed are the same without them
    /// Nodes get the keys or addresses of others. Everything else of a seed is the same without this.
    bool handovers = true;
    /// Most nodes are behind routers, and some of the others are relays. Then there are no `handovers`.
    bool routers = false;
    /// Adds the faults of `sim/stress.hpp`, and sets `plan::checks_costs`. For 20 nodes or more, without `routers`.
    bool stress = false;
    std::uint32_t short_lives_most = 600; ///< with `stress`: a plan has none, or at least half as many
};

/// A test scenario for a simulated cluster. `live_through` runs it: nodes join, incidents happen until `faults` is
/// over, and then all faults end. After that, all nodes must see each other within `patience`, report no failures for
/// `rest`, and notice when one of them crashes. The same plan leads to the same run.
///
/// @par Example
/// @code
/// auto const p = sim::plan::draw(42);
/// sim::default_nodes nodes;
/// sim::default_world world{p.options(sim::options_for(nodes, 0)), nodes};
/// if (auto const v = sim::live_through(world, p); !v.fine()) log(v.what, p.code());
/// @endcode
struct plan {
    std::uint64_t seed = 1;
    std::uint32_t nodes = 5;                   ///< how many start
    duration join_within{};                    ///< they start evenly spread over this time
    duration faults = std::chrono::minutes{5}; ///< time from the start until all faults end
    duration patience = std::chrono::minutes{3};
    duration rest = std::chrono::minutes{1};
    std::uint32_t strangers = 0; ///< packets that an `intruder` sends per second
    duration timer_lateness{};   ///< see `world_options`
    bool hosts = false;          ///< host programs use their nodes; see `sim::hosts`
    std::vector<incident> incidents;
    std::vector<router_options> routers{}; ///< by number
    std::vector<router_index> behind{};    ///< by node: the router in front of it; further nodes have none
    std::uint32_t relays = 0;              ///< the first so many nodes are relays
    bool checks_costs = false;             ///< ends with `incident::check_cost` for each of `costed_incidents()`

    [[nodiscard]] friend bool operator==(plan const&, plan const&) noexcept = default;

    /// Draws a plan. Each plan has only some kinds of incidents, because a frequent kind can hide what a rare one
    /// causes (swarm testing, Groce et al. 2012).
    [[nodiscard]] static plan draw(std::uint64_t seed, plan_bounds const& bounds = {}) {
        seeded_rng dice{seed ^ 0x706c616eULL};
        plan p;
        p.seed = seed;
        std::uint64_t const span = bounds.nodes_most - bounds.nodes_least;
        // Small clusters more often than large ones: they cost less and find most faults.
        std::uint64_t const one = uniform(dice, span + 1), two = uniform(dice, span + 1);
        p.nodes = bounds.nodes_least + static_cast<std::uint32_t>(std::min(one, two));
        p.join_within = uniform(dice, duration{std::chrono::seconds{10}});
        duration const least = p.join_within + std::chrono::minutes{1};
        p.faults = least + uniform(dice, std::max(bounds.faults_most - least, duration{1}));
        p.patience = bounds.patience;
        if (happens(dice, 300'000)) p.strangers = 20 + static_cast<std::uint32_t>(uniform(dice, std::uint64_t{200}));
        if (happens(dice, 300'000)) p.timer_lateness = uniform(dice, duration{std::chrono::milliseconds{50}});
        std::vector<incident_kind> dealt;
        for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
            if (happens(dice, 300'000)) dealt.push_back(static_cast<incident_kind>(kind));
        }
        auto const busy = static_cast<std::uint64_t>((p.faults - p.join_within) / std::chrono::seconds{5});
        for (std::uint64_t k = dealt.empty() ? 0 : 1 + uniform(dice, busy); k-- > 0;) {
            auto const kind = dealt[static_cast<std::size_t>(uniform(dice, std::uint64_t{dealt.size()}))];
            incident made = incident::draw(kind, p.nodes, p.join_within, p.faults, dice);
            // With a wrong clock a node cannot distinguish its runs, so replayed packets may be accepted.
            if (p.strangers != 0 && (kind == incident_kind::crash || kind == incident_kind::power_off))
                made.amount = std::min(made.amount, std::uint32_t{1});
            p.incidents.push_back(made);
        }
        if (bounds.hosts) p.draw_hosts();
        if (bounds.routers) p.draw_routers();
        if (bounds.handovers && !bounds.routers) p.draw_handovers();
        if (bounds.stress) p.draw_stress(bounds.short_lives_most);
        std::stable_sort(p.incidents.begin(), p.incidents.end(),
                         [](incident const& a, incident const& b) { return a.when < b.when; });
        return p;
    }

    /// Adds what host programs do, drawn from the seed.
    void draw_hosts() {
        hosts = true;
        seeded_rng dice{seed ^ 0x686f737473ULL};
        for (std::size_t kind = fault_kinds; kind < first_handover; ++kind) {
            if (!happens(dice, 300'000)) continue;
            auto const what = static_cast<incident_kind>(kind);
            // If two nodes have one key, others cannot know which frames are old.
            if (what == incident_kind::clone && strangers != 0) continue;
            for (std::uint64_t k = 1 + uniform(dice, std::uint64_t{4}); k-- > 0;)
                incidents.push_back(incident::draw(what, nodes, join_within, faults, dice));
        }
    }

    /// Adds nodes that are replaced or get the address of another one, drawn from the seed.
    void draw_handovers() {
        seeded_rng dice{seed ^ 0x68616e646f766572ULL};
        for (std::size_t kind = first_handover; kind <= static_cast<std::size_t>(incident_kind::trade_addresses);
             ++kind) {
            if (!happens(dice, 300'000)) continue;
            auto const what = static_cast<incident_kind>(kind);
            bool const all = what == incident_kind::replace_all || what == incident_kind::rolling_replacement;
            for (std::uint64_t k = 1 + uniform(dice, std::uint64_t{all ? 2U : 8U}); k-- > 0;)
                incidents.push_back(incident::draw(what, nodes, join_within, faults, dice));
        }
    }

    /// Adds one to three relays, and puts most other nodes behind routers, drawn from the seed. Some nodes share a
    /// router, and some have two in a row.
    void draw_routers() {
        seeded_rng dice{seed ^ 0x726f7574657273ULL};
        auto const add = [&](router_index outer) {
            auto const ports = static_cast<port_choice>(uniform(dice, std::uint64_t{5}) / 2);
            routers.push_back({ports, std::chrono::seconds{20 + 20 * uniform(dice, std::uint64_t{4})}, outer});
            return static_cast<router_index>(routers.size() - 1);
        };
        relays = 1 + static_cast<std::uint32_t>(uniform(dice, std::uint64_t{std::clamp(nodes / 2, 1U, 3U)}));
        behind.assign(nodes, no_router);
        for (node_index i = relays; i < nodes; ++i) {
            if (happens(dice, 150'000)) continue;
            bool const shares = happens(dice, 250'000) && behind[i - 1] != no_router;
            behind[i] = shares ? behind[i - 1] : add(happens(dice, 250'000) ? add(no_router) : no_router);
        }
        for (std::uint64_t k = happens(dice, 500'000) ? 1 + uniform(dice, std::uint64_t{8}) : 0; k-- > 0;)
            incidents.push_back(incident::draw(incident_kind::restart_routers, nodes, join_within, faults, dice));
    }

    /// Adds incidents that stress membership, drawn from the seed, and sets `checks_costs`. `faults` grows
    /// if short-lived nodes need more time.
    void draw_stress(std::uint32_t short_lives_most) {
        checks_costs = true;
        seeded_rng dice{seed ^ 0x737472657373ULL};
        // Consecutive seeds cover all kinds.
        std::size_t const certain = first_stress + static_cast<std::size_t>(seed % (incident_kinds - first_stress));
        for (std::size_t kind = first_stress; kind < incident_kinds; ++kind) {
            if (!happens(dice, 200'000) && kind != certain) continue;
            incident drawn = incident::draw(static_cast<incident_kind>(kind), nodes, join_within, faults, dice);
            if (drawn.what == incident_kind::short_lives) {
                drawn.amount = short_lives_most -
                               static_cast<std::uint32_t>(uniform(dice, std::uint64_t{short_lives_most / 2 + 1}));
                drawn.lasts = std::chrono::seconds{10} + std::chrono::milliseconds{200} * drawn.amount;
            }
            // Long enough to exceed the protocol's timeouts.
            drawn.lasts = std::max<duration>(drawn.lasts, std::chrono::seconds{5});
            faults = std::max(faults, drawn.when + drawn.lasts);
            // A reverted node forgets which packets it has seen.
            if (drawn.what == incident_kind::revert) strangers = 0;
            incidents.push_back(drawn);
        }
    }

    /// Returns the incidents whose cost is checked: the first of each kind that has a bound, if `checks_costs` is set.
    [[nodiscard]] std::vector<incident> costed_incidents() const {
        std::vector<incident> costed;
        for (incident const& i : incidents) {
            bool const is_first = std::ranges::find(costed, i.what, &incident::what) == costed.end();
            if (checks_costs && is_first && i.has_cost_bound()) costed.push_back(i);
        }
        // Other checks restart nodes, which then forget the short-lived ones.
        auto const is_churn = [](incident const& i) { return i.what == incident_kind::short_lives; };
        std::stable_partition(costed.begin(), costed.end(), is_churn);
        return costed;
    }
    /// Returns true if the plan has an incident of that kind.
    [[nodiscard]] bool has(incident_kind what) const noexcept {
        return std::any_of(incidents.begin(), incidents.end(), [&](incident const& i) { return i.what == what; });
    }
    /// Returns the options for a cluster that runs this plan. `base` has the limits of its nodes; see `options_for`.
    [[nodiscard]] world_options options(world_options base) const {
        base.seed = seed;
        base.timer_lateness = timer_lateness;
        return base;
    }
    /// Returns the longest time that the plan takes.
    [[nodiscard]] duration length() const noexcept { return faults + patience + rest; }

    /// Returns C++ code that runs the same scenario.
    [[nodiscard]] std::string code() const {
        auto const ms = [](duration d) { return std::to_string((d.count() + 999'999) / 1'000'000) + "ms"; };
        std::string made = "auto options = sim::options_for(nodes, " + std::to_string(seed) + ");\n";
        if (timer_lateness != duration::zero()) made += "options.timer_lateness = " + ms(timer_lateness) + ";\n";
        made += "sim::default_world world{options, nodes};\n";
        if (strangers != 0) made += "sim::intrude(world, {.packets_per_second = " + std::to_string(strangers) + "});\n";
        if (hosts || checks_costs || has(incident_kind::trade_addresses)) made += "sim::hosts hosts{world};\n";
        made += routers_code();
        for (incident const& i : incidents) {
            if (i.what == incident_kind::revert)
                made += "sim::snapshots_of(world).allow(" + std::to_string(i.node) + ");\n";
        }
        made += "world.spawn_many(" + std::to_string(nodes) + ", " + ms(join_within) + ");\n";
        bool const replaced =
            has(incident_kind::replace) || has(incident_kind::replace_all) || has(incident_kind::rolling_replacement);
        for (incident const& i : incidents) made += i.code(replaced) + "\n";
        made += "world.run_for(" + ms(faults) + ");\nsim::put_right(world);\n";
        made += "world.run_until([&] { return world.all_see_all(); }, " + ms(patience) + ");\n";
        made += "world.run_for(" + ms(rest) + ");\n";
        if (checks_costs) made += "sim::cost_audit costs{world, hosts};\n";
        for (incident const& i : costed_incidents()) made += i.cost_code() + "\n";
        return made;
    }

private:
    [[nodiscard]] std::string routers_code() const {
        static constexpr char const* choices[]{"kept", "random", "untranslated"};
        std::string made;
        for (router_options const& r : routers) {
            made += std::string{"world.add_router({sim::port_choice::"} + choices[static_cast<std::size_t>(r.ports)] +
                    ", " + std::to_string(r.mapping_lasts / std::chrono::milliseconds{1}) + "ms" +
                    (r.behind != no_router ? ", " + std::to_string(r.behind) : "") + "});\n";
        }
        for (node_index i = 0; i < behind.size(); ++i) {
            if (behind[i] != no_router)
                made += "world.put_behind(" + std::to_string(i) + ", " + std::to_string(behind[i]) + ");\n";
        }
        for (node_index i = 0; i < relays; ++i) made += "world.make_relay(" + std::to_string(i) + ");\n";
        return made;
    }
};

/// Ends all faults: restores the network, lifts CPU limits, resumes paused nodes and restarts those that are down.
template <typename World>
void put_right(World& world) {
    world.net().restore();
    cpu_of(world).set_host_limit(0);
    for (node_index i = 0; i < world.size(); ++i) {
        cpu_of(world).set_limit(i, 0);
        if (world.paused(i)) world.resume(i);
        detail::revive(world, i, memory::kept);
    }
}

/// Returns a running node, the same one for the same `number`. At least one node must be up.
template <typename World>
[[nodiscard]] node_index somebody(World const& world, std::uint64_t number) {
    auto found = static_cast<node_index>(number % world.size());
    while (!world.up(found)) found = static_cast<node_index>((found + 1) % world.size());
    return found;
}

/// The result of a plan.
struct verdict {
    property broken = property::none;                   ///< the first property that was broken
    std::string what;                                   ///< a sentence about it; empty if nothing was broken
    std::string report;                                 ///< `world::report()`, if something was broken
    std::array<std::uint32_t, incident_kinds> struck{}; ///< how many incidents were carried out, by kind
    std::uint64_t seconds = 0;                          ///< sum of the time that all nodes ran, in seconds
    std::uint64_t trace_hash = 0;
    world_statistics statistics;

    /// Returns true if nothing was broken.
    [[nodiscard]] bool fine() const noexcept { return what.empty(); }
};

/// Runs a plan in a new cluster, which must have the options that `p.options(...)` returns; see `plan`. Afterwards you
/// can read from the cluster, but not run it further.
template <typename World>
[[nodiscard]] verdict live_through(World& world, plan const& p) {
    verdict found;
    auto const fail = [&](property broken, std::string what) {
        if (!found.fine()) return;
        found.broken = broken;
        found.what = std::move(what);
    };
    if (p.strangers != 0) intrude(world, {.packets_per_second = p.strangers});
    hosts<World> hosts{world};
    duration lived = world.elapsed();
    auto const look = [&] {
        found.seconds +=
            world.running() * static_cast<std::uint64_t>((world.elapsed() - lived) / std::chrono::seconds{1});
        lived = world.elapsed();
        if (world.violation_count() != 0) fail(world.violations().front().broken, world.violations().front().text());
        if (!hosts.complaint().empty()) fail(hosts.broken(), hosts.complaint());
    };
    auto const see_all = [&](char const* since) {
        bool const all =
            world.run_until([&] { return world.all_see_all(); }, p.patience, std::chrono::milliseconds{100})
                .has_value();
        world.check_all();
        look();
        if (all) return;
        auto const [broken, why] = wrong_view(world);
        fail(broken,
             "the member lists have not converged " + trace::seconds(p.patience) + " s after " + since + ": " + why);
    };
    auto const same_everywhere = [&] {
        if (!world.run_until([&] { return hosts.difference().empty(); }, p.patience, std::chrono::seconds{1}))
            fail(property::entries_agree, hosts.difference());
    };
    for (incident const& i : p.incidents) {
        if (i.when >= p.faults) continue;
        if (i.what == incident_kind::revert) snapshots_of(world).allow(i.node);
        incident due = i;
        due.lasts = std::min(due.lasts, p.faults - due.when);
        world.at(due.when, [&world, &hosts, &found, due] {
            if (std::max(due.node, due.other) >= world.size()) return; // does not exist in this cluster
            ++found.struck[static_cast<std::size_t>(due.what)];
            due.carry_out(world, hosts);
        });
    }
    for (router_options const& r : p.routers) world.add_router(r);
    for (node_index i = 0; i < p.behind.size(); ++i) world.put_behind(i, p.behind[i]);
    for (node_index i = 0; i < p.relays; ++i) world.make_relay(i);
    world.spawn_many(p.nodes, p.join_within);
    while (world.elapsed() < p.faults && found.fine()) {
        world.run_for(std::min(duration{std::chrono::seconds{10}}, p.faults - world.elapsed()));
        look();
    }
    if (found.fine()) {
        put_right(world);
        see_all("the last fault");
    }
    if (found.fine() && p.hosts) {
        same_everywhere();
        // All nodes, at the same time.
        for (node_index i = 0; i < world.size(); ++i) {
            hosts.say(i, i % 4 == 0 ? 20'000 : 100);
            hosts.ask_one(i, i % 2 == 0);
        }
    }
    if (found.fine()) {
        // What began during the faults ends first.
        world.run_for(std::chrono::seconds{30});
        auto const doubts = [&world] {
            auto const& s = world.statistics();
            return s.count(gossip::event_kind::member_suspected) + s.count(gossip::event_kind::member_dead);
        };
        std::uint64_t const before = doubts();
        world.run_for(p.rest);
        world.check_all();
        look();
        if (doubts() != before) fail(property::accuracy, "a node was suspected or declared dead without any fault");
        if (!world.all_see_all()) fail(property::convergence, "the member lists converged and then diverged");
    }
    // Again, without any other fault.
    if (found.fine() && p.checks_costs) {
        cost_audit<World> costs{world, hosts};
        for (incident const& i : p.costed_incidents()) i.check_cost(world, hosts, costs);
        if (!costs.complaint().empty()) fail(costs.broken(), costs.complaint());
        see_all("the checks of costs");
    }
    if (found.fine() && p.has(incident_kind::lie)) {
        auto const deaths = [&] { return world.statistics().count(gossip::event_kind::member_dead); };
        std::uint64_t const before = deaths();
        hosts.lie(somebody(world, p.seed), static_cast<std::uint32_t>(p.seed / 7), std::chrono::seconds{40});
        world.run_for(std::chrono::seconds{39});
        look();
        if (deaths() != before)
            fail(property::liars_bring_down_nobody, "a dishonest member had a running node declared dead");
        see_all("a dishonest member stopped");
    }
    if (found.fine() && p.has(incident_kind::clone)) {
        node_index const who = somebody(world, p.seed);
        std::size_t const running = world.running();
        hosts.clone(who, std::chrono::minutes{2});
        world.run_for(std::chrono::minutes{1});
        if (!world.run_until([&] { return hosts.agree_about(world.id_of(who)); }, std::chrono::seconds{50}))
            fail(property::one_holder,
                 "members disagree about which of two clones has the key of node " + std::to_string(who));
        (void)world.run_until([&] { return world.running() == running; }, std::chrono::minutes{2});
        see_all("a clone stopped");
        same_everywhere();
    }
    if (found.fine() && world.running() > 1) {
        node_index victim = somebody(world, p.seed);
        if (victim == 0 && p.relays == 1) victim = somebody(world, 1); // the others would lose each other
        world.crash(victim);
        bool const known =
            world.run_until([&] { return world.gone(victim); }, p.patience, std::chrono::milliseconds{100}).has_value();
        look();
        if (!known)
            fail(property::completeness, "not every member detected that node " + std::to_string(victim) + " is gone");
    }
    if (!found.fine()) found.report = world.report();
    found.trace_hash = world.trace_hash();
    found.statistics = world.statistics();
    return found;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
