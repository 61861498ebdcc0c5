// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A complete member of a network: prints its events, and leaves at Ctrl-C.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   hello net.key 9000 ""
//   hello net.key 9001 127.0.0.1:9000    # in a second terminal
#include <peerkit/net/node.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>

#include <csignal>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <utility>

namespace gossip = peerkit::gossip;
namespace net = peerkit::net;

int main(int argc, char** argv) try {
    if (argc != 4) {
        std::cerr << "usage: hello <key file> <port> <peers>\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));

    // Older scripts pass the key instead of its file. Leave this out of your program: all users can read arguments.
    if (auto key = peerkit::crypto::network_key::parse(argv[1])) {
        config.key = std::move(*key);
        config.key_file.clear();
    }

    asio::io_context loop;
    auto node = net::or_throw(net::node::create(loop.get_executor(), std::move(config)));

    asio::signal_set signals{loop, SIGINT, SIGTERM};
    signals.async_wait([&](asio::error_code cancelled, int) {
        if (!cancelled) node.leave(asio::detached);
    });

    node.on_event([&](gossip::event const& event) {
        std::cout << to_string(event.kind) << ' ' << to_string(event.subject.short_id());
        std::cout << ": " << node.alive_count() << " alive";
        if (event.what) std::cout << ", " << event.what->message();
        std::cout << std::endl;

        // Otherwise the loop would go on waiting for a signal.
        if (event.kind == gossip::event_kind::self_left) signals.cancel();
    });

    net::or_throw(node.start());
    loop.run();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
