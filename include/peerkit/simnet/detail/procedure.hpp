// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The steps of restarts, scaling, backups and restores.
#ifndef PEERKIT_SIMNET_DETAIL_PROCEDURE_HPP
#define PEERKIT_SIMNET_DETAIL_PROCEDURE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/detail/fault_injector.hpp>
#include <peerkit/simnet/operation.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

[[nodiscard]] inline bool all_ready(cluster const& target) {
    for (node_index machine = 0; machine < target.size(); ++machine) {
        if (target.up(machine) && !target.ready(machine)) return false;
    }
    return true;
}

[[nodiscard]] inline bool has_recovered(cluster const& target, operation_hooks const& hooks) {
    return all_ready(target) && target.all_see_all() && (!hooks.in_sync || hooks.in_sync());
}

/// Performs one operation that is not a fault, advancing time and filling in its record.
class procedure {
public:
    procedure(cluster& target, fault_injector& faults, operation_hooks const& hooks, operation_record& record) noexcept
        : cluster_{target}, faults_{faults}, hooks_{hooks}, record_{record}, step_{record.performed} {}

    void run() {
        switch (step_.kind) {
        case operation_kind::rolling_restart: return in_turn(&procedure::restart);
        case operation_kind::full_restart:
            stop(record_.machines, step_.stop);
            cluster_.run_for(step_.length);
            return in_turn(&procedure::start);
        case operation_kind::scale_out: return in_turn(&procedure::add);
        case operation_kind::scale_in:
            if (step_.gate != readiness_gate::none) return in_turn(&procedure::remove);
            stop(record_.machines, step_.stop);
            for (node_index const machine : record_.machines) cluster_.retire(machine);
            return;
        case operation_kind::offline_backup_restore:
            record_.backup_start = cluster_.elapsed();
            in_turn(&procedure::copy_stopped);
            return restore(crash_mode());
        case operation_kind::live_backup_restore: back_up_live(); return restore(step_.stop);
        default: return in_turn(&procedure::crash);
        }
    }

private:
    void in_turn(void (procedure::*action)(node_index)) {
        for (node_index const machine : record_.machines) {
            if (record_.gate_timed_out) return;
            if (machine != record_.machines.front()) cluster_.run_for(step_.gap);
            (this->*action)(machine);
        }
    }
    void wait_for(std::function<bool()> const& condition) {
        if (!cluster_.run_until(condition, step_.timeout)) record_.gate_timed_out = true;
    }
    void pass_gate(node_index machine) {
        if (step_.gate == readiness_gate::none) return;
        wait_for([this, machine] {
            bool const is_ready = cluster_.retired(machine) ? all_ready(cluster_) : cluster_.ready(machine);
            return is_ready && (step_.gate == readiness_gate::ready || has_recovered(cluster_, hooks_));
        });
    }
    [[nodiscard]] stop_mode crash_mode() const noexcept {
        return step_.stop == stop_mode::graceful ? stop_mode::crash : step_.stop;
    }

    void stop(std::vector<node_index> const& machines, stop_mode mode) {
        for (node_index const machine : machines) faults_.hold(record_, machine);
        std::vector<downtime*> running;
        for (downtime& down : std::span{record_.downtimes}.last(machines.size())) running.push_back(&down);
        auto const have_exited = [&] {
            for (downtime* const down : running) {
                // A paused process handles the signal only once it resumes.
                if (!cluster_.leaving(down->machine)) cluster_.leave(down->machine);
                down->exited = cluster_.elapsed();
            }
            std::erase_if(running, [this](downtime const* down) { return !cluster_.up(down->machine); });
            return running.empty();
        };
        if (mode == stop_mode::graceful && cluster_.run_until(have_exited, step_.grace_period)) return;
        for (downtime* const down : running) faults_.kill(*down, mode);
    }
    void start(node_index machine) { faults_.release(machine, step_.wipe_disks); }

    void restart(node_index machine) {
        stop({machine}, step_.stop);
        cluster_.run_for(step_.length);
        start(machine);
        pass_gate(machine);
    }
    void crash(node_index machine) {
        stop({machine}, crash_mode());
        if (step_.length == operation::forever) return cluster_.retire(machine);
        cluster_.run_for(step_.length);
        start(machine);
    }
    void add(node_index machine) {
        cluster_.check(cluster_.spawn() == machine, "a test must not add machines during scale_out");
        faults_.update_links();
        pass_gate(machine);
    }
    void remove(node_index machine) {
        stop({machine}, step_.stop);
        cluster_.retire(machine);
        if (machine != record_.machines.back()) pass_gate(machine);
    }

    void copy_disk(node_index machine) {
        backup_[machine] = cluster_.disk_of(machine);
        last_copy_ = cluster_.elapsed();
    }
    void copy_stopped(node_index machine) {
        stop({machine}, step_.stop);
        copy_disk(machine);
        faults_.release(machine, false);
        pass_gate(machine);
    }
    void copy_running(node_index machine) {
        wait_for([&files = cluster_.disk_of(machine).files] {
            return std::none_of(files.begin(), files.end(), [](auto const& file) {
                return file.first.ends_with(".map-next") || file.first.ends_with(".shards-next");
            });
        });
        copy_disk(machine);
    }
    [[nodiscard]] std::uint64_t membership_changes() const noexcept {
        using event = gossip::event_kind;
        world_statistics const& totals = cluster_.statistics();
        return totals.crashes + totals.count(event::member_up) + totals.count(event::member_suspected) +
               totals.count(event::member_dead) + totals.count(event::member_left);
    }
    void back_up_live() {
        while (!record_.gate_timed_out) {
            wait_for([this] { return has_recovered(cluster_, hooks_); });
            record_.backup_start = cluster_.elapsed();
            std::uint64_t const changes = membership_changes();
            in_turn(&procedure::copy_running);
            if (membership_changes() == changes) return;
            if (cluster_.elapsed() - record_.start >= step_.timeout) record_.gate_timed_out = true;
        }
    }
    void restore(stop_mode mode) {
        if (record_.gate_timed_out) return;
        record_.backup_end = last_copy_;
        if (hooks_.on_progress) hooks_.on_progress(record_);
        cluster_.run_for(step_.length);
        stop(record_.machines, mode);
        for (auto& [machine, copy] : backup_) {
            disk& storage = cluster_.disk_of(machine);
            storage.files = std::move(copy.files);
            if (step_.kind == operation_kind::offline_backup_restore) storage.node_state = std::move(copy.node_state);
        }
        record_.restored = cluster_.elapsed();
        if (hooks_.on_progress) hooks_.on_progress(record_);
        for (node_index const machine : record_.machines) faults_.release(machine, false);
    }

    cluster& cluster_;
    fault_injector& faults_;
    operation_hooks const& hooks_;
    operation_record& record_;
    operation const& step_;
    std::map<node_index, disk> backup_;
    duration last_copy_{};
};

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#endif
