// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What it costs to operate a map: event loop stalls, idle traffic, restarts beside Redis, and memory under churn.
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <asio/post.hpp>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <vector>

#include <support/child_process.hpp>
#include <support/choices.hpp>
#include <support/measure.hpp>
#include <support/one_loop.hpp>

namespace {

using namespace live;

std::string const value(100, 'v');

void report(std::string const& key, double figure) {
    std::printf("%-32s %.4g\n", key.c_str(), figure);
    measure::report(key, figure);
}

/// A partitioned map has one replica per key, so a joining node takes half of them away.
template <typename Map>
Map open_map(net::node& owner, std::string const& name, std::string const& directory = {}, std::size_t copies = 1) {
    data::map_options const options{.max_bytes = std::numeric_limits<std::size_t>::max() / 4, .directory = directory};
    if constexpr (std::is_same_v<Map, net::replicated_map>)
        return net::or_throw(Map::open(owner, name, options));
    else
        return net::or_throw(Map::open(owner, name, {.copies = copies}, options));
}

void fill(one_loop& nodes, net::replicated_map& map, std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
        nodes.until("the disk has caught up", [&] { return map.set(numbered_key(i), value).has_value(); });
        if (i % 1'000 == 999) nodes.loop().poll();
    }
}

void fill(one_loop& nodes, net::partitioned_map& map, std::size_t count) {
    std::size_t started = 0, finished = 0;
    std::function<void(result<void>)> const on_written = [&](result<void> const& outcome) {
        net::or_throw(outcome);
        ++finished;
        if (started < count) map.set(numbered_key(started++), value, std::cref(on_written));
    };
    while (started < std::min<std::size_t>(count, 96)) map.set(numbered_key(started++), value, std::cref(on_written));
    while (finished < count) nodes.until("a key is written", [&, before = finished] { return finished > before; });
}

/// The longest turns of the event loop, in CPU seconds.
struct stalls {
    std::atomic<std::uint16_t> port; ///< set once the first node has all the keys
    std::atomic<bool> has_joined, is_at_rest;
    double first_node, joining_node, closing;
};

/// A second node joins a large map, and the first then closes it.
template <typename Map>
stalls const& join_and_close(std::size_t keys) {
    auto& shared = make_shared_with_children<stalls>();
    child_process const first{[&] {
        one_loop nodes{1};
        std::optional map{open_map<Map>(nodes[0], "bench")};
        fill(nodes, *map, keys);
        shared.port = nodes[0].local().port;
        auto const longest_turn_for = [&](duration time) {
            return nodes.longest_turn_until("time has passed",
                                            [end = clock::now() + time] { return clock::now() > end; });
        };
        shared.first_node = nodes.longest_turn_until("the node has joined", [&] { return shared.has_joined.load(); });
        shared.first_node = std::max(shared.first_node, longest_turn_for(2s));
        require(map->status().lag == 0, "the handoff has not finished");
        shared.is_at_rest = true;
        asio::post(nodes.loop(), [&] { map.reset(); });
        shared.closing = longest_turn_for(1s + keys * 500ns);
        std::_Exit(0);
    }};
    child_process const second{[&] {
        while (shared.port == 0) std::this_thread::sleep_for(10ms);
        one_loop nodes{1, shared.port.load()};
        Map const map = open_map<Map>(nodes[0], "bench");
        shared.joining_node = nodes.longest_turn_until("the node has its keys", [&] {
            data::map_status const now = map.status();
            return now.keys > keys / 3 && now.is_ready && now.lag == 0;
        });
        shared.has_joined = true;
        nodes.until("the first node is at rest", [&] { return shared.is_at_rest.load(); });
        std::_Exit(0);
    }};
    first.wait();
    second.wait();
    return shared;
}

void measure_stalls(std::size_t keys, std::size_t rounds) {
    std::vector<double> joins, handoffs, closes;
    for (std::size_t round = 0; round < rounds; ++round) {
        stalls const& replicated = join_and_close<net::replicated_map>(keys);
        stalls const& partitioned = join_and_close<net::partitioned_map>(keys);
        joins.push_back(std::max(replicated.first_node, replicated.joining_node));
        std::printf("longest turns in ms, first and joining node and close: replicated %.1f %.1f %.1f, partitioned "
                    "%.1f %.1f %.1f\n",
                    replicated.first_node * 1e3, replicated.joining_node * 1e3, replicated.closing * 1e3,
                    partitioned.first_node * 1e3, partitioned.joining_node * 1e3, partitioned.closing * 1e3);
        handoffs.push_back(std::max(partitioned.first_node, partitioned.joining_node));
        closes.push_back(std::max(replicated.closing, partitioned.closing));
    }
    report("map.join.stall_ms", measure::median(joins) * 1e3);
    report("map.handoff.stall_vs_join", measure::median(handoffs) / measure::median(joins));
    report("map.close.stall_vs_join", measure::median(closes) / measure::median(joins));
}

/// Bytes per second that each of three nodes with ten maps receives.
template <typename Map>
double idle_traffic() {
    one_loop nodes{3};
    std::vector<Map> maps;
    for (std::size_t i = 0; i < 30; ++i) maps.push_back(open_map<Map>(nodes[i / 10], std::to_string(i % 10), {}, 2));
    for (std::size_t i = 0; i < 10; ++i) fill(nodes, maps[i], 5'000);
    nodes.loop().run_for(8s);
    auto const received = [&] {
        return bytes_received(nodes[0]) + bytes_received(nodes[1]) + bytes_received(nodes[2]);
    };
    double const before = received();
    nodes.loop().run_for(10s);
    return (received() - before) / 3 / 10;
}

void measure_idle_traffic() {
    auto& replicated = make_shared_with_children<double>();
    auto& partitioned = make_shared_with_children<double>();
    child_process const first{[&] { replicated = idle_traffic<net::replicated_map>(); }};
    child_process const second{[&] { partitioned = idle_traffic<net::partitioned_map>(); }};
    first.wait();
    second.wait();
    report("shards.idle.bytes_per_s", partitioned);
    report("shards.idle.vs_replicated", partitioned / replicated);
}

/// A server with an append-only file, reachable only through a socket in its directory.
class redis_server {
public:
    explicit redis_server(std::string const& directory)
        : client_{"redis-cli -s '" + directory + "/redis.socket' "}, process_{[&] {
              std::filesystem::current_path(directory);
              ::execlp("redis-server", "redis-server", "--port", "0", "--unixsocket", "redis.socket", "--save", "",
                       "--appendonly", "yes", "--logfile", "redis.log", nullptr);
              std::_Exit(1);
          }} {}

    /// Leaves the keys in Redis's snapshot format, which it loads fastest.
    void fill(std::size_t keys) const {
        wait_for("dbsize", "^0$");
        std::FILE* const pipe = ::popen((client_ + "--pipe >/dev/null").c_str(), "w"); // NOLINT(cert-env33-c)
        for (std::size_t i = 0; i < keys; ++i)
            std::fprintf(pipe, "SET %s %s\r\n", numbered_key(i).c_str(), value.c_str());
        require(::pclose(pipe) == 0, "Redis has refused the keys");
        wait_for("bgrewriteaof", "started");
        wait_for("info persistence", "aof_rewrite_in_progress:0");
    }
    void wait_for(std::string const& command, std::string const& pattern) const {
        std::string const line = client_ + command + " 2>/dev/null | grep -q '" + pattern + "'";
        // NOLINTNEXTLINE(cert-env33-c)
        for (auto const end = clock::now() + 2min; std::system(line.c_str()) != 0; std::this_thread::sleep_for(100ms))
            require(clock::now() < end, "Redis does not answer " + command + " with " + pattern);
    }
    child_process::usage stop() const { // NOLINT(modernize-use-nodiscard)
        require(std::system((client_ + "shutdown").c_str()) == 0, "Redis does not stop"); // NOLINT(cert-env33-c)
        return process_.wait();
    }

private:
    std::string client_;
    child_process process_;
};

/// The two kinds of map share a directory, so they need different names.
template <typename Map>
constexpr char const* stored_name = std::is_same_v<Map, net::replicated_map> ? "replicated" : "partitioned";

template <typename Map>
void store_keys(std::string const& directory, std::size_t keys) {
    child_process{[&] {
        one_loop nodes{1};
        Map map = open_map<Map>(nodes[0], stored_name<Map>, directory);
        fill(nodes, map, keys);
    }}.wait();
}

template <typename Map>
child_process::usage restart(std::string const& directory, std::size_t keys) {
    return child_process{[&] {
               one_loop nodes{1};
               Map const map = open_map<Map>(nodes[0], stored_name<Map>, directory);
               nodes.until("the map is ready", [&] { return map.status().is_ready; });
               require(map.status().keys == keys, "the map has lost keys");
               std::_Exit(0); // like Redis, without freeing them
           }}
        .wait();
}

void measure_restarts(std::size_t keys, std::size_t rounds) {
    std::string directory = (std::filesystem::temp_directory_path() / "map-XXXXXX").string();
    require(::mkdtemp(directory.data()) != nullptr, "cannot create a temporary directory");
    store_keys<net::replicated_map>(directory, keys);
    store_keys<net::partitioned_map>(directory, keys);
    redis_server const filled{directory};
    filled.fill(keys);
    filled.stop();

    std::vector<double> seconds, map_cpu, map_memory, shards_cpu, shards_memory;
    for (std::size_t round = 0; round < rounds; ++round) {
        auto const replicated = restart<net::replicated_map>(directory, keys);
        redis_server const restarted{directory};
        restarted.wait_for("dbsize", '^' + std::to_string(keys) + '$');
        auto const redis = restarted.stop();
        auto const partitioned = restart<net::partitioned_map>(directory, keys);
        seconds.push_back(replicated.cpu_seconds);
        map_cpu.push_back(replicated.cpu_seconds / redis.cpu_seconds);
        map_memory.push_back(replicated.peak_bytes / redis.peak_bytes);
        shards_cpu.push_back(partitioned.cpu_seconds / redis.cpu_seconds);
        shards_memory.push_back(partitioned.peak_bytes / redis.peak_bytes);
    }
    std::filesystem::remove_all(directory);
    report("map.restart.cpu_s", measure::median(seconds));
    report("map.restart.cpu_vs_redis", measure::median(map_cpu));
    report("map.restart.memory_vs_redis", measure::median(map_memory));
    report("shards.restart.cpu_vs_redis", measure::median(shards_cpu));
    report("shards.restart.memory_vs_redis", measure::median(shards_memory));
}

/// Small keys have the most overhead. Both workloads write about four times as many as fit.
void measure_churn() {
    constexpr std::size_t limit = std::size_t{64} << 20U;
    auto const peak_bytes = [](std::function<void(net::replicated_map&, std::string const&)> const& write) {
        return child_process{[&] {
                   one_loop nodes{1};
                   auto map = net::or_throw(
                       net::replicated_map::open(nodes[0], "bench", {.max_bytes = limit, .evict_when_full = true}));
                   for (std::size_t i = 0; i < 2'400'000; ++i) {
                       write(map, numbered_key(i));
                       if (i % 1'000 == 999) nodes.loop().poll();
                   }
                   std::_Exit(0);
               }}
            .wait()
            .peak_bytes;
    };
    double const empty = peak_bytes([](auto&, auto const&) {});
    double const tombstones = peak_bytes([](auto& map, auto const& key) {
        net::or_throw(map.set(key, "v"));
        net::or_throw(map.erase(key));
    });
    double const expiring = peak_bytes([](auto& map, auto const& key) { net::or_throw(map.set(key, "v", 1h)); });
    report("map.tombstones.memory_vs_limit", (tombstones - empty) / limit);
    report("map.evicting.memory_vs_limit", (expiring - empty) / limit);
}

} // namespace

int main(int count, char** words) {
    choices const chosen{count, words, "only keys rounds",
                         "usage: bench_map_operations [--only stalls|idle|restarts|churn] [--keys N] [--rounds N]\n"};
    std::size_t const keys = chosen.count("keys", 1'000'000), rounds = chosen.count("rounds", measure::quick() ? 1 : 5);
    if (chosen.text("only", "stalls") == "stalls") measure_stalls(keys, rounds);
    if (chosen.text("only", "idle") == "idle") measure_idle_traffic();
    if (chosen.text("only", "restarts") == "restarts") measure_restarts(keys, rounds);
    if (chosen.text("only", "churn") == "churn") measure_churn();
}
