// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Opens the topics and the maps of the node.
#include "held_data.hpp"

#include "service_changes.hpp"

#include <node/common/exit_codes.hpp>
#include <process/system.hpp>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

namespace node_program {

using namespace peerkit;

namespace {

template <typename T>
T opened(result<T> outcome, std::string const& what) {
    if (!outcome) throw refusal{exit_failed, what + ": " + outcome.error().message()};
    return std::move(*outcome);
}

/// The file that exists while a map is drained.
std::string drain_marker(std::string_view map) { return std::string{map} + ".drained"; }

} // namespace

held_data::held_data(net::node_base& node, run_settings const& settings)
    : topics_{opened(net::pubsub::open(node), "the topics")}, directory_{settings.state_directory},
      keeps_on_stop_{settings.map_keep_on_stop} {
    data::map_options const options{.max_bytes = std::size_t{settings.map_size} << 20U,
                                    .directory = settings.state_directory,
                                    .evict_when_full = settings.map_evict};
    for (held_map const& map : settings.maps) {
        std::string const flag = "--map " + map.name;
        if (map.copies == 0) {
            replicated_.emplace(map.name, opened(net::replicated_map::open(node, map.name, options), flag));
            continue;
        }
        data::partition_options const division{.copies = map.copies,
                                               .confirmations = map.copies / 2 + 1,
                                               .zone = std::string{node.self().label_value("zone").value_or("")},
                                               .wait_for_return = settings.map_wait_for_return,
                                               .fail_on_loss = settings.map_fail_on_loss};
        partitioned_.emplace(map.name, opened(net::partitioned_map::open(node, map.name, division, options), flag));
    }
}

void held_data::attach_to(net::node_api& api) {
    api.attach(topics_);
    for (auto& [name, map] : replicated_) api.attach(name, map);
    for (auto& [name, map] : partitioned_) api.attach(name, map);
    if (directory_.empty()) return;
    api.on_drain([directory = directory_](std::string_view map, bool is_draining) {
        return write_service_file(directory, drain_marker(map).c_str(), is_draining ? "\n" : "");
    });
}

void held_data::resume_drains(reporter& log) {
    auto const resume = [&](std::string const& name, auto& map) {
        if (!read_service_file(directory_, drain_marker(name).c_str())) return;
        if (auto const started = map.start_drain(); !started)
            throw refusal{exit_failed, "--map " + name + ": " + started.error().message()};
        log.log(log_level::warning, "the map " + name +
                                        " is still drained from this node; to undo that, run `peerkit-node drain "
                                        "--cancel`; see upgrade step \"Runtime changes\"");
    };
    for (auto& [name, map] : replicated_) resume(name, map);
    for (auto& [name, map] : partitioned_) resume(name, map);
}

void held_data::before_leaving(reporter& log) {
    auto const note = [this](std::string const& name, auto const& map) {
        if (map.status().is_draining) drained_.insert(name);
    };
    for (auto const& [name, map] : replicated_) note(name, map);
    for (auto const& [name, map] : partitioned_) note(name, map);
    if (!keeps_on_stop_) return;
    for (auto& [name, map] : partitioned_) {
        if (auto const prepared = map.prepare_restart(); !prepared)
            log.log(log_level::warning,
                    "cannot keep the map " + name + " for a restart: " + prepared.error().message());
    }
}

bool held_data::report_sole_copies(reporter& log) const {
    bool has_sole_copies = false;
    auto const report = [&](std::string const& name, auto const& map, std::string const& left_behind) {
        data::map_overview const now = map.overview();
        // The last node keeps its data in its files, but those of a drained node are about to be thrown away.
        if (!now.has_sole_copy || (now.successors == 0 && !drained_.contains(name))) return;
        has_sole_copies = true;
        log.log(log_level::error, "stopped before handing off " + left_behind + "the map " + name +
                                      ", which may have no other copy" +
                                      (directory_.empty() ? "" : "; start this node again and drain it"));
    };
    for (auto const& [name, map] : replicated_) report(name, map, "");
    for (auto const& [name, map] : partitioned_) {
        data::replication_status const now = map.replication();
        report(name, map, now.sole_copies != 0 ? std::to_string(now.sole_copies) + " partitions of " : "");
        if (now.replicas != 0 && now.is_draining && now.outgoing != 0 && now.sole_copies == 0)
            log.log(log_level::warning, "stopped before the map " + name + " was fully re-replicated");
    }
    return has_sole_copies;
}

bool has_all_map_files(run_settings const& settings) {
    auto const is_stored = [&](held_map const& map) {
        std::error_code unreadable; // reported when the node opens the map
        std::string const name = map.name + (map.copies == 0 ? ".map" : ".shards");
        return std::filesystem::exists(process::path_of(settings.state_directory) / name, unreadable);
    };
    return !settings.maps.empty() && !settings.state_directory.empty() && std::ranges::all_of(settings.maps, is_stored);
}

} // namespace node_program
