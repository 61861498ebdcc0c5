// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A distributed cache. cache.cpp runs it on real sockets, and simulate_cache.cpp tests it in the simulator.
#ifndef PEERKIT_EXAMPLES_CACHE_HPP
#define PEERKIT_EXAMPLES_CACHE_HPP

#include <peerkit/net/node_base.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/partitioned_map.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <string>

namespace example {

namespace net = peerkit::net;

/// One node of a sharded cache with two replicas per key. Create, use and destroy it on the node's executor.
class cache {
public:
    explicit cache(net::node_base& node) : map_{net::or_throw(net::partitioned_map::open(node, "cache", options()))} {}

    /// Executes "get" with the argument "KEY", or "set" with "KEY VALUE". Returns the line to print.
    asio::awaitable<std::string> execute(std::string command, std::string arguments) {
        std::size_t const space = arguments.find(' ');
        std::string const key = arguments.substr(0, space);
        if (command == "get") {
            auto const value = co_await map_.get(key);
            co_return value ? value->value_or("") : value.error().message();
        }
        if (command == "set") {
            std::string const value = space == std::string::npos ? "" : arguments.substr(space + 1);
            auto const written = co_await map_.set(key, value);
            co_return written ? "ok" : written.error().message();
        }
        co_return "write \"set KEY VALUE\" or \"get KEY\"";
    }

    /// Returns whether this node sees a cache of `node_count` nodes, and has finished rebalancing.
    [[nodiscard]] bool is_balanced(std::size_t node_count) const {
        auto const status = map_.status();
        return status.holders == node_count && status.is_ready && status.lag == 0;
    }

    /// Hands this node's keys to the others, if there are any. Throws if that takes more than a minute.
    asio::awaitable<void> shutdown() {
        if (map_.status().holders > 1) net::or_throw(co_await map_.hand_over(std::chrono::minutes{1}));
    }

private:
    static peerkit::data::partition_options options() {
        return {
            .allow_fewer = true,                        // a single node accepts writes too
            .wait_for_return = std::chrono::seconds{0}, // a failed node comes back empty, so re-replicate immediately
        };
    }

    net::partitioned_map map_;
};

} // namespace example

#endif
