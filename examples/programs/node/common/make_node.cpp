// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// From settings to the configuration of a node, and to the node.
#include "make_node.hpp"

#include "find_peers.hpp"
#include "keys.hpp"

#include <peerkit/net/node.hpp>
#ifdef PEERKIT_NODE_HAS_LZ4
#    include <peerkit/wire/lz4.hpp>
#endif

#include <algorithm>
#include <utility>

namespace node_program {
namespace {

#ifdef PEERKIT_NODE_HAS_LZ4
template <typename Node>
using compressed =
    peerkit::net::basic_node<typename Node::policies::template with_compression<peerkit::wire::lz4_compression>>;
#else
template <typename Node>
using compressed = Node;
#endif

template <typename Node>
peerkit::result<peerkit::net::node_base> create(asio::any_io_executor const& executor,
                                                peerkit::net::node_config config) {
    auto made = compressed<Node>::create(executor, std::move(config));
    if (!made) return peerkit::fail(made.error());
    return peerkit::net::node_base{std::move(*made)};
}

/// The node sends only to these networks, whatever addresses peers announce. Empty: to all.
peerkit::node::dial_rule dial_only(std::vector<peerkit::ip_prefix> networks) {
    if (networks.empty()) return {};
    return [networks = std::move(networks)](peerkit::ip_endpoint const& there, peerkit::discovery::provenance) {
        return std::any_of(networks.begin(), networks.end(),
                           [&](peerkit::ip_prefix const& one) { return one.contains(there.address); });
    };
}

} // namespace

peerkit::net::node_config make_config(asio::any_io_executor const& executor, run_settings& settings) {
    peerkit::net::node_config config;
    config.discovery = make_strategy(settings);
    config.new_cluster = settings.new_cluster;
    config.link = make_link(settings);
    config.resolver = make_resolver(executor, settings);
    config.http = make_http(executor, settings);
    config.network = settings.network;
    if (is_kept(settings.key_file)) {
        config.key_file = settings.key_file;
    } else if (settings.keys) {
        config.key = std::move(settings.keys->first);
        config.other_key = std::move(settings.keys->other);
    }
    settings.keys.reset(); // overwrites them: the settings outlive a change of the keys
    config.key_operators = settings.key_operators;
    config.identity = std::move(settings.identity);
    config.allow_file = settings.allow_file;
    config.deny_file = settings.deny_file;
    config.listen.address = settings.bind;
    config.listen.port = settings.port;
    config.advertise_observed = settings.advertise_observed;
    config.relay_limits.bytes_per_second = settings.relay_rate << 20U;
    config.tunables = settings.timing.tunables;
    config.may_dial = dial_only(settings.dial_only);
    config.schedule.search_ports = settings.search_ports;
    return config;
}

peerkit::result<peerkit::net::node_base> make_node(asio::any_io_executor const& executor,
                                                   peerkit::net::node_config config, bool open) {
    return open ? create<peerkit::net::open_node>(executor, std::move(config))
                : create<peerkit::net::node>(executor, std::move(config));
}

peerkit::net::node_base make_visitor(asio::any_io_executor const& executor, run_settings& settings, std::string name) {
    peerkit::net::node_config config = make_config(executor, settings);
    config.self = std::move(settings.self);
    config.self.name = std::move(name);
    auto made = peerkit::net::node::create(executor, std::move(config));
    if (!made) throw refusal{exit_failed, "cannot create the node: " + made.error().message()};
    return std::move(*made);
}

} // namespace node_program
