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
    all.text("--network", s.network, "NAME", "Network name; nodes with different network names ignore each other");
    all.secret_file("--network-key-file", s.key_file, "File containing the shared network key; create one with `psk`")
        .is_usual = true;
    all.yes_no("--open-network", s.open_network, "Run without a network key: anyone can join and read the traffic")
        .is_usual = true;
    all.path("--allow-file", s.allow_file, "FILE",
             "Admit only the node ids in this file, one per line; reloaded on change (default: any node with the key)");
    all.path("--deny-file", s.deny_file, "FILE", "Reject the node ids in this file, one per line; reloaded on change");
    all.list("--dial-only", s.dial_only, list_of::words, "ADDRESS[/BITS],...",
             "Only send to these subnets, whatever addresses peers advertise (default: all)", read_subnet);
    all.yes_no(
        "--search-ports", s.search_ports,
        "If a known peer does not respond, also try its other ports and adjacent ones; for nodes whose ports change");
    all.choice("--profile", s.timing.profile, {{"lan", &gossip::lan}, {"wan", &gossip::wan}, {"local", &gossip::local}},
               "Timing profile: one local network, several sites, or a single machine");
    all.time("--gossip-interval", s.timing.gossip_interval,
             "Maximum interval between anti-entropy rounds; drops to a sixth of this during churn (default: set by "
             "--profile)");
    all.number("--entry-memory", s.timing.entry_memory, unit::mebibytes,
               "Memory limit for the entries of all members together", 1, 2048);
    all.time("--tombstone-time", s.timing.tombstone_time,
             "How long to remember members that died or left; a longer partition heals only through discovery");
    all.time("--max-flap-penalty", s.timing.max_flap_penalty,
             "Longest time that a recently flapping member gets to refute a suspicion; 0 disables flap damping "
             "(default: set by --profile)",
             0, 3600);
    all.number("--max-load-factor", s.timing.max_load_factor, unit::number,
               "Maximum factor by which an overloaded node stretches its membership timers; 1 disables stretching", 1,
               64);
    all.number("--expect-members", s.timing.expect_members, unit::number,
               "Expected cluster size; the member table holds twice as many, and at least 256");
    all.number("--expect-loss", s.timing.expect_loss, unit::percent,
               "Expected packet loss, used to set retry and retransmission counts", 0, 60);
    all.find("--network-key-file")->reads_dash = true;
    for (char const* const flag : {"--network", "--allow-file", "--deny-file", "--dial-only"})
        all.find(flag)->protects = true;
}

/// Where the value of a flag goes that gives an option to the strategies of these modes.
std::string& source(run_settings& s, char const* flag, char const* option, std::vector<std::string_view> modes) {
    return s.discovery.sources.emplace_back(source_flag{flag, option, std::move(modes)}).value;
}

void add_registries(reader& all, run_settings& s) {
    std::vector<std::string_view> const modes{"registry", "etcd", "consul"};
    all.domain("--domain", source(s, "--domain", "domain", modes),
               "Registry mode: use each address of tnr.DOMAIN as a registry, after trying one on this machine");
    all.list("--registry", source(s, "--registry", "servers", modes), list_of::words, "SERVER,...",
             "Registry mode: servers, as host, host:port or https://host:port/path");
    all.choice(
        "--registry-protocol", s.discovery.registry_protocol,
        {{"registry", "registry"}, {"etcd", "etcd"}, {"consul", "consul"}},
        "Registry protocol, which also sets the default port: 8000 for peerkit's own, 2379 for etcd, 8500 for Consul");
    all.secret_file("--registry-token-file", source(s, "--registry-token-file", "token_file", modes),
                    "File containing the registry token, or USER:PASSWORD for etcd. Sent only to --registry servers. "
                    "An embedded registry requires it of every client");
    all.path("--registry-ca-file", source(s, "--registry-ca-file", "ca_file", modes), "FILE",
             "PEM file of trusted CA certificates (default: the system's)");
    all.path("--registry-cert-file", source(s, "--registry-cert-file", "cert_file", modes), "FILE",
             "PEM file of the client certificate, for registries that require one");
    all.secret_file("--registry-key-file", source(s, "--registry-key-file", "key_file", modes),
                    "PEM file of the client certificate's private key");
}

