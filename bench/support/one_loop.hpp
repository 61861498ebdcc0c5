// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Real nodes on loopback that share the benchmark's own thread.
#ifndef PEERKIT_BENCH_SUPPORT_ONE_LOOP_HPP
#define PEERKIT_BENCH_SUPPORT_ONE_LOOP_HPP

#include <peerkit/net/node.hpp>
#include <peerkit/net/or_throw.hpp>

#include <asio/io_context.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include <support/live_nodes.hpp>
#include <support/measure.hpp>
#include <support/process.hpp>

namespace live {

/// The processor time of this thread is that of all nodes together.
class one_loop {
public:
    /// @param seed_port of a node in another process
    explicit one_loop(std::size_t count, std::optional<std::uint16_t> seed_port = std::nullopt)
        : seed_port_{seed_port} {
        for (std::size_t i = 0; i < count; ++i) add();
        until("the nodes see each other", [&] {
            return std::ranges::all_of(nodes_, [&](net::node const& one) { return one.alive_count() >= count; });
        });
    }
    net::node& add() {
        std::string const name = "n" + std::to_string(nodes_.size());
        auto config = nodes_.empty() ? configured(name, seed_port_) : configured(name, nodes_.front().local().port);
        net::or_throw(
            nodes_.emplace_back(net::or_throw(net::node::create(loop_.get_executor(), std::move(config)))).start());
        return nodes_.back();
    }
    [[nodiscard]] net::node& operator[](std::size_t i) { return nodes_[i]; }
    [[nodiscard]] asio::io_context& loop() noexcept { return loop_; }

    /// Runs the nodes until something holds. Ends the program after five minutes.
    void until(char const* what, std::function<bool()> const& holds) {
        for (auto const end = clock::now() + 5min; !holds(); loop_.run_one_for(10ms)) {
            if (clock::now() > end) require(false, std::string{"it never came about that "} + what);
        }
    }
    /// Does the same, and returns the most processor seconds that one handler has taken.
    [[nodiscard]] double longest_turn_until(char const* what, std::function<bool()> const& holds) {
        double longest = 0, before = measure::processor_seconds();
        until(what, [&] {
            longest = std::max(longest, measure::processor_seconds() - before);
            bool const is_done = holds();
            before = measure::processor_seconds();
            return is_done;
        });
        return longest;
    }

private:
    std::optional<std::uint16_t> seed_port_;
    asio::io_context loop_{1};
    std::deque<net::node> nodes_;
};

/// All that a node has received, in datagrams and on connections.
[[nodiscard]] inline double bytes_received(net::node const& by) {
    return static_cast<double>(by.sockets().bytes_received + by.sockets().stream_bytes_received);
}

/// A key of 20 bytes. The numbers are mixed, so that keys do not come in their order.
[[nodiscard]] inline std::string numbered_key(std::uint64_t number) {
    std::array<std::byte, 8> mixed{};
    store_big(mixed.data(), word_hash::mixed(number));
    return "key:" + to_hex(mixed);
}

} // namespace live

#endif
