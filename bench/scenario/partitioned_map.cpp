// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What reads and writes of a partitioned map cost beside bare requests, and whether it loses values.
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>

#include <asio/detached.hpp>
#include <asio/post.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <support/choices.hpp>
#include <support/measure.hpp>
#include <support/one_loop.hpp>

namespace {

using namespace live;
using ended = std::function<void(bool succeeded)>;
using call = std::function<void(std::size_t number, ended const&)>;

/// Makes so many calls, 64 at a time. Returns how many have failed.
std::size_t run_calls(one_loop& nodes, std::size_t count, call const& begin) {
    std::size_t begun = 0, done = 0, failed = 0;
    ended const go_on = [&](bool succeeded) {
        ++done;
        failed += succeeded ? 0 : 1;
        if (begun < count) begin(begun++, go_on);
    };
    while (begun < std::min<std::size_t>(count, 64)) begin(begun++, go_on);
    nodes.until("all calls have ended", [&] { return done == count; });
    return failed;
}

/// Node 0 only uses the map, and the two others own all keys. Bare requests go to them in turn, with the same bytes.
void measure_calls() {
    constexpr std::size_t count = 20'000;
    std::string const value(100, 'v');
    std::vector<std::string> keys, lines;
    for (std::size_t i = 0; i < count; ++i) lines.push_back(keys.emplace_back(numbered_key(i)) + value);
    one_loop nodes{3};
    std::deque<net::partitioned_map> maps;
    for (std::size_t i = 0; i < 3; ++i) {
        maps.push_back(net::or_throw(net::partitioned_map::open(nodes[i], "bench", {.weight = i == 0 ? 0U : 1U})));
        nodes[i].on_topic("get", [&](gossip::incoming const&) { return std::string_view{value}; });
        nodes[i].on_topic("set", [](gossip::incoming const&) { return ""; });
    }
    auto const bare = [&](char const* topic, std::vector<std::string> const& payloads) -> call {
        return [&nodes, topic, &payloads](std::size_t i, ended const& end) {
            nodes[0].request(nodes[1 + i % 2].id(), topic, payloads[i],
                             [&end](auto const& how) { end(how.has_value()); });
        };
    };
    call const set = [&](std::size_t i, ended const& end) {
        maps[0].set(keys[i], value, [&end](auto const& how) { end(how.has_value()); });
    };
    call const get = [&](std::size_t i, ended const& end) {
        maps[0].get(keys[i], [&end](auto const& how) { end(how && *how); });
    };
    auto const run = [&](call const& one) { require(run_calls(nodes, count, one) == 0, "a call has failed"); };
    run(set);
    measure::side_by_side reads, writes;
    for (int round = 0; round < (measure::quick() ? 5 : 15); ++round) {
        reads.add([&] { run(get); }, [&] { run(bare("get", keys)); });
        writes.add([&] { run(set); }, [&] { run(bare("set", lines)); });
    }
    std::printf("get: %.2f us, divided by a bare request: %s\n", reads.ours() / count * 1e6,
                reads.time_ratio().text().c_str());
    std::printf("set: %.2f us, divided by a bare request: %s\n", writes.ours() / count * 1e6,
                writes.time_ratio().text().c_str());
    measure::report("shards.get.vs_request", reads.time_ratio());
    measure::report("shards.set.vs_request", writes.time_ratio());
}

/// Node 0 overwrites all keys while a fault strikes, and reads them back when nothing moves any more.
void measure_losses(std::size_t count) {
    data::partition_options const division{.wait_for_return = 0s};
    one_loop nodes{4};
    std::deque<std::optional<net::partitioned_map>> maps;
    auto const open = [&](std::size_t i) {
        return net::or_throw(net::partitioned_map::open(nodes[i], "bench", division));
    };
    for (std::size_t i = 0; i < 4; ++i) maps.emplace_back(open(i));
    // This holder has a thread of its own, so that it can pause while the others go on.
    auto apart = net::or_throw(net::node_thread::start(configured("apart", nodes[0].local().port)));
    auto const of_apart = net::or_throw(net::thread_partitioned_map::open(apart, "bench", division));
    auto const executor_apart = apart.call([](net::node& n) { return n.executor(); });

    std::vector<std::pair<char const*, std::function<void()>>> const faults{
        {"nothing", [] {}},
        {"a join",
         [&] { maps.emplace_back(net::or_throw(net::partitioned_map::open(nodes.add(), "bench", division))); }},
        {"a pause", [&] { asio::post(executor_apart, [] { std::this_thread::sleep_for(8s); }); }},
        {"a leave", [&] { nodes[1].leave(asio::detached); }},
        {"a kill", [&] { nodes[2].stop(); }},
        {"a restart of a map",
         [&] {
             maps[3].reset();
             maps[3].emplace(open(3));
         }},
    };
    std::size_t lost = 0;
    for (auto const& [name, strike] : faults) {
        std::vector<bool> acknowledged(count);
        std::size_t const failed = run_calls(nodes, count, [&](std::size_t i, ended const& end) {
            if (i == count / 2) asio::post(nodes.loop(), strike);
            maps[0]->set(numbered_key(i), name, [&, i](auto const& how) { end(acknowledged[i] = how.has_value()); });
        });
        nodes.loop().run_for(4s);
        std::size_t const missing = run_calls(nodes, count, [&](std::size_t i, ended const& end) {
            maps[0]->get(numbered_key(i), [&, i](auto const& got) { end(!acknowledged[i] || (got && *got == name)); });
        });
        std::printf("after %s: %zu writes have failed, %zu values are missing or old\n", name, failed, missing);
        lost += missing;
    }
    measure::report("shards.lost", static_cast<double>(lost));
}

} // namespace

int main(int count, char** words) {
    choices const chosen{count, words, "only keys", "usage: bench_partitioned_map [--only calls|losses] [--keys N]\n"};
    if (chosen.text("only", "calls") == "calls") measure_calls();
    if (chosen.text("only", "losses") == "losses") measure_losses(chosen.count("keys", 100'000));
}