void add_discovery(reader& all, run_settings& s) {
    all.group("Finding peers");
    all.reloads(true);
    all.list("--discover", s.discovery.modes, list_of::words, "MODE,...",
             "Discovery modes, tried in order until one leads to a member: static, file, environment, tailscale, "
             "dns_pattern, mdns, registry, none (default: static, or registry with --domain or --registry)",
             [](value const& v) { return program_settings::lower(v.text); })
        .variable = "PEERKIT_DISCOVERY_MODE";
    all.free_text("--strategy", s.discovery.text, "TEXT",
                  "Discovery strategy to use instead of --discover, such as 'first_of(tailscale tag=tag:db, mdns) "
                  "keep=1h'; see docs/find_peers.md and peerkit-discover");
    all.list("--peers", source(s, "--peers", "peers", {"static"}), list_of::peers, "PEER,...",
             "Seed peers for static mode: host, host:port, IPv4 or [IPv6]:port")
        .is_usual = true;
    all.path("--peers-file", source(s, "--peers-file", "path", {"file"}), "FILE",
             "File mode: peer list, one per line; reloaded on change");
    all.number("--peer-port", s.discovery.port, unit::port,
               "Port for peers listed or discovered without one; independent of --port", 1);
    all.text("--prefix", source(s, "--prefix", "prefix", {"tailscale", "dns_pattern"}), "PATTERN",
             "Tailscale mode: machine name prefix, or a pattern with '*' or '?' (default: all machines). In "
             "dns_pattern mode: the text before the number, or a whole pattern such as 'node*.example.org'")
        .variable = "PEERKIT_HOSTNAME_PREFIX";
    all.domain("--dns-domain", source(s, "--dns-domain", "domain", {"dns_pattern"}),
               "Domain that follows the number in dns_pattern mode");
    all.list(
           "--dns-server", s.discovery.name_servers, list_of::words, "HOST[:PORT],...",
           "DNS servers to use instead of the system resolver; names must be complete, since no search domain is added")
        .reloads = false;
    all.text("--tag", source(s, "--tag", "tag", {"tailscale"}), "TAG",
             "Tailscale mode: only machines with this tag, or with any of several")
        .variable = "PEERKIT_TAILSCALE_TAG";
    all.list("--tailscale-socket", source(s, "--tailscale-socket", "sockets", {"tailscale"}), list_of::paths,
             "PATH,...",
             "Tailscale mode: LocalAPI sockets. Setting a socket, command or file disables the default sources");
    all.list("--tailscale-command", source(s, "--tailscale-command", "commands", {"tailscale"}), list_of::paths,
             "PROGRAM,...", "Tailscale mode: programs to run with `status --json`");
    all.path("--tailscale-file", source(s, "--tailscale-file", "file", {"tailscale"}), "FILE",
             "Tailscale mode: file containing the output of `tailscale status --json`");
    add_registries(all, s);
    all.list("--translate", s.discovery.translations, list_of::words, "ADDRESS=ADDRESS[:PORT],...",
             "Map a discovered address to a reachable one, for NAT or published container ports",
             [&port = s.discovery.port](value const& v) { return read_translation(v, port); });
    all.reloads(false);
}

void add_description(reader& all, run_settings& s) {
    all.reloads(true);
    all.list("--role", s.self.roles, list_of::words, "NAME,...", "Roles to advertise; up to 8").variable =
        "PEERKIT_ROLES";
    all.list("--capability", s.self.capabilities, list_of::words, "NAME,...", "Capabilities to advertise; up to 16")
        .variable = "PEERKIT_CAPABILITIES";
    setting& label =
        all.list("--label", s.self.labels, list_of::labels, "KEY=VALUE,...",
                 "Labels to advertise; up to 16. Quote a value that contains a comma: KEY=\"a,b\"", read_label);
    label.variable = "PEERKIT_LABELS";
    label.is_usual = true;
    setting& service = all.list("--service", s.self.services, list_of::services, "NAME[=PORT[=INFO]],...",
                                "Services to advertise; up to 16", read_service);
    service.variable = "PEERKIT_SERVICES";
    service.is_usual = true;
    all.reloads(false);
}

