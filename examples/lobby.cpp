// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The lobby of a game: type the name of a room to enter it, and see which players are in each room.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   lobby net.key 9000 "" ann
//   lobby net.key 9001 127.0.0.1:9000 bob    # in a second terminal
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <map>
#include <string>
#include <thread>
#include <utility>

namespace net = peerkit::net;

/// Returns a line for each room, such as "blue: ann bob". Call it on the thread of the node.
std::string list_rooms(net::node const& node) {
    std::map<std::string, std::string> players_by_room;
    for (auto const& player : node.members({})) {
        auto const room = node.get(player.id, "room");
        if (!room) continue;
        std::string const room_name = peerkit::printable(peerkit::as_text(*room));
        players_by_room[room_name] += ' ' + player.name;
    }

    std::string text;
    for (auto const& [room, players] : players_by_room) {
        text += room + ':' + players + '\n';
    }
    return text;
}

/// Enters each room that the player types, until the input ends. Any thread may call a `node_thread`.
void enter_rooms(net::node_thread& node) {
    std::string room;
    while (std::getline(std::cin, room)) {
        auto const entered = node.put("room", room);
        if (!entered) std::cout << entered.error().message() << '\n';
    }
}

/// Prints the rooms whenever they change. Each pass of the loop is one frame of the game.
void show_rooms(net::node_thread& node, std::atomic<bool> const& playing) {
    std::string shown;
    while (playing) {
        node.poll(std::chrono::milliseconds{50});
        std::string const rooms = node.call([](net::node const& self) { return list_rooms(self); });
        if (rooms != shown) {
            std::cout << rooms << std::endl;
            shown = rooms;
        }
    }
}

int main(int argc, char** argv) try {
    if (argc != 5) {
        std::cerr << "usage: lobby <key file> <port> <peers> <your name>\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));
    config.self.name = argv[4];
    auto node = net::or_throw(net::node_thread::start(std::move(config)));

    std::atomic<bool> playing = true;
    std::thread keyboard{[&] {
        enter_rooms(node);
        playing = false;
    }};

    try {
        show_rooms(node, playing);
    } catch (std::exception const& problem) {
        std::cerr << problem.what() << '\n';
        std::_Exit(EXIT_FAILURE); // the other thread waits for input, so it cannot be joined
    }
    keyboard.join();
    node.leave();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
