// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The lobby of a game: type the name of a room to enter it, and see who is in which room.
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/read_config.hpp>

#include <poll.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <map>
#include <string>

int main(int argc, char** argv) {
    auto const fail = [](peerkit::error const& why) { return std::cerr << why.message() << '\n', EXIT_FAILURE; };
    if (argc != 5) return std::cerr << "usage: lobby <key file> <port> <peers> <your name>\n", 2;
    auto config = peerkit::net::read_config(argv[1], argv[2], argv[3]);
    if (!config) return fail(config.error());
    config->self.name = argv[4];
    auto node = peerkit::net::node_thread::start(std::move(*config));
    if (!node) return fail(node.error());

    auto const rooms = [&] { // "blue: ann bob"
        std::map<std::string, std::string> players;
        node->call([&](peerkit::net::node const& me) {
            for (auto const& player : me.members({})) {
                if (auto const room = me.get(player.id, "room"))
                    players[peerkit::printable(peerkit::as_text(*room))] += ' ' + player.name;
            }
        });
        std::string text;
        for (auto const& [room, names] : players) text += room + ':' + names + '\n';
        return text;
    };
    // The loop of a program that waits for several things; a game calls node->poll() once a frame instead.
    std::setvbuf(stdin, nullptr, _IONBF, 0); // so that poll() sees every line
    std::string shown;
    for (::pollfd waits[] = {{STDIN_FILENO, POLLIN, 0}, {node->descriptor(), POLLIN, 0}}; ::poll(waits, 2, -1) > 0;) {
        if (std::string room; waits[0].revents != 0) {
            if (!std::getline(std::cin, room)) break;
            if (auto const entered = node->put("room", room); !entered) std::cout << entered.error().message() << '\n';
        }
        node->poll();
        if (auto const now = rooms(); now != shown) std::cout << (shown = now) << std::endl;
    }
    node->leave();
}
