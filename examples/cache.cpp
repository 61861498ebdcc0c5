// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A cache on many machines. Type "set KEY VALUE" or "get KEY" on any. Two nodes keep each value, so one may fail.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   cache net.key 9000 ""
//   cache net.key 9001 127.0.0.1:9000    # in a second terminal
#include "cache.hpp"

#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <cstdlib>
#include <exception>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

namespace net = peerkit::net;

int main(int argc, char** argv) try {
    if (argc != 4) {
        std::cerr << "usage: cache <key file> <port> <peers>\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));
    auto const print_notices = [](net::node& self) {
        self.on_notice([](peerkit::discovery::notice const& notice) { std::cerr << to_string(notice) << '\n'; });
    };
    auto node = net::or_throw(net::node_thread::start(std::move(config), print_notices));

    // This thread blocks on the terminal, so the cache is created, used and destroyed on the node's thread.
    auto const create = [](net::node& self) { return new example::cache{self}; };
    auto const destroy = [&node](example::cache* app) { node.call([app](net::node&) { delete app; }); };
    std::shared_ptr<example::cache> const cache{node.call(create), destroy};

    std::string command;
    std::string arguments;
    while (std::cin >> command && std::getline(std::cin >> std::ws, arguments)) {
        std::cout << node.call([&](net::node&) { return cache->execute(command, arguments); }) << std::endl;
    }

    node.call([&](net::node&) { return cache->shutdown(); });
    node.leave();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