void add_this_node(reader& all, run_settings& s) {
    all.group("This node");
    all.text("--name", s.self.name, "NAME", "Human-readable node name (default: the host name)").is_usual = true;
    all.number("--node-id", s.number, unit::number,
               "If --name is not set, name the node --prefix followed by this number as two digits, as in lab03", 1,
               most_nodes);
    all.address("--bind", s.bind, "Address to listen on (default: all interfaces)");
    all.number("--port", s.port, unit::port, "Gossip port, UDP and TCP; 0 picks a free one").is_usual = true;
    all.address("--api-bind", s.api_bind,
                "Address for the HTTP API; 0.0.0.0 opens it on all interfaces (default: 127.0.0.1 and ::1)");
    all.number("--api-port", s.api_port, unit::port,
               "Port for the HTTP API and dashboard; if not set, falls back to the next free port. 0 disables the API")
        .is_usual = true;
    all.secret_file("--api-token-file", s.api_token_file,
                    "File containing the bearer token that every client of the API and --metrics-port must send")
        .reloads = true;
    all.choice("--api-read", s.api_read, {{"local", net::api_readers::local}, {"all", net::api_readers::all}},
               "all lets every client read everything without the token, including map values, messages and logs");
    all.list("--api-proxies", s.api_proxies, list_of::words, "ADDRESS[/BITS],...",
             "Proxies in front of an API that has no token. Their clients are treated as remote even if the proxy adds "
             "no header, as with Tailscale userspace networking (127.0.0.1)",
             read_subnet);
    all.number(
        "--metrics-port", s.metrics_port, unit::port,
        "Extra port on --bind for Prometheus and probes; serves only /metrics, /sd, /keys, /live, /ready and a /health "
        "without details (default: none)");
    all.list("--advertise", s.self.addresses, list_of::words, "ADDRESS[:PORT],...",
             "Addresses to advertise instead of the detected ones; up to 8", read_own_address);
    all.yes_no("--advertise-observed", s.advertise_observed,
               "Also advertise the address that other nodes observe for this one; for nodes behind NAT");
    all.number("--relay-rate", s.relay_rate, unit::mebibytes,
               "Relay rate limit per member, in MiB/s; applies separately to UDP and TCP", 1, 256);
    add_description(all, s);
    all.reloads(true);
    all.yes_no("--relay", s.relay,
               "Relay encrypted traffic between members that cannot reach each other, such as those behind NAT. Use on "
               "nodes that all members can reach");
    all.list("--check-service", s.checks.services, list_of::texts, "NAME=CHECK",
             "Health check for a --service. CHECK is tcp:HOST:PORT, http://HOST:PORT/PATH, https://HOST:PORT/PATH "
             "[ca_file=FILE] [server_name=HOST], command:PROGRAM ARGUMENT... (exit status 0: passing, 1: warning, "
             "others: critical), "
             "pid:FILE, or ttl:TIME for a program that reports with `set-health`",
             read_service_check);
    all.time("--check-interval", s.checks.interval, "Interval between health checks", 1, 86400);
    all.time("--check-timeout", s.checks.timeout, "Health check timeout", 1, 86400);
    all.number("--check-failures", s.checks.failures, unit::number,
               "Consecutive failures before a service becomes critical", 1, 1000);
    all.reloads(false);
    all.secret_file(
        "--identity-file", s.identity_file,
        "This node's key pair, created if missing (default: in --state-dir, or else a new identity on every start)",
        true);
}

void add_maps(reader& all, run_settings& s) {
    all.group("Maps");
    all.list("--map", s.maps, list_of::words, "NAME[=COPIES],...",
             "Maps to open, and persist in --state-dir. NAME is replicated in full to every participant; NAME=COPIES "
             "is partitioned, with that replication factor",
             read_map)
        .variable = "PEERKIT_MAPS";
    all.find("--map")->doubt = [](std::string_view name) -> std::string {
        if (name.find_first_not_of("0123456789") != name.npos) return {};
        return "for a replication factor, use NAME=" + std::string{name} + "; if it is the name of a map, quote it";
    };
    all.number("--map-size", s.map_size, unit::mebibytes, "Size limit per map on this node", 1, 1'048'576);
    all.yes_no("--map-evict", s.map_evict,
               "Treat the maps as caches: evict old values when they are full, and continue after a loss");
    all.time("--map-wait-for-return", s.map_wait_for_return,
             "How long to wait for an absent replica that has a --state-dir before re-replicating its keys");
    all.yes_no("--map-fail-on-loss", s.map_fail_on_loss,
               "Keep partitions that have lost all their replicas unavailable until `accept-loss`; with no, continue "
               "without their keys (default: yes, unless --map-evict is set)");
    all.yes_no("--map-keep-on-stop", s.map_keep_on_stop,
               "On stopping, keep this node's partitions in --state-dir for its restart instead of handing them off");
    all.yes_no("--new-cluster", s.new_cluster,
               "Create the maps even if no seed responds; only for the first start of a cluster whose first node has "
               "to work alone");
}

