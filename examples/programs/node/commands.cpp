// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A row for each command: its help, its settings, and the function that carries it out.
#include "commands.hpp"

#include "foreign_words.hpp"

#include <node/commands/announce.hpp>
#include <node/commands/backup.hpp>
#include <node/commands/change.hpp>
#include <node/commands/data.hpp>
#include <node/commands/lists.hpp>
#include <node/commands/make_key.hpp>
#include <node/commands/replicas.hpp>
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
    R"(Every flag can also be set through the environment variable shown beside it, or as a `flag = value` line (without
the dashes) in the --config file. Flags override variables, which override the file. Lists are comma-separated, and a
list flag or line may be repeated. --check prints each setting and its source.
There is no flag for the network key itself, because command lines are visible to every local user. Put the key in a
file that only you can read (--network-key-file) or in the variable PEERKIT_NETWORK_KEY.

A node prints members and events on standard output, one per line, and everything else on standard error.
The API port serves the dashboard and the commands that act on a running node.
SIGINT or SIGTERM makes the node leave the cluster and stop; a second signal stops it immediately. SIGHUP reloads the
settings. With --record, SIGUSR1 writes the recording so far.

Exit status: 0 clean shutdown or successful command; 1 runtime failure (port in use, file exists, disk full, no
response, a member without the new key); 2 invalid flag, variable or file; 3 stopped by a second signal, without a
leave message; 4 the node's identity was revoked, so do not restart it; 5 stopped before handing off map keys that
may have no other copy.

A two-node cluster on one machine:
  peerkit-node psk net.key
  peerkit-node --network-key-file net.key --name a --port 9000
  peerkit-node --network-key-file net.key --name b --port 9001 --peers 127.0.0.1:9000)";

// ---- Settings that several commands have ----

void add_api(reader& all, api_target& api) {
    all.endpoint("--api", api.where, "Address of the node's HTTP API").variable = "PEERKIT_API";
    all.find("--api")->protects = true; // the command would act on another node
    all.secret_file("--token-file", api.token_file, "File containing the node's API token, if it has one").variable =
        "PEERKIT_API_TOKEN_FILE";
}

void add_format(reader& all, bool& json, std::string help) {
    all.choice("--format", json, {{"text", false}, {"json", true}}, std::move(help));
}

void add_filter(reader& all, std::string& filter) {
    all.text("--filter", filter, "LABELS", "Only members with these labels, such as 'zone=a,!gpu'").doubt =
        doubt_about_filter;
}

void add_member(reader& all, member_choice& which) {
    all.text("member", which.member, "MEMBER", "Member name or id prefix").is_needed = true;
}

// ---- Settings of one command ----

void add_network_key(reader& all, std::string& file) {
    all.secret_file("file", file, "File to create; never overwritten", true);
}

void add_identity(reader& all, std::string& file) {
    all.secret_file("file", file, "File to create; never overwritten", true).is_needed = true;
}

void add_rotation(reader& all, rotation_settings& to) {
    all.variables("PEERKIT_");
    all.secret_file(
        "--new-key-file", to.new_key_file,
        "File containing the new network key, created if missing. Pass the same file to resume an interrupted rotation",
        true);
    all.time("--wait", to.patience,
             "How long each step waits for members that are down, unresponsive or refuse the change")
        .variable = "PEERKIT_ROTATION_WAIT";
    all.secret_file("--identity-file", to.node.identity_file,
                    "Identity listed in the members' --key-operators, created if missing. No other node may use it",
                    true)
        .variable = "PEERKIT_OPERATOR_IDENTITY_FILE";
    all.yes_no("--everyone", to.everyone,
               "Give the new key to every node that has the old one; for clusters without an allow or deny list")
        .variable = "";
    add_visitor(all, to.node);
}

void add_revocation(reader& all, revocation_settings& to) {
    all.variables("PEERKIT_");
    all.secret_file("--identity-file", to.node.identity_file, "Identity to revoke. Members never admit it again")
        .variable = "PEERKIT_REVOKED_IDENTITY_FILE";
    all.text("--successor", to.successor, "ID",
             "Id of the node that replaces it in allow lists, as printed by `keygen` (default: none)")
        .protects = true;
    add_visitor(all, to.node);
}

