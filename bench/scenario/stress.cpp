// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Simulated membership under stress: a bad node, overload, mass failure, churn, heavy updates, gray failures and zones.
#include <support/choices.hpp>
#include <support/measure.hpp>
#include <support/scenarios.hpp>
#include <support/sim/cpu.hpp>

#include <peerkit/gossip/member_query.hpp>
#include <peerkit/gossip/peer_selection.hpp>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <numeric>
#include <random>
#include <string>
#include <vector>

namespace {

using namespace scenarios;
using gossip::event_kind;

constexpr char const* usage = R"(usage: bench_stress [--what NAME] [--nodes N] [--trials N] [--seed N] [--millicores N]

Reports the worst of the trials for each key. Without options, it measures all keys sim.stress.*.
NAME is one of cut_off, deaf, mass_start, update_storm, mass_failure, churn, updates, flapping, stalls, isolation,
bridge, rapid and zones.
--millicores sets the host's CPU for mass_start; the default is 2 per node.
)";

/// One trial's results by key. Lower is better for all of them.
using figures = std::map<std::string, double>;

template <typename Policies>
struct cluster : sim::world<node::node_logic<Policies>> {
    cluster(sim::basic_nodes<Policies> const& nodes, std::uint64_t seed)
        : sim::world<node::node_logic<Policies>>{unaudited(sim::options_for(nodes, seed)), nodes} {}

    static sim::world_options unaudited(sim::world_options options) {
        options.invariants.enabled = false;
        return options;
    }
    /// Much cheaper than `all_see_all`, but only compares counts.
    [[nodiscard]] bool has_converged() const {
        for (node_index i = 0; i < this->size(); ++i) {
            if (!this->up(i)) continue;
            auto const& engine = this->node(i).engine();
            if (engine.alive_count() != this->running() || engine.count(membership::member_state::suspect) != 0)
                return false;
        }
        return true;
    }
    double seconds_until(std::function<bool()> const& done, duration limit, duration every = 50ms) {
        return seconds(this->run_until(done, limit, every).value_or(limit));
    }
    double seconds_to_converge(duration limit = 10min) {
        return seconds_until([this] { return has_converged(); }, limit);
    }
    void form(std::size_t count) {
        this->spawn_many(count);
        if (count > 300) this->acquaint_all();
        if (seconds_to_converge(1min) >= 60) give_up("no cluster", this->seed());
        this->run_for(40s);
    }
    [[nodiscard]] double bytes_sent() const {
        return static_cast<double>(this->statistics().datagram_bytes_sent + this->statistics().frame_bytes_sent);
    }
    void change_version(node_index i) {
        this->call(i, [](auto& node, time_point now, gossip::outbox& out) {
            description changed = node.engine().self();
            changed.version = std::to_string(node.incarnation());
            static_cast<void>(node.update(std::move(changed), now, out));
        });
    }
    /// Changes a member's record, and returns how long the first `count` members took to learn it.
    double seconds_to_spread(node_index origin, node_index count) {
        change_version(origin);
        std::uint64_t const incarnation = this->node(origin).incarnation();
        node_index informed = 0;
        auto const all_know = [&] {
            while (informed < count && this->node(informed).find(this->id_of(origin))->incarnation() >= incarnation)
                ++informed;
            return informed == count;
        };
        return seconds_until(all_know, 1min, 1ms);
    }
    /// Stops a node for `stopped` in every `cycle`, starting at a random point of the first.
    void keep_stalling(node_index i, duration stopped, duration cycle, bool is_first = true) {
        this->after(is_first ? uniform(this->rng(), cycle) : cycle, [this, i, stopped, cycle] {
            this->pause_for(i, stopped);
            keep_stalling(i, stopped, cycle, false);
        });
    }

    /// Switches a node off, and returns how long the first `observers` nodes took to report that.
    double seconds_to_detect(node_index victim, node_index observers) {
        this->power_off(victim);
        node_index informed = 0;
        auto const all_know = [&] {
            while (informed < observers && !this->counts(informed, victim)) ++informed;
            return informed == observers;
        };
        return seconds_until(all_know, 10min);
    }

