// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A cache on many machines. Type "set KEY VALUE" or "get KEY" on any. Two nodes keep each value, so one may fail.
//
//   (umask 077 && openssl rand -hex 32 >net.key)
//   cache net.key 9000 ""
//   cache net.key 9001 127.0.0.1:9000    # in a second terminal
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/read_config.hpp>

#include <asio/detached.hpp>

#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace gossip = peerkit::gossip;
namespace net = peerkit::net;
using namespace std::chrono_literals;

constexpr std::size_t copies = 2;

/// A line is "KEY VALUE", or only "KEY".
std::string key_of(std::string_view line) { return std::string{line.substr(0, line.find(' '))}; }

std::string value_of(std::string_view line) {
    std::size_t const space = line.find(' ');
    if (space == std::string_view::npos) return {};
    return std::string{line.substr(space + 1)};
}

/// The part of the cache that one node keeps. Use it only on the thread of that node.
class cache {
public:
    explicit cache(net::node& node) : node_{node}, owners_{node} {
        node.on_topic("set", [this](net::message request) { return set(std::string{request.text()}); });
        node.on_topic("get", [this](gossip::incoming const& request) { return get(key_of(request.text())); });
        node.on_topic("keep", [this](gossip::incoming const& copy) { lines_[key_of(copy.text())] = copy.text(); });
        node.on_topic("inherit", [this](gossip::incoming const& copy) {
            // A value that this node already has may be newer than the copy.
            lines_.try_emplace(key_of(copy.text()), copy.text());
        });
        owners_.on_moved([this](net::moved_keys const& moved) { copy_to_new_owners(moved); });
    }

    /// Sends "set" or "get" to the owner of the key. If that node does not answer, the next owner gets the request.
    auto request(std::string const& command, std::string const& line) {
        return owners_.request(key_of(line), command, line, 1s, net::handled::at_least_once);
    }

private:
    /// Answers only after the other owner has its copy.
    asio::awaitable<peerkit::result<std::string>> set(std::string line) {
        std::string const key = key_of(line);
        lines_[key] = line;
        for (auto const& owner : owners_.of(key, copies)) {
            if (owner == node_.id()) continue;
            auto const kept = co_await node_.send_reliably(owner, "keep", line);
            // If that owner is dead or has left, copy_to_new_owners sends the value to the next one.
            if (!kept && kept.error() != gossip::gossip_error::not_reachable) {
                co_return peerkit::fail(kept.error());
            }
        }
        co_return "ok";
    }

    std::string get(std::string const& key) const {
        auto const found = lines_.find(key);
        if (found == lines_.end()) return {};
        return value_of(found->second);
    }

    void copy_to_new_owners(net::moved_keys const& moved) {
        for (auto const& [key, line] : lines_) {
            for (auto const& owner : moved.came(key, copies)) {
                if (owner == node_.id()) continue;
                // With asio::detached, the node reports a failure as a notice, which main prints.
                node_.send_reliably(owner, "inherit", line, 60s, asio::detached);
            }
        }
    }

    net::node& node_;
    net::key_owners owners_;
    std::map<std::string, std::string> lines_; ///< by key
};

int main(int argc, char** argv) try {
    if (argc != 4) {
        std::cerr << "usage: cache <key file> <port> <peers>\n";
        return 2;
    }
    auto config = net::or_throw(net::read_config(argv[1], argv[2], argv[3]));
    config.wait_for_room = true; // a new owner gets many more values than can be under way at a time

    std::optional<cache> values; // declared before the node, so that it outlives the node's thread
    auto const set_up = [&](net::node& self) {
        values.emplace(self);
        self.on_notice([](peerkit::discovery::notice const& notice) { std::cerr << to_string(notice) << '\n'; });
    };
    auto node = net::or_throw(net::node_thread::start(std::move(config), set_up));

    std::string command;
    std::string line;
    while (std::cin >> command && std::getline(std::cin >> std::ws, line)) {
        auto const answer = node.call([&](net::node&) { return values->request(command, line); });
        if (answer) {
            std::cout << peerkit::as_text(*answer) << std::endl;
        } else {
            std::cout << answer.error().message() << std::endl;
        }
    }
    node.leave();
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