void add_status(reader& all, status_request& to) {
    all.choice("--format", to.format,
               {{"auto", status_format::usual}, {"text", status_format::text}, {"json", status_format::json}},
               "Plain text, or the JSON from GET /health; auto uses text on a terminal and JSON otherwise");
    add_api(all, to.api);
}

void add_name(reader& all, std::string& name) {
    all.text("--name", name, "NAME",
             "Only members matching a name, a comma-separated list, or a pattern such as 'db*'");
}

/// Of `members` and `services`.
void add_choice(reader& all, member_request& to) {
    add_filter(all, to.filter);
    add_name(all, to.name);
    all.text("--role", to.role, "NAME", "Only members with this role");
    all.yes_no("--stable", to.stable, "Only members that are not impaired");
    all.number("--nearest", to.nearest, program_settings::unit::number, "Only this many members, lowest RTT first", 1);
}

void add_members(reader& all, member_request& to) {
    add_choice(all, to);
    all.text("--service", to.service, "NAME", "Only members with this service");
    all.yes_no("--passing", to.passing, "Only members with a passing service; with --service, that service");
    all.list("--state", to.states, list_of::words, "STATE,...",
             "Only members in these states: alive, suspect, dead, left");
    all.yes_no("--departed", to.departed, "Include members that died or left");
    add_format(all, to.json, "A table, or the JSON from GET /members");
    add_api(all, to.api);
}

void add_services(reader& all, member_request& to) {
    all.text("service", to.service, "SERVICE", "Only services matching a name or a pattern such as 'web*'");
    add_choice(all, to);
    all.yes_no("--passing", to.passing, "Only instances on a live member that are neither critical nor failing");
    add_format(all, to.json, "A table, or the JSON from GET /services");
    add_api(all, to.api);
}

void add_explanation(reader& all, member_choice& to) {
    add_member(all, to);
    add_api(all, to.api);
}

void add_monitor(reader& all, monitor_request& to) {
    all.list("--kind", to.kinds, list_of::words, "KIND,...", "Only these event kinds, such as up,dead,message",
             [](value const& v) { // the log is none of the events
                 return v.text == "log" ? v.text : read_event_name(v.text, v.named());
             });
    add_format(all, to.json, "Plain text, or one JSON object per line");
    add_api(all, to.api);
}

void add_round_trips(reader& all, trip_request& to) {
    all.text("member", to.from, "MEMBER", "Show only the RTT to this member");
    all.text("other", to.to, "MEMBER", "Show the RTT from the first member to this one");
    add_api(all, to.api);
}

void add_labels(reader& all, change_request& to) {
    all.list("label", to.texts, list_of::changes, "LABEL", "KEY=VALUE to set a label, KEY to remove it").is_needed =
        true;
    add_api(all, to.api);
}

void add_new_services(reader& all, service_request& to) {
    all.list("service", to.texts, list_of::services, "NAME[=PORT[=INFO]]", "Service, in the same format as --service")
        .is_needed = true;
    all.free_text("--check", to.check, "CHECK",
                  "Health check as in --check-service, except that commands are not allowed; none removes it (default: "
                  "unchanged)");
    all.yes_no("--keep", to.keeps,
               "With no, the next reload or restart undoes the change; with yes, fail unless the node can save it "
               "(default: saved if the node has a --state-dir)");
    add_api(all, to.api);
}

void add_old_services(reader& all, change_request& to) {
    all.list("service", to.texts, list_of::words, "NAME", "Service name").is_needed = true;
    add_api(all, to.api);
}

void add_maintenance(reader& all, maintenance_request& to) {
    program_settings::setting& state =
        all.choice("state", to.begins, {{"on", true}, {"off", false}}, "Turn maintenance mode on or off");
    state.is_needed = true;
    state.standard = "";
    all.text("service", to.service, "SERVICE",
             "Only this service (default: all of the node's services, including any added later)")
        .standard = "";
    all.text("--reason", to.reason, "TEXT", "Reason shown to other operators; up to 100 bytes");
    all.yes_no("--keep", to.keeps,
               "With no, the next restart ends the maintenance; with yes, fail unless the node can save it (default: "
               "saved if the node has a --state-dir)");
    add_api(all, to.api);
}

