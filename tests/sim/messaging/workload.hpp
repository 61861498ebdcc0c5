// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a random workload through a fault plan or an operations plan, and checks its history.
#ifndef PEERKIT_TESTS_SIM_MESSAGING_WORKLOAD_HPP
#define PEERKIT_TESTS_SIM_MESSAGING_WORKLOAD_HPP

#include <peerkit/simnet/operations.hpp>
#include <support/sim/plan.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "clients.hpp"

namespace sweep::messaging {

/// A run has three phases: random load during the faults, convergence without load, and a probe from every node. The
/// probes come last because new traffic could repair what should have recovered by itself.
///
/// A derived class deploys its application on zero machines; the plan spawns them.
class workload {
public:
    workload(workload const&) = delete;
    workload& operator=(workload const&) = delete;

    /// @param property what the verdict names if the history violates a guarantee
    [[nodiscard]] sim::verdict run(sim::plan const& plan, sim::property property);
    /// Returns the violations, or an empty string.
    [[nodiscard]] std::string run(sim::operations_plan const& plan);

protected:
    workload(sim::cluster& cluster, std::uint64_t salt) : cluster_{cluster}, rng_{cluster.seed() ^ salt} {}
    ~workload() = default;

    /// Adds the faults that concern only this workload to a fault plan.
    virtual void schedule_faults() {}
    /// Schedules bursts of calls with `at_random_time`.
    virtual void schedule_load() = 0;
    /// Makes a few calls that are well within the limits.
    virtual void probe(node_index machine) = 0;
    /// Returns a line for each guarantee that the history so far violates.
    [[nodiscard]] virtual std::string violations() = 0;

    [[nodiscard]] std::uint64_t draw(std::uint64_t bound) { return peerkit::uniform(rng_, bound); }
    template <typename T, std::size_t N>
    [[nodiscard]] T one_of(T const (&choices)[N]) {
        return choices[draw(N)];
    }
    /// Both may draw a machine that is down or has been replaced.
    /// @{
    [[nodiscard]] node_index any_machine() { return static_cast<node_index>(draw(cluster_.size())); }
    [[nodiscard]] node_index initial_machine() { return static_cast<node_index>(draw(initial_nodes_)); }
    /// @}
    /// Calls `start` early enough for something of that length to be over by `load_end`.
    void at_random_time(duration length, std::function<void()> start);
    [[nodiscard]] duration load_end() const { return load_end_; }
    /// Declares a fault that the state of the simulated network and processes does not reveal.
    void note_fault(duration length = {});
    [[nodiscard]] tests::stable_periods const& stable() const { return stable_; }

    sim::cluster& cluster_;
    std::uint32_t initial_nodes_ = 0;

private:
    void start_load(duration start, duration end);
    void monitor();
    [[nodiscard]] bool is_healthy() const;
    [[nodiscard]] std::string converge();
    [[nodiscard]] std::string finish();

    peerkit::seeded_rng rng_;
    duration load_start_{}, load_end_{};
    duration last_fault_{}, next_probe_{};
    std::uint64_t changes_ = 0;
    tests::stable_periods stable_;
};

template <typename Workload>
[[nodiscard]] sim::verdict run_faults(sim::plan const& plan, sim::property property,
                                      gossip::tunables const& tunables = gossip::lan()) {
    sim::cluster cluster{plan.options(sim::cluster::default_options(plan.seed, tunables))};
    cluster.set_seeds({0});
    return Workload{cluster, options_like({.tunables = tunables, .remembers = plan.seed % 4 >= 2})}.run(plan, property);
}

template <typename Workload>
[[nodiscard]] std::string run_operations(std::uint64_t seed) {
    auto const plan = sim::operations_plan::draw(seed, {.mode = static_cast<sim::plan_mode>(seed % 3), .max_nodes = 5});
    sim::cluster cluster{seed};
    return Workload{cluster, plan.setup.apply(cluster)}.run(plan);
}

} // namespace sweep::messaging

#endif
