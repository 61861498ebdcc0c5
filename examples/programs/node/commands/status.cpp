// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Puts the health of a node into words, problems first.
#include "status.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/explain.hpp>

#include <settings/command_line.hpp>

#include <process/system.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

namespace node_program {
namespace {

using simdjson::dom::element;

/// "18 alive, 1 dead"; with `zeros` all four states. Replaced members are not counted.
std::string counts_text(element const& health, bool zeros) {
    std::string text;
    element counts;
    if (health["counts"].get(counts) != simdjson::SUCCESS) return text;
    for (std::string_view const state : {"alive", "suspect", "dead", "left"}) {
        auto const count = number_of(counts, state);
        if (count != 0 || zeros)
            text.append(text.empty() ? "" : ", ").append(std::to_string(count) + " ").append(state);
    }
    return text;
}

struct readiness {
    bool is_ready = false;
    bool is_syncing = false; ///< only maps keep the node from being ready, which ends by itself
    std::string reasons{};
};

/// Asks once, because the answer can change between two requests.
readiness readiness_of(api_target const& api, node_answer const& health) {
    if (!health.ok()) return {};
    api_reply reply = ask(api, "/ready");
    if (reply.status != 503) return {.is_ready = true};
    node_answer const answer{api.where, std::move(reply)};
    return {.is_syncing = field_of<bool>(answer.root(), "syncing"), .reasons = answer.document()};
}

/// Adds the first of these lines to `to`, and the number of the others with the command that lists them.
void add_some(std::vector<std::string> lines, char const* command, std::vector<std::string>& to) {
    constexpr std::size_t most = 8;
    std::sort(lines.begin(), lines.end());
    to.insert(to.end(), lines.begin(), lines.begin() + static_cast<std::ptrdiff_t>(std::min(most, lines.size())));
    if (lines.size() > most)
        to.push_back("and " + std::to_string(lines.size() - most) + " more: see `peerkit-node " + command + "`");
}

std::vector<std::string> dead_members(api_target const& api) {
    std::vector<std::string> lines;
    node_answer const dead{api, "/members", {{"state", "dead"}}};
    for (element const& m : dead.list("members")) {
        if (member_of(m).replaced) continue;
        lines.push_back(text_of(m, "name") + " at " + text_of(m, "endpoint") + " has been dead for " +
                        age_of(m, "in_state_s"));
    }
    return lines;
}

std::vector<std::string> impaired_members(api_target const& api) {
    std::vector<std::string> lines;
    node_answer const impaired{api, "/members", {{"impaired", "yes"}}};
    for (element const& m : impaired.list("members")) {
        std::string const reason = text_of(m, "impairment");
        char const* const problem =
            reason == "stalling" ? "keeps stalling; check its host for CPU starvation or swapping"
            : reason == "lossy"  ? "loses most of its packets; check its network link and firewall"
                                 : "keeps becoming unreachable; check its network link";
        lines.push_back(text_of(m, "name") + " at " + text_of(m, "endpoint") + " " + problem);
    }
    return lines;
}

/// Those of live members.
std::vector<std::string> failing_services(api_target const& api) {
    std::vector<std::string> lines;
    simdjson::dom::parser parser;
    element all;
    if (parser.parse(ask_minimal(api, "/services").document).get(all) != simdjson::SUCCESS) return lines;
    for (element const& s : list_in(all, "services")) {
        std::string const health = text_of(s, "health"), reason = text_of(s, "reason");
        if (text_of(s, "state") == "dead" || (field_of<bool>(s, "usable") && health != "warning")) continue;
        char const* const is = health == "critical"  ? " has been critical for "
                               : health == "warning" ? " has had a warning for "
                                                     : " has failed its checks for ";
        lines.push_back(text_of(s, "name") + " on " + text_of(s, "member") + is + age_of(s, "since_s") +
                        (reason.empty() ? "" : ": " + reason));
    }
    return lines;
}

/// "The map flags has 3 participants, and 12 keys (2 KiB) on this node. It is 7 writes behind."
std::string map_text(element const& map) {
    std::string text = "The map " + text_of(map, "name") + " has " +
                       count_text(number_of(map, "holders"), "participant") + ", and " +
                       count_text(number_of(map, "keys"), "key") + " (" +
                       std::to_string((number_of(map, "bytes") + 1023) / 1024) + " KiB) on this node.";
    std::uint64_t const lag = number_of(map, "lag");
    if (!field_of<bool>(map, "ready")) return text + " It is syncing.";
    element replication;
    // Release 0.4 reports a drain only under `replication`.
    if (field_of<bool>(map["replication"].get(replication) == simdjson::SUCCESS ? replication : map, "draining"))
        text += lag == 0 && text_of(map, "stop_risk").empty() ? " This node is drained." : " This node is draining.";
    if (lag == 0) return text;
    if (text_of(map, "kind") == "replicated") return text + " It is " + count_text(lag, "write") + " behind.";
    return text + " It has " + count_text(lag, "partition") + " to rebalance.";
}

bool waits_to_be_contacted(element const& health) {
    simdjson::dom::array findings;
    return health["alone"].get(findings) == simdjson::SUCCESS && findings.size() == 0;
}

void print_words(api_target const& api, node_answer const& health, readiness const& state) {
    element const& root = health.root();
    std::vector<std::string> problems;
    add_some(texts_in(root, "troubles"), "info", problems);
    if (element memory; root["memory"].get(memory) == simdjson::SUCCESS && !text_of(memory, "trouble").empty())
        problems.push_back("this node cannot store its state: " + text_of(memory, "trouble"));
    if (auto const factor = number_of(root, "load_factor"); factor > 1) {
        problems.push_back("this node is overloaded and has stretched its timers " + std::to_string(factor) +
                           "x, so it detects failures more slowly; unless many members have just joined, check its "
                           "host for CPU starvation or swapping");
    }
    add_some(dead_members(api), "members --state dead", problems);
    if (number_of(root, "impaired") != 0) add_some(impaired_members(api), "members --format json", problems);
    add_some(failing_services(api), "services", problems);
    std::vector<std::string> const findings = texts_in(root, "alone");
    if (!problems.empty() || findings.empty()) put_line(problems.empty() ? "No problems." : "Problems:");
    for (std::string const& one : problems) put_line("  " + plain_text(one));
    if (!findings.empty()) put_line("This node is alone:");
    for (std::string const& finding : findings) put_line("  " + finding);
    if (!findings.empty() && !texts_in(root, "troubles").empty()) put_line("  see also the problems above");
    if (waits_to_be_contacted(root)) put_line("This node has no discovery source, so it waits to be contacted.");
    std::string const name = text_of(root, "name"), network = "the network '" + text_of(root, "network") + "'";
    put_line(!health.ok()       ? name + " is leaving " + network + "."
             : state.is_syncing ? name + " is not ready until its maps have synced."
             : !state.is_ready
                 ? name + " cannot join " + network + " until you change a setting."
                 : name + " has been running in " + network + " for " + age_text(number_of(root, "uptime_s")) +
                       ". Members: " + counts_text(root, false) + ".");
    for (element const& map : list_in(root, "maps")) {
        put_line(map_text(map));
        if (std::string const risk = text_of(map, "stop_risk"); !risk.empty())
            put_line("  This node is not safe to stop: " + risk + ".");
    }
    if (field_of<bool>(root, "safe_to_stop")) put_line("This node is safe to stop.");
}

} // namespace

int print_status(status_request const& which) {
    api_target const& api = which.api;
    bool const in_words =
        which.format == status_format::usual ? process::prints_to_terminal() : which.format == status_format::text;
    node_answer const health = in_words ? health_summary(api) : node_answer{api, "/health"};
    readiness const state = readiness_of(api, health);
    if (in_words) {
        print_words(api, health, state);
    } else {
        program_settings::print(peerkit::printable(health.document(), "\n"));
        if (health.ok() && !state.is_ready) {
            std::string const reasons = peerkit::printable(state.reasons, "\n");
            std::fprintf(stderr, "peerkit-node: %s is not ready: %s", api.where.c_str(), reasons.c_str());
        }
    }
    return state.is_ready || state.is_syncing ? exit_ok : exit_failed;
}

int print_info(api_target const& api) {
    node_answer const answer = health_summary(api);
    element const& health = answer.root();
    readiness const state = readiness_of(api, answer);
    bool const cannot_join = answer.ok() && !state.is_ready && !state.is_syncing;
    std::vector<std::vector<std::string>> rows{{"name", text_of(health, "name")},
                                               {"id", text_of(health, "id")},
                                               {"network", text_of(health, "network")},
                                               {"status", cannot_join ? "cannot join" : text_of(health, "status")},
                                               {"uptime", std::to_string(number_of(health, "uptime_s")) + " s"},
                                               {"members", counts_text(health, true)},
                                               {"incarnation", std::to_string(number_of(health, "incarnation"))},
                                               {"keys", keys_at(api)},
                                               {"refused", std::to_string(number_of(health, "refused"))}};
    peerkit::description const self = own_description(api);
    for (auto const& [address, port, kind] : self.addresses)
        rows.push_back({"address", peerkit::ip_endpoint{address, port}.to_string()});
    for (std::string const& role : self.roles) rows.push_back({"role", role});
    for (std::string const& capability : self.capabilities) rows.push_back({"capability", capability});
    for (auto const& [key, value] : self.labels) rows.push_back({"label", std::string{key}.append("=").append(value)});
    for (peerkit::service const& offered : self.services)
        rows.push_back({"service", offered.name + "=" + std::to_string(offered.port)});
    for (std::string const& trouble : texts_in(health, "troubles")) rows.push_back({"trouble", trouble});
    for (std::string const& finding : texts_in(health, "alone")) rows.push_back({"alone", finding});
    if (waits_to_be_contacted(health)) rows.push_back({"alone", "no discovery source; waits to be contacted"});
    print_table(rows);
    return answer.ok() ? exit_ok : exit_failed;
}

} // namespace node_program
