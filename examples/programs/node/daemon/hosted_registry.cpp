// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The registry beside the node: its configuration, and its database in the state directory.
#include "hosted_registry.hpp"

#include "dry_run.hpp"

#include <peerkit/crypto/network_name.hpp>
#include <peerkit/net/http_client.hpp>
#include <peerkit/net/registry_thread.hpp>
#ifdef PEERKIT_NODE_HAS_SQLITE
#    include <peerkit/registry_server/disk/registry_database.hpp>
#    include <peerkit/registry_server/disk/registry_snapshot.hpp>
#endif

#include <asio/io_context.hpp>

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <utility>

namespace node_program {

using namespace peerkit;

namespace {

void open_database(std::string const& directory, net::registry_config& config) {
#ifdef PEERKIT_NODE_HAS_SQLITE
    if (directory.empty()) return;
    std::string const path = directory + "/registry.sqlite";
    auto opened = store::registry_database::open(path, config.options.network);
    if (!opened) throw refusal{exit_failed, "--serve-registry: '" + path + "': " + opened.error().message()};
    auto const db = std::make_shared<store::registry_database>(std::move(*opened));
    auto state = db->load();
    if (!state) throw refusal{exit_failed, "--serve-registry: '" + path + "': " + state.error().message()};
    config.saved = std::move(*state);
    config.storage.apply = [db](std::span<registry::durable_change const> changes) { return db->apply(changes); };
    if (config.options.role == registry::registry_role::root) { // the others have theirs from it
        std::string const copies = directory + "/registry-snapshots";
        config.storage.write_snapshot = [db, copies] { return db->write_snapshot(copies, 24); };
        config.snapshot_interval = std::chrono::hours{1};
        if (!store::registry_snapshots(copies).empty()) config.first_snapshot = {};
    }
#else
    static_cast<void>(directory);
    static_cast<void>(config);
#endif
}

template <typename Registry>
Registry started(result<Registry> outcome) {
    if (outcome) return std::move(*outcome);
    bool const is_taken = outcome.error() == net::net_error::port_in_use;
    throw refusal{exit_failed, "--serve-registry: " + outcome.error().message() +
                                   (is_taken ? "; see upgrade step \"API port\"" : "")};
}

/// Returns the value of an option, which is added with the fallback if it is missing.
std::string& option_of(discovery::provider_text& strategy, char const* key, std::string const& fallback) {
    auto const found = std::ranges::find(strategy.options, key, &discovery::provider_option::key);
    if (found != strategy.options.end()) return found->value;
    strategy.options.push_back({key, fallback});
    return strategy.options.back().value;
}

void add_server(std::string const& server, std::string const& token_file, discovery::provider_text& strategy) {
    for (discovery::provider_text& part : strategy.parts) add_server(server, token_file, part);
    if (strategy.name != "registry") return;
    option_of(strategy, "remembered", server);
    std::string& servers = option_of(strategy, "servers", "");
    servers = "http://" + server + (servers.empty() ? "" : ",") + servers;
    if (!token_file.empty()) option_of(strategy, "token_file", token_file);
}

} // namespace

struct hosted_registry::state {
    std::optional<net::registry_thread> registry;
    ip_endpoint local;
    std::string role;
    bool is_local_by_default = false;
};

hosted_registry::hosted_registry(run_settings const& settings, std::function<void(discovery::notice const&)> tell)
    : state_{std::make_unique<state>()} {
    registry_settings const& wanted = settings.registry;
    registry::registry_role const role = *wanted.role;
    state_->role = registry::to_string(role);
    state_->is_local_by_default = wanted.is_local_by_default;
    auto const configure = [&](asio::any_io_executor const& executor) {
        net::registry_config config;
        config.options.role = role;
        config.options.network = crypto::network_id_of(settings.network);
        config.options.token = wanted.token;
        config.options.client_token = wanted.client_token;
        // Where this node is reached from outside, its registry is, too.
        for (typed_address const& a : settings.self.addresses) config.options.names.emplace_back(a.address, 0);
        config.http.address = wanted.bind;
        if (wanted.port != 0 || settings.check_only) {
            config.http.port = listening_port(settings, wanted.bind, wanted.port);
            config.http.ports = 1;
        }
        config.stays = wanted.port == 0;
        config.root = wanted.root;
        config.ca_file = settings.discovery.value_of("--registry-ca-file");
        if (!wanted.root.empty()) config.client = net::http_client{executor};
        config.on_notice = std::move(tell);
        open_database(settings.state_directory, config);
        return config;
    };
    if (settings.check_only) {
        asio::io_context idle; // never runs, so the registry contacts nobody
        state_->local =
            started(net::registry_server::start(idle.get_executor(), configure(idle.get_executor()))).local();
    } else {
        state_->local = state_->registry.emplace(started(net::registry_thread::start(configure))).local();
    }
    where_ = state_->local;
    if (where_.address.is_unspecified()) where_.address = ip_address::v4(127, 0, 0, 1);
}
hosted_registry::~hosted_registry() = default;

std::string hosted_registry::describe() const {
    return state_->role + " registry on " + state_->local.to_string() +
           (state_->is_local_by_default ? std::string{"; "} + registry_settings::loopback_note : "");
}

void look_first_at(ip_endpoint const& where, discovery_settings& settings) {
    add_server(where.to_string(), settings.value_of("--registry-token-file"), settings.strategy);
}

} // namespace node_program
