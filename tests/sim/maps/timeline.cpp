// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of timeline.hpp.
#include "timeline.hpp"

#include <algorithm>
#include <map>

namespace maps {

bool overlaps(intervals const& periods, interval time) {
    return std::ranges::any_of(periods, [&](interval period) { return period.overlaps(time); });
}

timeline::timeline(history const& run) : run_{run} {
    std::multimap<instant, failure> failures;
    std::map<std::string, intervals> impaired;
    for (fault const& injected : run.faults) {
        if (injected.kind == fault_kind::full_disk || injected.kind == fault_kind::rollback ||
            injected.kind == fault_kind::reshuffle)
            continue;
        interval time{injected.time.start, recovered(injected.time.end)};
        // The others know the seed's address, so they must find it within seconds.
        instant const deadline = time.start + 10s;
        auto const is_too_long = [&](interval apart) { return apart.start <= time.start + 1s && apart.end > deadline; };
        if (injected.kind == fault_kind::lone_seed && std::ranges::any_of(run.disagreements, is_too_long))
            time.end = deadline;
        bool const hits_relay = std::ranges::any_of(run.processes, [&](process const& node) {
            return node.is_relay && (node.machine == injected.machine || node.machine == injected.peer);
        });
        bool const hits_all = injected.kind == fault_kind::split || injected.kind == fault_kind::loss || hits_relay;
        failures.emplace(time.start, failure{time, injected.machine, hits_all});
        impaired[injected.machine].push_back(time);
        impaired[injected.peer].push_back(time);
    }
    for (process const& node : run.processes) {
        rebalancing.push_back({node.life.start, recovered(node.life.start)});
        instant const stop = node.serving().end;
        if (stop == never) continue;
        rebalancing.push_back({stop, recovered(node.life.end)});
        failures.emplace(stop, exit_of(node));
        if (fewest_serving({stop, stop}) == 0) add_shutdown(stop);
    }
    for (auto const& [start, next] : failures) add_to_episode(next);

    unhealthy = shutdowns;
    for (episode const& past : episodes) {
        unhealthy.push_back(past.time);
        if (past.outage_start != never) outages_.push_back({past.outage_start, past.time.end});
        if (past.loss_start != never) wipeouts.push_back({past.loss_start, past.time.end});
        if (past.blackout_start != never) blackouts.push_back({past.blackout_start, past.time.end});
    }
    for (process const& node : run.processes) {
        intervals& periods = disconnections_.emplace_back(impaired[node.machine]);
        periods.insert(periods.end(), outages_.begin(), outages_.end());
    }
}

instant timeline::repaired(instant from, intervals const& obstacles) const {
    while (from < never) {
        interval const window{from + 1ns, from + run_.settings.repair_time};
        auto const obstacle = std::ranges::find_if(obstacles, [&](interval time) { return time.overlaps(window); });
        if (obstacle == obstacles.end()) return window.end;
        from = obstacle->end;
    }
    return never;
}

std::size_t timeline::fewest_serving(interval time) const {
    auto const serving_at = [this](instant moment) {
        return std::ranges::count_if(run_.processes, [&](process const& node) {
            return node.life.start <= moment && moment < node.serving().end;
        });
    };
    auto fewest = serving_at(time.start);
    for (process const& node : run_.processes) {
        if (time.contains(node.serving().end)) fewest = std::min(fewest, serving_at(node.serving().end));
    }
    return static_cast<std::size_t>(fewest);
}

duration timeline::max_clock_lead(instant until) const {
    duration lead{};
    for (clock_error const& clock : run_.clock_errors) {
        if (clock.since <= until) lead = std::max(lead, clock.offset);
    }
    return lead;
}

duration timeline::max_clock_lag(instant until) const {
    duration lag{};
    for (clock_error const& clock : run_.clock_errors) {
        if (clock.since <= until) lag = std::max(lag, -clock.offset);
    }
    return lag;
}

std::size_t timeline::quorum() const {
    return run_.settings.is_replicated() ? 2 : run_.settings.partitioning.confirmations;
}

instant timeline::next_start(instant after, std::string const& machine) const {
    auto const next = std::ranges::find_if(run_.processes, [&](process const& node) {
        return node.life.start > after && (machine.empty() || node.machine == machine);
    });
    return next == run_.processes.end() ? never : next->life.start;
}

timeline::failure timeline::exit_of(process const& node) const {
    bool const is_awaited = !run_.settings.is_replicated() && run_.settings.is_persistent() && !node.has_left;
    instant const given_up = node.life.end + (is_awaited ? run_.settings.partitioning.wait_for_return : 0s);
    instant const restarted = next_start(node.life.end, node.machine);
    bool const wipes_data = node.disk_reopened == never;
    // A replacement ends the wait for re-replication, but an only replica is awaited until its partitions are lost.
    instant const replaced = run_.settings.partitioning.copies == 1 ? given_up : std::min(restarted, given_up);
    instant const over = wipes_data ? replaced : node.disk_reopened;
    auto const in_sync = std::ranges::upper_bound(run_.in_sync, over);
    return {.time = {node.serving().end, std::min(recovered(over), in_sync == run_.in_sync.end() ? never : *in_sync)},
            .machine = node.machine,
            .splits_network = node.is_relay,
            .wipes_data = wipes_data,
            .is_graceful = node.has_left && !node.is_relay};
}

bool timeline::has_lost_everyone(episode const& current) const {
    return !current.wiped.empty() && std::ranges::all_of(run_.processes, [&](process const& node) {
        bool const had_replica = node.serving().contains(current.time.start) &&
                                 (!run_.settings.is_replicated() || node.synced <= current.time.start);
        return !had_replica || current.wiped.contains(node.machine);
    });
}

void timeline::add_to_episode(failure const& next) {
    instant const now = next.time.start;
    if (episodes.empty() || episodes.back().time.end < now) {
        if (next.is_graceful) return;
        episodes.push_back({next.time});
    }
    episode& current = episodes.back();
    current.time.end = std::max(current.time.end, next.time.end);
    current.failed.insert(next.machine);
    if (next.wipes_data) current.wiped.insert(next.machine);
    std::size_t const replicas = std::min(quorum(), fewest_serving({now - 1ns, now - 1ns}));
    if (next.splits_network || current.failed.size() >= replicas)
        current.outage_start = std::min(current.outage_start, now);
    // During an outage, a leaving node may be unable to hand off, or to tell every replica that it has.
    bool const is_awaited = next.is_graceful && next.wipes_data && current.outage_start != never &&
                            !run_.settings.is_replicated() && run_.settings.is_persistent();
    if (is_awaited) outages_.push_back({now, next.time.end + run_.settings.partitioning.wait_for_return});
    if (has_lost_everyone(current))
        current.blackout_start = std::min(current.blackout_start, now);
    else if (run_.settings.is_replicated() || current.wiped.size() < quorum())
        return;
    current.loss_start = std::min(current.loss_start, now);
    // No replacement can end the wait for a partition whose replicas are all gone.
    if (!run_.settings.is_replicated() && run_.settings.is_persistent())
        outages_.push_back({now, recovered(now + run_.settings.partitioning.wait_for_return)});
}

void timeline::add_shutdown(instant start) {
    instant const first_back = next_start(start);
    instant last_back = first_back;
    bool has_disks = false;
    for (process const& node : run_.processes) {
        if (node.life.start > start || node.disk_reopened < start || node.disk_reopened == never) continue;
        has_disks = true;
        last_back = std::max(last_back, node.disk_reopened);
    }
    // A node that stopped shortly before is still on the stored rosters, so the wait for it starts again.
    instant rosters_stored = start;
    for (fault const& injected : run_.faults) {
        // A restore that kills the nodes takes no time, and their exits are timestamped nanoseconds after it.
        if (injected.kind == fault_kind::rollback && injected.time.overlaps({start - 1ms, start}))
            rosters_stored = injected.time.start;
    }
    bool const awaits_failed_node =
        has_disks && !run_.settings.is_replicated() && std::ranges::any_of(run_.processes, [&](process const& node) {
            bool const stays_away = node.serving().end <= start && node.disk_reopened == never;
            return stays_away && exit_of(node).time.end >= rosters_stored;
        });
    instant const end_of_wait =
        awaits_failed_node ? first_back + run_.settings.partitioning.wait_for_return : last_back;
    shutdowns.push_back({start, recovered(std::max(last_back, end_of_wait))});
    if (!has_disks) wipeouts.push_back(blackouts.emplace_back(interval{start, first_back}));
    instant const given_up = first_back + run_.settings.partitioning.wait_for_return;
    if (given_up < last_back) outages_.push_back({given_up, recovered(last_back)});
}

} // namespace maps
