// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of simnet/operation.hpp.
#ifndef PEERKIT_SIMNET_DETAIL_OPERATION_IPP
#define PEERKIT_SIMNET_DETAIL_OPERATION_IPP

#include <peerkit/simnet/operation.hpp>

#include <cstddef>
#include <iterator>

PEERKIT_BEGIN_NAMESPACE
namespace sim {
namespace detail {

[[nodiscard]] inline std::string duration_code(duration time) {
    if (time == operation::forever) return "sim::operation::forever";
    if (time.count() % 1'000'000'000 == 0) return std::to_string(time.count() / 1'000'000'000) + "s";
    if (time.count() % 1'000'000 == 0) return std::to_string(time.count() / 1'000'000) + "ms";
    return std::to_string(time.count()) + "ns";
}

[[nodiscard]] inline std::string machines_code(std::vector<node_index> const& machines) {
    std::string list;
    for (node_index const machine : machines) list.append(list.empty() ? "" : ", ").append(std::to_string(machine));
    return '{' + list + '}';
}

} // namespace detail

PEERKIT_DECL std::string_view to_string(operation_kind kind) noexcept {
    constexpr std::string_view names[]{
        "rolling_restart",     "full_restart",       "scale_out", "scale_in",   "offline_backup_restore",
        "live_backup_restore", "successive_crashes", "outage",    "full_disk",  "one_way_cut",
        "isolation",           "partition",          "pause",     "wrong_clock"};
    auto const index = static_cast<std::size_t>(kind);
    return index < std::size(names) ? names[index] : "unknown";
}

PEERKIT_DECL std::string operation::code() const {
    operation const defaults;
    std::string text = "{.kind = sim::operation_kind::";
    text += to_string(kind);
    auto const add = [&text](std::string_view member, std::string_view value) {
        text.append(", .").append(member).append(" = ").append(value);
    };
    if (!machines.empty()) add("machines", detail::machines_code(machines));
    if (count != defaults.count) add("count", std::to_string(count));
    if (delay != defaults.delay) add("delay", detail::duration_code(delay));
    if (length != defaults.length) add("length", detail::duration_code(length));
    if (gap != defaults.gap) add("gap", detail::duration_code(gap));
    if (stop == stop_mode::crash) add("stop", "sim::stop_mode::crash");
    if (stop == stop_mode::power_off) add("stop", "sim::stop_mode::power_off");
    if (grace_period != defaults.grace_period) add("grace_period", detail::duration_code(grace_period));
    if (wipe_disks) add("wipe_disks", "true");
    if (gate == readiness_gate::none) add("gate", "sim::readiness_gate::none");
    if (gate == readiness_gate::recovered) add("gate", "sim::readiness_gate::recovered");
    if (timeout != defaults.timeout) add("timeout", detail::duration_code(timeout));
    if (clock_offset != defaults.clock_offset) add("clock_offset", detail::duration_code(clock_offset));
    if (background) add("background", "true");
    return text + '}';
}

PEERKIT_DECL std::string operation_record::text() const {
    std::string line{to_string(performed.kind)};
    line.append(" of ").append(detail::machines_code(machines));
    auto const add = [&line](std::string_view event, std::optional<duration> time) {
        if (time) line.append(", ").append(event).append(" at ").append(trace::seconds(*time)).append(" s");
    };
    add("started", start);
    add("backed up", backup_end);
    add("restored", restored);
    if (end != operation::forever) add(gate_timed_out ? "readiness gate timed out" : "ended", end);
    add("recovered", recovered);
    return line;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
