// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// CPU times that can be compared even if they were measured minutes apart.
#ifndef PEERKIT_BENCH_SCENARIO_INTERFACES_TIMING_HPP
#define PEERKIT_BENCH_SCENARIO_INTERFACES_TIMING_HPP

#include "support/measure.hpp"
#include "support/process.hpp"

#include <benchmark/benchmark.h>
#include <cstddef>
#include <functional>
#include <map>
#include <sched.h>
#include <string>
#include <vector>

namespace bench {

/// Pins this thread, and the threads and processes that it starts, so that all of them run at the same speed.
inline void stay_on_this_core() {
    cpu_set_t cores{};
    CPU_SET(static_cast<std::size_t>(sched_getcpu()), &cores);
    live::require(sched_setaffinity(0, sizeof cores, &cores) == 0, "cannot pin the benchmark to one core");
}

/// Returns the CPU seconds of a fixed mix of formatting, allocation and searching, which fits into the caches.
[[nodiscard]] inline double reference_seconds() {
    auto const work = [] {
        std::map<std::string, std::size_t> names;
        for (std::size_t i = 0; i < 2000; ++i) names["a-member-with-the-number-" + std::to_string(i * 7 % 100)] += i;
        benchmark::DoNotOptimize(names);
    };
    return measure::medians(3, work).front();
}

/// Returns the median of `cpu_seconds()` over some rounds, scaled to the speed that the core had when the program
/// began. A shared machine's speed switches by a factor of two, so each round is compared with the reference workload
/// just before and after it.
[[nodiscard]] inline double at_reference_speed(std::size_t rounds, std::function<double()> const& cpu_seconds) {
    static double const initial = reference_seconds();
    std::vector<double> scaled;
    for (double before = reference_seconds(); scaled.size() < rounds;) {
        double const spent = cpu_seconds(), after = reference_seconds();
        scaled.push_back(spent * initial / ((before + after) / 2));
        before = after;
    }
    return measure::median(scaled);
}

/// Returns the time of one call, as the median of seven rounds that last at least two milliseconds each.
/// @param clock returns the CPU seconds of whoever does the work
[[nodiscard]] inline double cpu_seconds_per_call(std::function<void()> const& call,
                                                 std::function<double()> const& clock = measure::processor_seconds) {
    std::size_t calls = 1;
    return at_reference_speed(7, [&] {
        for (;; calls *= 2) {
            double const start = clock();
            for (std::size_t i = 0; i < calls; ++i) call();
            if (double const spent = clock() - start; spent >= 0.002) return spent / static_cast<double>(calls);
        }
    });
}

} // namespace bench

#endif
