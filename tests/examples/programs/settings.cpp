// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Every setting of every program: its kind, a value that it takes, and one that it refuses.
#include <discover/settings.hpp>
#include <node/commands.hpp>
#include <node/common/values.hpp>
#include <registry/settings.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <vector>

using namespace program_settings;
using kind = setting::kind;

namespace {

/// A setting has the same row in all commands, unless a row names the command.
struct row {
    std::string flag;
    kind what;
    std::string good;
    std::string bad; ///< empty: every value is taken
};

constexpr char const* unseen = "a\tb";
constexpr char const* open_quote = "\"web";
constexpr char const* not_utf8 = "\xff";
constexpr char const* typographic = "\xe2\x80\x9cmdns\xe2\x80\x9d";
std::string const a_key(64, 'a');

std::vector<row> const of_node{
    {"--name", kind::text, "db1", unseen},
    {"--node-id", kind::number, "7", "100"},
    {"--bind", kind::address, "192.0.2.7", "192.0.2.7:9000"},
    {"--port", kind::number, "9100", "70000"},
    {"--api-bind", kind::address, "::1", "localhost"},
    {"--api-port", kind::number, "0", "http"},
    {"--api-token-file", kind::secret_file, "/token", a_key},
    {"--metrics-port", kind::number, "8001", "http"},
    {"--dns-port", kind::number, "8600", "dns"},
    {"--dns-bind", kind::address, "0.0.0.0", "localhost"},
    {"--dns-suffix", kind::domain, "lab.internal.", "lab:53"},
    {"--dns-ttl", kind::number, "0", "2d"},
    {"--dns-order", kind::choice, "nearest", "fastest"},
    {"--output", kind::choice, "changes", "some"},
    {"--api-read", kind::choice, "ALL", "some"},
    {"--api-proxies", kind::list, "127.0.0.1", "127.0.0.1/33"},
    {"--advertise", kind::list, "192.0.2.7, [2001:db8::7]:9100", "0.0.0.0"},
    {"--advertise-observed", kind::yes_no, "on", "maybe"},
    {"--relay", kind::yes_no, "on", "maybe"},
    {"--relay-rate", kind::number, "16MiB", "257"},
    {"--entry-memory", kind::number, "128MiB", "0"},
    {"--role", kind::list, "web;db", open_quote},
    {"--capability", kind::list, "gpu", open_quote},
    {"--label", kind::list, "note='rack 3, left'", "zone"},
    {"--service", kind::list, "sql=5432", "sql=x"},
    {"--check-service", kind::list, "sql=command:sh -c 'exit 0'", "sql=tcp:db1"},
    {"--check-interval", kind::number, "1h30m", "500ms"},
    {"--check-timeout", kind::number, "5 s", "5G"},
    {"--check-failures", kind::number, "3", "3s"},
    {"--identity-file", kind::secret_file, "$HOME/id", a_key},
    {"--network", kind::text, "lab #1", unseen},
    {"--network-key-file", kind::secret_file, "~/net.key", a_key},
    {"--open-network", kind::yes_no, "TRUE", "2"},
    {"--allow-file", kind::path, "ids", open_quote},
    {"--deny-file", kind::path, "ids", open_quote},
    {"--dial-only", kind::list, "10.0.0.0/8, 2001:db8::/32", "10.0.0.0/40"},
    {"--search-ports", kind::yes_no, "yes", "maybe"},
    {"--profile", kind::choice, "WAN", "moon"},
    {"--gossip-interval", kind::number, "20", "1.5"},
    {"--tombstone-time", kind::number, "900", "soon"},
    {"--max-flap-penalty", kind::number, "20", "3601"},
    {"--max-load-factor", kind::number, "4", "0"},
    {"--expect-members", kind::number, "100", "-1"},
    {"--expect-loss", kind::number, "5%", "61"},
    {"--key-operators", kind::list, a_key, "db1"},
    {"--discover", kind::list, "Static, mdns", open_quote},
    {"--strategy", kind::free, "first_of(mdns, none)", typographic},
    {"--peers", kind::list, "192.0.2.7 zone=a, db2", not_utf8},
    {"--peers-file", kind::path, "peers.txt", open_quote},
    {"--peer-port", kind::number, "9100", "0"},
    {"--prefix", kind::text, "node*.example.org", unseen},
    {"--dns-domain", kind::domain, "example.org", "example.org:53"},
    {"--dns-server", kind::list, "192.0.2.53", open_quote},
    {"--tag", kind::text, "tag:db", unseen},
    {"--tailscale-socket", kind::list, "~/My Socket", open_quote},
    {"--tailscale-command", kind::list, "tailscale", open_quote},
    {"--tailscale-file", kind::path, "status.json", open_quote},
    {"--domain", kind::domain, "example.org.", "http://example.org"},
    {"--registry", kind::list, "https://192.0.2.8", open_quote},
    {"--registry-protocol", kind::choice, "etcd", "gopher"},
    {"--registry-token-file", kind::secret_file, "./token", a_key},
    {"--registry-ca-file", kind::path, "ca.pem", open_quote},
    {"--registry-cert-file", kind::path, "cert.pem", open_quote},
    {"--registry-key-file", kind::secret_file, "key.pem", a_key},
    {"--translate", kind::list, "192.0.2.7=127.0.0.7", "192.0.2.7=db1"},
    {"--serve-registry", kind::choice, "root", "king"},
    {"--registry-root", kind::url, "http://192.0.2.8:8000/", "192.0.2.8"},
    {"--registry-root-token-file", kind::secret_file, "secret", a_key},
    {"--registry-bind", kind::address, "127.0.0.2", "nowhere"},
    {"--registry-port", kind::number, "8200", "x"},
    {"--state-dir", kind::path, "${HOME}/state", open_quote},
    {"--record", kind::path, "node.rec", open_quote},
    {"--record-size", kind::number, "64M", "64s"},
    {"--store", kind::choice, "sqlite", "disk"},
    {"--format", kind::choice, "json", "yaml"},
    {"--log-level", kind::choice, "debug", "loud"},
    {"--on-event", kind::list, "up, dead=/bin/true --now", "gone=/bin/true"},
    {"--on-query", kind::list, "load=/bin/true", "/bin/true"},
    {"--event-timeout", kind::number, "20", "0"},
    {"--config", kind::path, "node.conf", open_quote},
    {"--check", kind::yes_no, "yes", "perhaps"},
    {"--strict", kind::yes_no, "yes", "perhaps"},
    {"--new-key-file", kind::secret_file, "new.key", a_key},
    {"--everyone", kind::yes_no, "yes", "maybe"},
    {"--wait", kind::number, "5m", "long"},
    {"--successor", kind::text, a_key, unseen},
    {"--api", kind::endpoint, "http://db1:8000/", "1.2.3"},
    {"--token-file", kind::secret_file, "/token", "0123456789abcdef0123"},
    {"--filter", kind::text, "zone=a,!gpu", unseen},
    {"members --role", kind::text, "db", unseen},
    {"members --service", kind::text, "sql", unseen},
    {"services --role", kind::text, "db", unseen},
    {"--passing", kind::yes_no, "yes", "2"},
    {"--stable", kind::yes_no, "yes", "2"},
    {"--state", kind::list, "dead, left", open_quote},
    {"--reason", kind::text, "new disk", unseen},
    {"--keep", kind::yes_no, "yes", "maybe"},
    {"--prune", kind::yes_no, "yes", "maybe"},
    {"set-service --check", kind::free, "ttl:30s", ""},
    {"passing|warning|critical", kind::choice, "warning", "ok"},
    {"SERVICE", kind::text, "web*", unseen},
    {"NAME[=PORT[=INFO]]", kind::list, "web=8080", open_quote},
    {"remove-service NAME", kind::list, "web, sql", open_quote},
    {"on|off", kind::choice, "ON", "later"},
    {"--nearest", kind::number, "3", "0"},
    {"--departed", kind::yes_no, "no", "2"},
    {"--kind", kind::list, "UP,member_dead,message,log", "gone"},
    {"--timeout", kind::number, "5s", "61"},
    {"--map", kind::list, "flags, sessions=3", "sessions=9"},
    {"--map-size", kind::number, "64M", "0"},
    {"--map-evict", kind::yes_no, "yes", "maybe"},
    {"--map-wait-for-return", kind::number, "5 s", "5G"},
    {"--map-fail-on-loss", kind::yes_no, "yes", "maybe"},
    {"--new-cluster", kind::yes_no, "yes", "maybe"},
    {"--map-keep-on-stop", kind::yes_no, "yes", "maybe"},
    {"--confirm", kind::number, "2", "all"},
    {"--ttl", kind::number, "5m", "0"},
    {"MAP", kind::text, "flags", unseen},
    {"KEY", kind::payload, open_quote, ""},
    {"PREFIX", kind::payload, not_utf8, ""},
    {"--file", kind::payload, "-", ""},
    {"set-health --reason", kind::payload, unseen, ""},
    {"AMOUNT", kind::payload, "-5", ""},
    {"--missing-status", kind::number, "3", "2"},
    {"--ephemeral", kind::yes_no, "yes", "maybe"},
    {"--counter", kind::yes_no, "yes", "maybe"},
    {"--cancel", kind::yes_no, "yes", "maybe"},
    {"--null", kind::yes_no, "yes", "maybe"},
    {"--snapshot", kind::yes_no, "yes", "maybe"},
    {"--stdin", kind::yes_no, "no", "maybe"},
    {"--stdout", kind::yes_no, "no", "maybe"},
    {"TOPIC", kind::text, "orders/eu", unseen},
    {"subscribe PREFIX", kind::text, "orders/", unseen},
    {"--mode", kind::choice, "production", "prod"},
    {"--out", kind::path, "lab", open_quote},
    {"FILE", kind::secret_file, "net.key", a_key},
    {"compose FILE", kind::path, "lab.json", open_quote},
    {"backup FILE", kind::path, "flags.backup", open_quote},
    {"restore FILE", kind::path, "flags.backup", open_quote},
    {"MEMBER", kind::text, "db1", unseen},
    {"NAME", kind::text, "deploy", unseen},
    {"TEXT", kind::payload, " # any \xff", ""},
    {"LABEL", kind::list, "note=a, b", open_quote},
    {"HOST[:PORT]", kind::list, "192.0.2.7", open_quote},
};

std::vector<row> const of_registry{
    {"--role", kind::choice, "secondary", "king"},
    {"--root", kind::url, "https://192.0.2.8", "ftp://192.0.2.8"},
    {"--name", kind::text, "second", unseen},
    {"--bind", kind::address, "0.0.0.0", "*"},
    {"--port", kind::number, "8100", "65536"},
    {"--public-name", kind::list, "registry.example.org", "1.2.3"},
    {"--network", kind::text, "lab", unseen},
    {"--secret-file", kind::secret_file, "secret", a_key},
    {"--client-token-file", kind::secret_file, "token", a_key},
    {"--ca-file", kind::path, "ca.pem", open_quote},
    {"--db", kind::path, "registry.sqlite", open_quote},
    {"--snapshots", kind::path, "copies", open_quote},
    {"--snapshot-interval", kind::number, "1h", "0"},
    {"--snapshots-kept", kind::number, "24", "all"},
    {"--restore", kind::path, "copies/registry-000001.sqlite", open_quote},
    {"--promote", kind::yes_no, "yes", "now"},
    {"--heartbeat", kind::number, "30s", "2h"},
    {"--expire", kind::number, "10m", "never"},
    {"--refresh", kind::number, "1 minute", "x"},
    {"--quiet", kind::yes_no, "off", "very"},
    {"--config", kind::path, "registry.conf", open_quote},
    {"--check", kind::yes_no, "yes", "perhaps"},
    {"--strict", kind::yes_no, "yes", "perhaps"},
    {"--trusted-proxy", kind::list, "192.0.2.0/24", "192.0.2"},
    {"--requests", kind::number, "0", "many"},
    {"--requests-burst", kind::number, "1000", "0"},
    {"--writes", kind::number, "10", "1.5"},
    {"--writes-burst", kind::number, "100", "0"},
    {"--nodes", kind::number, "1000", "0"},
    {"--nodes-per-source", kind::number, "100", "0"},
    {"--connections", kind::number, "500", "0"},
    {"--connections-per-source", kind::number, "50", "0"},
    {"--polls", kind::number, "100", "0"},
    {"--limit-loopback", kind::yes_no, "enabled", "2"},
};

std::vector<row> const of_discover{
    {"--strategy", kind::free, "static peers=192.0.2.7", typographic},
    {"--watch", kind::yes_no, "yes", "2"},
    {"--interval", kind::number, "500ms", "0"},
    {"--json", kind::yes_no, "true", "pretty"},
    {"--timeout", kind::number, "2.5", "x"},
    {"--port", kind::number, "9100", "0"},
    {"--as", kind::number, "9000", "me"},
    {"--server", kind::list, "192.0.2.53:53", open_quote},
    {"--providers", kind::yes_no, "no", "all"},
    {"--config", kind::path, "discover.conf", open_quote},
    {"--check", kind::yes_no, "yes", "perhaps"},
    {"--strict", kind::yes_no, "yes", "perhaps"},
};

/// A way to give a value to a setting.
using way = std::function<void(reader&, setting&, std::string const&)>;
std::array<std::pair<char const*, way>, 3> const ways{{
    {"flag", [](reader& all, setting& s, std::string const& value) { all.take_flag(s, value); }},
    {"variable",
     [](reader& all, setting& s, std::string const& value) {
         all.take_environment([&](char const* name) { return name == s.variable ? value.c_str() : nullptr; });
     }},
    {"line",
     [](reader& all, setting& s, std::string const& value) { all.take_file(s.name + " = " + value, "node.conf"); }},
}};

bool has(setting const& s, std::string const& how) {
    return how == "flag" || (how == "variable" ? !s.variable.empty() : s.in_files && s.is_flag);
}

/// Whether a setting takes the value. @param declare the settings anew, so that each value meets an empty reader
template <typename Declare>
bool takes(Declare const& declare, std::size_t command, std::size_t which, way const& give, std::string const& value) {
    bool taken = false;
    declare([&](command_line& all) {
        reader& settings = all.commands()[command].settings;
        try {
            give(settings, settings.all()[which], value);
            settings.finish();
            taken = !settings.all()[which].values.empty();
        } catch (std::exception const&) { // a refusal of the reader, or of the program
        }
    });
    return taken;
}

template <typename Declare>
void check_all(Declare const& declare, std::vector<row> const& table) {
    std::set<std::string> used;
    declare([&](command_line& all) {
        for (std::size_t c = 0; c < all.commands().size(); ++c) {
            command const& one = all.commands()[c];
            for (std::size_t i = 0; i < one.settings.all().size(); ++i) {
                setting const& s = one.settings.all()[i];
                CAPTURE(one.name);
                CAPTURE(s.flag());
                auto const find = [&](std::string const& flag) {
                    return std::find_if(table.begin(), table.end(), [&](row const& r) { return r.flag == flag; });
                };
                auto found = find(one.name + " " + s.flag());
                if (found == table.end()) found = find(s.flag());
                REQUIRE_MESSAGE(found != table.end(), "add this setting to the table");
                used.insert(found->flag);
                CHECK(found->what == s.what);
                for (auto const& [how, give] : ways) {
                    if (!has(s, how)) continue;
                    auto const& given_by = how; // clang 14 captures no structured binding
                    CAPTURE(given_by);
                    CHECK(takes(declare, c, i, give, found->good));
                    if (!found->bad.empty()) CHECK_FALSE(takes(declare, c, i, give, found->bad));
                }
            }
        }
    });
    for (row const& one : table) CHECK_MESSAGE(used.count(one.flag) == 1, one.flag << " is no setting any more");
}

} // namespace