    /// Changes a random record every `interval`, for the given time.
    void keep_updating(duration interval, duration time = 24h) {
        if (time < interval) return;
        this->after(interval, [this, interval, time] {
            change_version(static_cast<node_index>(uniform(this->rng(), std::uint64_t{this->size()})));
            keep_updating(interval, time - interval);
        });
    }
};
using default_cluster = cluster<sim::default_policies>;

/// One node is cut off, or deaf, for 60 s. The traffic includes that minute and the following 15 s.
figures one_bad_node(setting const& s, bool is_deaf) {
    constexpr node_index bad = 7;
    default_cluster world{{}, s.seed};
    world.form(s.nodes);
    double refutations = 0;
    world.on_event([&](node_index by, gossip::event const& e) {
        if (by != bad && e.kind == event_kind::self_refuted) ++refutations;
    });
    double const before = world.bytes_sent();
    if (is_deaf)
        world.net().set_ingress_loss(bad, sim::percent(100));
    else
        world.net().set_group(bad, 1);
    world.run_for(60s);
    world.net().restore();
    double const recovery = world.seconds_to_converge();
    world.run_for(15s);
    double const kilobytes = (world.bytes_sent() - before) / 1000 / static_cast<double>(s.nodes);
    return {{"refutations", refutations}, {"kb_per_member", kilobytes}, {"recovery_s", recovery}};
}

figures mass_start(setting const& s, std::uint64_t millicores) {
    default_cluster world{{}, s.seed};
    sim::cpu_of(world).set_host_limit(static_cast<std::uint32_t>(millicores));
    world.spawn_many(s.nodes);
    double const formed = world.seconds_to_converge(5min);
    return {{"s", formed},
            {"cpu_s", seconds(sim::cpu_of(world).time_used())},
            {"false_deaths", static_cast<double>(world.statistics().count(event_kind::member_dead))}};
}

/// On the host of `mass_start`, records change 20 times per second for a minute, which needs several times its CPU.
figures update_storm(setting const& s) {
    default_cluster world{{}, s.seed};
    world.form(s.nodes);
    sim::cpu_of(world).set_host_limit(static_cast<std::uint32_t>(2 * s.nodes));
    world.keep_updating(50ms, 60s);
    world.run_for(60s);
    auto const is_idle = [&] {
        for (node_index i = 0; i < world.size(); ++i) {
            if (world.node(i).engine().load_factor() != 1) return false;
        }
        return world.has_converged();
    };
    double const recovery = world.seconds_until(is_idle, 5min);
    return {{"recovery_s", recovery},
            {"false_deaths", static_cast<double>(world.statistics().count(event_kind::member_dead))}};
}

/// All but one node in 21 fail at once.
figures most_fail(setting const& s) {
    figures result;
    for (bool const is_silent : {false, true}) {
        default_cluster world{{}, s.seed};
        world.form(s.nodes);
        for (auto i = static_cast<node_index>(s.nodes / 21); i < s.nodes; ++i)
            static_cast<void>(is_silent ? world.power_off(i) : world.crash(i));
        result[is_silent ? "silent_s" : "killed_s"] = world.seconds_to_converge();
    }
    return result;
}

