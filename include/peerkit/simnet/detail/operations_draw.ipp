// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Draws an operations plan from a seed.
#ifndef PEERKIT_SIMNET_DETAIL_OPERATIONS_DRAW_IPP
#define PEERKIT_SIMNET_DETAIL_OPERATIONS_DRAW_IPP

#include <peerkit/core/rng.hpp>
#include <peerkit/simnet/detail/inventory.hpp>
#include <peerkit/simnet/operations.hpp>

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <optional>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {
namespace detail {

/// No expression makes two unsequenced draws, because their order would depend on the compiler.
class plan_generator {
public:
    plan_generator(std::uint64_t seed, operations_bounds bounds)
        : bounds_{std::move(bounds)}, rng_{seed ^ 0x6f7065726174696fU}, plan_{seed} {
    } // independent of the cluster's draws

    [[nodiscard]] operations_plan generate() {
        draw_setup();
        std::size_t const count = bounds_.mode == plan_mode::single ? 1 : between(2, bounds_.max_operations);
        while (plan_.operations.size() < count) {
            std::size_t const first = plan_.operations.size();
            if (bounds_.mode == plan_mode::overlapping && count - first > 1) {
                for (auto faults = between(1, std::min<std::size_t>(count - first - 1, 3)); faults != 0; --faults)
                    append(true);
            }
            if (!append(false)) break;
            for (std::size_t i = first; i + 1 < plan_.operations.size(); ++i)
                overlap(plan_.operations[i], plan_.operations.back());
        }
        return plan_;
    }

private:
    using kind = operation_kind;

    [[nodiscard]] std::uint32_t between(std::uint64_t low, std::uint64_t high) {
        return static_cast<std::uint32_t>(low + uniform(rng_, high - low + 1));
    }
    [[nodiscard]] bool one_in(std::uint32_t odds) { return between(1, odds) == 1; }
    template <typename T>
    [[nodiscard]] T pick(std::initializer_list<T> choices) {
        return choices.begin()[between(0, choices.size() - 1)];
    }
    [[nodiscard]] duration below(duration limit) {
        return std::chrono::floor<std::chrono::milliseconds>(uniform(rng_, limit));
    }
    /// Draws the scale first, so that times on both sides of each protocol timeout are common.
    [[nodiscard]] duration seconds_below(std::initializer_list<int> scales) {
        return below(std::chrono::seconds{pick(scales)});
    }
    [[nodiscard]] std::vector<node_index> sample(std::vector<node_index> pool, std::size_t low, std::size_t high) {
        shuffle(std::span{pool}, rng_);
        pool.resize(between(low, high));
        return pool;
    }

    void draw_setup() {
        cluster_setup& setup = plan_.setup;
        setup.nodes = between(bounds_.min_nodes, bounds_.max_nodes);
        setup.links = pick({link_profile::lan, link_profile::lan, link_profile::regional,
                            link_profile::intercontinental, link_profile::home});
        setup.stored_identities = one_in(2);
        setup.disks = one_in(2);
        setup.single_seed = one_in(4);
        setup.default_options = one_in(2);
        machines_ = inventory{setup.nodes};
    }

    [[nodiscard]] std::optional<kind> draw_kind(bool faults_only) {
        std::vector<kind> possible = bounds_.kinds;
        std::erase_if(possible, [&](kind candidate) {
            bool const needs_peer = candidate == kind::scale_in || candidate == kind::one_way_cut ||
                                    candidate == kind::isolation || candidate == kind::partition;
            return (faults_only && !is_fault(candidate)) || (needs_peer && machines_.in_service().size() < 2);
        });
        if (possible.empty()) return std::nullopt;
        return possible[between(0, possible.size() - 1)];
    }

    bool append(bool background) {
        auto const drawn = draw_kind(background);
        if (!drawn) return false;
        operation step{.kind = *drawn, .background = background};
        step.delay = std::chrono::seconds{1} + seconds_below({5, 30});
        if (is_fault(step.kind))
            draw_fault(step);
        else
            draw_procedure(step);
        if (step.kind == kind::full_disk || step.kind == kind::offline_backup_restore ||
            step.kind == kind::live_backup_restore)
            plan_.setup.disks = true;
        machines_.advance(step);
        plan_.operations.push_back(std::move(step));
        return true;
    }

    /// Moves a background fault so that it is in effect at some instant of the foreground operation.
    void overlap(operation& fault, operation const& foreground) {
        bool const has_length = foreground.kind != kind::scale_in && foreground.kind != kind::scale_out &&
                                foreground.length != operation::forever;
        duration const instant = foreground.delay + below(has_length ? foreground.length : duration{});
        fault.delay = instant - below(std::min(instant, fault.length));
    }

    [[nodiscard]] std::vector<node_index> draw_removable(std::size_t max_count) {
        std::vector<node_index> pool = machines_.in_service();
        if (plan_.setup.single_seed) std::erase(pool, node_index{0});
        return sample(std::move(pool), 1, max_count);
    }
    void draw_stop(operation& step) {
        step.stop = one_in(3) ? pick({stop_mode::crash, stop_mode::power_off}) : stop_mode::graceful;
        if (step.stop == stop_mode::graceful) step.grace_period = std::chrono::seconds{pick({2, 10, 30, 30, 30, 90})};
    }
    void draw_crash(operation& step, std::size_t max_permanent) {
        step.stop = pick({stop_mode::crash, stop_mode::power_off});
        if (machines_.in_service().size() > 1 && !step.background && one_in(4)) {
            step.machines = draw_removable(max_permanent);
            step.length = operation::forever;
        } else {
            step.wipe_disks = one_in(4);
        }
    }

    void draw_procedure(operation& step) {
        std::vector<node_index> const& all = machines_.in_service();
        step.gap = seconds_below({0, 0, 2, 15});
        switch (step.kind) {
        case kind::rolling_restart:
            if (one_in(2)) step.machines = sample(all, one_in(2) ? 1 : all.size(), all.size());
            step.length = seconds_below({0, 1, 10});
            step.wipe_disks = one_in(4);
            step.gate = one_in(3) ? readiness_gate::recovered : readiness_gate::ready;
            return draw_stop(step);
        case kind::full_restart:
            step.length = seconds_below({2, 90});
            step.gap = seconds_below({1, 10, 30});
            return draw_stop(step);
        case kind::scale_out:
            step.count = between(1, 4);
            step.gate = pick({readiness_gate::none, readiness_gate::ready, readiness_gate::recovered});
            return;
        case kind::scale_in:
            step.machines = draw_removable(all.size() - 1);
            step.gate = pick({readiness_gate::none, readiness_gate::ready, readiness_gate::recovered});
            return;
        case kind::offline_backup_restore:
            step.length = seconds_below({20});
            step.gate = pick({readiness_gate::ready, readiness_gate::recovered});
            return;
        case kind::live_backup_restore: step.length = seconds_below({20}); return draw_stop(step);
        default:
            step.machines = sample(all, std::min<std::size_t>(2, all.size()), all.size());
            step.length = seconds_below({0, 2, 15});
            step.gap = std::chrono::seconds{1} + seconds_below({10, 40, 40, 120});
            return draw_crash(step, all.size() - 1);
        }
    }

    void draw_fault(operation& step) {
        std::vector<node_index> const& all = machines_.in_service();
        std::size_t const count = step.kind == kind::one_way_cut ? 2 : 1;
        step.machines = sample(all, count, step.kind == kind::partition ? all.size() - 1 : count);
        step.length = std::chrono::milliseconds{100} + seconds_below({3, 20, 20, 120});
        if (step.kind == kind::outage) draw_crash(step, 1);
        if (step.kind != kind::wrong_clock) return;
        step.clock_offset = std::chrono::milliseconds{100} + seconds_below({5, 300, 7200, 172'800});
        if (one_in(2)) step.clock_offset = -step.clock_offset;
        if (bounds_.mode != plan_mode::sequential && one_in(3)) step.length = operation::forever;
    }

    operations_bounds bounds_;
    seeded_rng rng_;
    operations_plan plan_;
    inventory machines_{0};
};

} // namespace detail

PEERKIT_DECL operations_plan operations_plan::draw(std::uint64_t seed, operations_bounds const& bounds) {
    auto const require = [](bool condition, std::string const& problem) {
        if (!condition) throw test_failure{"invalid operations_bounds: " + problem};
    };
    require(bounds.min_nodes >= 2 && bounds.min_nodes <= bounds.max_nodes,
            "min_nodes is " + std::to_string(bounds.min_nodes) + "; it must be between 2 and max_nodes, which is " +
                std::to_string(bounds.max_nodes));
    require(bounds.mode == plan_mode::single || bounds.max_operations >= 2,
            "max_operations is " + std::to_string(bounds.max_operations) + "; use at least 2, or plan_mode::single");
    operations_bounds complete = bounds;
    for (int i = 0; bounds.kinds.empty() && i <= static_cast<int>(operation_kind::wrong_clock); ++i)
        complete.kinds.push_back(static_cast<operation_kind>(i));
    require(bounds.mode != plan_mode::overlapping ||
                std::any_of(complete.kinds.begin(), complete.kinds.end(), is_fault),
            "plan_mode::overlapping needs a fault among the kinds, such as operation_kind::outage");
    return detail::plan_generator{seed, std::move(complete)}.generate();
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
