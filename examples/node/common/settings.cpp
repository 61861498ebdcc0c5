// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A row for each setting of a node: its flag, where its value goes, what it may be, and its help.
#include "settings.hpp"

#include "numbered_name.hpp"
#include "values.hpp"

#include <algorithm>

namespace node_program {
namespace {

using namespace peerkit;
using program_settings::list_of;
using program_settings::reader;
using program_settings::setting;
using program_settings::unit;
using program_settings::value;

void add_network(reader& all, run_settings& s) {
    all.group("The network");
    all.text("--network", s.network, "NAME", "Name of the network; nodes with different names ignore each other");
    all.secret_file("--network-key-file", s.key_file, "File with the key that all members have; `psk` makes one")
        .is_usual = true;
    all.yes_no("--open-network", s.open_network, "A network without a key: every node may join and listen").is_usual =
        true;
    all.path("--allow-file", s.allow_file, "FILE",
             "File with the ids of the nodes that may be members, one a line (default: every node with the key); "
             "changes are noticed");
    all.path("--deny-file", s.deny_file, "FILE",
             "File with the ids of nodes that may not be members, one a line; changes are noticed");
    all.list("--dial-only", s.dial_only, list_of::words, "ADDRESS[/BITS],...",
             "Networks that this node may send to, whatever addresses peers announce (default: all)", read_subnet);
    all.yes_no("--search-ports", s.search_ports,
               "If a known peer does not answer, also try its other ports and those beside them: for nodes whose ports "
               "change");
    all.choice("--profile", s.timing.profile, {{"lan", &gossip::lan}, {"wan", &gossip::wan}, {"local", &gossip::local}},
               "Timing for a local network, for several sites, or for one machine");
    all.time("--gossip-interval", s.timing.gossip_interval,
             "Longest time between two comparisons with other members; a sixth of it while much changes (default: by "
             "the profile)");
    all.number("--expect-members", s.timing.expect_members, unit::number,
               "About how many members there will be: sizes memory");
    all.number("--expect-loss", s.timing.expect_loss, unit::percent,
               "About how many packets get lost: sets how often to repeat", 0, 60);
}

/// Where the value of a flag goes that gives an option to the strategies of these modes.
std::string& source(run_settings& s, char const* flag, char const* option, std::vector<std::string_view> modes) {
    return s.discovery.sources.emplace_back(source_flag{flag, option, std::move(modes)}).value;
}

void add_registries(reader& all, run_settings& s) {
    std::vector<std::string_view> const modes{"registry", "etcd", "consul"};
    all.domain("--domain", source(s, "--domain", "domain", modes),
               "Mode registry: each address of tnr.DOMAIN is a registry; one on this machine is asked first");
    all.list("--registry", source(s, "--registry", "servers", modes), list_of::words, "SERVER,...",
             "Mode registry: registries as host, host:port or https://host:port/path");
    all.choice("--registry-protocol", s.discovery.registry_protocol,
               {{"registry", "registry"}, {"etcd", "etcd"}, {"consul", "consul"}},
               "Protocol of the registries, with its usual port: peerkit's own (8000), etcd's (2379), Consul's (8500)");
    all.secret_file("--registry-token-file", source(s, "--registry-token-file", "token_file", modes),
                    "File with the token for registries; for etcd also USER:PASSWORD. Only registries named with "
                    "--registry receive it; of etcd and Consul, also one on this machine");
    all.path("--registry-ca-file", source(s, "--registry-ca-file", "ca_file", modes), "FILE",
             "Certificates to trust, PEM (default: the system's)");
    all.path("--registry-cert-file", source(s, "--registry-cert-file", "cert_file", modes), "FILE",
             "This node's certificate, for registries that ask for one, PEM");
    all.secret_file("--registry-key-file", source(s, "--registry-key-file", "key_file", modes),
                    "The key of that certificate, PEM");
}

void add_discovery(reader& all, run_settings& s) {
    all.group("Finding peers");
    all.reloads(true);
    all.list("--discover", s.discovery.modes, list_of::words, "MODE,...",
             "How to find peers: static, file, environment, tailscale, dns_pattern, mdns, registry, none. Each mode is "
             "tried if those before it found no peer (default: static; with --domain or --registry: registry)",
             [](value const& v) { return program_settings::lower(v.text); })
        .variable = "PEERKIT_DISCOVERY_MODE";
    all.free_text("--strategy", s.discovery.text, "TEXT",
                  "In place of --discover: a strategy such as 'first_of(tailscale tag=tag:db, mdns) keep=1h'; see "
                  "docs/find_peers.md and peerkit-discover");
    all.list("--peers", source(s, "--peers", "peers", {"static"}), list_of::peers, "PEER,...",
             "Peers to contact first, in mode static: host, host:port, IPv4, [IPv6]:port")
        .is_usual = true;
    all.path("--peers-file", source(s, "--peers-file", "path", {"file"}), "FILE",
             "Mode file: one peer a line; changes are noticed");
    all.number("--peer-port", s.discovery.port, unit::port, "Port of peers that are listed or found without one", 1);
    all.text("--prefix", source(s, "--prefix", "prefix", {"tailscale", "dns_pattern"}), "PATTERN",
             "Mode tailscale: how machines' names begin, or a pattern with '*' or '?' (default: all machines). Mode "
             "dns_pattern: what stands before the number, or a whole pattern such as 'node*.example.org'")
        .variable = "PEERKIT_HOSTNAME_PREFIX";
    all.domain("--dns-domain", source(s, "--dns-domain", "domain", {"dns_pattern"}),
               "Mode dns_pattern: what stands behind the number");
    all.list("--dns-server", s.discovery.name_servers, list_of::words, "HOST[:PORT],...",
             "Name servers to ask in place of the system's resolver")
        .reloads = false;
    all.text("--tag", source(s, "--tag", "tag", {"tailscale"}), "TAG",
             "Mode tailscale: only machines with this tag, or with one of several")
        .variable = "PEERKIT_TAILSCALE_TAG";
    all.list("--tailscale-socket", source(s, "--tailscale-socket", "sockets", {"tailscale"}), list_of::paths,
             "PATH,...",
             "Mode tailscale: sockets of the LocalAPI. If a socket, command or file is given, no other source is "
             "asked");
    all.list("--tailscale-command", source(s, "--tailscale-command", "commands", {"tailscale"}), list_of::paths,
             "PROGRAM,...", "Mode tailscale: programs to run with `status --json`");
    all.path("--tailscale-file", source(s, "--tailscale-file", "file", {"tailscale"}), "FILE",
             "Mode tailscale: file with a status document");
    add_registries(all, s);
    all.list("--translate", s.discovery.translations, list_of::words, "ADDRESS=ADDRESS[:PORT],...",
             "Where a found address is really reached: behind address translation, or published ports of containers",
             [&port = s.discovery.port](value const& v) { return read_translation(v, port); });
    all.reloads(false);
}

void add_description(reader& all, run_settings& s) {
    all.reloads(true);
    all.list("--role", s.self.roles, list_of::words, "NAME,...", "Roles of this node; up to 8").variable =
        "PEERKIT_ROLES";
    all.list("--capability", s.self.capabilities, list_of::words, "NAME,...", "What this node can do; up to 16")
        .variable = "PEERKIT_CAPABILITIES";
    setting& label = all.list("--label", s.self.labels, list_of::labels, "KEY=VALUE,...",
                              "Labels of this node; up to 16. A value with a comma: KEY=\"a,b\"", read_label);
    label.variable = "PEERKIT_LABELS";
    label.is_usual = true;
    setting& service = all.list("--service", s.self.services, list_of::services, "NAME[=PORT[=INFO]],...",
                                "Services of this node; up to 16", read_service);
    service.variable = "PEERKIT_SERVICES";
    service.is_usual = true;
    all.reloads(false);
}

void add_this_node(reader& all, run_settings& s) {
    all.group("This node");
    all.text("--name", s.self.name, "NAME", "Name of this node for people (default: the host's name)").is_usual = true;
    all.number("--node-id", s.number, unit::number,
               "Without a name: this node is named --prefix and two digits, as in lab03", 1, most_nodes);
    all.address("--bind", s.bind, "Address to listen on (default: all of this machine)");
    all.number("--port", s.port, unit::port, "Port for other nodes, UDP and TCP; 0: any free one").is_usual = true;
    all.address("--api-bind", s.api_bind, "Address of the API (default: as --bind)");
    all.number("--api-port", s.api_port, unit::port, "Port of the API; if it is taken, the next free one; 0: no API")
        .is_usual = true;
    all.secret_file("--api-token-file", s.api_token_file,
                    "File with a secret: clients that send it may change this node from other machines")
        .reloads = true;
    all.choice("--api-read", s.api_read, {{"local", net::api_readers::local}, {"all", net::api_readers::all}},
               "Who may read entries, messages and log lines: this machine and holders of the token, or everybody who "
               "reaches the API");
    all.list("--api-proxies", s.api_proxies, list_of::words, "ADDRESS[/BITS],...",
             "Proxies in front of the API. Their clients count as clients on other machines, also if the proxy adds no "
             "header, as Tailscale with userspace networking (127.0.0.1)",
             read_subnet);
    all.number("--metrics-port", s.metrics_port, unit::port,
               "A second port, at --bind, with only /metrics, /sd, /ready and /keys: for Prometheus, while --api-bind "
               "is 127.0.0.1 (default: none)");
    all.list("--advertise", s.self.addresses, list_of::words, "ADDRESS[:PORT],...",
             "Where others reach this node, in place of what it finds out itself; up to 8", read_own_address);
    all.yes_no("--advertise-observed", s.advertise_observed,
               "Also announce the address at which other nodes see this one: for nodes behind address translation");
    all.number("--relay-rate", s.relay_rate, unit::mebibytes,
               "What each member may send through this relay in a second: so much over UDP, and as much over TCP", 1,
               256);
    add_description(all, s);
    all.reloads(true);
    all.yes_no("--relay", s.relay,
               "Pass sealed messages between members that cannot reach each other, such as those behind address "
               "translation. For nodes that all others reach");
    all.list("--check-service", s.checks.services, list_of::texts, "NAME=CHECK",
             "Check a service of --service and announce its health. CHECK is tcp:HOST:PORT, http://HOST:PORT/PATH, "
             "https://HOST:PORT/PATH [ca_file=FILE], command:PROGRAM ARGUMENT... (exit status 0: passing, 1: warning, "
             "others: critical), pid:FILE, or ttl:TIME for a program that reports with `set-health`",
             read_service_check);
    all.time("--check-interval", s.checks.interval, "Time between two checks of a service", 1, 86400);
    all.time("--check-timeout", s.checks.timeout, "A check that takes longer has failed", 1, 86400);
    all.number("--check-failures", s.checks.failures, unit::number, "Failures in a row that make a service critical", 1,
               1000);
    all.reloads(false);
    all.secret_file("--identity-file", s.identity_file,
                    "Key file of this node, made if missing (default: in --state-dir; without one, a new identity each "
                    "time)",
                    true);
}

void add_maps(reader& all, run_settings& s) {
    all.group("Maps");
    all.list("--map", s.maps, list_of::words, "NAME[=COPIES],...",
             "Maps that this node holds, and stores in --state-dir. Without COPIES each holder has all keys; with it, "
             "so many holders have each key",
             read_map)
        .variable = "PEERKIT_MAPS";
    all.number("--map-size", s.map_size, unit::mebibytes, "Most memory of each map on this node", 1, 1'048'576);
}

void add_dns(reader& all, dns_settings& s) {
    all.group("DNS answers");
    all.number("--dns-port", s.port, unit::port,
               "Answer DNS questions such as web.service.peerkit; UDP and TCP, often 8600 (default: no answers)");
    all.address("--dns-bind", s.bind, "Address of --dns-port (default: 127.0.0.1)").standard = "";
    all.domain("--dns-suffix", s.suffix, "The end of all names that this node answers for (default: peerkit)");
    all.time("--dns-ttl", s.time_to_live, "How long clients may keep an answer (default: 5)", 0, 86400).standard = "";
    all.choice("--dns-order", s.nearest_first, {{"shuffled", false}, {"nearest", true}},
               "Order of the addresses: another one each time, or by round trip");
}

void add_hosted_registry(reader& all, run_settings& s) {
    using enum registry::registry_role;
    all.group("A registry in this program");
    all.choice("--serve-registry", s.registry.role,
               {{"root", root}, {"secondary", secondary}, {"integrated", integrated}},
               "Also run a registry, kept in --state-dir; integrated: for this machine only")
        .standard = "";
    all.url("--registry-root", s.registry.root, "Of a replica: where its root is");
    all.secret_file("--registry-root-token-file", s.registry.token_file,
                    "File with the secret that a root and its replicas share; no other program receives it");
    all.number("--registry-port", s.registry.port, unit::port,
               "Port of the registry; if it is taken, the next free one (default: 8000, or as last time)");
}

void add_output(reader& all, run_settings& s) {
    all.group("Output and state");
    all.path("--state-dir", s.state_directory, "DIRECTORY",
             "Directory for what survives a restart; made if it is missing")
        .is_usual = true;
    all.path("--record", s.record_file, "FILE",
             "Record what this node receives, and write it to FILE when the node stops, and on SIGUSR1. It contains no "
             "key, but all messages");
    all.number("--record-size", s.record_size, unit::mebibytes,
               "Memory for the record; when it is full, the oldest part goes", 1, 4096);
    all.choice("--store", s.store,
               {{"auto", store_kind::usual},
                {"file", store_kind::file},
                {"sqlite", store_kind::sqlite},
                {"memory", store_kind::memory},
                {"none", store_kind::none}},
               "How peers are remembered; auto: in files, if there is a --state-dir");
    all.choice("--format", s.format, {{"text", output_format::text}, {"json", output_format::json}},
               "Format of the output");
    all.choice("--output", s.detail,
               {{"auto", output_detail::usual}, {"changes", output_detail::changes}, {"all", output_detail::all}},
               "changes: one line for each change, and none while nothing changes; all: every event, and all members "
               "after each change; auto: changes, but all with --format json");
    all.choice("--log-level", s.level,
               {{"info", log_level::info},
                {"debug", log_level::debug},
                {"warning", log_level::warning},
                {"error", log_level::error}},
               "Least important lines to print on standard error")
        .reloads = true;
    all.list("--on-event", s.events.programs, list_of::texts, "[EVENT,...=]PROGRAM",
             "Run a program for each event, or for these kinds, with the event as JSON on standard input. Arguments "
             "are separated by spaces; no shell reads them",
             read_event_program);
    all.list("--on-query", s.events.queries, list_of::texts, "TOPIC=PROGRAM",
             "Run this program for each query with this topic; what it writes is the answer", read_query_program);
    all.time("--event-timeout", s.events.timeout, "A program of --on-event or --on-query that runs longer is killed", 1,
             86400);
    all.config_and_check(s.check_only);
}

} // namespace

std::string const& discovery_settings::value_of(std::string_view flag) const {
    return std::find_if(sources.begin(), sources.end(), [&](source_flag const& one) { return one.flag == flag; })
        ->value;
}

void add_run(reader& all, run_settings& s) {
    all.variables("PEERKIT_");
    add_this_node(all, s);
    add_network(all, s);
    all.list("--key-operators", s.key_operators, list_of::words, "ID,...",
             "Nodes that may change the network key here, with `rotate-key` (default: none)", read_node_id)
        .reloads = true;
    add_discovery(all, s);
    add_maps(all, s);
    add_dns(all, s.dns);
    add_hosted_registry(all, s);
    add_output(all, s);
    for (char const* const flag :
         {"--allow-file", "--deny-file", "--dial-only", "--bind", "--api-bind", "--api-token-file", "--api-proxies"})
        all.find(flag)->protects = true;
}

void add_visitor(reader& all, run_settings& s) {
    s.port = 0;
    all.variables("PEERKIT_OPERATOR_"); // those of a node that runs beside it are not meant
    all.address("--bind", s.bind, "Address to listen on (default: all of this machine)");
    all.number("--port", s.port, unit::port, "Port for other nodes, UDP and TCP (default: any free one)");
    all.list("--advertise", s.self.addresses, list_of::words, "ADDRESS[:PORT],...",
             "Where others reach this node; up to 8", read_own_address);
    all.variables("PEERKIT_");
    add_network(all, s);
    add_discovery(all, s);
}

} // namespace node_program
