// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of exemptions.hpp.
#include "exemptions.hpp"

#include <algorithm>
#include <utility>

namespace maps {
namespace {

/// Covers the sampling of drifting clocks, and timestamps that were incremented to exceed their predecessor.
constexpr duration clock_resolution = 2ms;

/// How long a TCP connection may stay in backoff after heavy packet loss.
constexpr duration tcp_backoff = 20s;

bool has_partial_failure(history const& run, interval time) {
    return std::ranges::any_of(
        run.faults, [&](fault const& injected) { return injected.is_partial && injected.time.overlaps(time); });
}

} // namespace

bool exemptions::may_read_stale(process_id reader, interval time) const {
    return is_disconnected(reader, time) ||
           (run_.settings.partitioning.confirmations == 1 && overlaps(timeline_.rebalancing, time));
}

bool exemptions::is_everywhere(call const& write, process_id reader, interval time) const {
    if (run_.settings.is_replicated() && (run_.processes[reader].synced > time.start || may_die_with_writer(write)))
        return false;
    instant const replicated = timeline_.repaired(write.time.end, timeline_.unhealthy);
    return replicated <= time.start && !has_fault(fault_kind::loss, {write.time.start, time.end}) &&
           !may_have_created_map(reader, time);
}

bool exemptions::may_have_created_map(process_id reader, interval time) const {
    auto const is_newcomer = [&](process const& node) {
        return node.is_blank && node.life.start <= time.end &&
               timeline_.repaired(node.life.start, timeline_.unhealthy) > time.start;
    };
    process const& self = run_.processes[reader];
    if (!is_newcomer(self)) return false;
    return has_fault(fault_kind::lone_seed, {self.life.start, self.life.start}) ||
           std::ranges::count_if(run_.processes, is_newcomer) > 1;
}

bool exemptions::may_lack_replicas(interval time) const {
    auto const has_absent_disk = [&](process const& node) {
        return run_.settings.is_persistent() && node.life.end <= time.end &&
               time.end < node.disk_reopened + run_.settings.repair_time && node.disk_reopened != never;
    };
    return overlaps(timeline_.wipeouts, time) || has_fault(fault_kind::reshuffle, {{}, time.end}) ||
           std::ranges::any_of(run_.processes, has_absent_disk);
}

bool exemptions::has_fault(fault_kind kind, interval time) const {
    return std::ranges::any_of(
        run_.faults, [&](fault const& injected) { return injected.kind == kind && injected.time.overlaps(time); });
}

bool exemptions::may_not_have_arrived(call const& write, process_id reader, instant time) const {
    if (write.caller == reader) return false;
    process const& target = run_.processes[reader];
    instant const both_exist = std::max(write.time.end, target.life.start);
    interval const push{both_exist, both_exist + run_.settings.repair_time};
    if (push.end <= std::min(time, run_.processes[write.caller].serving().end) && !is_disconnected(reader, push) &&
        !is_disconnected(write.caller, push))
        return false;

    bool const was_repaired = timeline_.repaired(both_exist, timeline_.unhealthy) <= time;
    bool const was_in_initial_sync = target.synced <= time &&
                                     timeline_.repaired(write.time.end, timeline_.unhealthy) <= target.life.start &&
                                     !is_disconnected(reader, {target.life.start, target.synced});
    return !(was_repaired || was_in_initial_sync) || may_die_with_writer(write);
}

bool exemptions::may_die_with_writer(call const& write) const {
    interval const at_risk{write.time.end, timeline_.repaired(write.time.end, timeline_.unhealthy)};
    instant const stop = run_.processes[write.caller].serving().end;
    if (stop > at_risk.end) return false;
    bool has_failed = false;
    std::size_t wiped = 0;
    for (timeline::episode const& episode : timeline_.episodes) {
        has_failed = has_failed || episode.time.overlaps({stop, at_risk.end});
        if (episode.time.overlaps(at_risk)) wiped += episode.wiped.size();
    }
    return has_failed && std::ranges::none_of(run_.calls, [&](call const& later) {
               return later.kind == method::confirm && later.caller == write.caller && later.succeeded() &&
                      later.time.start > write.time.end && std::cmp_greater_equal(later.number, wiped);
           });
}

bool exemptions::may_be_destroyed(call const& write, instant time) const {
    interval const since_write{write.time.start, time};
    bool const is_loss_accepted = std::ranges::any_of(run_.faults, [&](fault const& accepted) {
        return accepted.kind == fault_kind::loss && since_write.contains(accepted.time.end);
    });
    auto const& options = run_.settings.partitioning;
    bool const is_lost_in_failover = options.confirmations == 1 && options.copies > 1;
    bool const may_go_unnoticed = run_.settings.is_replicated() || is_lost_in_failover;
    return overlaps(is_loss_accepted || may_go_unnoticed ? timeline_.wipeouts : timeline_.blackouts, since_write) ||
           std::ranges::any_of(run_.faults, [&](fault const& injected) {
               if (injected.kind == fault_kind::reshuffle)
                   return write.time.start <= injected.time.end && is_loss_accepted;
               if (injected.kind != fault_kind::rollback || time < injected.time.end) return false;
               instant const stored = run_.settings.is_replicated()
                                          ? timeline_.repaired(write.time.end, timeline_.unhealthy)
                                          : write.time.end;
               return injected.time.overlaps({write.time.start, stored});
           });
}

bool exemptions::may_take_effect(call const& write) const {
    return write.succeeded() || !run_.settings.is_replicated();
}

bool exemptions::may_apply_after(call const& write, call const& other) {
    return !write.succeeded() || write.time.end > other.time.start;
}

bool exemptions::may_have_later_timestamp(call const& first, call const& second) const {
    duration const skew = timeline_.max_clock_lead(first.time.end) + timeline_.max_clock_lag(second.time.end);
    if (second.time.start - first.time.end > skew + clock_resolution) return false;
    if (run_.settings.is_replicated()) return may_not_have_arrived(first, second.caller, second.time.start);
    return may_read_stale(second.caller, second.time);
}

bool exemptions::may_outlive_tombstone(call const& write, call const& removal, instant time) const {
    if (removal.value && !removal.has_ttl() && !removal.lifetime.with_writer) return false;
    instant const dropped = removal.time.start + run_.settings.storage.keep_erasures;
    if (dropped > time || !overlaps(timeline_.unhealthy, {dropped, removal.value ? time : dropped})) return false;
    return write.lifetime.with_writer || may_not_have_arrived(write, removal.caller, removal.time.start);
}

bool exemptions::may_consider_dead(process_id writer, process_id reader, interval time) const {
    bool const may_be_restoring = std::ranges::any_of(run_.disagreements, [&](interval apart) {
        instant const discarded = apart.start + run_.settings.storage.keep_erasures;
        return discarded <= apart.end && time.overlaps({discarded, apart.end + run_.settings.repair_time});
    });
    return may_be_restoring || run_.processes[writer].serving().end <= time.end || is_disconnected(writer, time) ||
           is_disconnected(reader, time);
}

bool exemptions::may_consider_alive(process_id writer, process_id reader, interval time) const {
    return time.start <= timeline_.recovered(run_.processes[writer].life.end) || is_disconnected(reader, time);
}

duration exemptions::ttl_tolerance(interval time) const {
    duration const skew = timeline_.max_clock_lead(time.end) + timeline_.max_clock_lag(time.end);
    if (skew <= 10s) return skew + clock_resolution;
    bool const is_one_clock = std::ranges::all_of(run_.clock_errors, [&](clock_error const& clock) {
        return clock.since > time.end || clock.machine == run_.clock_errors.front().machine;
    });
    bool const is_outvoted =
        is_one_clock && timeline_.fewest_serving(time) >= 3 && !overlaps(timeline_.unhealthy, time);
    return (is_outvoted ? 10s : skew) + clock_resolution;
}

duration exemptions::watcher_delay() const { return run_.settings.is_replicated() ? 0s : run_.settings.repair_time; }

bool exemptions::may_wait_for_transfer(call const& made) const {
    return made.kind == method::list && made.audit == 0 && !run_.settings.is_replicated() &&
           (overlaps(timeline_.rebalancing, made.time) || overlaps(timeline_.unhealthy, made.time));
}

bool exemptions::may_fail(call const& made) const {
    process const& caller = run_.processes[made.caller];
    if (caller.serving().end <= made.time.end) return true;
    bool const is_confirm = made.kind == method::confirm;
    if (run_.settings.is_replicated() && !is_confirm && made.kind != method::ready) return false;
    if (is_disconnected(made.caller, made.time) || overlaps(timeline_.shutdowns, made.time)) return true;
    if (!run_.settings.is_replicated() && has_partial_failure(run_, made.time)) return true;
    if (!is_confirm && !made.is_write() && made.kind != method::add) return may_wait_for_transfer(made);

    std::vector<std::string> const full = full_disks(made.time);
    if (is_confirm && std::ranges::count(full, caller.machine) != 0) return true;
    std::size_t needed = full.size() + (is_confirm ? static_cast<std::size_t>(made.number) + 1
                                                   : run_.settings.partitioning.confirmations);
    for (process_id id = 0; id < run_.processes.size(); ++id) {
        if (run_.processes[id].serving().overlaps(made.time) && is_disconnected(id, made.time)) ++needed;
    }
    // A full disk fails a call at once, so the call cannot wait for a node that is still joining.
    duration const join_time = full.empty() ? 0s : 2s;
    return timeline_.fewest_serving({made.time.start - join_time, made.time.end}) < needed;
}

bool exemptions::may_retry(call const& made) const {
    return overlaps(timeline_.unhealthy, made.time) || overlaps(timeline_.rebalancing, made.time) ||
           !full_disks(made.time).empty() ||
           has_partial_failure(run_, {made.time.start - tcp_backoff, made.time.end}) || may_fail(made);
}

bool exemptions::is_disconnected(process_id id, interval time) const {
    return overlaps(timeline_.disconnections(id), time);
}

std::vector<std::string> exemptions::full_disks(interval time) const {
    time.start -= 2s; // the node notices free space only when it retries
    std::vector<std::string> machines;
    for (fault const& injected : run_.faults) {
        if (injected.kind == fault_kind::full_disk && run_.settings.is_persistent() && injected.time.overlaps(time))
            machines.push_back(injected.machine);
    }
    return machines;
}

} // namespace maps