void add_dns(reader& all, dns_settings& s) {
    all.group("DNS server");
    all.number(
        "--dns-port", s.port, unit::port,
        "Serve DNS queries such as web.service.peerkit on this UDP and TCP port, typically 8600 (default: disabled)");
    all.address("--dns-bind", s.bind, "Address for the DNS server (default: 127.0.0.1)").standard = "";
    all.domain("--dns-suffix", s.suffix, "Domain to serve (default: peerkit)");
    all.time("--dns-ttl", s.time_to_live, "TTL of DNS records (default: 5)", 0, 86400).standard = "";
    all.choice("--dns-order", s.nearest_first, {{"shuffled", false}, {"nearest", true}},
               "Order of addresses in a response: shuffled each time, or lowest RTT first");
}

void add_hosted_registry(reader& all, run_settings& s) {
    using enum registry::registry_role;
    all.group("Embedded registry");
    all.choice("--serve-registry", s.registry.role,
               {{"root", root}, {"secondary", secondary}, {"integrated", integrated}},
               "Also run a registry, stored in --state-dir; an integrated one serves this machine only")
        .standard = "";
    all.url("--registry-root", s.registry.root, "URL of the root registry, for a replica");
    all.secret_file("--registry-root-token-file", s.registry.token_file,
                    "File containing the secret shared by a root and its replicas; never sent to any other program");
    all.address("--registry-bind", s.registry.bind,
                "Address of the embedded registry; :: means all interfaces (default: loopback)");
    all.number("--registry-port", s.registry.port, unit::port,
               "Registry port (default: the previous port, or the first free one from 8000)");
}

void add_output(reader& all, run_settings& s) {
    all.group("Output and state");
    all.path("--state-dir", s.state_directory, "DIRECTORY", "Directory for persistent state; created if missing")
        .is_usual = true;
    all.path("--record", s.record_file, "FILE",
             "Record this node's input, and write it to FILE on shutdown and on SIGUSR1. The recording contains every "
             "message but no keys");
    all.number("--record-size", s.record_size, unit::mebibytes,
               "Size of the recording buffer; the oldest data is dropped when it fills", 1, 4096);
    all.choice("--store", s.store,
               {{"auto", store_kind::usual},
                {"file", store_kind::file},
                {"sqlite", store_kind::sqlite},
                {"memory", store_kind::memory},
                {"none", store_kind::none}},
               "Storage backend for known peers and revocations; auto uses files if --state-dir is set. Without a "
               "--state-dir, memory accepts that a restart loses maps and revocations");
    all.choice("--format", s.format, {{"text", output_format::text}, {"json", output_format::json}}, "Output format");
    all.choice("--output", s.detail,
               {{"auto", output_detail::usual}, {"changes", output_detail::changes}, {"all", output_detail::all}},
               "What to print: one line per change, or all events plus the member list after each change; auto means "
               "changes, but with --format json all events and the list of at most ten members");
    all.choice("--log-level", s.level,
               {{"info", log_level::info},
                {"debug", log_level::debug},
                {"warning", log_level::warning},
                {"error", log_level::error}},
               "Minimum severity to log on standard error")
        .reloads = true;
    all.list("--on-event", s.events.programs, list_of::texts, "[EVENT,...=]PROGRAM",
             "Run a program for every event, or for the listed kinds, with the event as JSON on standard input. "
             "Arguments are quoted as in a shell, but nothing is expanded",
             read_event_program);
    all.list("--on-query", s.events.queries, list_of::texts, "TOPIC=PROGRAM",
             "Answer queries on this message topic with the program's output", read_query_program);
    all.time("--event-timeout", s.events.timeout, "Kill --on-event and --on-query programs after this long", 1, 86400);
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
             "Nodes allowed to change this node's network key with `rotate-key` (default: none)", read_node_id)
        .reloads = true;
    add_discovery(all, s);
    add_maps(all, s);
    add_dns(all, s.dns);
    add_hosted_registry(all, s);
    add_output(all, s);
    for (char const* const flag : {"--bind", "--api-bind", "--api-token-file", "--api-proxies", "--state-dir",
                                   "--identity-file", "--check-service", "--registry-ca-file", "--registry-token-file"})
        all.find(flag)->protects = true;
}

void add_visitor(reader& all, run_settings& s) {
    s.port = 0;
    all.variables("PEERKIT_OPERATOR_"); // those of a node that runs beside it are not meant
    all.address("--bind", s.bind, "Address to listen on (default: all interfaces)");
    all.number("--port", s.port, unit::port, "Gossip port, UDP and TCP (default: any free port)");
    all.find("--bind")->protects = true;
    all.list("--advertise", s.self.addresses, list_of::words, "ADDRESS[:PORT],...", "Addresses to advertise; up to 8",
             read_own_address);
    all.variables("PEERKIT_");
    add_network(all, s);
    add_discovery(all, s);
}

} // namespace node_program
