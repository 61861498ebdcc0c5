// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of replicas.hpp.
#include "replicas.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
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

struct replication_report {
    std::uint64_t replicas = 0, outgoing = 0;
    std::vector<std::string> absent{};
};

/// Returns the node's partitioned maps by name.
std::map<std::string, replication_report> partitioned_maps(std::string const& api) {
    node_answer const health{api, "/health"};
    std::map<std::string, replication_report> maps;
    for (simdjson::dom::element const& map : health.list("maps")) {
        if (text_of(map, "kind") != "partitioned") continue;
        simdjson::dom::element state;
        if (map["replication"].get(state) != simdjson::SUCCESS)
            throw refusal{exit_failed, api + " runs a release without this command; upgrade it first"};
        maps[text_of(map, "name")] = {number_of(state, "replicas"), number_of(state, "outgoing"),
                                      texts_in(state, "absent")};
    }
    return maps;
}

/// Replicated maps are not handed off, so another node must already have them.
void check_replicated_maps(node_answer const& health) {
    for (simdjson::dom::element const& map : health.list("maps")) {
        if (text_of(map, "kind") == "replicated" && number_of(map, "holders") == 1 && number_of(map, "keys") != 0)
            throw refusal{exit_failed, "this node has the only replica of the map " + text_of(map, "name") +
                                           "; open the map on another node, and wait until that node is ready"};
    }
}

} // namespace

int drain(api_target const& node) {
    check_replicated_maps(node_answer{node.where, "/health"});
    for (auto const& [name, map] : partitioned_maps(node.where))
        change(node, "POST", "/drain/" + escaped(name), {}, operation_timeout);
    std::string printed;
    for (unsigned idle_polls = 0;; std::this_thread::sleep_for(poll_interval)) {
        std::string progress;
        for (auto const& [name, map] : partitioned_maps(node.where)) {
            if (map.outgoing == 0) continue;
            if (map.replicas == 0)
                throw refusal{exit_failed, "no node is left to take over the map " + name + "; start one"};
            progress.append(progress.empty() ? "Partitions left: " : ", ");
            progress.append(std::to_string(map.outgoing)).append(" of ").append(name);
        }
        if (progress.empty()) break;
        idle_polls = progress == printed ? idle_polls + 1 : 0;
        if (std::exchange(printed, progress) != progress) put_line(progress);
        if (idle_polls == stall_time / poll_interval)
            put_line("The handoff has stalled. Run `peerkit-node status` on the other nodes, whose maps may be full.");
    }
    node_answer const health{node.where, "/health"};
    check_replicated_maps(health); // the other replicas may have stopped in the meantime
    for (simdjson::dom::element const& map : health.list("maps")) {
        for (std::string const& problem : texts_in(map, "problems")) put_line("Warning: " + problem);
    }
    put_line("The node at " + node.where + " is drained and can be stopped.");
    return exit_ok;
}

int forget_replica(member_choice const& which) {
    auto const maps = partitioned_maps(which.api.where);
    std::vector<known_member> const members = known_members(which.api.where);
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
    confirm("The map " + what.map + " continues without its absent replicas.");
    return exit_ok;
}

} // namespace node_program
