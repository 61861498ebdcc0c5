// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What has to fit together in the settings of a node. Each refusal names the flag, variable or line that is wrong.
#include "settings.hpp"
#include "values.hpp"

#include "find_peers.hpp"
#include "keys.hpp"
#include "numbered_name.hpp"
#include "record_file.hpp"

#include <peerkit/net/node.hpp>
#include <peerkit/node/io/node_id_file.hpp>
#include <peerkit/sys/directory.hpp>

#include <settings/command_line.hpp>
#include <settings/file.hpp>
#include <settings/text.hpp>

#include <process/system.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <set>
#include <system_error>
#include <variant>

namespace node_program {
namespace {

using namespace peerkit;
using program_settings::reader;
using program_settings::setting;

void check_secret_files(run_settings& s, reader const& given) {
    for (setting const& one : given.all()) {
        if (one.what != setting::kind::secret_file || one.values.empty()) continue;
        std::string const path = program_settings::at_home(one.values.back().text);
        if (std::string const found = program_settings::check_readers(path, given.where(one.flag())); !found.empty())
            s.warnings.push_back(found);
    }
}

/// "lab03" for --prefix lab and --node-id 3.
std::string name_by_number(run_settings const& s, reader const& given) {
    std::string const where = given.where("--node-id"), &prefix = s.discovery.value_of("--prefix");
    if (prefix.empty()) refuse(where + ": also needs --prefix; or set the full name with --name");
    if (prefix.find_first_of("*?{") != std::string::npos)
        refuse(where + ": " + given.named("--prefix", prefix) +
               " is a pattern, so this node's name cannot be derived from it; set --name");
    return numbered_name(prefix, s.number);
}

void check_description(run_settings& s, reader const& given) {
    description& self = s.self;
    if (self.name.empty() && s.number != 0) self.name = name_by_number(s, given);
    bool const has_name = !self.name.empty();
    if (!has_name) self.name = net::host_label();
    self.version = program_settings::versioned("peerkit-node");
    if (s.relay) self.capabilities.emplace_back(gossip::relay_capability);
    if (auto const ok = normalize(self); !ok) {
        std::string_view const field = ok.error().field();
        std::string const where = field.starts_with("role")      ? given.where("--role")
                                  : field.starts_with("capabil") ? given.where("--capability")
                                  : field.starts_with("label")   ? given.where("--label")
                                  : field.starts_with("service") ? given.where("--service")
                                  : field == "addresses"         ? given.where("--advertise")
                                                                 : given.named("--name", self.name);
        bool const in_name = ok.error() == core_error::bad_character && !field.ends_with("value");
        refuse(where + ": " + plain_text(ok.error()) + (in_name ? "; use only letters, digits and -_./:" : ""));
    }
    if (!has_name) self.name.clear();
}

void check_program(program_settings::value const& given, std::vector<std::string> const& argv) {
    if (std::string const doubt = doubt_about_program(argv); !doubt.empty())
        refuse_mistake(given.named() + ": " + doubt);
}

void check_programs(run_settings const& s, reader const& given) {
    for (std::size_t i = 0; i < s.checks.services.size(); ++i) {
        auto const* const command =
            std::get_if<net::command_check>(std::get_if<net::service_check>(&s.checks.services[i].how));
        if (command != nullptr) check_program(given.find("--check-service")->values[i], command->argv);
    }
    for (std::size_t i = 0; i < s.events.programs.size(); ++i)
        check_program(given.find("--on-event")->values[i], s.events.programs[i].argv);
    std::set<std::string> topics;
    for (std::size_t i = 0; i < s.events.queries.size(); ++i) {
        program_settings::value const& one = given.find("--on-query")->values[i];
        check_program(one, s.events.queries[i].argv);
        if (!topics.insert(s.events.queries[i].topic).second)
            refuse_mistake(one.named() + ": this topic already has a handler; remove one");
    }
}

/// Finds without a socket what the node would find when it starts, so that --check finds it, too.
void check_ports(run_settings& s, reader const& given) {
    struct listener {
        char const* flag;
        std::uint16_t port;
        ip_address address;
        bool moves; ///< to the next port, if one of those before it has this one
    };
    std::array const in_their_order{
        listener{"--registry-port", s.registry.role ? s.registry.port : std::uint16_t{0}, s.registry.bind, true},
        listener{"--dns-port", s.dns.port, s.dns.bind, false},
        listener{"--metrics-port", s.metrics_port, s.bind, false},
        listener{"--api-port", s.api_port, s.api_bind ? s.api_bind : ip_address::v4(127, 0, 0, 1), !s.has_api_port},
        listener{"--port", s.port, s.bind, false}};
    for (listener const& later : in_their_order) {
        if (later.port == 0 || given.find(later.flag) == nullptr) continue;
        for (listener const* first = in_their_order.data(); first != &later; ++first) {
            bool const overlap =
                first->address.is_unspecified() || later.address.is_unspecified() || first->address == later.address;
            if (first->port != later.port || !overlap || given.find(first->flag) == nullptr) continue;
            std::string const both = given.where(first->flag) + " and " + given.where(later.flag) + " are both " +
                                     std::to_string(later.port);
            if (later.moves && (s.check_only || given.is_strict()))
                s.warnings.push_back(both + ", so the API takes the next free port");
            char const* const step =
                later.flag == std::string_view{"--api-port"} ? "; see upgrade step \"API port\"" : "";
            if (!later.moves) throw refusal{exit_failed, both + "; give each a different port" + step};
        }
    }
}

void check_services(run_settings const& s, reader const& given) {
    auto const& all = s.checks.services;
    for (auto one = all.begin(); one != all.end(); ++one) {
        std::string const& service = one->service;
        auto const named = [&] {
            return given.find("--check-service")->values[static_cast<std::size_t>(one - all.begin())].named();
        };
        // In a running node, this makes only its own service critical.
        if (s.check_only && !one->file_fault.empty()) refuse(one->file_fault);
        if (s.self.find_service(service) == nullptr)
            refuse(named() + ": this node has no service '" + service + "'; add --service " + service + "=PORT");
        if (std::any_of(all.begin(), one, [&](auto const& other) { return other.service == service; }))
            refuse(named() + ": the service '" + service + "' already has a check; a command can check several things");
    }
}

void check_maps(run_settings const& s, reader const& given) {
    for (held_map const& map : s.maps) {
        if (std::ranges::count(s.maps, map.name, &held_map::name) > 1)
            refuse(given.where("--map") + ": the map " + map.name + " is listed twice");
    }
    if (s.map_keep_on_stop && s.state_directory.empty())
        refuse(given.where("--map-keep-on-stop") + " needs --state-dir; without one, a stopped node keeps nothing");
    if (!s.maps.empty() && s.state_directory.empty() && s.store != store_kind::memory)
        refuse(given.where("--map") + ": needs --state-dir, or --store memory if a restart may lose the data; "
                                      "see upgrade step \"Map storage\"");
}

/// A node without seeds serves its maps at once, so an unset variable must not take the seeds away.
void check_seeds(run_settings const& s, reader const& given) {
    if (s.maps.empty() || s.discovery.strategy.name != "none" ||
        std::ranges::count(s.discovery.modes, std::string_view{"none"}) != 0)
        return;
    for (char const* const flag : {"--peers", "--discover", "--strategy", "--registry", "--domain"}) {
        setting const& one = *given.find(flag);
        if (one.values.empty() && (one.is_cleared || !one.mentioned_at.empty()))
            refuse_mistake((one.is_cleared ? one.flag() : one.mentioned_at) +
                           ": is empty, so this node would start its maps alone; give it a value or remove it");
    }
}

/// A node that grants rights to particular identities has to remember which of them were revoked.
void check_revocations_last(run_settings const& s, reader const& given) {
    bool const is_visitor = given.find("--state-dir") == nullptr;
    if (is_visitor || (s.allow_file.empty() && s.key_operators.empty())) return;
    std::string const where = given.where(s.allow_file.empty() ? "--key-operators" : "--allow-file");
    bool const has_directory = !s.state_directory.empty();
    if (!has_directory && s.store != store_kind::memory)
        refuse(where + ": needs --state-dir, or --store memory if a restart may forget revocations; "
                       "see upgrade step \"Allow lists\"");
    if (has_directory && (s.store == store_kind::memory || s.store == store_kind::none))
        refuse(where + ": needs revocations to be saved in the --state-dir, so remove " + given.where("--store") +
               "; see upgrade step \"Allow lists\"");
}

void check_dns(run_settings const& s, reader const& given) {
    if (s.dns.port != 0) return;
    for (char const* const flag : {"--dns-bind", "--dns-suffix", "--dns-ttl", "--dns-order"}) {
        setting const* const one = given.find(flag);
        if (one != nullptr && !one->values.empty()) refuse(given.where(flag) + ": needs --dns-port, such as 8600");
    }
}

void check_timing(timing_settings& t, reader const& given) {
    t.tunables = t.profile();
    if (t.expect_members != 0 || t.expect_loss != 0) {
        if (t.profile != &gossip::lan)
            refuse(given.where(t.expect_members != 0 ? "--expect-members" : "--expect-loss") +
                   ": applies only to --profile lan, not to " + given.where("--profile"));
        t.tunables =
            gossip::for_cluster(t.expect_members != 0 ? t.expect_members : t.tunables.max_members / 2, t.expect_loss);
    }
    duration const quiet = t.gossip_interval;
    if (quiet != duration::zero()) t.tunables = gossip::paced(t.tunables, quiet / 6, quiet);
    if (setting const* const flag = given.find("--max-flap-penalty"); flag != nullptr && !flag->values.empty())
        t.tunables.max_flap_penalty = t.max_flap_penalty;
    t.tunables.max_load_factor = t.max_load_factor;
    t.tunables.tombstone_time = t.tombstone_time;
    t.tunables.max_entry_bytes = std::size_t{t.entry_memory} << 20U;
    auto const shortest =
        std::chrono::ceil<std::chrono::seconds>(std::max(t.tunables.exchange_period * 4, t.tunables.gossip_to_dead));
    if (setting const* const flag = given.find("--tombstone-time");
        flag != nullptr && !flag->values.empty() && t.tombstone_time < shortest)
        refuse(given.where("--tombstone-time") + ": must be at least " + std::to_string(shortest.count()) +
               " seconds with this --profile and --gossip-interval, so that every member learns of a departure");
    if (auto const ok = gossip::check(t.tunables); !ok) refuse(given.where("--gossip-interval"), ok.error());
}

void check_hosted_registry(run_settings& s, reader const& given) {
    registry_settings& r = s.registry;
    if (!r.role) {
        for (auto const& [flag, value] :
             {std::pair{"--registry-root", &r.root}, {"--registry-root-token-file", &r.token_file}}) {
            if (!value->empty()) refuse(given.where(flag) + ": applies only to --serve-registry");
        }
        return;
    }
    std::string const where = given.where("--serve-registry") + " " + std::string{to_string(*r.role)};
    bool const replica = *r.role != registry::registry_role::root;
    if (replica && r.root.empty()) refuse(where + ": a replica needs --registry-root URL");
    if (!replica && !r.root.empty())
        refuse(given.where("--registry-root") +
               ": applies only to a replica; did you mean --serve-registry secondary?");
    if (replica && r.token_file.empty())
        refuse(where + ": a replica needs its root's secret, --registry-root-token-file FILE");
    if (*r.role == registry::registry_role::integrated) {
        if (r.bind && !r.bind.is_loopback())
            refuse(given.where("--registry-bind") + ": an integrated registry serves only this machine; did you mean "
                                                    "--serve-registry secondary?");
    } else if (!r.bind) {
        r.is_local_by_default = true;
        if (s.bind.is_loopback()) r.bind = s.bind;
    }
    if (!r.bind) r.bind = ip_address::v4(127, 0, 0, 1);
    r.client_token = embedded_registry_token(s, given);
    if (r.client_token.empty() && std::getenv("PEERKIT_REGISTRY_CLIENT_TOKEN_FILE") != nullptr)
        program_settings::refuse_mistake("PEERKIT_REGISTRY_CLIENT_TOKEN_FILE protects only peerkit-registry; for "
                                         "--serve-registry, use PEERKIT_REGISTRY_TOKEN_FILE");
    if (r.token_file.empty()) return;
    std::string const of_secret = given.where("--registry-root-token-file");
    r.token = program_settings::read_secret(r.token_file, of_secret);
    std::string const& of_node = s.discovery.value_of("--registry-token-file");
    if (r.client_token == r.token ||
        (std::filesystem::exists(process::path_of(of_node)) && program_settings::first_line(of_node, "") == r.token))
        refuse(of_secret + ": has the same content as " + given.where("--registry-token-file") +
               ", which this node sends to registries; use a different secret");
}

/// Refuses a file with faults. The node would report them as well, but without the name of the flag.
void check_node_ids(std::string const& path, net::node_id_file::use what, std::string const& flag) {
    net::node_id_file file{path, what};
    if (!path.empty() && !file.read()) refuse(flag + ": " + file.fault());
}

/// Makes none if only the settings are checked.
void make_state_directory(run_settings const& s, reader const& given, bool makes_files) {
    if (s.state_directory.empty()) return;
    std::error_code ec{program_settings::why_not_made(s.state_directory, true), std::generic_category()};
    if (!ec && makes_files) {
        std::filesystem::path const whole = std::filesystem::absolute(process::path_of(s.state_directory), ec) / "";
        bool const has_new_parents = std::filesystem::create_directories(whole.parent_path().parent_path(), ec);
        if (!ec) ec.assign(peerkit::sys::directory::make(s.state_directory), std::generic_category());
        std::string ancestor = s.state_directory;
        for (auto levels = has_new_parents ? std::distance(whole.begin(), whole.end()) : 1; !ec && levels > 0; --levels)
            ec.assign(peerkit::sys::sync_directory(ancestor += "/.."), std::generic_category());
    }
    if (ec) throw refusal{code_of(ec.value()), given.named("--state-dir", s.state_directory) + ": " + ec.message()};
}

/// The same for its file.
crypto::ed25519_identity find_identity(run_settings const& s, reader const& given, bool makes_files) {
    bool const in_directory = s.identity_file.empty() && !s.state_directory.empty();
    std::string const file = in_directory ? s.state_directory + "/identity.key" : s.identity_file;
    std::string const flag = given.where(in_directory ? "--state-dir" : "--identity-file");
    std::error_code ignored;
    if (makes_files || file.empty() || std::filesystem::exists(process::path_of(file), ignored))
        return load_identity(file, flag);
    if (int const why = program_settings::why_not_made(file, false); why != 0 && !in_directory)
        throw refusal{code_of(why), flag + " " + program_settings::shown(file) + ": " + std::strerror(why)};
    return load_identity({}, flag);
}

} // namespace

void check(run_settings& s, reader const& given) {
    if (program_settings::holds_key(s.network))
        refuse(given.where("--network") +
               ": this looks like a key, and names appear in logs; put it in a file and pass that with "
               "--network-key-file");
    check_timing(s.timing, given);
    if (!s.api_token_file.empty())
        s.api_token = program_settings::read_secret(s.api_token_file, given.where("--api-token-file"));
    check_description(s, given);
    check_services(s, given);
    check_programs(s, given);
    if (auto const* const api_port = given.find("--api-port")) s.has_api_port = !api_port->values.empty();
    check_maps(s, given);
    check_dns(s, given);
    s.discovery.strategy = describe_strategy(s, given);
    check_seeds(s, given);
    s.discovery.has_port = !given.find("--peer-port")->values.empty();
    check_hosted_registry(s, given);
    check_ports(s, given);
    if (!s.running) s.keys = load_network_keys(s.key_file, s.open_network, given); // takes its variable away
    if (!s.key_operators.empty() && s.open_network)
        refuse(given.where("--key-operators") + ": an open network has no key to rotate");
    check_node_ids(s.allow_file, net::node_id_file::use::allowed, given.where("--allow-file"));
    check_node_ids(s.deny_file, net::node_id_file::use::banned, given.where("--deny-file"));
    check_revocations_last(s, given);
    check_secret_files(s, given);
    given.refuse_if_strict(s.warnings);
    if (s.check_only && s.registry.is_local_by_default) // a valid choice, even with --strict
        s.warnings.emplace_back(registry_settings::loopback_note);
    bool const makes_files = !s.check_only && !s.running;
    make_state_directory(s, given, makes_files);
    s.identity = find_identity(s, given, makes_files);
    if (s.record_file.empty()) return;
    if (int const why = try_record(s.record_file); why != 0)
        throw refusal{code_of(why), given.named("--record", s.record_file) + ": " + std::strerror(why)};
}

} // namespace node_program
