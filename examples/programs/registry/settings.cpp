// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The flags, and what they mean together.
#include "settings.hpp"

#include <peerkit/core/detail/file_access.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/http/detail/pem_file.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/sys/file.hpp>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>

#include <process/system.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace registry_program {
namespace {

using namespace peerkit;
using program_settings::list_of;
using program_settings::refuse;
using program_settings::unit;

constexpr char const* notes = R"(One root and any number of replicas:
  peerkit-registry --db root.db --snapshots backups --secret-file secret
  peerkit-registry --role secondary --root http://root.example.org:8000 --secret-file secret --db replica.db
  curl http://localhost:8000/api/nodes

A registry serves only this machine unless --bind names another address. With --client-token-file, every client needs
the token. Nodes find registries at the addresses of tnr.DOMAIN, port 8000, and register there. A registry receives
what nodes announce, but never the network key.

Every flag can also be set as a `flag = value` line (without the dashes) in the --config file, and most through the
environment variable shown beside them. Flags override variables, which override the file.

Exit status: 0 stopped by a signal; 1 runtime failure; 2 invalid flag, variable or file.)";

/// Its variable still holds the token that a node shows to registries.
constexpr program_settings::removed_setting token_file{
    "--token-file", "PEERKIT_REGISTRY_TOKEN_FILE",
    "use --secret-file or PEERKIT_REGISTRY_SECRET_FILE; see upgrade step \"Registry secret\""};

