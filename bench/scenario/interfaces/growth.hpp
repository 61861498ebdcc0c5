// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Times a feature at three sizes, and checks that its cost per item does not grow.
#ifndef PEERKIT_BENCH_SCENARIO_INTERFACES_GROWTH_HPP
#define PEERKIT_BENCH_SCENARIO_INTERFACES_GROWTH_HPP

#include "support/measure.hpp"
#include "timing.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdio>
#include <functional>
#include <iterator>
#include <map>
#include <string>
#include <utility>

namespace bench {

/// The results of the benchmark. An item is whatever the answer consists of: one member in a listing, or the whole
/// answer if its size is constant. A feature's growth is its cost per item at the largest size, relative to the middle
/// size, scaled to a step of ten times.
class growth {
public:
    static constexpr double goal = 1.5;
    /// Caches alone can double the cost of a larger input, whereas a scan makes it ten times as high.
    static constexpr double max_growth = 3;

    /// Measures a feature at each size, in ascending order. `cost` returns CPU seconds per item.
    void add(std::string const& feature, std::array<std::size_t, 3> const& sizes,
             std::function<double(std::size_t)> const& cost) {
        std::array costs{cost(sizes[0]), cost(sizes[1]), cost(sizes[2])};
        // Other programs can only slow a measurement down, so a doubtful one is repeated.
        for (int retries = 0; retries < 2 && costs[2] > goal * costs[1]; ++retries) {
            for (std::size_t i = 1; i < 3; ++i) costs[i] = std::min(costs[i], cost(sizes[i]));
        }
        for (std::size_t i = 0; i < 3; ++i) record(feature, sizes[i], costs[i]);
    }
    /// Adds one measurement, for features that share a growing cluster. The third one completes the feature.
    void record(std::string const& feature, std::size_t size, double seconds_per_item) {
        auto& costs = costs_[feature];
        costs[size] = seconds_per_item;
        if (costs.size() != 3) return;
        auto const [largest, last] = *costs.rbegin();
        auto const [middle, previous] = *std::next(costs.rbegin());
        double const decades = std::log10(static_cast<double>(largest) / static_cast<double>(middle));
        double const factor = std::pow(last / previous, 1 / std::max(decades, 1.0));
        bool const grows = !(factor <= max_growth);
        failures_ += grows ? 1 : 0;
        above_goal_ += factor > goal ? 1 : 0;
        measure::report("interfaces.features", static_cast<double>(++features_));
        measure::report("interfaces.features_above_goal", static_cast<double>(above_goal_));
        std::printf("%-36s", feature.c_str());
        for (auto const& [items, seconds] : costs) std::printf(" %7zu: %9.3f us", items, seconds * 1e6);
        std::printf("  growth %.2f%s\n", factor, grows ? "  GROWS" : factor > goal ? "  above the goal" : "");
        std::fflush(stdout);
        measure::report("interfaces." + feature + ".us", last * 1e6);
        measure::report("interfaces." + feature + ".growth", factor);
    }
    /// Reports a ratio to a baseline of the same run.
    void ratio(std::string const& key, double value) const {
        std::printf("%-36s %.2f\n", key.c_str(), value);
        measure::report("interfaces." + key, value);
    }

    [[nodiscard]] std::size_t failures() const noexcept { return failures_; }

private:
    std::map<std::string, std::map<std::size_t, double>> costs_;
    std::size_t features_ = 0, above_goal_ = 0, failures_ = 0;
};

void measure_discovery(growth& table);
void measure_members(growth& table);
void measure_data(growth& table);
void measure_daemon(growth& table);
void measure_dns(growth& table);

} // namespace bench

#endif
