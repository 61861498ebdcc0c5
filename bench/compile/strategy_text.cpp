// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// examples/hello.cpp with its way of finding peers given as text.
#include <peerkit/discovery/make_strategy.hpp>
#include <peerkit/net/node.hpp>

#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>

#include <csignal>
#include <cstdlib>
#include <iostream>

int main(int argc, char** argv) {
    auto const fail = [](peerkit::error const& why) { return std::cerr << why.message() << '\n', EXIT_FAILURE; };
    if (argc != 4) return std::cerr << "usage: strategy_text <network key, 64 hex digits> <port> <strategy>\n", 2;
    auto key = peerkit::crypto::network_key::parse(argv[1]);
    if (!key) return fail(key.error());
    auto port = peerkit::parse_port(argv[2]);
    if (!port) return fail(port.error());
    auto how = peerkit::discovery::make_strategy(argv[3], {.port = *port});
    if (!how) return fail(how.error());

    peerkit::net::node_config config;
    config.key = std::move(*key);
    config.listen.port = *port;
    config.discovery = std::move(*how);
    asio::io_context loop;
    auto node = peerkit::net::node::create(loop.get_executor(), std::move(config));
    if (!node) return fail(node.error());

    asio::signal_set signals{loop, SIGINT, SIGTERM};
    signals.async_wait([&](auto cancelled, int) {
        if (!cancelled) node->leave(asio::detached);
    });
    node->on_event([&](peerkit::gossip::event const& e) {
        std::cout << to_string(e.kind) << ' ' << to_string(e.subject.short_id()) << ": " << node->alive_count()
                  << " alive" << (e.what ? ", " + e.what->message() : "") << std::endl;
        if (e.kind == peerkit::gossip::event_kind::self_left) signals.cancel();
    });
    if (auto started = node->start(); !started) return fail(started.error());
    loop.run();
}