TEST_CASE("each setting of peerkit-node takes values of its kind and refuses others") {
    check_all(
        [](auto const& use) {
            command_line all = node_program::all_commands();
            use(all);
        },
        of_node);
}

TEST_CASE("each setting of peerkit-registry takes values of its kind and refuses others") {
    check_all(
        [](auto const& use) {
            registry_program::settings s;
            command_line all = registry_program::declare_settings(s);
            use(all);
        },
        of_registry);
}

TEST_CASE("each setting of peerkit-discover takes values of its kind and refuses others") {
    check_all(
        [](auto const& use) {
            discover_program::settings s;
            command_line all = discover_program::declare_settings(s);
            use(all);
        },
        of_discover);
}

TEST_CASE("a filter that probably matches no member is a mistake") {
    for (char const* const filter :
         {"zone=a rack=3", "zone=a && gpu", "zone=a !gpu", "zone=a|zone=b", "zone=~a", "zone=a,zone=b"})
        CHECK_MESSAGE(!node_program::doubt_about_filter(filter).empty(), filter);
    for (char const* const filter :
         {"zone == a|b, !gpu", "zone,zone=a", "zone!=a,zone!=b", "note=rack 3", "a=\"b c=d\""})
        CHECK_MESSAGE(node_program::doubt_about_filter(filter).empty(), filter);
}
