// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lives through one plan per seed and prints the seeds that go wrong; see tests/sim/run.
#include "../checked_run.hpp"
#include "../maps/run.hpp"
#include "../random_entries.hpp"
#include "../random_membership.hpp"
#include "../random_sharing.hpp"
#include "../random_topics.hpp"
#include "../random_traffic.hpp"
#include "../sweep.hpp"
#include "expected_failures.hpp"

#include <peerkit/simnet/operations.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

namespace {

using namespace sweep;

char const usage[] =
    "usage: tests/sim/run [--seeds A..B] [--hours H] [--nodes N] [--routers] [--shrink] [--trace]\n"
    "                     [--faults | --hosts | --stress | --traffic | --entries | --sharing |\n"
    "                      --topics | --replicated | --partitioned | --data | --guarantees]\n"
    "                     [--operations single|sequential|overlapping] [--expect FILE] [--identities N]\n"
    "\n"
    "Every seed is a world of its own: random size, faults and weather, then fair weather in which all is to be well.\n"
    "\n"
    "  --seeds A..B  these seeds, B included (1..100); A alone for one\n"
    "  --hours H     ends early, after so many simulated node-hours in all\n"
    "  --nodes N     at most so many nodes in a world (40; 8 where a history is checked)\n"
    "  --routers     most nodes are behind routers that translate addresses, and some others are relays\n"
    "  --faults      faults only: hosts leave their nodes alone, and every node keeps its address and its key\n"
    "  --hosts       faults and hosts: every node keeps its address and its key\n"
    "  --stress      like --hosts, with at least 20 nodes, and with short-lived identities, outages, mass failures,\n"
    "                CPU starvation and snapshot reverts; checks what each of them costs\n"
    "  --identities N  at most so many short-lived identities in a world with --stress (600)\n"
    "  --traffic     many requests and broadcasts, whose history is checked\n"
    "  --entries     the same with changes of entries\n"
    "  --sharing     the same with a shared map and flushes\n"
    "  --topics      the same with published messages\n"
    "  --replicated  the same with a replicated map\n"
    "  --partitioned the same with a partitioned map\n"
    "  --data        these three in turn\n"
    "  --guarantees  stalls, splits, partial partitions, churn and prunes on at most 24 nodes by default; checks the\n"
    "                four membership guarantees\n"
    "  --operations  runs a map through rollouts, scaling, backups and faults on at most 6 nodes by default:\n"
    "                a single one, several with recovery in between, or several that overlap\n"
    "  --expect FILE the seeds that it lists must fail as listed; see tests/sim/maps/expected_failures.txt\n"
    "  --shrink      makes the plan of every failing seed small and prints it as a program\n"
    "  --trace       prints the trace hash of every seed\n"
    "\n"
    "Exit status 1 if a seed fails, 2 if an argument is not understood.\n";

/// What happens in a world besides its faults.
struct mode {
    std::string_view flag;
    sim::verdict (*run_with_history)(sim::plan const&) = nullptr;
    bool hosts = false, handovers = true;
    std::optional<maps::map_kind> map{};
    bool stress = false;
};
constexpr mode modes[]{
    {.flag = "--faults", .handovers = false},
    {.flag = "--hosts", .hosts = true, .handovers = false},
    {.flag = "--stress", .hosts = true, .handovers = false, .stress = true},
    {"--traffic", run_with_traffic},
    {"--entries", run_with_entries},
    {"--sharing", run_with_sharing},
    {"--topics", run_with_topics},
    {.flag = "--replicated", .map = maps::map_kind::replicated},
    {.flag = "--partitioned", .map = maps::map_kind::partitioned},
    {"--data"},
    {"--guarantees"},
};

mode const& data_mode(std::uint64_t seed) {
    constexpr std::string_view flags[]{"--topics", "--replicated", "--partitioned"};
    return *std::ranges::find(modes, flags[seed % 3], &mode::flag);
}

struct operations_mode {
    std::string_view name;
    sim::plan_mode mode;
};
constexpr operations_mode operations_modes[]{
    {"single", sim::plan_mode::single},
    {"sequential", sim::plan_mode::sequential},
    {"overlapping", sim::plan_mode::overlapping},
};

constexpr std::uint32_t stress_nodes_least = 20;

struct options {
    std::uint64_t first = 1, last = 100;
    std::uint64_t hours = ~std::uint64_t{0};
    std::uint32_t nodes = 0; ///< 0 if it was not given
    std::uint32_t identities = sim::plan_bounds{}.short_lives_most;
    mode kind{.flag = "", .hosts = true};
    bool routers = false, shrink = false, trace = false;
    operations_mode const* operations = nullptr;
    expected_failures expected{};
};

template <typename T>
bool number(std::string_view text, T& to) {
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), to);
    return error == std::errc{} && end == text.data() + text.size();
}