void add_health(reader& all, health_request& to) {
    all.text("service", to.service, "SERVICE", "A service whose check is ttl:TIME").is_needed = true;
    all.choice("health", to.health, {{"passing", "passing"}, {"warning", "warning"}, {"critical", "critical"}},
               "Health status to report");
    all.payload("--reason", to.reason, "TEXT", "Reason shown to other operators; shortened to one line of 100 bytes");
    add_api(all, to.api);
}

void add_peers(reader& all, change_request& to) {
    all.list("peer", to.texts, list_of::words, "HOST[:PORT]", "Peers to contact").is_needed = true;
    add_api(all, to.api);
}

void add_event(reader& all, event_request& to) {
    all.text("topic", to.topic, "NAME", "Topic name").is_needed = true;
    to.payload.declare(all, "payload", "Message payload");
    add_api(all, to.api);
}

void add_query(reader& all, query_request& to) {
    all.text("topic", to.topic, "NAME", "Topic name").is_needed = true;
    to.payload.declare(all, "question", "Request payload");
    add_filter(all, to.filter);
    add_name(all, to.name);
    all.time("--timeout", to.timeout, "Timeout per member", 1, 60);
    add_format(all, to.json, "Plain text, or one JSON object per line");
    add_api(all, to.api);
}

void add_removal(reader& all, member_choice& to) {
    add_member(all, to);
    add_api(all, to.api);
}

void add_force_leave(reader& all, force_leave_request& to) {
    all.yes_no("--prune", to.prune, "Also remove the member and its entries from every node's member list");
    add_removal(all, to.target);
}

void add_publication(reader& all, data_request& to) {
    all.text("topic", to.key, "TOPIC", "Topic name").is_needed = true;
    to.value.declare(all, "payload", "Message payload");
    add_api(all, to.api);
}

void add_subscription(reader& all, data_request& to) {
    all.text("prefix", to.key, "PREFIX", "Only topics with this prefix (default: all)");
    add_format(all, to.json, "Plain text, or one JSON object per line");
    add_api(all, to.api);
}

void add_map(reader& all, data_request& to) {
    all.text("map", to.map, "MAP", "Map name, as given to the node's --map").is_needed = true;
}

void add_key(reader& all, data_request& to) {
    add_map(all, to);
    all.payload("key", to.key, "KEY", "The key, byte for byte. Put -- before a key or value that starts with a dash")
        .is_needed = true;
}

void add_count(reader& all, data_request& to) {
    add_key(all, to);
    add_api(all, to.api);
}

void add_reading(reader& all, data_request& to) {
    add_key(all, to);
    all.number("--missing-status", to.missing_status, program_settings::unit::number,
               "If the key is missing, print nothing and exit with this status, to tell that from a failure", 3, 125);
    add_api(all, to.api);
}

void add_confirmations(reader& all, data_request& to) {
    all.number("--confirm", to.confirmations, program_settings::unit::number,
               "For a replicated map, wait until this many other replicas acknowledge the write", 0, 1000);
    add_api(all, to.api);
}

