// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A cache on many machines. Type "set KEY VALUE" or "get KEY" on any. Two nodes keep each value, so one may fail.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   cache net.key 9000 ""
//   cache net.key 9001 127.0.0.1:9000    # in a second terminal
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>

#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <string>
#include <string_view>
#include <utility>

namespace net = peerkit::net;
using namespace std::chrono_literals;

/// Returns the line to print.
/// @param line "KEY VALUE", or only "KEY"
std::string carry_out(net::thread_partitioned_map& cache, std::string_view command, std::string_view line) {
    std::size_t const space = line.find(' ');
    std::string_view const key = line.substr(0, space);
    if (command == "get") {
        auto const value = cache.get(key);
        if (!value) return value.error().message();
        return value->value_or("");
    }
    if (command == "set") {
        auto const done = cache.set(key, space == std::string_view::npos ? "" : line.substr(space + 1));
        if (!done) return done.error().message();
        return "ok";
    }
    return "write \"set KEY VALUE\" or \"get KEY\"";
}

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

    peerkit::data::partition_options division;
    division.allow_fewer = true;   // one process alone is a cache, too
    division.wait_for_return = 0s; // a process that has failed comes back empty, so its keys are copied immediately
    auto cache = net::or_throw(net::thread_partitioned_map::open(node, "cache", division));

    std::string command;
    std::string line;
    while (std::cin >> command && std::getline(std::cin >> std::ws, line)) {
        std::cout << carry_out(cache, command, line) << std::endl;
    }

    if (cache.status().holders > 1) net::or_throw(cache.hand_over(1min));
    node.leave();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