/// 2,000 workers with new identities stay for three seconds each. Half of them leave, and half lose power.
figures churn(setting const& s) {
    auto const members = static_cast<node_index>(s.nodes);
    default_cluster world{{}, s.seed};
    world.form(members);
    for (int i = 0; i < 2000; ++i) {
        world.after(3s, [&world, i, worker = world.spawn()] {
            static_cast<void>(i % 2 == 0 ? world.leave(worker) : world.power_off(worker));
        });
        world.run_for(500ms);
    }
    world.run_for(5min);

    figures result;
    std::vector<double> received(members);
    world.on_send([&](node_index, node_index to, byte_view) {
        if (to < members) ++received[to];
    });
    for (node_index i = 0; i < 100; ++i) {
        result["slowest_update_s"] =
            std::max(result["slowest_update_s"], world.seconds_to_spread(i % members, members));
        world.run_for(3s);
    }
    world.on_send({});
    result["busiest_percent"] = 100 * std::ranges::max(received) / std::reduce(received.begin(), received.end());

    node_index const joiner = world.spawn();
    world.run_for(1min);
    result["join_checks"] = static_cast<double>(world.node(joiner).counters().signatures_checked);

    for (node_index i = 0; i < members / 2; ++i) world.net().set_group(i, 1);
    world.run_for(40s);
    world.net().heal();
    result["heal_s"] = world.seconds_to_converge();
    return result;
}

/// A node loses power while others change 100 records of about 950 bytes per second.
figures heavy_updates(setting const& s) {
    sim::default_nodes nodes;
    nodes.describe = [](sim::birth const&, description& self) {
        for (int i = 0; i < 7; ++i) self.labels.push_back({"label" + std::to_string(i), std::string(105, 'x')});
    };
    default_cluster world{nodes, s.seed};
    world.form(s.nodes);
    world.keep_updating(10ms);
    world.run_for(5s);
    world.power_off(3);
    return {{"detect_s", world.seconds_until([&] { return world.gone(3); }, 1min)}};
}

/// Five members each suffer 30 blackouts, with log-normal lengths around 1.5 s. Then two members lose power.
figures flapping(setting const& s) {
    constexpr node_index flaky = 5;
    constexpr int rounds = 30;
    default_cluster world{{}, s.seed};
    world.form(s.nodes);
    std::mt19937_64 random{s.seed};
    std::lognormal_distribution<> length{std::log(1.5), 1};
    std::vector<bool> was_declared(flaky);
    double declared = 0;
    world.on_event([&](node_index by, gossip::event const& e) {
        node_index const subject = world.index_of(e.subject);
        if (e.kind == event_kind::member_dead && by >= flaky && subject < flaky) was_declared[subject] = true;
    });
    for (int round = 0; round < rounds; ++round) {
        for (node_index i = 0; i < flaky; ++i) {
            auto const outage = std::chrono::duration<double>{std::min(length(random), 60.0)};
            world.net().set_group(i, i + 1);
            world.after(std::chrono::duration_cast<duration>(outage), [&world, i] { world.net().set_group(i, 0); });
            world.run_for(24s + uniform(world.rng(), duration{1s}));
        }
        declared += static_cast<double>(std::ranges::count(was_declared, true));
        was_declared.assign(flaky, false);
    }
    world.run_for(1min);
    figures result{{"declared_percent", 100 * declared / (flaky * rounds)}};
    for (node_index const victim : {flaky, node_index{0}}) {
        world.power_off(victim);
        result[victim < flaky ? "detect_flaky_s" : "detect_stable_s"] =
            world.seconds_until([&] { return world.gone(victim); }, 1min);
    }
    return result;
}

/// All nodes stall for half of the time, in several rhythms, in this cluster and in one of three. Then one fails.
figures stalls(setting const& s) {
    double slowest = 0;
    for (auto const members : {node_index{3}, static_cast<node_index>(s.nodes)}) {
        for (duration const cycle : {600ms, 1200ms, 3000ms, 5000ms, 10'000ms, 20'000ms}) {
            default_cluster world{{}, s.seed};
            world.form(members);
            for (node_index i = 0; i < members; ++i) world.keep_stalling(i, cycle / 2, cycle);
            world.run_for(2min);
            slowest = std::max(slowest, world.seconds_to_detect(members - 1, members - 1));
        }
    }
    return {{"detect_s", slowest}};
}

