// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of workload.hpp.
#include "workload.hpp"

#include <algorithm>
#include <utility>

namespace sweep::messaging {

sim::verdict workload::run(sim::plan const& plan, sim::property property) {
    initial_nodes_ = plan.nodes;
    sim::verdict verdict;
    try {
        for (sim::incident const& incident : plan.incidents) cluster_.at(incident.when, [this] { note_fault(); });
        start_load(plan.join_within, plan.faults);
        schedule_faults();
        verdict = sim::live_through(cluster_, plan);
        if (!verdict.fine()) {
            verdict.what += "\nat that moment:\n" + violations();
            return verdict;
        }
        verdict.what = finish();
    } catch (sim::test_failure const& failure) {
        verdict.what = failure.what();
    }
    if (!verdict.fine()) verdict.broken = property;
    return verdict;
}

std::string workload::run(sim::operations_plan const& plan) {
    initial_nodes_ = plan.setup.nodes;
    cluster_.spawn_many(initial_nodes_);
    cluster_.run_until_ready();
    start_load(cluster_.elapsed(), cluster_.elapsed() + 1min);
    cluster_.run_for(20s); // so that the first operation meets calls in flight
    sim::operation_hooks hooks;
    hooks.on_progress = [this](sim::operation_record const&) {
        note_fault();
        load_end_ = std::max(load_end_, cluster_.elapsed() + 30s); // the probes continue
    };
    std::string problems;
    for (sim::operation_record const& record : plan.run(cluster_, hooks)) {
        if (!record.recovered || record.gate_timed_out) problems += record.text() + '\n';
    }
    cluster_.run_for(1min);
    problems += finish();
    return problems.empty() ? problems : problems + plan.code();
}

void workload::at_random_time(duration length, std::function<void()> start) {
    cluster_.at(load_start_ + peerkit::uniform(rng_, load_end_ - load_start_ - length), std::move(start));
}

void workload::note_fault(duration length) { last_fault_ = std::max(last_fault_, cluster_.elapsed() + length); }

void workload::start_load(duration start, duration end) {
    load_start_ = start;
    load_end_ = end;
    schedule_load();
    monitor();
}

void workload::monitor() {
    // These counters reveal a fault that began and ended between two samples.
    sim::world_statistics const& counts = cluster_.statistics();
    std::uint64_t const changes = cluster_.net().changes() + cluster_.size() + counts.crashes + counts.restarts +
                                  counts.pauses + counts.count(gossip::event_kind::member_suspected) +
                                  counts.count(gossip::event_kind::member_left);
    if (std::exchange(changes_, changes) != changes) note_fault();
    if (!is_healthy()) note_fault(1s);

    // Manual (docs/reference/delivery.md): "A cluster is *stable* once its members have all seen each other as alive
    // for ten seconds, with no network fault, restart, suspension or clock jump."
    duration const stable_from = last_fault_ + 10s;
    duration const now = cluster_.elapsed();
    if (now >= stable_from) stable_.end_by_start[stable_from] = now;
    if (now >= std::max(stable_from, next_probe_) && now < load_end_) {
        next_probe_ = now + 5s;
        probe(cluster_.successor(any_machine()));
    }
    cluster_.after(1s, [this] { monitor(); });
}

bool workload::is_healthy() const {
    bool needs_relay = false, has_relay = false;
    for (node_index machine = 0; machine < cluster_.size(); ++machine) {
        if (!cluster_.up(machine)) continue;
        if (cluster_.paused(machine) || cluster_.leaving(machine)) return false;
        needs_relay = needs_relay || cluster_.hidden(machine);
        has_relay = has_relay || cluster_.is_relay(machine);
    }
    // Manual (docs/reference/delivery.md): "A request to a member that needs a [relay](../nat.md) but has none fails
    // with `no_path` when it times out."
    return (has_relay || !needs_relay) && cluster_.net().calm() && cluster_.all_see_all();
}

std::string workload::converge() {
    // Manual (docs/use.md): "Entries are eventually consistent."
    // So are reports of lost broadcasts. Both may need anti-entropy between one particular pair of members.
    duration const deadline = cluster_.elapsed() + std::chrono::minutes{std::max(10U, 2 * initial_nodes_)};
    std::string found = violations();
    while (!found.empty() && cluster_.elapsed() < deadline) {
        cluster_.run_for(1min);
        found = violations();
    }
    return found;
}

std::string workload::finish() {
    cluster_.run_for(1min);
    if (std::string found = converge(); !found.empty()) return found;

    duration const start = cluster_.elapsed();
    for (node_index machine = 0; machine < cluster_.size(); ++machine) {
        if (!cluster_.up(machine)) continue;
        probe(machine);
        cluster_.run_for(1s);
    }
    cluster_.run_for(21s); // longer than any probe may take
    if (!stable_.cover(start, cluster_.elapsed() - 1s - start))
        return "the cluster was not stable after the last fault\n";
    return cluster_.violation_count() != 0 ? cluster_.violations().front().text() : converge();
}

} // namespace sweep::messaging
