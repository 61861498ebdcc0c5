// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of replicas.hpp.
#include "replicas.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/description.hpp>
#include <peerkit/core/limits.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace node_program {

namespace {

/// Longer than a node tries.
constexpr std::chrono::seconds operation_timeout{15};
constexpr std::chrono::milliseconds poll_interval{500};
constexpr std::chrono::seconds stall_time{5};
/// Longer than the largest response takes on the slowest supported link.
constexpr std::chrono::seconds sync_stall_time{30};

struct replication_report {
    std::vector<std::string> absent{};
};

/// Returns the node's partitioned maps by name.
std::map<std::string, replication_report> partitioned_maps(api_target const& api) {
    node_answer const health = health_summary(api);
    std::map<std::string, replication_report> maps;
    for (simdjson::dom::element const& map : health.list("maps")) {
        if (simdjson::dom::element state; map["replication"].get(state) == simdjson::SUCCESS)
            maps[text_of(map, "name")] = {texts_in(state, "absent")};
    }
    return maps;
}

struct drain_progress {
    std::string partitions, replicas; ///< what is left of each kind of map; empty once the node is safe to stop
};

/// @throws refusal if there is no node to drain to
drain_progress progress_of(node_answer const& health) {
    drain_progress left;
    for (simdjson::dom::element const& map : health.list("maps")) {
        std::string const name = text_of(map, "name"), risk = text_of(map, "stop_risk");
        if (risk.empty()) continue;
        simdjson::dom::element state;
        if (map["replication"].get(state) != simdjson::SUCCESS) {
            if (number_of(map, "holders") == 1)
                throw refusal{exit_failed, "this node has the only replica of the map " + name +
                                               "; open the map on another node, and wait until that node is ready"};
            left.replicas.append(left.replicas.empty() ? "" : " ").append("Map " + name).append(": " + risk + '.');
        } else if (number_of(state, "replicas") == 0) {
            throw refusal{exit_failed, "no node is left to take over the map " + name + "; start one"};
        } else {
            left.partitions.append(left.partitions.empty() ? "Partitions left: " : ", ");
            left.partitions.append(std::to_string(number_of(state, "outgoing"))).append(" of ").append(name);
        }
    }
    return left;
}

void start_drain(api_target const& node) {
    node_answer const health = health_summary(node);
    static_cast<void>(progress_of(health)); // before anything changes
    std::vector<std::string> begun;
    try {
        for (simdjson::dom::element const& map : health.list("maps")) {
            std::string const path = "/drain/" + escaped(text_of(map, "name"));
            change(node, "POST", path, {}, operation_timeout);
            if (bool was_draining = true; map["draining"].get(was_draining) == simdjson::SUCCESS && !was_draining)
                begun.push_back(path);
        }
    } catch (refusal const&) { // a drain survives restarts, so one that is refused must leave no map draining
        for (std::string const& path : begun) change(node, "DELETE", path, {}, operation_timeout);
        throw;
    }
}

int cancel_drain(api_target const& node) {
    node_answer const health = health_summary(node);
    for (simdjson::dom::element const& map : health.list("maps")) {
        if (map["draining"].error() != simdjson::SUCCESS)
            throw refusal{exit_failed, node.where + " runs a release without --cancel; restart it to end its drain"};
        change(node, "DELETE", "/drain/" + escaped(text_of(map, "name")), {}, operation_timeout);
    }
    put_line("The node at " + node.where + " is not drained.");
    return exit_ok;
}

} // namespace

int drain(drain_request const& request) {
    api_target const& node = request.api;
    if (request.cancels) return cancel_drain(node);
    start_drain(node);
    drain_progress printed;
    for (unsigned idle_polls = 0;; std::this_thread::sleep_for(poll_interval)) {
        node_answer const health = health_summary(node);
        for (simdjson::dom::element const& map : health.list("maps")) {
            if (bool is_draining = true; map["draining"].get(is_draining) == simdjson::SUCCESS && !is_draining)
                throw refusal{exit_failed, "the drain of the map " + text_of(map, "name") + " was cancelled"};
        }
        drain_progress const left = progress_of(health);
        if (left.partitions.empty() && left.replicas.empty()) {
            for (simdjson::dom::element const& map : health.list("maps")) {
                for (std::string const& problem : texts_in(map, "problems")) put_line("Warning: " + problem);
            }
            put_line("The node at " + node.where + " is drained and can be stopped.");
            return exit_ok;
        }
        ++idle_polls;
        for (auto const part : {&drain_progress::partitions, &drain_progress::replicas}) {
            if (std::exchange(printed.*part, left.*part) == left.*part) continue;
            idle_polls = 0;
            if (!(left.*part).empty()) put_line(left.*part);
        }
        if (idle_polls == stall_time / poll_interval)
            put_line("The handoff has stalled. Run `peerkit-node status` on the other nodes, whose maps may be full.");
        if (left.partitions.empty() && idle_polls == sync_stall_time / poll_interval)
            throw refusal{exit_failed, "this node cannot be stopped, because no other replica is catching up with it"};
    }
}

int forget_replica(member_choice const& which) {
    auto const maps = partitioned_maps(which.api);
    std::vector<known_member> members = known_members(which.api, {{"state", "dead,left"}});
    if (peerkit::check_name(which.member, peerkit::limits::name, "name"))
        std::ranges::move(known_members(which.api, {{"name", which.member}}), std::back_inserter(members));
    auto const has_name = [&](std::string const& id) {
        return std::ranges::any_of(
            members, [&](known_member const& member) { return member.id == id && member.name == which.member; });
    };
    auto const matches = [&](std::string const& id) {
        return has_name(id) || (!which.member.empty() && id.starts_with(which.member));
    };
    // After a restart of the cluster, an absent replica is known only by its id.
    std::set<std::string> chosen;
    std::string others;
    for (auto const& [name, map] : maps) {
        for (std::string const& id : map.absent) {
            if (matches(id))
                chosen.insert(id);
            else if (others.find(id.substr(0, 16)) == std::string::npos)
                others.append(others.empty() ? "; it is waiting for " : ", ").append(id.substr(0, 16));
        }
    }
    // Each node has its own roster, so another may still be waiting for a member that this one has given up on.
    if (chosen.empty() && !maps.empty()) {
        for (known_member const& member : members) {
            if ((member.state == "dead" || member.state == "left") && matches(member.id)) chosen.insert(member.id);
        }
    }
    if (chosen.empty())
        throw refusal{exit_failed, which.api.where + " has no absent replica called " + which.member + others +
                                       "; run this on a node whose status lists the replica as absent"};
    if (chosen.size() > 1 && !std::ranges::all_of(chosen, has_name))
        throw refusal{exit_failed, "several absent replicas match " + which.member + "; give more of the id"};
    for (std::string const& id : chosen) {
        for (auto const& [name, map] : maps)
            change(which.api, "POST", "/forget/" + escaped(name) + "/" + id, {}, operation_timeout);
        confirm("Forgot the replica " + id.substr(0, 16) + ".");
    }
    return exit_ok;
}

int accept_loss(data_request const& what) {
    change(what.api, "POST", "/accept-loss/" + escaped(what.map), {}, operation_timeout);
    confirm("The map " + what.map + " continues without its absent or damaged replicas.");
    return exit_ok;
}

} // namespace node_program
