// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One or a few requests for each command.
#include "change.hpp"

#include "answers.hpp"
#include "lists.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/io/detail/convert.hpp>

#include <settings/text.hpp>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdio>
#include <iterator>
#include <thread>

namespace node_program {

namespace {

std::vector<peerkit::ip_endpoint> look_up(std::string const& peer) {
    auto const there = peerkit::endpoint::parse(peer);
    if (!there) refuse("'" + peer + "'", there.error());
    if (!there->is_host_name()) return {there->ip()};
    asio::io_context loop;
    asio::error_code ec;
    std::vector<peerkit::ip_endpoint> found;
    for (auto const& one : asio::ip::tcp::resolver{loop}.resolve(std::string{there->host_name()}, "", ec))
        found.push_back({peerkit::net::from_asio(one.endpoint().address()), there->port()});
    if (found.empty()) throw refusal{exit_failed, "cannot resolve '" + peer + "': " + ec.message()};
    return found;
}

struct join_outcome {
    bool joined = false;
    std::string line;
};

join_outcome outcome_of(std::string const& peer, node_answer const& health) {
    auto const is_there = [&](simdjson::dom::element const& one) {
        auto const addresses = texts_in(one, "addresses");
        return std::find(addresses.begin(), addresses.end(), peer) != addresses.end();
    };
    bool answered = false;
    std::string id;
    for (auto const& candidate : health.list("candidates")) {
        if (!is_there(candidate) || text_of(candidate, "last") != "answered") continue;
        answered = true;
        id = text_of(candidate, "id");
    }
    for (auto const& member : health.list("members")) {
        if (text_of(member, "state") != "alive" || (!is_there(member) && text_of(member, "id") != id)) continue;
        return {true, peer + " is " +
                          (field_of<bool>(member, "self") ? "this node" : "the member " + text_of(member, "name"))};
    }
    if (answered) return {true, peer + " responded"};
    for (std::string const& trouble : texts_in(health.root(), "troubles")) {
        if (trouble.starts_with(peer + " ") || trouble.starts_with(peer + ":")) return {false, trouble};
    }
    return {false, peer + " did not respond; check its address and port, and any firewalls"};
}

std::string flags_text(std::vector<std::string> names) {
    for (std::string& name : names) name.insert(0, "--");
    return program_settings::joined(names, ", ", " and ");
}

} // namespace

int join(change_request const& what) {
    std::vector<std::string> peers;
    for (std::string const& peer : what.texts) {
        for (peerkit::ip_endpoint const& there : look_up(peer)) peers.push_back(there.to_string());
    }
    for (std::string const& peer : peers) change(what.api, "POST", "/join/" + escaped(peer));
    auto const until = std::chrono::steady_clock::now() + std::chrono::seconds{5};
    std::vector<join_outcome> outcomes;
    auto const has_joined = [](join_outcome const& one) { return one.joined; };
    do {
        std::this_thread::sleep_for(std::chrono::milliseconds{200});
        node_answer const health{what.api, "/health"};
        outcomes.clear();
        for (std::string const& peer : peers) outcomes.push_back(outcome_of(peer, health));
    } while (!std::all_of(outcomes.begin(), outcomes.end(), has_joined) && std::chrono::steady_clock::now() < until);
    for (std::size_t i = 0; i < peers.size(); ++i) {
        bool const is_api = !outcomes[i].joined && peers[i].ends_with(":" + std::to_string(peerkit::default_api_port));
        put_line(outcomes[i].line +
                 (is_api ? "; 8000 is the default API port, so use that node's --port instead" : ""));
    }
    if (std::any_of(outcomes.begin(), outcomes.end(), has_joined)) return exit_ok;
    throw refusal{exit_failed, "could not join any peer within 5 seconds; the node keeps trying"};
}

int send_event(event_request const& what) {
    std::string const reason =
        reason_in(change(what.api, "POST", "/events/" + escaped(what.topic), what.payload.read()));
    if (!reason.empty()) std::fprintf(stderr, "peerkit-node: sent to the other members; %s\n", reason.c_str());
    confirm("Sent the event " + what.topic + ".");
    return exit_ok;
}

int query_members(query_request const& what) {
    api_parameters parameters{{"timeout", std::to_string(what.timeout.count())}};
    if (!what.filter.empty()) parameters.emplace_back("filter", what.filter);
    if (!what.name.empty()) parameters.emplace_back("name", what.name);
    simdjson::dom::parser parser;
    tally all{what.api};
    follow(what.api, "POST", "/queries/" + escaped(what.topic), what.payload.read(), parameters,
           [&](std::string_view line) {
               if (what.json) put_data(line);
               simdjson::dom::element one;
               if (parser.parse(std::string{line}).get(one) != simdjson::SUCCESS) return;
               std::string const name = text_of(one, "name"), error = text_of(one, "error");
               if (name.empty()) return; // the sum
               all.add(one, error.empty());
               if (!what.json)
                   put_line(name + ": " +
                            on_one_line(error.empty() ? text_of(one, "answer") + text_of(one, "answer_base64")
                                                      : plain_text(error)));
           });
    if (!what.json) put_line((all.self_answered() ? "this node and " : "") + all.text() + " responded");
    if (!all.any()) explain_empty_choice({.api = what.api, .filter = what.filter, .name = what.name});
    return all.any() ? exit_ok : exit_failed;
}

int force_leave(force_leave_request const& request) {
    member_choice const& which = request.target;
    std::vector<known_member> const all = members_called(which.api, which.member);
    // A node without an identity file leaves one dead member behind at each crash.
    std::vector<known_member> chosen;
    std::copy_if(all.begin(), all.end(), std::back_inserter(chosen), [&](known_member const& m) {
        return m.name == which.member && (m.state == "dead" || (request.prune && m.state == "left" && !m.revoked));
    });
    if (chosen.empty()) chosen.push_back(find_member(all, which.member));
    for (known_member const& m : chosen) {
        change(which.api, "POST", (request.prune ? "/prune/" : "/force-leave/") + m.id);
        put_line(m.name + " [" + m.id.substr(0, 16) + "] has left" +
                 (request.prune ? " and is being removed from the member list" : "") +
                 (m.state == "alive" || m.state == "suspect" ? "; if it is still running, it will rejoin automatically"
                                                             : ""));
    }
    return exit_ok;
}

int leave(api_target const& node) {
    change(node, "POST", "/leave");
    put_line("The node at " + node.where + " is leaving the cluster and will stop.");
    return exit_ok;
}

int reload(api_target const& node) {
    node_answer const answer{node.where, api_reply{200, change(node, "POST", "/reload")}};
    auto const applied = texts_in(answer.root(), "applied"), waiting = texts_in(answer.root(), "need_restart");
    put_line("Reloaded the node's settings.");
    if (!applied.empty()) put_line("In effect now: " + flags_text(applied));
    if (!waiting.empty()) put_line("In effect after a restart: " + flags_text(waiting));
    if (auto const undone = texts_in(answer.root(), "undone"); !undone.empty())
        put_line("Reverted runtime changes to " + program_settings::joined(undone, ", ", " and "));
    for (std::string const& warning : texts_in(answer.root(), "warnings"))
        std::fprintf(stderr, "warning: %s\n", peerkit::printable(warning).c_str());
    return exit_ok;
}

} // namespace node_program
