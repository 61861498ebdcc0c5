// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node composed at compile time: four discovery sources, a gossip policy and an announcement handler.
// It prefers Tailscale, then DNS, then a registry, then a static list. Sources that are down do not hold it up.
//
//   composed_node net.key 9000 192.0.2.7 /var/run/tailscale/tailscaled.sock peers.example.org registry.example.org
#include <peerkit/discovery/dns_name.hpp>
#include <peerkit/discovery/first_of.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/discovery/tailscale.hpp>
#include <peerkit/net/http_client.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/registry/client.hpp>
#include <peerkit/registry/peerkit_http.hpp>

#include <asio/io_context.hpp>

#include <cstddef>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <random>
#include <utility>

namespace {

using namespace peerkit;
using net::or_throw;

/// Gossip policy: runs anti-entropy four times as often while the cluster is small.
struct eager_repair : gossip::digest_ranges {
    [[nodiscard]] duration period(duration base, std::size_t members) const noexcept {
        duration const standard = digest_ranges::period(base, members);
        return members <= 16 ? standard / 4 : standard;
    }
};

/// Announcement handler: accepts only nodes with the label env=production.
struct production_only {
    static bool admits(node_id const&) noexcept { return true; }
    static gossip::verdict on_announcement(wire::record_view const& record,
                                           gossip::announcement_context const&) noexcept {
        return record.label_value("env") == "production" ? gossip::verdict::accept : gossip::verdict::refuse;
    }
};

using policies = net::node::policies::with_anti_entropy<eager_repair>::with_announcements<production_only>;

auto make_discovery(char const* peers, char const* tailscale_socket, char const* dns_name, char const* registry_url) {
    discovery::tailscale_options tailnet;
    tailnet.sockets = {tailscale_socket};
    tailnet.commands.clear();
    return discovery::first_of{
        or_throw(discovery::tailscale::make(std::move(tailnet))),
        or_throw(discovery::dns_name::create({.names = {dns_name}})),
        or_throw(registry::client<registry::peerkit_http>::make(
            {.registries = {registry_url}, .integrated = false, .announced = false, .seed = std::random_device{}()})),
        or_throw(discovery::static_list::parse(peers)),
    };
}

} // namespace

int main(int argc, char** argv) try {
    if (argc != 7) {
        std::cerr << "usage: composed_node <key file> <port> <peers> <tailscale socket> <dns name> <registry>\n";
        return 2;
    }
    asio::io_context loop;
    net::node_config config;
    config.key_file = argv[1];
    config.listen.port = or_throw(parse_port(argv[2]));
    config.self.labels = {{"env", "production"}};
    config.discovery = make_discovery(argv[3], argv[4], argv[5], argv[6]);
    config.http = net::http_client{loop.get_executor()};

    auto node = or_throw(net::basic_node<policies>::create(loop.get_executor(), std::move(config)));
    node.on_notice([](discovery::notice const& notice) { std::cerr << to_string(notice) << '\n'; });
    node.on_event([&node](gossip::event const& event) {
        if (event.kind != gossip::event_kind::member_up) return;
        if (auto const member = node.find(event.subject)) std::cout << member->about.name << " is up\n" << std::flush;
    });
    or_throw(node.start());
    loop.run();
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
