// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A row for each command: its help, its settings, and the function that carries it out.
#include "commands.hpp"

#include "foreign_words.hpp"

#include <node/commands/announce.hpp>
#include <node/commands/change.hpp>
#include <node/commands/data.hpp>
#include <node/commands/lists.hpp>
#include <node/commands/make_key.hpp>
#include <node/commands/revoke.hpp>
#include <node/commands/rotate_key.hpp>
#include <node/commands/status.hpp>
#include <node/commands/watch.hpp>
#include <node/common/values.hpp>
#include <node/compose/compose.hpp>
#include <node/daemon/run.hpp>

#include <memory>
#include <string>
#include <type_traits>
#include <utility>

namespace node_program {
namespace {

using program_settings::command;
using program_settings::command_line;
using program_settings::list_of;
using program_settings::reader;
using program_settings::value;

constexpr char const* notes_of_run =
    R"(Each flag is also a variable, shown beside it, and a line `flag = value`, without the dashes, in the file that
--config names. A flag wins over its variable, and a variable over the file. Lists have commas between their values; a
flag or line of a list may be repeated. --check prints what was read and from where.
The network key itself is never a flag, because every user of the machine can list flags. Put it into a file that only
you can read (--network-key-file) or into the variable PEERKIT_NETWORK_KEY.

A node prints members and events on standard output, one line each, and everything else on standard error.
The API port shows the cluster in a browser, and answers the commands for a running node.
SIGINT or SIGTERM: send a leave message, then stop. A second one: stop at once. SIGHUP: read all settings again.
SIGUSR1, with --record: write the record so far.

Exit status: 0 the node left and stopped, or the command succeeded; 1 something could not be done (a port is taken, a
file exists, the disk is full, no answer, a member without the new key); 2 a flag, variable or file is wrong; 3 stopped
by a second signal, without a leave message; 4 the identity of the node was revoked: do not start it again.

A network of two on one machine:
  peerkit-node psk net.key
  peerkit-node --network-key-file net.key --name a --port 9000
  peerkit-node --network-key-file net.key --name b --port 9001 --peers 127.0.0.1:9000)";

// ---- Settings that several commands have ----

/// Of commands that only read.
void add_api(reader& all, api_target& api) {
    all.endpoint("--api", api.where, "The API of the node to ask").variable = "PEERKIT_API";
}

/// Earlier releases took the address without a flag; newer commands have the flag only.
void add_api_or_word(reader& all, api_target& api) {
    add_api(all, api);
    all.find("--api")->is_word = true;
}

/// Of commands that change a node.
void add_api_and_token(reader& all, api_target& api) {
    add_api(all, api);
    all.secret_file("--token-file", api.token_file, "The node's --api-token-file, if it is on another machine")
        .variable = "PEERKIT_API_TOKEN_FILE";
}

void add_format(reader& all, bool& json, std::string help) {
    all.choice("--format", json, {{"text", false}, {"json", true}}, std::move(help));
}

void add_filter(reader& all, std::string& filter) {
    all.text("--filter", filter, "LABELS", "Only members with these labels, such as 'zone=a,!gpu'").doubt =
        doubt_about_filter;
}

void add_member(reader& all, member_choice& which) {
    all.text("member", which.member, "MEMBER", "Its name, or how its id begins").is_needed = true;
}

// ---- Settings of one command ----

void add_network_key(reader& all, std::string& file) {
    all.secret_file("file", file, "The file; never overwritten", true);
}

void add_identity(reader& all, std::string& file) {
    all.secret_file("file", file, "The file; never overwritten", true).is_needed = true;
}

void add_rotation(reader& all, rotation_settings& to) {
    all.variables("PEERKIT_");
    all.secret_file("--new-key-file", to.new_key_file,
                    "File with the new network key, made if missing. To go on after an interruption, name the same "
                    "file",
                    true);
    all.time("--wait", to.patience, "How long each step waits for members that are away, do not answer or refuse")
        .variable = "PEERKIT_ROTATION_WAIT";
    all.secret_file("--identity-file", to.node.identity_file,
                    "Identity that members list in --key-operators, made if missing. No other node may use it", true)
        .variable = "PEERKIT_OPERATOR_IDENTITY_FILE";
    add_visitor(all, to.node);
}

void add_revocation(reader& all, revocation_settings& to) {
    all.variables("PEERKIT_");
    all.secret_file("--identity-file", to.node.identity_file, "The identity to give up. No member ever admits it again")
        .variable = "PEERKIT_REVOKED_IDENTITY_FILE";
    all.text("--successor", to.successor, "ID",
             "Node that takes its place in lists of allowed nodes, as `keygen` has printed it (default: none)");
    add_visitor(all, to.node);
}

void add_status(reader& all, status_request& to) {
    all.choice("--format", to.format,
               {{"auto", status_format::usual}, {"text", status_format::text}, {"json", status_format::json}},
               "Words, or the JSON of GET /health; auto: words on a terminal, JSON in a pipe or file");
    add_api_or_word(all, to.api);
}

void add_name(reader& all, std::string& name) {
    all.text("--name", name, "NAME",
             "Only members with this name; also several with commas, or a pattern such as 'db*'");
}

/// Of `members` and `services`.
void add_choice(reader& all, member_request& to) {
    add_filter(all, to.filter);
    add_name(all, to.name);
    all.text("--role", to.role, "NAME", "Only members with this role");
    all.number("--nearest", to.nearest, program_settings::unit::number, "Only so many members, by their round trip", 1);
}

void add_members(reader& all, member_request& to) {
    add_choice(all, to);
    all.text("--service", to.service, "NAME", "Only members with this service");
    all.yes_no("--passing", to.passing, "Only members whose --service, or else any service, passes its check");
    all.list("--state", to.states, list_of::words, "STATE,...", "Only members that are alive, suspect, dead or left");
    all.yes_no("--departed", to.departed, "Also members that died or left");
    add_format(all, to.json, "A table, or the JSON of GET /members");
    add_api_or_word(all, to.api);
}

void add_services(reader& all, member_request& to) {
    all.text("service", to.service, "SERVICE", "Only this service; also a pattern such as 'web*'");
    add_choice(all, to);
    all.yes_no("--passing", to.passing, "Only what DNS answers have: not critical or failing, and of a live member");
    add_format(all, to.json, "A table, or the JSON of GET /services");
    add_api(all, to.api);
}

void add_explanation(reader& all, member_choice& to) {
    add_member(all, to);
    add_api_or_word(all, to.api);
}

void add_monitor(reader& all, monitor_request& to) {
    all.list("--kind", to.kinds, list_of::words, "KIND,...", "Only these kinds, such as up,dead,message",
             [](value const& v) { // the log is none of the events
                 return v.text == "log" ? v.text : read_event_name(v.text, v.named());
             });
    add_format(all, to.json, "For people, or a JSON object on each line");
    add_api_and_token(all, to.api);
}

void add_round_trips(reader& all, trip_request& to) {
    all.text("member", to.from, "MEMBER", "To this member only");
    all.text("other", to.to, "MEMBER", "From the first member to this one");
    add_api(all, to.api);
}

void add_labels(reader& all, change_request& to) {
    all.list("label", to.texts, list_of::changes, "LABEL", "KEY=VALUE to set a label, KEY to remove it").is_needed =
        true;
    add_api_and_token(all, to.api);
}

void add_new_services(reader& all, service_request& to) {
    all.list("service", to.texts, list_of::services, "NAME[=PORT[=INFO]]", "As --service of a node").is_needed = true;
    all.free_text("--check", to.check, "CHECK",
                  "As CHECK of --check-service, but no command; none: no check (default: the service's present one)");
    all.yes_no("--keep", to.keeps, "Keep it across reloads and restarts, in the --state-dir of the node");
    add_api_and_token(all, to.api);
}

void add_old_services(reader& all, change_request& to) {
    all.list("service", to.texts, list_of::words, "NAME", "The service").is_needed = true;
    add_api_and_token(all, to.api);
}

void add_maintenance(reader& all, maintenance_request& to) {
    program_settings::setting& state =
        all.choice("state", to.begins, {{"on", true}, {"off", false}}, "Begin or end it");
    state.is_needed = true;
    state.standard = "";
    all.text("service", to.service, "SERVICE",
             "Only this service (default: all of the node, also those that come later)")
        .standard = "";
    all.text("--reason", to.reason, "TEXT", "What other operators see; up to 100 bytes");
    all.yes_no("--keep", to.keeps, "Keep it across restarts, in the --state-dir of the node");
    add_api_and_token(all, to.api);
}

void add_health(reader& all, health_request& to) {
    all.text("service", to.service, "SERVICE", "A service whose check is ttl:TIME").is_needed = true;
    all.choice("health", to.health, {{"passing", "passing"}, {"warning", "warning"}, {"critical", "critical"}},
               "Its health");
    all.text("--reason", to.reason, "TEXT", "What other operators see; up to 100 bytes");
    add_api_and_token(all, to.api);
}

void add_peers(reader& all, change_request& to) {
    all.list("peer", to.texts, list_of::words, "HOST[:PORT]", "Where they are").is_needed = true;
    add_api_and_token(all, to.api);
}

void add_event(reader& all, event_request& to) {
    all.text("topic", to.topic, "NAME", "Its topic").is_needed = true;
    all.payload("payload", to.payload, "TEXT", "Its text");
    add_api_and_token(all, to.api);
}

void add_query(reader& all, query_request& to) {
    all.text("topic", to.topic, "NAME", "The topic").is_needed = true;
    all.payload("question", to.payload, "TEXT", "The question");
    add_filter(all, to.filter);
    add_name(all, to.name);
    all.time("--timeout", to.timeout, "For each member", 1, 60);
    add_format(all, to.json, "For people, or a JSON object on each line");
    add_api_and_token(all, to.api);
}

void add_removal(reader& all, member_choice& to) {
    add_member(all, to);
    add_api_and_token(all, to.api);
}

void add_publication(reader& all, data_request& to) {
    all.text("topic", to.key, "TOPIC", "Its topic").is_needed = true;
    all.payload("payload", to.value, "TEXT", "Its text");
    add_api_and_token(all, to.api);
}

/// Of `subscribe` and `watch`.
void add_prefix(reader& all, data_request& to) {
    all.text("prefix", to.key, "PREFIX", "Only names that begin so (default: all)");
    add_format(all, to.json, "For people, or a JSON object on each line");
    add_api_and_token(all, to.api);
}

void add_map(reader& all, data_request& to) {
    all.text("map", to.map, "MAP", "As in --map of the node").is_needed = true;
}

void add_key(reader& all, data_request& to) {
    add_map(all, to);
    all.text("key", to.key, "KEY", "The key").is_needed = true;
}

void add_reading(reader& all, data_request& to) {
    add_key(all, to);
    add_api_and_token(all, to.api);
}

void add_confirmations(reader& all, data_request& to) {
    all.number("--confirm", to.confirmations, program_settings::unit::number,
               "In a replicated map: wait until so many other holders have the change", 0, 1000);
    add_api_and_token(all, to.api);
}

void add_writing(reader& all, data_request& to) {
    add_key(all, to);
    all.payload("value", to.value, "TEXT", "The value").is_needed = true;
    all.time("--ttl", to.time_to_live, "Erase the value after this time (default: never)", 1, 1'000'000'000);
    add_confirmations(all, to);
}

void add_erasure(reader& all, data_request& to) {
    add_key(all, to);
    add_confirmations(all, to);
}

void add_watch(reader& all, data_request& to) {
    add_map(all, to);
    add_prefix(all, to);
}

void add_compose(reader& all, compose_settings& to) {
    all.path("network", to.file, "FILE", "File that describes the network, JSON").is_needed = true;
    all.variables("PEERKIT_COMPOSE_");
    program_settings::setting& mode =
        all.choice("--mode", to.mode, {{"production", compose_mode::production}, {"test", compose_mode::test}},
                   "For use, or for a test: nothing outlives its containers");
    mode.is_needed = true;
    mode.standard = "";
    all.path("--out", to.folder, "DIRECTORY", "Where to write (default: NETWORK-MODE)");
}

/// @param declare   declares the settings of the command
/// @param carry_out gets them once they are read. Commands with warnings of their own also get the reader.
template <typename Settings, typename Function>
void add(command_line& all, command one, void (*declare)(reader&, Settings&), Function carry_out) {
    auto const to = std::make_shared<Settings>();
    command& made = all.add(std::move(one));
    declare(made.settings, *to);
    if (made.settings.find("--strict") == nullptr) made.settings.strict().variable = "PEERKIT_STRICT";
    made.run = [to, carry_out](reader const& given) {
        if constexpr (std::is_invocable_v<Function, Settings&, reader const&>) {
            return carry_out(*to, given);
        } else {
            program_settings::print_warnings(given.warnings);
            return carry_out(*to);
        }
    };
}

} // namespace

command_line all_commands() {
    command_line all{"peerkit-node", "finds its peers, knows which are alive, and prints what happens"};
    all.other_variables = {"PEERKIT_NETWORK_KEY"};
    all.foreign_words = words_of_serf_and_consul();
    add(all, {"run", "", "Run a node (this is also what happens without a command)", notes_of_run}, add_run, run);

    add(all, {"psk", "Setup", "Make a network key: print its 64 digits, or write a file that only its owner can read"},
        add_network_key, make_network_key);
    add(all, {"keygen", "Setup", "Make an identity file that only its owner can read; print the identity"},
        add_identity, make_identity);
    add(all, {"rotate-key", "Setup", "Change the network key of all members while they run"}, add_rotation, rotate_key);
    add(all, {"revoke", "Setup", "Give up an identity for good: one that was stolen, or that another one replaces"},
        add_revocation, revoke);

    add(all, {"status", "Watch", "Print the problems of a node and its cluster; exit status 0 if the node is well"},
        add_status, print_status);
    add(all, {"info", "Watch", "Print what a node announces"}, add_api, print_info);
    add(all, {"members", "Watch", "List the members that a node knows"}, add_members, print_members);
    add(all, {"explain", "Watch", "Print why a member is alive, suspected or dead for a node"}, add_explanation,
        print_explanation);
    add(all, {"monitor", "Watch", "Print the events of a node as they happen"}, add_monitor, monitor_events);
    add(all, {"rtt", "Watch", "Print the round trips of a node, or between two members"}, add_round_trips,
        print_round_trips);
    add(all, {"keys", "Watch", "Print which network keys each member has"}, add_api, print_keys);
    add(all, {"reachability", "Watch", "Send each member a request, and print which of them answer"}, add_api_and_token,
        check_reachability);

    add(all, {"set-label", "Change", "Change labels of a node until it restarts or reloads"}, add_labels, set_labels);
    add(all, {"join", "Change", "Have a node contact others; exit status 0 if one of them answers"}, add_peers, join);
    add(all, {"event", "Change", "Send a message to all members"}, add_event, send_event);
    add(all, {"query", "Change", "Ask all members, and print each answer as it comes"}, add_query, query_members);
    add(all, {"force-leave", "Change", "Mark a member that will not come back as left, at all members"}, add_removal,
        force_leave);
    add(all, {"leave", "Change", "Have a node send a leave message and stop"}, add_api_and_token, leave);
    add(all, {"reload", "Change", "Have a node read its settings again, as SIGHUP does"}, add_api_and_token, reload);

    add(all, {"services", "Services", "List the services of all members, with their health"}, add_services,
        print_services);
    add(all,
        {"set-service", "Services",
         "Add or change services of a node until it restarts or reloads, or with --keep for good"},
        add_new_services, set_services);
    add(all, {"remove-service", "Services", "Remove services of a node until it restarts or reloads"}, add_old_services,
        remove_services);
    add(all, {"maintenance", "Services", "Make services of a node critical, so that clients use other members"},
        add_maintenance, maintain);
    add(all, {"set-health", "Services", "Report the health of a service that checks itself"}, add_health, set_health);
    add(all,
        {"compose", "Setup",
         "Write a Compose file, and settings and keys for each node of a network that one file describes: see "
         "docs/operate.md"},
        add_compose, make_network);

    add(all, {"publish", "Data", "Send a message to the subscribers of its topic"}, add_publication, publish);
    add(all, {"subscribe", "Data", "Print the messages of topics as they come"}, add_prefix, subscribe);
    add(all, {"get", "Data", "Print a value of a map; exit status 1 if there is none"}, add_reading, print_value);
    add(all, {"set", "Data", "Give a key of a map a value"}, add_writing, set_value);
    add(all, {"erase", "Data", "Erase a key of a map"}, add_erasure, erase_value);
    add(all, {"watch", "Data", "Print the changes of a map as they happen"}, add_watch, watch_map);
    return all;
}

} // namespace node_program
