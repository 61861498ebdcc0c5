// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lives through one plan per seed and prints the seeds that go wrong; see tests/sim/run.
#include "../random_entries.hpp"
#include "../random_partitioned.hpp"
#include "../random_replicated.hpp"
#include "../random_sharing.hpp"
#include "../random_topics.hpp"
#include "../random_traffic.hpp"
#include "../sweep.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <string_view>

namespace {

using namespace sweep;

char const usage[] =
    "usage: tests/sim/run [--seeds A..B] [--hours H] [--nodes N] [--routers] [--shrink] [--trace]\n"
    "                     [--faults | --hosts | --traffic | --entries | --sharing |\n"
    "                      --topics | --replicated | --partitioned | --data]\n"
    "\n"
    "Every seed is a world of its own: random size, faults and weather, then fair weather in which all is to be well.\n"
    "\n"
    "  --seeds A..B  these seeds, B included (1..100); A alone for one\n"
    "  --hours H     ends early, after so many simulated node-hours in all\n"
    "  --nodes N     at most so many nodes in a world (40; 8 where a history is checked)\n"
    "  --routers     most nodes are behind routers that translate addresses, and some others are relays\n"
    "  --faults      faults only: hosts leave their nodes alone, and every node keeps its address and its key\n"
    "  --hosts       faults and hosts: every node keeps its address and its key\n"
    "  --traffic     many requests and broadcasts, whose history is checked\n"
    "  --entries     the same with changes of entries\n"
    "  --sharing     the same with a shared map and flushes\n"
    "  --topics      the same with published messages\n"
    "  --replicated  the same with a replicated map\n"
    "  --partitioned the same with a partitioned map\n"
    "  --data        these three in turn\n"
    "  --shrink      makes the plan of every failing seed small and prints it as a program\n"
    "  --trace       prints the trace hash of every seed\n"
    "\n"
    "Exit status 1 if a seed fails, 2 if an argument is not understood.\n";

sim::verdict run_with_any_data(sim::plan const& plan) {
    return std::array{run_with_topics, run_with_replicated, run_with_partitioned}[plan.seed % 3](plan);
}

/// What happens in a world besides its faults.
struct mode {
    std::string_view flag;
    sim::verdict (*run_with_history)(sim::plan const&) = nullptr;
    bool hosts = false, handovers = true;
};
constexpr mode modes[]{
    {.flag = "--faults", .handovers = false},
    {.flag = "--hosts", .hosts = true, .handovers = false},
    {"--traffic", run_with_traffic},
    {"--entries", run_with_entries},
    {"--sharing", run_with_sharing},
    {"--topics", run_with_topics},
    {"--replicated", run_with_replicated},
    {"--partitioned", run_with_partitioned},
    {"--data", run_with_any_data},
};

struct options {
    std::uint64_t first = 1, last = 100;
    std::uint64_t hours = ~std::uint64_t{0};
    std::uint32_t nodes = 0; ///< 0 if it was not given
    mode kind{.flag = "", .hosts = true};
    bool routers = false, shrink = false, trace = false;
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
        } else {
            return false;
        }
    }
    return true;
}

} // namespace

int main(int count, char** words) {
    options o;
    if (!read(count, words, o)) {
        std::fputs(usage, stderr);
        return 2;
    }
    bool const has_history = o.kind.run_with_history != nullptr;
    if (o.nodes == 0) o.nodes = has_history ? 8 : 40;
    sim::plan_bounds const bounds{.nodes_most = o.nodes,
                                  .hosts = o.kind.hosts,
                                  .handovers = o.kind.handovers && !o.routers,
                                  .routers = o.routers};
    auto const run_plan = [&](sim::plan const& p) { return has_history ? o.kind.run_with_history(p) : run(p); };
    auto const begin = std::chrono::steady_clock::now();
    std::array<std::uint64_t, sim::incident_kinds> struck{};
    std::uint64_t seconds = 0, failed = 0, lived = 0;
    for (std::uint64_t seed = o.first; seed <= o.last && seconds / 3600 < o.hours; ++seed) {
        sim::plan const p = has_history ? plan_for_traffic(seed, o.nodes, o.routers) : sim::plan::draw(seed, bounds);
        sim::verdict const v = run_plan(p);
        ++lived;
        seconds += v.seconds;
        for (std::size_t kind = 0; kind < struck.size(); ++kind) struck[kind] += v.struck[kind];
        if (o.trace) std::printf("seed %ju: trace %ju\n", std::uintmax_t{seed}, std::uintmax_t{v.trace_hash});
        if (v.fine()) continue;
        ++failed;
        std::printf("FAILED: seed %ju (--nodes %u %s%s), %u nodes: %s\n", std::uintmax_t{seed}, o.nodes,
                    std::string{o.kind.flag}.c_str(), o.routers ? " --routers" : "", p.nodes, v.what.c_str());
        if (o.shrink) {
            sim::plan const small = shrink(p, v, run_plan);
            std::printf("%s\n// %s\n", small.code().c_str(), run_plan(small).what.c_str());
        }
        std::fflush(stdout);
    }
    std::chrono::duration<double> const took = std::chrono::steady_clock::now() - begin;
    double const hours = static_cast<double>(seconds) / 3600;
    std::printf("%ju seeds from %ju, %.0f node-hours, %ju failed, %.1f s (%.1f node-hours per second)\n",
                std::uintmax_t{lived}, std::uintmax_t{o.first}, hours, std::uintmax_t{failed}, took.count(),
                hours / took.count());
    // P45: a fault that never strikes proves nothing. Only of many worlds can it be asked.
    for (std::size_t kind = 0; kind < struck.size(); ++kind) {
        std::string_view const name = sim::to_string(static_cast<sim::incident_kind>(kind));
        std::printf("%8ju %.*s\n", std::uintmax_t{struck[kind]}, static_cast<int>(name.size()), name.data());
        bool const of_routers = static_cast<sim::incident_kind>(kind) == sim::incident_kind::restart_routers;
        bool const of_others = kind < sim::first_handover ? bounds.hosts : bounds.handovers;
        bool const wanted = kind < sim::fault_kinds || (of_routers ? bounds.routers : of_others);
        if (lived < 200 || struck[kind] >= lived / 10 || !wanted) continue;
        ++failed;
        std::printf("FAILED: %s: %.*s struck %ju times in %ju worlds\n",
                    std::string{to_string(sim::property::coverage)}.c_str(), static_cast<int>(name.size()), name.data(),
                    std::uintmax_t{struck[kind]}, std::uintmax_t{lived});
    }
    return failed == 0 ? 0 : 1;
}
