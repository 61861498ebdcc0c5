// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of run.hpp.
#include "run.hpp"

#include <peerkit/simnet/operations.hpp>
#include <peerkit/store/file_store.hpp>

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "fault_log.hpp"
#include "testbed.hpp"

namespace maps {
namespace {

namespace net = peerkit::net;
using peerkit::seeded_rng;

/// Lets the last calls time out and the last TTLs expire before the final reads.
constexpr duration cool_down = 45s;

template <typename T>
T pick(seeded_rng& rng, std::initializer_list<T> choices) {
    return choices.begin()[peerkit::uniform(rng, std::uint64_t{choices.size()})];
}

void randomise_options(map_settings& settings, seeded_rng& rng) {
    if (settings.is_replicated()) {
        settings.storage.keep_erasures = pick<duration>(rng, {1h, 5s});
        return;
    }
    auto& options = settings.partitioning;
    options.copies = pick<std::size_t>(rng, {1, 2, 2, 3, 3});
    options.confirmations = std::min(options.copies, pick<std::size_t>(rng, {1, 2, 2, 3}));
    options.wait_for_return = pick<duration>(rng, {0s, 20s});
}

map_settings with_random_placement(map_settings settings, seeded_rng& rng) {
    settings.partitioning.weight = pick<std::uint32_t>(rng, {1, 2, 3});
    settings.partitioning.zone = pick(rng, {"a", "b", "c"});
    return settings;
}

/// Allows for a few round trips per key, and for sending the map over the slowest uplink several times.
duration repair_time(sim::link_profile links, workload_size size) {
    if (links <= sim::link_profile::lan) return 10s;
    duration const round_trip = links == sim::link_profile::intercontinental ? 100ms : 40ms;
    return 10s + round_trip * static_cast<int>(size.cold_keys) +
           8us * static_cast<int>(size.cold_keys * size.cold_bytes);
}

/// Gives a replacement the map files of the machine that it replaces, but not its identity.
void inherit_map_files(sim::cluster& cluster, sim::node_index machine) {
    for (sim::node_index replaced = 0; replaced < machine; ++replaced) {
        if (cluster.successor(replaced) != machine) continue;
        for (auto& file : std::exchange(cluster.disk_of(replaced).files, {})) {
            if (file.first.starts_with(map_directory)) cluster.disk_of(machine).files.insert(std::move(file));
        }
    }
}

/// `live_through` crashes a node 90 s after the member lists converge, and the first audit must come before that.
void schedule_first_audit(testbed& bed) {
    if (bed.cluster().all_see_all())
        bed.cluster().after(75s, [&bed] { bed.audit(1); });
    else
        bed.cluster().after(100ms, [&bed] { schedule_first_audit(bed); });
}

void audit_after(testbed& bed, duration delay, std::size_t round) {
    bed.cluster().run_until_ready(3min);
    bed.cluster().run_for(delay);
    bed.wait_for_operator();
    bed.audit(round);
    bed.wait_for_calls();
}

outcome simulate(map_settings const& settings, sim::world_options const& options, workload_size size,
                 std::function<void(testbed&, outcome&)> const& script) {
    outcome result{{settings}};
    sim::verdict& verdict = result.verdict;
    try {
        testbed bed{result.recorded, options, size};
        script(bed, result);
        verdict.trace_hash = bed.cluster().trace_hash();
        if (verdict.fine() && bed.cluster().violation_count() != 0)
            verdict.what = bed.cluster().violations().front().text();
    } catch (sim::test_failure const& failure) {
        verdict.what = failure.what();
        verdict.what = verdict.what.substr(0, verdict.what.find("\nReplay with")); // the sweep has its own command
    }
    result.anomalies = verdict.fine() ? check(result.recorded) : findings{{cluster_failure, {1, verdict.what}}};
    if (result.anomalies.empty()) return result;

    verdict.what = describe(settings) + ", " + std::to_string(size.cold_keys) + " preloaded keys\n";
    for (auto const& [name, found] : result.anomalies) {
        verdict.what += "broken: " + std::string{name} + ": " + std::to_string(found.count) + " times, first\n    " +
                        found.evidence + '\n';
    }
    verdict.what += describe_faults(result.recorded);
    return result;
}

} // namespace

sim::operations_plan draw_operations(std::uint64_t seed, sim::plan_mode mode, std::uint32_t max_nodes) {
    using kind = sim::operation_kind;
    sim::operations_bounds bounds{.mode = mode, .max_nodes = max_nodes};
    for (int i = 0; i <= static_cast<int>(kind::wrong_clock); ++i) bounds.kinds.push_back(static_cast<kind>(i));
    for (kind const frequent : {kind::rolling_restart, kind::scale_in, kind::successive_crashes})
        bounds.kinds.insert(bounds.kinds.end(), 2, frequent);
    return sim::operations_plan::draw(seed, bounds);
}

outcome run(map_kind kind, sim::plan const& plan) {
    seeded_rng rng{plan.seed ^ 0x6d617073U};
    map_settings settings{kind};
    randomise_options(settings, rng);
    if (!settings.is_replicated() || pick(rng, {false, true})) settings.storage.directory = map_directory;
    bool const has_wrong_clocks = settings.is_replicated() && pick(rng, {false, false, true});
    workload_size const size{.hot_keys = pick<std::size_t>(rng, {1, 5, 20, 300})};

    auto const script = [&](testbed& bed, outcome& result) {
        sim::cluster& cluster = bed.cluster();
        cluster.net().set_stream_rate(pick<std::uint32_t>(rng, {0, 0, 2'500'000}));
        sim::app_options options;
        options.configure = [&](net::node_config& config, sim::node_index machine) {
            config.identity_file = "state/identity.key";
            config.store = peerkit::store::file_store{"state"};
            inherit_map_files(cluster, machine);
            if (has_wrong_clocks) cluster.set_wall_clock_offset(machine, pick<duration>(rng, {0s, 0s, -1h, 8'760h}));
        };
        bed.deploy(0, options,
                   [&](net::node_base& node) { return open_map(node, with_random_placement(settings, rng)); });
        log_faults(plan, result.recorded.faults);
        cluster.at(plan.join_within, [&bed] { bed.start_load(2500ms); });
        cluster.at(plan.faults + 1ms, [&bed] {
            bed.stop_load();
            schedule_first_audit(bed);
        });
        result.verdict = sim::live_through(cluster, plan);
        if (result.verdict.fine()) audit_after(bed, settings.repair_time + 1s, 2);
    };
    return simulate(settings, plan.options(sim::cluster::default_options(plan.seed)), size, script);
}

outcome run(map_kind kind, sim::operations_plan const& plan, decorator const& decorate) {
    seeded_rng rng{plan.seed ^ 0x6d617073U};
    auto const size = pick<workload_size>(rng, {{30, 0, 3}, {100, 100, 10}, {400, 2'000, 20}});
    map_settings settings{.kind = kind, .repair_time = repair_time(plan.setup.links, size)};
    if (!plan.setup.default_options) randomise_options(settings, rng);
    if (plan.setup.disks) settings.storage.directory = map_directory;

    auto const script = [&](testbed& bed, outcome& result) {
        sim::cluster& cluster = bed.cluster();
        bed.deploy(plan.setup.nodes, plan.setup.apply(cluster), [&](net::node_base& node) {
            client const map =
                open_map(node, plan.setup.default_options ? settings : with_random_placement(settings, rng));
            return decorate ? decorate(map) : map;
        });
        cluster.run_until_ready();
        bed.start_load(1s);
        cluster.run_for(settings.repair_time + 5s);
        for (sim::operation_record const& record : plan.run(cluster, {.in_sync = [&bed] { return bed.in_sync(); }})) {
            log_faults(record, result.recorded.faults);
            bool const keeps_placement = plan.setup.stored_identities && plan.setup.default_options;
            if (record.performed.kind == sim::operation_kind::offline_backup_restore && record.restored &&
                !keeps_placement)
                result.recorded.faults.push_back({fault_kind::reshuffle, {*record.backup_start, *record.restored}});
            cluster.check(record.recovered.has_value(), "the cluster did not recover from " + record.text());
        }
        cluster.run_for(15s);
        bed.stop_load();
        audit_after(bed, std::max(cool_down, settings.repair_time), 1);
        for (process const& node : result.recorded.processes) {
            duration const uptime = std::min(node.life.end, cluster.elapsed()) - node.life.start;
            result.verdict.seconds += static_cast<std::uint64_t>(uptime / 1s);
        }
        if (cluster.running() == 1) return;
        cluster.crash(sim::somebody(cluster, plan.seed));
        audit_after(bed, settings.repair_time + 1s, 2);
    };
    return simulate(settings, sim::cluster::default_options(plan.seed), size, script);
}

} // namespace maps
