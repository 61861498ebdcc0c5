// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of fault_log.hpp.
#include "fault_log.hpp"

#include <algorithm>
#include <string>

namespace maps {
namespace {

std::string machine_name(peerkit::sim::node_index machine) { return 'n' + std::to_string(machine); }

} // namespace

void log_faults(peerkit::sim::plan const& plan, std::vector<fault>& log) {
    using kind = peerkit::sim::incident_kind;
    for (peerkit::sim::incident const& incident : plan.incidents) {
        if (incident.when >= plan.faults) continue;
        interval const time{incident.when, std::min(incident.when + incident.lasts, plan.faults)};
        interval const moment{time.start, time.start};
        std::string const machine = machine_name(incident.node), peer = machine_name(incident.other);
        switch (incident.what) {
        case kind::pause: log.push_back({fault_kind::pause, time, machine}); break;
        case kind::stutter: log.push_back({fault_kind::pause, time, machine, {}, true}); break;
        case kind::leap: log.push_back({fault_kind::pause, moment, machine}); break; // as if it had been suspended
        case kind::cut:
            if (machine != peer) log.push_back({fault_kind::cut, time, machine, peer});
            break;
        case kind::isolate:
        case kind::flap:
        case kind::bursts:
        case kind::block: log.push_back({fault_kind::isolation, time, machine}); break;
        case kind::deafen:
        case kind::silence: {
            bool const loses_most = incident.amount > 500'000 && incident.amount < 1'000'000; // parts per million
            log.push_back({fault_kind::isolation, time, machine, {}, loses_most});
            break;
        }
        case kind::split:
            if (incident.node != 0) log.push_back({fault_kind::split, time});
            break;
        case kind::loss:
        case kind::damage: log.push_back({fault_kind::split, time}); break;
        case kind::trade_addresses:
        case kind::restart_routers: log.push_back({fault_kind::split, moment}); break;
        default: break;
        }
    }
}

void log_faults(peerkit::sim::operation_record const& record, std::vector<fault>& log) {
    using kind = peerkit::sim::operation_kind;
    if (record.backup_start && record.restored)
        log.push_back({fault_kind::rollback, {*record.backup_start, *record.restored}});
    interval const time{record.start, std::min(record.end, never)};
    for (peerkit::sim::node_index const index : record.machines) {
        std::string const machine = machine_name(index), first = machine_name(record.machines.front());
        switch (record.performed.kind) {
        case kind::full_disk: log.push_back({fault_kind::full_disk, time, machine}); break;
        case kind::pause: log.push_back({fault_kind::pause, time, machine}); break;
        case kind::isolation: log.push_back({fault_kind::isolation, time, machine}); break;
        case kind::partition:
            log.push_back({record.machines.size() == 1 ? fault_kind::isolation : fault_kind::split, time, machine});
            break;
        case kind::one_way_cut:
            if (machine != first) log.push_back({fault_kind::cut, time, first, machine});
            break;
        default: break;
        }
    }
}

} // namespace maps