bool read(int count, char** words, options& o) {
    for (int i = 1; i < count; ++i) {
        std::string_view const word = words[i];
        std::string_view const value = i + 1 < count ? words[i + 1] : "";
        bool* const flag = word == "--shrink"    ? &o.shrink
                           : word == "--trace"   ? &o.trace
                           : word == "--routers" ? &o.routers
                                                 : nullptr;
        if (flag != nullptr) {
            *flag = true;
            continue;
        }
        if (auto const* const named = std::ranges::find(modes, word, &mode::flag); named != std::end(modes)) {
            o.kind = *named;
            continue;
        }
        ++i;
        if (word == "--seeds") {
            auto const dots = value.find("..");
            if (!number(value.substr(0, dots), o.first)) return false;
            o.last = o.first;
            if (dots != value.npos && !number(value.substr(dots + 2), o.last)) return false;
        } else if (word == "--hours") {
            if (!number(value, o.hours)) return false;
        } else if (word == "--nodes") {
            if (!number(value, o.nodes) || o.nodes < 3) return false;
        } else if (word == "--identities") {
            if (!number(value, o.identities)) return false;
        } else if (word == "--operations") {
            o.operations = std::ranges::find(operations_modes, value, &operations_mode::name);
            if (o.operations == std::end(operations_modes)) return false;
        } else if (word == "--expect") {
            auto const listed = read_expected_failures(std::string{value});
            if (!listed) {
                std::fputs("--expect needs a readable file with one line per seed: MODE SEED ANOMALIES CAUSE\n",
                           stderr);
                return false;
            }
            o.expected = *listed;
        } else {
            return false;
        }
    }
    if (o.kind.flag == "--guarantees" && o.routers) return false;
    if (o.kind.stress && (o.routers || (o.nodes != 0 && o.nodes < stress_nodes_least))) return false;
    return o.operations == nullptr || (o.kind.map && !o.routers);
}

/// The result of one seed.
struct trial {
    sim::verdict verdict;
    std::string anomalies; ///< comma-separated; empty if the seed passed
    std::string plan;
    std::function<std::string()> shrink; ///< returns a smaller plan and how it fails
};

trial run_nodes(mode const& kind, options const& o, sim::plan_bounds const& bounds, std::uint64_t seed) {
    auto const run_plan = [checked = kind.run_with_history](sim::plan const& p) {
        return checked ? checked(p) : run(p);
    };
    sim::plan const plan =
        kind.run_with_history ? plan_for_traffic(seed, o.nodes, o.routers) : sim::plan::draw(seed, bounds);
    sim::verdict const verdict = run_plan(plan);
    auto const minimise = [=] {
        sim::plan const small = shrink(plan, verdict, run_plan);
        return small.code() + "\n// " + run_plan(small).what;
    };
    return {verdict, verdict.fine() ? "" : "violation", plan.code(), minimise};
}

trial run_guarantees(std::uint64_t seed, std::uint32_t max_nodes) {
    sim::verdict const verdict = membership_run{seed, max_nodes}.run();
    return {verdict, verdict.fine() ? "" : "violation", verdict.report, [] { return "(these plans do not shrink)"; }};
}

std::string names_of(maps::findings const& anomalies) {
    std::string names;
    for (auto const& [name, found] : anomalies) names.append(names.empty() ? "" : ",").append(name);
    return names;
}

template <typename Plan>
trial run_map(maps::map_kind kind, Plan const& plan) {
    maps::outcome const result = maps::run(kind, plan);
    auto const minimise = [kind, plan, anomalies = result.anomalies] {
        // Lost data causes most other anomalies, so it is the one to preserve.
        auto const target =
            anomalies.contains(maps::anomaly::lost_write) ? maps::anomaly::lost_write : anomalies.begin()->first;
        auto const fails = [&](Plan const& candidate) { return maps::run(kind, candidate).anomalies.contains(target); };
        Plan small;
        if constexpr (std::is_same_v<Plan, sim::plan>)
            small = sim::shrink(plan, fails);
        else
            small = plan.shrink(fails);
        return small.code() + "\n// " + maps::run(kind, small).verdict.what;
    };
    return {result.verdict, names_of(result.anomalies), plan.code(), minimise};
}