void add_state(program_settings::reader& all, settings& s) {
    constexpr double year = 31'536'000;
    all.path("--db", s.database, "FILE", "SQLite database for persistent state (default: none)");
    all.path("--snapshots", s.snapshots, "DIRECTORY", "Directory for database snapshots (default: none)");
    all.time("--snapshot-interval", s.snapshot_interval, "Interval between snapshots", 1, year);
    all.number("--snapshots-kept", s.snapshots_kept, unit::number, "Snapshots to keep; older ones are deleted", 1,
               10'000);
    // A variable would restore or promote at every start.
    all.path("--restore", s.restore, "FILE", "Restore the database from this snapshot at startup").variable = "";
    all.yes_no("--promote", s.promote,
               "Promote a replica's database to root after the root is lost; see docs/registry.md")
        .variable = "";
    all.time("--heartbeat", s.options.heartbeat_interval,
             "Heartbeat interval; a node that misses three is marked offline", 1, 3600);
    all.time("--expire", s.options.expire_after, "Remove offline nodes after this long", 1, year);
    all.time("--refresh", s.options.refresh_interval,
             "A replica's polling interval if the root does not offer long polling", 1, 86'400);
}

void add_limits(program_settings::reader& all, settings& s) {
    all.group("Limits (a source is an IPv4 address or an IPv6 /64)");
    all.list("--trusted-proxy", s.http.proxies, list_of::words, "ADDRESS[/BITS],...",
             "Proxies trusted to report a request's source in X-Forwarded-For",
             [](program_settings::value const& v) { return program_settings::read_subnet(v); });
    auto const limit = [&all](char const* flag, auto& value, char const* what, std::uint64_t least) {
        all.number(flag, value, unit::number, what, least, 1'000'000'000);
    };
    limit("--requests", s.options.requests.per_second, "Requests per second per source; 0 means unlimited", 0);
    limit("--requests-burst", s.options.requests.burst, "Burst size for --requests", 1);
    limit("--writes", s.options.writes.per_second,
          "Registrations and deregistrations per second per source; 0 means unlimited", 0);
    limit("--writes-burst", s.options.writes.burst, "Burst size for --writes", 1);
    limit("--nodes", s.options.table.max_rows, "Maximum registered nodes", 1);
    limit("--nodes-per-source", s.options.rows_of_source, "Maximum registered nodes per source", 1);
    limit("--connections", s.http.connections, "Maximum concurrent connections", 1);
    limit("--connections-per-source", s.http.connections_per_source, "Maximum concurrent connections per source", 1);
    limit("--polls", s.polls,
          "Maximum concurrent long polls, capped at three quarters of --connections; one source may use a quarter of "
          "them",
          1);
    all.yes_no("--limit-loopback", s.options.limit_loopback, "Also apply the limits to requests from this machine");
}

/// The secret of the registries, and the token of nodes.
void read_secrets(settings& s, program_settings::reader const& given) {
    // Beside a secret, the variable is meant for a node. Without one, a root would lose its secret unnoticed.
    std::string const variable{token_file.variable};
    if (char const* const value = std::getenv(variable.c_str());
        s.secret_file.empty() && value != nullptr && *value != 0)
        refuse(given.explain_removed(variable));
    if (!s.secret_file.empty())
        s.options.token = program_settings::read_secret(s.secret_file, given.where("--secret-file"));
    else if (s.options.role != registry::registry_role::root)
        refuse(given.where("--role") + " " + std::string{to_string(s.options.role)} +
               ": a replica needs its root's secret, --secret-file FILE");
    for (auto const& [name, file] : {std::pair<std::string, std::string const&>{"--secret-file", s.secret_file},
                                     {"--client-token-file", s.client_token_file}}) {
        if (std::string const found = program_settings::check_readers(file, given.where(name)); !found.empty())
            s.warnings.push_back(found);
    }
    if (s.client_token_file.empty()) return;
    s.options.client_token = program_settings::read_secret(s.client_token_file, given.where("--client-token-file"));
    if (s.options.client_token == s.options.token)
        refuse(given.where("--client-token-file") + ": has the same content as " + given.where("--secret-file") +
               ", which nodes must not know");
}

/// What this machine would refuse at the start: files that cannot be used, and an address that it does not have.
void check_system(settings const& s, program_settings::reader const& given) {
    if (!s.ca_file.empty()) {
        if (auto const why = net::pem_fault(s.ca_file)) refuse(given.where("--ca-file") + ": " + *why);
    }
    auto const refuse_path = [&given](char const* flag, std::string const& path, int why) {
        if (why != 0) refuse(given.named(flag, path) + ": " + std::strerror(why));
    };
    if (!s.database.empty()) { // its directory is made as well
        std::string const directory = process::text_of(process::path_of(s.database).parent_path());
        std::error_code ignored;
        bool const is_directory = std::filesystem::is_directory(process::path_of(s.database), ignored);
        std::string const place = directory.empty() ? "." : directory;
        refuse_path("--db", s.database, is_directory ? EISDIR : program_settings::why_not_made(place, true));
        // SQLite needs to create files beside the database, and only the last level of its directory is created.
        int const why = std::filesystem::exists(process::path_of(place), ignored)
                            ? process::try_directory(process::path_of(place))
                            : program_settings::why_not_made(place, false);
        if (why != 0) throw refusal{exit_failed, given.named("--db", s.database) + ": " + std::strerror(why)};
    }
    if (!s.snapshots.empty())
        refuse_path("--snapshots", s.snapshots, program_settings::why_not_made(s.snapshots, true));
    if (!s.http.address) return;
    asio::io_context loop;
    asio::error_code ec;
    asio::ip::tcp::endpoint const there{net::to_asio(s.http.address), 0};
    asio::ip::tcp::socket socket{loop, there.protocol()};
    socket.bind(there, ec);
    if (ec) throw refusal{exit_failed, given.named("--bind", s.http.address.to_string()) + ": " + ec.message()};
}

} // namespace

program_settings::command_line declare_settings(settings& s) {
    using enum registry::registry_role;
    program_settings::command_line made{
        "peerkit-registry",
        "A rendezvous server for nodes that cannot discover each other through multicast, overlay networks or DNS"};
    // Read by peerkit-node.
    made.other_variables = {"PEERKIT_REGISTRY_PROTOCOL", "PEERKIT_REGISTRY_CERT_FILE", "PEERKIT_REGISTRY_KEY_FILE",
                            "PEERKIT_REGISTRY_ROOT_TOKEN_FILE", std::string{token_file.variable}};
    program_settings::command& whole = made.add({.notes = notes});
    program_settings::reader& all = whole.settings;
    all.variables("PEERKIT_REGISTRY_");
    all.choice("--role", s.options.role, {{"root", root}, {"secondary", secondary}, {"integrated", integrated}},
               "Run as the authoritative root, a public replica, or a private replica");
    all.url("--root", s.root, "URL of the root registry, for a replica");
    all.text("--name", s.options.name, "NAME", "Name that identifies this replica to its root (default: host:port)");
    all.address("--bind", s.http.address, "Address to listen on; :: means all interfaces (default: 127.0.0.1)");
    all.number("--port", s.http.port, unit::port, "Port to listen on; if not set, falls back to the next free port");
    all.list("--public-name", s.options.names, list_of::words, "HOST[:PORT],...",
             "Additional names by which nodes reach this registry, such as through a proxy or NAT",
             [](program_settings::value const& v) { return program_settings::read_endpoint(v, v.text, 0); });
    all.text("--network", s.network, "NAME", "Name of the network whose nodes may register").variable =
        "PEERKIT_NETWORK";
    all.secret_file("--secret-file", s.secret_file, "File containing the secret shared by a root and its replicas");
    all.removed = {token_file};
    all.secret_file("--client-token-file", s.client_token_file,
                    "File containing the token that every client must send (default: none)");
    all.path("--ca-file", s.ca_file, "FILE", "PEM file of CA certificates that a replica uses to verify its root");
    add_state(all, s);
    all.yes_no("--quiet", s.quiet, "Print warnings and errors only");
    all.config_and_check(s.check_only);
    add_limits(all, s);
    for (char const* const flag :
         {"--bind", "--client-token-file", "--network", "--ca-file", "--db", "--snapshots", "--restore"})
        all.find(flag)->protects = true;
    return made;
}

void check(settings& s, program_settings::reader const& given) {
    s.warnings = given.warnings;
    s.port_given = !given.find("--port")->values.empty();
    bool const replica = s.options.role != registry::registry_role::root;
    std::string const role = given.where("--role") + " " + std::string{to_string(s.options.role)};
    if (replica && s.root.empty()) refuse(role + ": a replica needs --root URL");
    if (!replica && !s.root.empty())
        refuse(given.where("--root") + ": applies only to a replica; did you mean --role secondary?");
    if (program_settings::holds_key(s.network)) refuse(given.where("--network") + ": this is a key, not a name");
    if (!crypto::ensure_sodium()) throw refusal{exit_failed, "cannot initialise libsodium"};
    s.options.network = crypto::network_id_of(s.network);
    read_secrets(s, given);
    if (s.database.empty() && !(s.snapshots.empty() && s.restore.empty()))
        refuse(given.where(s.snapshots.empty() ? "--restore" : "--snapshots") + ": needs --db FILE");
    if (s.promote && (replica || s.database.empty()))
        refuse(given.where("--promote") +
               ": needs --db FILE and --role root: it turns a replica's database into the root's");
    bool const has_remote_proxy = std::ranges::any_of(s.http.proxies, [](ip_prefix const& proxy) {
        return !proxy.contains(ip_address::v4(127, 0, 0, 1)) && !proxy.address.is_loopback();
    });
    if (!s.http.address && has_remote_proxy)
        refuse(given.where("--trusted-proxy") + ": a proxy on another machine cannot connect, because " +
               loopback_note);
    given.refuse_if_strict(s.warnings);
    check_system(s, given);
    s.options.beat_interval = std::min(s.options.beat_interval, s.options.heartbeat_interval);
}

} // namespace registry_program
