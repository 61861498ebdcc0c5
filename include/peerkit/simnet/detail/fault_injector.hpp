// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Applies faults to a cluster and undoes them, even if they overlap.
#ifndef PEERKIT_SIMNET_DETAIL_FAULT_INJECTOR_HPP
#define PEERKIT_SIMNET_DETAIL_FAULT_INJECTOR_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/detail/inventory.hpp>
#include <peerkit/simnet/operation.hpp>

#include <cstddef>
#include <map>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

/// A machine or link stays faulty until the last operation that affects it has ended. Records must outlive the
/// injector.
class fault_injector {
public:
    explicit fault_injector(cluster& target) noexcept : cluster_{target} {}

    /// Keeps a machine down until `release`. The caller then stops it.
    void hold(operation_record& record, node_index machine) {
        hold_state& state = holds_[machine];
        ++state.count;
        state.downtimes.emplace_back(&record, record.downtimes.size());
        record.downtimes.push_back({machine, cluster_.elapsed(), cluster_.elapsed()});
    }
    void kill(downtime& down, stop_mode mode) {
        down.killed = mode == stop_mode::power_off ? cluster_.power_off(down.machine) : cluster_.crash(down.machine);
    }
    /// Starts a machine again, unless it is retired or another operation holds it.
    void release(node_index machine, bool wipe_disk) {
        if (wipe_disk) {
            cluster_.disk_of(machine).files.clear();
            cluster_.disk_of(machine).node_state.reset();
        }
        hold_state& state = holds_[machine];
        if (--state.count != 0 || cluster_.retired(machine)) return;
        for (auto const& [record, index] : std::exchange(state.downtimes, {}))
            record->downtimes[index].restarted = cluster_.elapsed();
        cluster_.restart(machine);
    }

    void inject(operation_record& record) {
        operation const& fault = record.performed;
        active_.push_back(&fault);
        for (node_index const machine : fault.machines) {
            if (fault.kind == kind::outage) {
                hold(record, machine);
                kill(record.downtimes.back(), fault.stop);
                if (fault.length == operation::forever) cluster_.retire(machine);
            }
            if (fault.kind == kind::full_disk)
                capacities_.emplace(machine, std::exchange(cluster_.disk_of(machine).capacity, 0U));
            if (fault.kind == kind::pause) cluster_.pause(machine);
            if (fault.kind == kind::wrong_clock) cluster_.set_wall_clock_offset(machine, fault.clock_offset);
        }
        update_links();
    }
    void repair(operation_record const& record) {
        operation const& fault = record.performed;
        std::erase(active_, &fault);
        for (node_index const machine : fault.machines) {
            operation const* const other = latest_active(fault.kind, machine);
            if (fault.kind == kind::outage) release(machine, fault.wipe_disks);
            if (fault.kind == kind::full_disk && other == nullptr) {
                cluster_.disk_of(machine).capacity = capacities_[machine];
                capacities_.erase(machine);
            }
            if (fault.kind == kind::pause && other == nullptr) cluster_.resume(machine);
            if (fault.kind == kind::wrong_clock)
                cluster_.set_wall_clock_offset(machine, other != nullptr ? other->clock_offset : duration{});
        }
        update_links();
    }

    /// Makes the cuts match the active faults and the current machines. Cuts that the test made itself are left alone.
    void update_links() {
        for (auto const& [from, to] : std::exchange(cuts_, {})) cluster_.net().mend(from, to);
        for (operation const* const fault : active_) {
            for (node_index from = 0; from < cluster_.size(); ++from) {
                for (node_index to = 0; to < cluster_.size(); ++to) {
                    if (from == to || !severs(*fault, from, to) || cluster_.net().is_cut(from, to)) continue;
                    cluster_.net().cut(from, to);
                    cuts_.emplace_back(from, to);
                }
            }
        }
    }

private:
    using kind = operation_kind;

    struct hold_state {
        std::size_t count = 0;
        std::vector<std::pair<operation_record*, std::size_t>> downtimes; ///< that the next start ends
    };

    [[nodiscard]] static bool severs(operation const& fault, node_index from, node_index to) noexcept {
        if (fault.kind == kind::one_way_cut) return from == fault.machines.front() && lists(fault.machines, to);
        if (fault.kind == kind::isolation) return lists(fault.machines, from) || lists(fault.machines, to);
        return fault.kind == kind::partition && lists(fault.machines, from) != lists(fault.machines, to);
    }
    [[nodiscard]] operation const* latest_active(kind wanted, node_index machine) const noexcept {
        operation const* latest = nullptr;
        for (operation const* const fault : active_) {
            if (fault->kind == wanted && lists(fault->machines, machine)) latest = fault;
        }
        return latest;
    }

    cluster& cluster_;
    std::vector<operation const*> active_;
    std::map<node_index, hold_state> holds_;
    std::map<node_index, std::size_t> capacities_; ///< of full disks, before they filled up
    std::vector<std::pair<node_index, node_index>> cuts_;
};

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