/// A healthy node fails: in a fresh cluster, beside three members that run for 0.3 s in every 3 s, and half an hour
/// after two members were cut off for 12 s.
figures isolation(setting const& s) {
    auto const members = static_cast<node_index>(s.nodes);
    figures result;
    for (std::string const history : {"fresh", "stalling", "split"}) {
        default_cluster world{{}, s.seed};
        world.form(members);
        if (history == "stalling") {
            for (node_index i = members - 3; i < members; ++i) world.keep_stalling(i, 2700ms, 3s);
            world.run_for(1min);
        } else if (history == "split") {
            world.net().partition({{members - 2, members - 1}});
            world.run_for(12s);
            world.net().heal();
            world.run_for(30min);
        }
        result[history + "_s"] = world.seconds_to_detect(members - 4, members - 4);
    }
    return result;
}

/// A third of the nodes reach only each other and the seed. Measures the others, during the sixth minute.
figures bridge(setting const& s) {
    auto const members = static_cast<node_index>(s.nodes);
    node_index const healthy = members - members / 3;
    default_cluster world{{}, s.seed};
    world.form(members);
    auto const measure_minute = [&] {
        std::pair<double, double> bytes_and_refutations;
        for (double const sign : {-1.0, 1.0}) {
            if (sign > 0) world.run_for(1min);
            for (node_index i = 0; i < healthy; ++i) {
                auto const& sent = world.statistics(i);
                bytes_and_refutations.first +=
                    sign * static_cast<double>(sent.datagram_bytes_sent + sent.frame_bytes_sent);
                bytes_and_refutations.second += sign * static_cast<double>(world.node(i).counters().refutations);
            }
        }
        return bytes_and_refutations;
    };
    double const idle_bytes = measure_minute().first;
    for (node_index inside = healthy; inside < members; ++inside) {
        for (node_index outside = 1; outside < healthy; ++outside) {
            world.net().cut(inside, outside);
            world.net().cut(outside, inside);
        }
    }
    world.run_for(5min);
    auto const [bytes, refutations] = measure_minute();
    return {{"refutations", refutations}, {"traffic", bytes / idle_bytes}};
}

/// The experiments of Rapid (Suresh et al., USENIX ATC 2018). For ten minutes, 1% of the nodes receive nothing for 20 s
/// in every 40 s, or lose 80% of their inbound or outbound packets. Node 0 asks for stable members every second.
figures rapid(setting const& s) {
    auto const members = static_cast<node_index>(s.nodes);
    node_index const healthy = members - std::max<node_index>(1, members / 100);
    gossip::member_query const stable{.stable = true};
    figures result;
    for (std::string const fault : {"flip_flop", "ingress", "egress"}) {
        default_cluster world{{}, s.seed};
        world.form(members);
        std::vector<bool> was_listed(members, true);
        double changes = 0, last_listed = 0, healthy_missing = 0;
        for (int second = 0; second < 600; ++second) {
            for (node_index i = healthy; i < members; ++i) {
                if (fault == "flip_flop") world.net().set_ingress_loss(i, second / 20 % 2 == 0 ? sim::percent(100) : 0);
                if (fault == "ingress") world.net().set_ingress_loss(i, sim::percent(80));
                if (fault == "egress") world.net().set_egress_loss(i, sim::percent(80));
            }
            world.run_for(1s);
            for (node_index i = 0; i < members; ++i) {
                bool const is_listed = stable.matches(*world.node(0).find(world.id_of(i)));
                if (i < healthy) healthy_missing += is_listed ? 0 : 1;
                if (i >= healthy && is_listed) last_listed = second + 1;
                if (i >= healthy && is_listed != was_listed[i]) ++changes;
                was_listed[i] = is_listed;
            }
        }
        result[fault + ".changes"] = changes / (members - healthy);
        result[fault + ".last_listed_s"] = last_listed;
        result[fault + ".healthy_missing"] = healthy_missing;
    }
    return result;
}

