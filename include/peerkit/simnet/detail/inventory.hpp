// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Validates a sequence of operations without running it.
#ifndef PEERKIT_SIMNET_DETAIL_INVENTORY_HPP
#define PEERKIT_SIMNET_DETAIL_INVENTORY_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/simnet/operation.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

[[nodiscard]] inline bool lists(std::vector<node_index> const& machines, node_index machine) noexcept {
    return std::find(machines.begin(), machines.end(), machine) != machines.end();
}

/// Tracks which machines are in service as operations add and retire them.
class inventory {
public:
    explicit inventory(std::size_t machines) { add(machines); }

    [[nodiscard]] std::vector<node_index> const& in_service() const noexcept { return in_service_; }
    void retire(node_index machine) { std::erase(in_service_, machine); }

    /// Accounts for a valid operation.
    void advance(operation const& step) {
        if (step.kind == kind::scale_out) add(step.count);
        bool const crashes = step.kind == kind::outage || step.kind == kind::successive_crashes;
        if (step.kind != kind::scale_in && (!crashes || step.length != operation::forever)) return;
        if (step.machines.empty()) in_service_.clear();
        for (node_index const machine : step.machines) retire(machine);
    }
    /// Accounts for the operations up to the first invalid one, and returns what is wrong with it, if there is one.
    [[nodiscard]] std::string validate(std::vector<operation> const& steps) {
        for (operation const& step : steps) {
            std::string problem = check_values(step);
            if (problem.empty()) problem = check_machines(step);
            if (!problem.empty()) return "invalid operation " + step.code() + ": " + problem;
            advance(step);
        }
        return {};
    }

private:
    using kind = operation_kind;

    void add(std::size_t count) {
        for (; count != 0; --count) in_service_.push_back(next_++);
    }

    [[nodiscard]] static std::string check_values(operation const& step) {
        constexpr duration year = std::chrono::days{365}; // limits keep the 64-bit nanosecond clocks from overflowing
        if (step.kind > kind::wrong_clock) return "the kind is unknown";
        bool const is_permanent = step.length == operation::forever;
        if (is_permanent && !is_fault(step.kind) && step.kind != kind::successive_crashes)
            return "only faults and successive crashes can last forever";
        for (duration const time :
             {step.delay, is_permanent ? year : step.length, step.gap, step.grace_period, step.timeout}) {
            if (time < duration::zero() || time > year) return "durations must be between zero and one year";
        }
        if (step.clock_offset < -100 * year || step.clock_offset > 100 * year)
            return "clock_offset must be within 100 years";
        if (step.kind == kind::wrong_clock && step.clock_offset == duration::zero()) return "set a clock_offset";
        if (step.background && !is_fault(step.kind)) return "only faults can run in the background";
        if (step.kind == kind::scale_out && (step.count == 0 || step.count > 10'000))
            return "count must be between 1 and 10000";
        return {};
    }
    [[nodiscard]] std::string check_machines(operation const& step) const {
        if (step.kind == kind::scale_out) return step.machines.empty() ? "" : "set count instead of listing machines";
        if (in_service_.empty()) return "the cluster has no machines; call deploy first";
        for (node_index const machine : step.machines) {
            std::string const name = "machine " + std::to_string(machine);
            if (machine >= next_) return name + " does not exist";
            if (!lists(in_service_, machine)) return name + " is retired";
            if (std::count(step.machines.begin(), step.machines.end(), machine) > 1) return name + " is listed twice";
        }
        if (step.kind == kind::one_way_cut && step.machines.size() < 2)
            return "list the sender and at least one receiver";
        if (step.machines.empty() && (is_fault(step.kind) || step.kind == kind::scale_in))
            return "list at least one machine";
        if (step.kind == kind::partition && step.machines.size() == in_service_.size())
            return "list only one side of the partition";
        return {};
    }

    std::vector<node_index> in_service_;
    node_index next_ = 0;
};

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