/// Returns true if the seed passed or failed as expected.
bool report(mode const& kind, options const& o, std::uint64_t seed, trial const& tried) {
    std::string name{kind.flag.empty() ? "default" : kind.flag.substr(2)}, flags{kind.flag};
    if (o.routers) {
        name += "/routers";
        flags += " --routers";
    }
    if (kind.stress) flags += " --identities " + std::to_string(o.identities);
    if (o.operations != nullptr) {
        name.append("/").append(o.operations->name);
        flags.append(" --operations ").append(o.operations->name);
    }
    auto const listed = o.expected.find({name, seed});
    std::string const expected = listed == o.expected.end() ? "" : listed->second;
    std::string const summary =
        name + ' ' + std::to_string(seed) + ' ' + (tried.verdict.fine() ? "passed" : tried.anomalies);
    if (tried.anomalies == expected) {
        if (!expected.empty()) std::printf("expected failure: %s\n", summary.c_str());
        return true;
    }
    std::printf("FAILED: %s\n", summary.c_str());
    if (!expected.empty()) std::printf("It is listed with %s; update the expected failures.\n", expected.c_str());
    std::printf("%s\n%s\nReplay with: tests/sim/run --seeds %ju --nodes %u %s\n", tried.verdict.what.c_str(),
                tried.plan.c_str(), std::uintmax_t{seed}, o.nodes, flags.c_str());
    if (o.shrink && !tried.verdict.fine()) std::printf("Shrunk to:\n%s\n", tried.shrink().c_str());
    return false;
}

} // namespace

int main(int count, char** words) {
    options o;
    if (!read(count, words, o)) {
        std::fputs(usage, stderr);
        return 2;
    }
    bool const has_history = o.kind.run_with_history != nullptr || o.kind.map || o.kind.flag == "--data";
    bool const checks_guarantees = o.kind.flag == "--guarantees";
    if (o.nodes == 0) o.nodes = o.operations ? 6 : has_history ? 8 : checks_guarantees ? 24 : 40;
    sim::plan_bounds const bounds{.nodes_least = o.kind.stress ? stress_nodes_least : sim::plan_bounds{}.nodes_least,
                                  .nodes_most = o.nodes,
                                  .faults_most = o.kind.stress ? 3min : sim::plan_bounds{}.faults_most,
                                  .hosts = o.kind.hosts,
                                  .handovers = o.kind.handovers && !o.routers,
                                  .routers = o.routers,
                                  .stress = o.kind.stress,
                                  .short_lives_most = o.identities};
    auto const begin = std::chrono::steady_clock::now();
    std::array<std::uint64_t, sim::incident_kinds> struck{};
    std::uint64_t seconds = 0, failed = 0, lived = 0;
    for (std::uint64_t seed = o.first; seed <= o.last && seconds / 3600 < o.hours; ++seed) {
        mode const& kind = o.kind.flag == "--data" ? data_mode(seed) : o.kind;
        trial const tried = checks_guarantees ? run_guarantees(seed, o.nodes)
                            : !kind.map       ? run_nodes(kind, o, bounds, seed)
                            : o.operations
                                ? run_map(*kind.map, maps::draw_operations(seed, o.operations->mode, o.nodes))
                                : run_map(*kind.map, plan_for_traffic(seed, o.nodes, o.routers));
        sim::verdict const& v = tried.verdict;
        ++lived;
        seconds += v.seconds;
        for (std::size_t i = 0; i < struck.size(); ++i) struck[i] += v.struck[i];
        if (o.trace) std::printf("seed %ju: trace %ju\n", std::uintmax_t{seed}, std::uintmax_t{v.trace_hash});
        if (!report(kind, o, seed, tried)) ++failed;
        std::fflush(stdout);
    }
    std::chrono::duration<double> const took = std::chrono::steady_clock::now() - begin;
    double const hours = static_cast<double>(seconds) / 3600;
    std::printf("%ju seeds from %ju, %.0f node-hours, %ju failed, %.1f s (%.1f node-hours per second)\n",
                std::uintmax_t{lived}, std::uintmax_t{o.first}, hours, std::uintmax_t{failed}, took.count(),
                hours / took.count());
    if (o.operations != nullptr || checks_guarantees) return failed == 0 ? 0 : 1;
    // P45: a fault that never strikes proves nothing. Only of many worlds can it be asked.
    for (std::size_t kind = 0; kind < struck.size(); ++kind) {
        std::string_view const name = sim::to_string(static_cast<sim::incident_kind>(kind));
        std::printf("%8ju %.*s\n", std::uintmax_t{struck[kind]}, static_cast<int>(name.size()), name.data());
        bool const of_routers = static_cast<sim::incident_kind>(kind) == sim::incident_kind::restart_routers;
        bool const of_others = kind < sim::first_handover ? bounds.hosts : bounds.handovers;
        bool const wanted = kind >= sim::first_stress
                                ? bounds.stress
                                : kind < sim::fault_kinds || (of_routers ? bounds.routers : of_others);
        if (lived < 200 || struck[kind] >= lived / 10 || !wanted) continue;
        ++failed;
        std::printf("FAILED: %s: %.*s struck %ju times in %ju worlds\n",
                    std::string{to_string(sim::property::coverage)}.c_str(), static_cast<int>(name.size()), name.data(),
                    std::uintmax_t{struck[kind]}, std::uintmax_t{lived});
    }
    return failed == 0 ? 0 : 1;
}
