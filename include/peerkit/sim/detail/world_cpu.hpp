// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// world: charging nodes for their work, and suspending those that wait for the CPU.
#ifndef PEERKIT_SIM_DETAIL_WORLD_CPU_HPP
#define PEERKIT_SIM_DETAIL_WORLD_CPU_HPP

#include <peerkit/sim/world.hpp>

#include <algorithm>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

template <SimulatedNode Node>
void world<Node>::charge_call(node_index i) {
    resident_type& r = residents_[i];
    duration work = std::exchange(work_, {}) + options_.cpu.input;
    if constexpr (requires { r.node->counters().signatures_checked; }) {
        std::uint64_t const total = r.node->counters().signatures_checked;
        std::uint64_t const checks = total - std::min(total, std::exchange(r.checks_charged, total));
        r.stats.signature_checks += checks;
        work += options_.cpu.signature_check * static_cast<duration::rep>(checks);
    }
    r.stats.cpu_time += work;
    stats_.cpu_time += work;
    if (!cpu_.is_limited(i) || !cpu_.charge(i, work, now_)) return;
    r.waits_for_cpu = true;
    r.armed_for = never;
    timers_.set(i, never);
    audit_.disturb();
    audit_.impair();
    schedule_cpu();
}

template <SimulatedNode Node>
void world<Node>::schedule_cpu() {
    // New work only postpones wake-ups, so an earlier event that is already scheduled will do.
    time_point const next = std::max(now_, cpu_.next_time());
    if (next >= cpu_event_) return;
    cpu_event_ = next;
    schedule(next, {occurrence_kind::cpu, 0, 0});
}

template <SimulatedNode Node>
void world<Node>::on_cpu() {
    if (now_ != cpu_event_) return;
    for (node_index i = cpu_.take_runnable(now_); i != nobody; i = cpu_.take_runnable(now_)) {
        residents_[i].waits_for_cpu = false;
        catch_up(i);
    }
    cpu_event_ = never;
    schedule_cpu();
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
