// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The lobby of a game: type the name of a room to enter it, and see who is in which room.
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/read_config.hpp>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <map>
#include <string>
#include <thread>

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
    std::atomic<bool> playing = true;
    std::thread keyboard{[&] { // any thread may call the node
        for (std::string room; std::getline(std::cin, room);) {
            if (auto const entered = node->put("room", room); !entered) std::cout << entered.error().message() << '\n';
        }
        playing = false;
    }};
    for (std::string shown; playing;) { // the frames of the game
        node->poll(std::chrono::milliseconds{50});
        if (auto const now = rooms(); now != shown) std::cout << (shown = now) << std::endl;
    }
    keyboard.join();
    node->leave();
}
