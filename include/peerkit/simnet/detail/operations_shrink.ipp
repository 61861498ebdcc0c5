// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Shrinks a failing operations plan.
#ifndef PEERKIT_SIMNET_DETAIL_OPERATIONS_SHRINK_IPP
#define PEERKIT_SIMNET_DETAIL_OPERATIONS_SHRINK_IPP

#include <peerkit/simnet/detail/inventory.hpp>
#include <peerkit/simnet/operations.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {
namespace detail {

/// Greedy search for a local minimum. Every edit makes the plan strictly simpler, so the search terminates.
class plan_shrinker {
public:
    plan_shrinker(operations_plan plan, std::function<bool(operations_plan const&)> const& fails, std::size_t max_runs)
        : best_{std::move(plan)}, fails_{fails}, runs_left_{max_runs} {}

    [[nodiscard]] operations_plan minimise() {
        for (;;) {
            operations_plan const before = best_;
            for (std::size_t i = best_.operations.size(); i-- != 0;)
                attempt([i](operations_plan& plan) {
                    plan.operations.erase(plan.operations.begin() + static_cast<std::ptrdiff_t>(i));
                });
            simplify_setup();
            for (std::size_t i = 0; i < best_.operations.size(); ++i) simplify_operation(i);
            if (best_ == before) return best_;
        }
    }

private:
    bool attempt(std::function<void(operations_plan&)> const& edit) {
        operations_plan candidate = best_;
        edit(candidate);
        if (runs_left_ == 0 || candidate == best_ || !is_viable(candidate)) return false;
        --runs_left_;
        if (!fails_(candidate)) return false;
        best_ = std::move(candidate);
        return true;
    }
    /// A plan that retires every machine, or the only seed, would fail for a reason of its own.
    [[nodiscard]] static bool is_viable(operations_plan const& plan) {
        inventory machines{plan.setup.nodes};
        return machines.validate(plan.operations).empty() && !machines.in_service().empty() &&
               (!plan.setup.single_seed || lists(machines.in_service(), 0));
    }

    static void remove_machine(operations_plan& plan, node_index removed) {
        auto const is_only_target = [removed](operation const& step) { return step.machines == std::vector{removed}; };
        std::erase_if(plan.operations, is_only_target); // an empty list would mean all machines
        --plan.setup.nodes;
        for (operation& step : plan.operations) {
            std::erase(step.machines, removed);
            for (node_index& machine : step.machines) machine -= machine > removed ? 1 : 0;
        }
    }
    void simplify_setup() {
        for (node_index machine = best_.setup.nodes; machine-- != 0 && best_.setup.nodes > 2;)
            attempt([machine](operations_plan& plan) { remove_machine(plan, machine); });
        // Disks and identities stay: without them, data is lost for other reasons.
        attempt([](operations_plan& plan) { plan.setup.links = std::min(plan.setup.links, link_profile::lan); });
        attempt([](operations_plan& plan) { plan.setup.single_seed = false; });
        attempt([](operations_plan& plan) { plan.setup.default_options = true; });
    }
    void simplify_operation(std::size_t index) {
        auto const edit = [this, index](std::function<void(operation&)> const& change) {
            return attempt([&](operations_plan& plan) { change(plan.operations[index]); });
        };
        for (node_index const machine : std::vector<node_index>(best_.operations[index].machines)) {
            edit([machine](operation& step) {
                if (step.machines.size() > 1) std::erase(step.machines, machine);
            });
        }
        edit([](operation& step) { step.count = (step.count + 1) / 2; });
        edit([](operation& step) { step.background = false; });
        edit([](operation& step) { step.wipe_disks = false; });
        for (auto const time : {&operation::delay, &operation::length, &operation::gap, &operation::clock_offset}) {
            duration const shortest = operation{}.*time;
            duration const current = best_.operations[index].*time;
            if (current == operation::forever || std::chrono::abs(current) <= shortest) continue;
            if (edit([&](operation& step) { step.*time = shortest; })) continue;
            while (edit([&](operation& step) {
                step.*time = std::chrono::duration_cast<std::chrono::seconds>(step.*time / 2);
            })) {}
        }
    }

    operations_plan best_;
    std::function<bool(operations_plan const&)> const& fails_;
    std::size_t runs_left_;
};

} // namespace detail

PEERKIT_DECL operations_plan operations_plan::shrink(std::function<bool(operations_plan const&)> const& fails,
                                                     std::size_t max_runs) const {
    if (!fails) throw test_failure{"operations_plan::shrink needs a function that runs a plan"};
    return detail::plan_shrinker{*this, fails, max_runs}.minimise();
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
