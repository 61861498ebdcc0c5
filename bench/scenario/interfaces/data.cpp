// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Messages, pub/sub, maps and shared state as their load grows, on the executor and through node_thread.
// alone: it defines a function of the namespace bench
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/shared_state.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_pubsub.hpp>
#include <peerkit/net/thread_replicated_map.hpp>

#include <asio/io_context.hpp>

#include <array>
#include <benchmark/benchmark.h>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "growth.hpp"
#include "support/crowd.hpp"

using namespace crowd;

namespace {

constexpr std::array<std::size_t, 3> key_counts{100, 1000, 10'000};

double per_item(double seconds, std::size_t items) { return seconds / static_cast<double>(items); }

/// Two nodes on one event loop, which have joined.
struct two_nodes {
    two_nodes() {
        run_until([this] { return first.alive_count() == 2 && second.alive_count() == 2; });
    }
    void run_until(std::function<bool()> const& is_done) {
        auto const deadline = live::clock::now() + 60s;
        while (!is_done()) {
            require(live::clock::now() < deadline, "two nodes did not finish their work within a minute");
            loop.run_one_for(10ms);
        }
    }
    net::node start(std::string name, std::uint16_t seed_port = 0) {
        net::node_config config = on_loopback(std::move(name));
        config.tunables.broadcasts_per_second = config.tunables.message_verifies_per_second = 100'000;
        config.wait_for_room = true;
        if (seed_port != 0) config.discovery = discovery::static_list::create("127.0.0.1:" + std::to_string(seed_port));
        net::node node = or_throw(net::node::create(loop.get_executor(), std::move(config)));
        or_throw(node.start());
        return node;
    }

    asio::io_context loop{1};
    net::node first = start("first"), second = start("second", first.local().port);
};

void time_messages(bench::growth& table) {
    two_nodes nodes;
    std::size_t pending = 0;
    auto const time_batch = [&](std::size_t count, auto const& send) {
        auto const batch = [&] {
            pending = count;
            for (std::size_t i = 0; i < count; ++i) send();
            nodes.run_until([&] { return pending == 0; });
        };
        return per_item(bench::cpu_seconds_per_call(batch), count);
    };
    auto const on_response = [&](result<std::vector<std::byte>> const& response) {
        require(response.has_value(), "a request failed");
        --pending;
    };
    nodes.second.on_topic("echo", [](gossip::incoming const&) { return std::string{"ok"}; });
    nodes.second.on_topic("news", [&](gossip::incoming const&) { --pending; });
    std::string const small(100, 'x');
    table.add("node.request.in_flight", {10, 100, 1000}, [&](std::size_t count) {
        return time_batch(count, [&] { nodes.first.request(nodes.second.id(), "echo", small, 30s, on_response); });
    });
    table.add("node.request.bytes", {600, 6000, 60'000}, [&](std::size_t bytes) {
        std::string const payload(bytes, 'x');
        auto const send = [&] { nodes.first.request(nodes.second.id(), "echo", payload, 30s, on_response); };
        return per_item(time_batch(8, send), bytes);
    });
    table.add("node.broadcast.burst", {2, 20, 200}, [&](std::size_t count) {
        return time_batch(count,
                          [&] { nodes.run_until([&] { return nodes.first.broadcast("news", small).has_value(); }); });
    });
}

void time_subscriptions(bench::growth& table) {
    table.add("node.subscribe", {30, 300, 3000}, [](std::size_t count) {
        two_nodes nodes;
        auto topics = or_throw(net::pubsub::open(nodes.first));
        auto const subscribe_all = [&] {
            std::vector<net::subscription> kept;
            kept.reserve(count);
            for (std::size_t i = 0; i < count; ++i)
                kept.push_back(or_throw(topics.subscribe("t/" + std::to_string(i), [](data::topic_message const&) {})));
        };
        return per_item(bench::cpu_seconds_per_call(subscribe_all), count);
    });
}

void time_shared_state(bench::growth& table) {
    struct counter {
        [[nodiscard]] static std::string local_state() { return {}; }
        void merge(byte_view) { ++merged; }
        std::size_t merged = 0;
    };
    table.add("node.shared_state.publish", key_counts, [](std::size_t count) {
        two_nodes nodes;
        counter ours, theirs;
        auto publisher = or_throw(net::shared_state::open(nodes.first, "state", ours));
        auto const replica = or_throw(net::shared_state::open(nodes.second, "state", theirs));
        nodes.run_until([&] { return publisher.ready() && replica.ready(); });
        auto const publish_all = [&] {
            for (std::size_t i = 0; i < count; ++i) or_throw(publisher.publish(std::to_string(i), "update"));
            nodes.run_until([&] { return theirs.merged >= count; });
        };
        return per_item(bench::at_reference_speed(1, [&] { return measure::seconds(publish_all); }), count);
    });
}

/// The blocking maps run the executor's functions, so this covers both interfaces.
template <typename Map, typename... Options>
void time_map(bench::growth& table, std::string const& prefix, Options const&... options) {
    net::node_config config = on_loopback("alone");
    config.new_cluster = true;
    auto node = or_throw(net::node_thread::start(std::move(config)));
    auto map = or_throw(Map::open(node, "map", options...));
    if constexpr (requires { map.wait_ready(30s); }) or_throw(map.wait_ready(30s));
    std::size_t keys = 0, turn = 0;
    for (std::size_t const count : key_counts) {
        for (; keys < count; ++keys) or_throw(map.set("key/" + std::to_string(keys), "value"));
        auto const time = [&](char const* feature, auto const& call, std::size_t items) {
            double const seconds =
                bench::cpu_seconds_per_call([&] { benchmark::DoNotOptimize(call()); }, live::process_seconds);
            table.record(prefix + feature, count, per_item(seconds, items));
        };
        time("get", [&] { return map.get("key/" + std::to_string(++turn % count)); }, 1);
        time("set", [&] { return map.set("key/" + std::to_string(++turn % count), "value"); }, 1);
        time("list", [&] { return map.list("key/"); }, count);
    }
}

} // namespace

void bench::measure_data(growth& table) {
    time_messages(table);
    time_subscriptions(table);
    time_shared_state(table);
    time_map<net::thread_replicated_map>(table, "thread.replicated_map.");
    time_map<net::thread_partitioned_map>(table, "thread.partitioned_map.", data::partition_options{.copies = 1});
}
