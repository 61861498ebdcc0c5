// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The program of the README: prints each member that comes or goes.
#include <peerkit/net/node.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <asio/io_context.hpp>

#include <iostream>

using namespace peerkit;

int main(int argc, char** argv) try {
    if (argc != 3 && argc != 4) {
        std::cerr << "usage: members PORT PEERS [KEY_FILE]\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argc == 4 ? argv[3] : "", argv[1], argv[2]));
    if (config.key_file.empty()) { // the key comes on standard input
        std::string key;
        std::cin >> key;
        config.key = net::or_throw(crypto::network_key::parse(key));
    }

    asio::io_context loop;
    auto node = net::or_throw(net::node::create(loop.get_executor(), std::move(config)));
    node.on_event([](gossip::event const& e) {
        using enum gossip::event_kind;
        if (e.kind == member_up || e.kind == member_dead || e.kind == member_left)
            std::cout << to_string(e.subject.short_id()) << ' ' << to_string(e.kind) << std::endl;
    });
    net::or_throw(node.start());
    loop.run();
} catch (std::exception const& e) {
    std::cerr << e.what() << '\n';
    return 1;
}
