// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A cache on many machines. "set KEY VALUE" and "get KEY" work on each; two of them keep every value, so one may fail.
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/read_config.hpp>

#include <asio/detached.hpp>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>
#include <string>

using namespace std::chrono_literals;
using peerkit::gossip::gossip_error;
using peerkit::gossip::incoming;

int main(int argc, char** argv) {
    auto const fail = [](peerkit::error const& why) { return std::cerr << why.message() << '\n', EXIT_FAILURE; };
    if (argc != 4) return std::cerr << "usage: cache <key file> <port> <peers>\n", 2;
    auto config = peerkit::net::read_config(argv[1], argv[2], argv[3]);
    if (!config) return fail(config.error());
    config->wait_for_room = true; // a hand-over sends many more values than can be under way

    std::map<std::string, std::string> lines; // "KEY VALUE" by key; only the node's thread uses them
    std::optional<peerkit::net::key_owners> owners;
    auto const key_of = [](std::string_view line) { return std::string{line.substr(0, line.find(' '))}; };
    auto node = peerkit::net::node_thread::start(std::move(*config), [&](peerkit::net::node& me) {
        owners.emplace(me);
        me.on_notice([](peerkit::discovery::notice const& n) { std::cerr << to_string(n) << '\n'; });
        me.on_topic("set", [&](peerkit::net::message m) -> asio::awaitable<peerkit::result<std::string>> {
            lines[key_of(m.text())] = m.text();
            for (auto const& owner : owners->of(key_of(m.text()), 2)) {
                if (owner == me.id()) continue;
                auto const kept = co_await me.send_reliably(owner, "keep", m.text());
                // If that owner has ended, on_moved copies the value to the next one.
                if (!kept && kept.error() != gossip_error::not_reachable) co_return peerkit::fail(kept.error());
            }
            co_return "ok";
        });
        me.on_topic("keep", [&](incoming const& m) { lines[key_of(m.text())] = m.text(); });
        me.on_topic("inherit", [&](incoming const& m) { lines.try_emplace(key_of(m.text()), m.text()); });
        me.on_topic("get", [&](incoming const& m) {
            auto const found = lines.find(key_of(m.text()));
            if (found == lines.end() || found->second == found->first) return std::string{};
            return found->second.substr(found->first.size() + 1);
        });
        owners->on_moved([&](peerkit::net::moved_keys const& moved) {
            for (auto const& [key, line] : lines) {
                for (auto const& owner : moved.came(key, 2)) {
                    if (owner != me.id()) me.send_reliably(owner, "inherit", line, 60s, asio::detached);
                }
            }
        });
    });
    if (!node) return fail(node.error());

    for (std::string command, line; std::cin >> command && std::getline(std::cin >> std::ws, line);) {
        auto const answer = node->call([&](peerkit::net::node&) {
            using peerkit::net::handled;
            return owners->request(key_of(line), command, line, 1s, handled::at_least_once);
        });
        std::cout << (answer ? peerkit::as_text(*answer) : answer.error().message()) << std::endl;
    }
    node->leave();
}