/// Returns the cross-zone bytes and the mean time for an update to reach everybody, with three zones 1 ms apart.
template <typename Policies>
std::pair<double, double> zone_costs(setting const& s, duration update_interval) {
    constexpr node_index zones = 3, samples = 100;
    auto const members = static_cast<node_index>(s.nodes);
    sim::basic_nodes<Policies> nodes;
    nodes.describe = [](sim::birth const& b, description& self) {
        self.labels.push_back({"zone", std::to_string(b.index % zones)});
    };
    cluster<Policies> world{nodes, s.seed};
    world.form(members);
    for (node_index from = 0; from < members; ++from) {
        for (node_index to = 0; to < members; ++to) {
            if (from % zones != to % zones) world.net().set_link(from, to, {.latency_min = 1ms, .latency_max = 2ms});
        }
    }
    world.keep_updating(update_interval);
    world.run_for(30s);
    double bytes = -static_cast<double>(world.statistics().frame_bytes_sent); // all TCP counts as cross-zone
    world.on_send([&](node_index from, node_index to, byte_view datagram) {
        if (from % zones != to % zones) bytes += static_cast<double>(datagram.size());
    });
    duration const start = world.elapsed();
    double latency = 0;
    for (node_index i = 0; i < samples; ++i) {
        latency += world.seconds_to_spread(i % members, members) / samples;
        world.run_for(1s);
    }
    bytes += static_cast<double>(world.statistics().frame_bytes_sent);
    return {bytes / seconds(world.elapsed() - start), latency};
}

/// The ratios of `prefer_own_zone` to `uniform_peers`, at one update per node and minute, and at ten times that.
figures zones(setting const& s) {
    figures result;
    for (duration const per_node : {60s, 6s}) {
        duration const interval = per_node / static_cast<duration::rep>(s.nodes);
        auto const uniform = zone_costs<sim::default_policies>(s, interval);
        auto const zoned = zone_costs<sim::default_policies::with_peer_selection<gossip::prefer_own_zone>>(s, interval);
        result["bytes"] = std::max(result["bytes"], zoned.first / uniform.first);
        result["latency"] = std::max(result["latency"], zoned.second / uniform.second);
    }
    return result;
}

struct experiment {
    std::string name;
    std::size_t nodes;
    std::function<figures(setting const&)> run;
};

} // namespace

int main(int count, char** words) {
    choices const chosen{count, words, "what nodes trials seed millicores", usage};
    std::vector<experiment> const experiments{
        {"cut_off", 1000, [](setting const& s) { return one_bad_node(s, false); }},
        {"deaf", 1000, [](setting const& s) { return one_bad_node(s, true); }},
        {"mass_start", 500, [&](setting const& s) { return mass_start(s, chosen.count("millicores", 2 * s.nodes)); }},
        {"update_storm", 200, update_storm},
        {"mass_failure", 84, most_fail},
        {"churn", 50, churn},
        {"updates", 1000, heavy_updates},
        {"flapping", 50, flapping},
        {"stalls", 16, stalls},
        {"isolation", 8, isolation},
        {"bridge", 16, bridge},
        {"rapid", 200, rapid},
        {"zones", 90, zones},
    };
    std::uint64_t const trials = chosen.count("trials", measure::quick() ? 1 : 20);
    bool has_run = false;
    for (experiment const& e : experiments) {
        if (chosen.text("what", e.name) != e.name) continue;
        has_run = true;
        std::map<std::string, std::vector<double>> samples;
        for (std::uint64_t trial = 0; trial < trials; ++trial) {
            setting const s{.seed = chosen.count("seed", 1) + trial, .nodes = chosen.count("nodes", e.nodes)};
            for (auto const& [key, value] : e.run(s)) samples[e.name + "." + key].push_back(value);
        }
        for (auto const& [key, values] : samples) {
            std::printf("%-32s median %-10.4g worst %.4g\n", key.c_str(), measure::median(values),
                        std::ranges::max(values));
            measure::report("sim.stress." + key, std::ranges::max(values));
        }
        measure::report("sim.stress." + e.name + ".trials", static_cast<double>(trials));
        static_cast<void>(std::fflush(stdout));
    }
    if (!has_run) static_cast<void>(std::fputs(usage, stderr));
    return has_run ? 0 : 2;
}