void add_writing(reader& all, data_request& to) {
    add_key(all, to);
    to.value.declare(all, "value", "The value", /*is_required=*/true);
    all.time("--ttl", to.time_to_live, "Expire the key after this long (default: never)", 1, 1'000'000'000);
    all.yes_no("--ephemeral", to.is_ephemeral, "Remove the key when this node stops or fails");
    add_confirmations(all, to);
}

void add_increment(reader& all, data_request& to) {
    add_key(all, to);
    all.payload("amount", to.amount, "AMOUNT", "An integer, which may be negative").standard = to.amount;
    all.time("--ttl", to.time_to_live, "Expire this node's contribution after this long (default: never)", 1,
             1'000'000'000);
    add_confirmations(all, to);
}

void add_erasure(reader& all, data_request& to) {
    add_key(all, to);
    all.yes_no("--counter", to.is_counter, "Erase the counter of this name instead of the value");
    add_confirmations(all, to);
}

void add_drain(reader& all, drain_request& to) {
    all.yes_no("--cancel", to.cancels, "Undo the drain, so that the node stores its share of the maps again");
    add_api(all, to.api);
}

void add_whole_map(reader& all, data_request& to) {
    add_map(all, to);
    add_api(all, to.api);
}

void add_backup_file(reader& all, backup_request& to, std::string const& pipe_flag, std::string pipe_help) {
    all.text("map", to.map, "MAP", "Map name, as given to the node's --map").is_needed = true;
    all.path("file", to.file, "FILE", "Backup file on this machine");
    all.yes_no(pipe_flag, to.uses_pipe, std::move(pipe_help));
    add_api(all, to.api);
    all.cross_check = [&to, pipe_flag](reader& given) {
        auto const& files = given.find("FILE")->values;
        if (program_settings::setting const& pipe = *given.find(pipe_flag); !pipe.values.empty()) pipe.assign(pipe);
        if (files.empty() != to.uses_pipe) program_settings::refuse("give either FILE or " + pipe_flag);
        if (!files.empty() && files.back().text == "-")
            refuse_mistake("FILE '-': for a pipe, use " + pipe_flag + "; for a file of that name, write ./-");
    };
}

void add_backup_target(reader& all, backup_request& to) {
    add_backup_file(all, to, "--stdout", "Write the backup to standard output instead of FILE");
}

void add_backup_source(reader& all, backup_request& to) {
    add_backup_file(all, to, "--stdin", "Read the backup from standard input instead of FILE");
}

void add_key_range(reader& all, data_request& to) {
    add_map(all, to);
    all.payload("prefix", to.key, "PREFIX", "Only keys with this prefix (default: all)");
    add_format(all, to.json, "Plain text, or one JSON object per line with the key and its value");
    add_api(all, to.api);
}

void add_listing(reader& all, data_request& to) {
    add_key_range(all, to);
    all.yes_no("--null", to.ends_with_null, "End each key with a NUL byte instead of a newline, for xargs -0");
}

void add_watch(reader& all, data_request& to) {
    add_key_range(all, to);
    all.yes_no("--snapshot", to.wants_snapshot, "Start with the existing keys, followed by a marker");
}

void add_compose(reader& all, compose_settings& to) {
    all.path("network", to.file, "FILE", "JSON description of the network").is_needed = true;
    all.variables("PEERKIT_COMPOSE_");
    program_settings::setting& mode =
        all.choice("--mode", to.mode, {{"production", compose_mode::production}, {"test", compose_mode::test}},
                   "Kind of deployment; in test mode, no state outlives the containers");
    mode.is_needed = true;
    mode.standard = "";
    all.path("--out", to.folder, "DIRECTORY", "Output directory (default: NETWORK-MODE)");
}

/// @param declare   declares the settings of the command
/// @param carry_out gets them once they are read. Commands with warnings of their own also get the reader.
template <typename Settings, typename Function>
void add(command_line& all, command one, void (*declare)(reader&, Settings&), Function carry_out) {
    auto const to = std::make_shared<Settings>();
    command& made = all.add(std::move(one));
    declare(made.settings, *to);
    for (program_settings::setting& flag : made.settings.all()) {
        // An empty selector would select everything, and an empty --check would leave a service unchecked.
        if (flag.is_flag && flag.variable.empty() && flag.name != "reason") flag.protects = true;
    }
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
    command_line all{"peerkit-node", "discovers peers, tracks cluster membership and reports events"};
    all.other_variables = {"PEERKIT_NETWORK_KEY", "PEERKIT_NODE"}; // the second is for the scripts in examples/compose
    all.foreign_words = words_of_serf_and_consul();
    add(all, {"run", "", "Run a node (the default command)", notes_of_run}, add_run, run);

    add(all,
        {"psk", "Setup",
         "Generate a network key: print it as 64 hex digits, or write it to a file that only its owner can read"},
        add_network_key, make_network_key);
    add(all, {"keygen", "Setup", "Generate an identity file that only its owner can read, and print the node id"},
        add_identity, make_identity);
    add(all, {"rotate-key", "Setup", "Rotate the network key of a running cluster"}, add_rotation, rotate_key);
    add(all, {"revoke", "Setup", "Permanently revoke an identity that was stolen or replaced"}, add_revocation, revoke);

    add(all,
        {"status", "Watch",
         "Report node and cluster problems; exit status 1 if the node is down, leaving or misconfigured"},
        add_status, print_status);
    add(all, {"info", "Watch", "Print what a node announces"}, add_api, print_info);
    add(all, {"members", "Watch", "List the members that a node knows"}, add_members, print_members);
    add(all, {"explain", "Watch", "Explain why a node considers a member alive, suspect or dead"}, add_explanation,
        print_explanation);
    add(all, {"monitor", "Watch", "Stream a node's events"}, add_monitor, monitor_events);
    add(all, {"rtt", "Watch", "Print round-trip times from a node, or between two members"}, add_round_trips,
        print_round_trips);
    add(all, {"keys", "Watch", "Print which network keys each member has"}, add_api, print_keys);
    add(all, {"reachability", "Watch", "Send each member a request, and report which ones respond"}, add_api,
        check_reachability);

    add(all, {"set-label", "Change", "Set or remove a node's labels"}, add_labels, set_labels);
    add(all, {"join", "Change", "Tell a node to contact peers; exit status 0 if any responds"}, add_peers, join);
    add(all, {"event", "Change", "Broadcast a message to all members"}, add_event, send_event);
    add(all, {"query", "Change", "Send a request to all members, and print the responses as they arrive"}, add_query,
        query_members);
    add(all, {"force-leave", "Change", "Mark a permanently failed member as left, cluster-wide"}, add_force_leave,
        force_leave);
    add(all, {"leave", "Change", "Tell a node to leave the cluster and stop"}, add_api, leave);
    add(all, {"reload", "Change", "Reload a node's settings, as SIGHUP does"}, add_api, reload);

    add(all, {"services", "Services", "List the services of all members, with their health"}, add_services,
        print_services);
    add(all, {"set-service", "Services", "Add or change a node's services"}, add_new_services, set_services);
    add(all, {"remove-service", "Services", "Remove services from a node"}, add_old_services, remove_services);
    add(all, {"maintenance", "Services", "Mark a node's services as critical, so that clients use other members"},
        add_maintenance, maintain);
    add(all, {"set-health", "Services", "Report the health of a service that has a TTL check"}, add_health, set_health);
    add(all,
        {"compose", "Setup",
         "Generate a Compose file and per-node settings and keys from a network description; see docs/start.md"},
        add_compose, make_network);

    add(all, {"publish", "Data", "Publish a message to a pub/sub topic"}, add_publication, publish);
    add(all, {"subscribe", "Data", "Stream published messages"}, add_subscription, subscribe);
    add(all, {"get", "Data", "Print the value of a map key; exit status 1 if the key is missing or the read fails"},
        add_reading, print_value);
    add(all, {"set", "Data", "Set a map key"}, add_writing, set_value);
    add(all, {"erase", "Data", "Erase a map key"}, add_erasure, erase_value);
    add(all, {"list", "Data", "List a map's keys in order"}, add_listing, list_keys);
    add(all, {"add", "Data", "Add to a counter in a map"}, add_increment, add_to_counter);
    add(all, {"count", "Data", "Print a counter's value, or 0 if it does not exist"}, add_count, print_count);
    add(all, {"watch", "Data", "Stream changes to a map"}, add_watch, watch_map);
    add(all, {"drain", "Maps", "Hand off a node's maps, and wait until it is safe to remove"}, add_drain, drain);
    add(all, {"forget", "Maps", "Stop waiting for a replica that will not return, and re-replicate its keys"},
        add_removal, forget_replica);
    add(all, {"accept-loss", "Maps", "Let a map continue without the keys of absent or damaged replicas"},
        add_whole_map, accept_loss);
    add(all, {"backup", "Maps", "Write a map's keys, TTLs and counters to a file while it stays in use"},
        add_backup_target, back_up_map);
    add(all, {"restore", "Maps", "Write the contents of a backup into a map, overwriting keys of the same name"},
        add_backup_source, restore_map);
    return all;
}

} // namespace node_program
