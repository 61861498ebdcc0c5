// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Queries, entries, snapshots and key owners as the cluster grows, on the executor and through node_thread.
// alone: it defines a function of the namespace bench
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/thread_owners.hpp>

#include <asio/io_context.hpp>

#include <algorithm>
#include <array>
#include <benchmark/benchmark.h>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>

#include "growth.hpp"
#include "support/crowd.hpp"

using namespace crowd;

namespace {

std::array<std::size_t, 3> cluster_sizes() {
    return {50, measure::quick() ? 500U : 1000U, measure::quick() ? 5000U : 10'000U};
}

/// Records the features of one interface at one size.
struct stopwatch {
    bench::growth& table;
    std::string prefix;
    std::size_t size;
    std::function<double()> clock = measure::processor_seconds;

    /// @param items how many members the answer holds or must read
    template <typename Call>
    double time(std::string const& feature, Call const& call, std::size_t items = 1) const {
        double const seconds = bench::cpu_seconds_per_call([&] { benchmark::DoNotOptimize(call()); }, clock);
        table.record(prefix + feature, size, seconds / static_cast<double>(items));
        return seconds;
    }
};

/// Grows the crowd, and gives each new member an entry.
template <typename Node>
void grow(members& all, std::size_t size, Node const& node) {
    all.reserve(size);
    while (all.size() < size) {
        std::size_t const first = all.size();
        all.grow_to(std::min(size, first + 64));
        for (std::size_t i = first; i < all.size(); ++i) {
            std::string const key = "shard/" + name_of(i);
            for (int attempts = 0; node.snapshot().ids({.entry = key}).empty(); ++attempts) {
                require(attempts < 5000, "an entry has not arrived");
                if (attempts % 100 == 0) all.put(i, key, "ready");
                all.serve(attempts < 10 ? 0 : 1);
            }
        }
    }
}

/// The calls that `net::node` and `net::node_thread` have in common.
template <typename Node>
void time_common_calls(stopwatch const& watch, Node& node, members const& all) {
    std::string const name = name_of(watch.size / 2), key = "shard/" + name;
    node_id const id = all.id(watch.size / 2);
    unsigned turn = 0;
    watch.time("find", [&] { return node.find(id); });
    watch.time("get", [&] { return node.get(id, key); });
    watch.time("ready", [&] { return node.ready(); });
    watch.time("put", [&] { return node.put("k", std::to_string(++turn)); });
    watch.time("put_for_session", [&] { return node.put_for_session("s", std::to_string(++turn)); });
    watch.time("edit",
               [&] { return node.edit([&](description& d) { return set_label(d, "t", std::to_string(++turn)); }); });
    watch.time("snapshot", [&] { return node.snapshot(); });
    watch.time("snapshot.by_name", [&] { return node.snapshot().ids({.name = name}); });
    watch.time("snapshot.by_service", [&] { return node.snapshot().ids({.service = "web", .passing = true}); });
    watch.time("snapshot.all", [&] { return node.snapshot().ids(); }, watch.size);
}

void time_queries(stopwatch const& watch, net::node& node, members const& all) {
    std::string const name = name_of(watch.size / 2), key = "shard/" + name;
    gossip::member_query const labelled{.labels = or_throw(label_filter::parse("zone=eu-1a,rack=r0"))};
    watch.time("by_name", [&] { return node.members({.name = name}); });
    watch.time("by_role", [&] { return node.members({.role = "db"}); });
    watch.time("by_service", [&] { return node.members({.service = "web", .passing = true, .stable = true}); });
    watch.time("by_entry", [&] { return node.ids({.entry = key + "=ready"}); });
    watch.time("entries_with.one", [&] { return node.entries_with(key); });
    watch.time("nearest.by_role", [&] { return node.nearest(3, {.role = "db"}); });
    watch.time("explain", [&] { return node.explain(all.id(1)); });
    watch.time("troubles", [&] { return node.troubles(); });
    watch.time("by_labels", [&] { return node.ids(labelled); }, watch.size);
    watch.time("all", [&] { return node.members(); }, watch.size);
    watch.time("entries_with.all", [&] { return node.entries_with("shard/"); }, watch.size);
}

/// Rendezvous hashing scores every member, so members are the items of a lookup.
void time_owners(stopwatch const& watch, net::node& node, members const& all) {
    std::size_t turn = 0;
    auto const lookup = [&](std::string const& feature, net::owner_options const& options) {
        net::key_owners const owners{node, {.role = "worker"}, options};
        require(owners.of("first", 3).size() == 3, "keys have no owners");
        return watch.time(feature, [&] { return owners.of(std::to_string(++turn), 3); }, watch.size);
    };
    double const plain = lookup("owners", {}), zoned = lookup("owners.zones", {.zone_label = "zone"});
    lookup("owners.racks", {.zone_label = "rack", .by_name = true});
    lookup("owners.weights", {.weight_label = "weight"});
    if (watch.size == cluster_sizes().back()) watch.table.ratio("owners.zones_vs_plain", zoned / plain);

    rendezvous before, after;
    for (std::size_t i = 0; i < watch.size; ++i) before.add(all.id(i));
    for (std::size_t i = 1; i < watch.size; ++i) after.add(all.id(i));
    net::moved_keys const first{before, after}, second{after, before};
    watch.time("moved_keys.followed_by", [&] { return first.followed_by(second); }, watch.size);
}

void on_executor(bench::growth& table) {
    asio::io_context loop{1};
    auto node = or_throw(net::node::create(loop.get_executor(), quiet_config()));
    or_throw(node.start());
    double node_seconds = 0;
    members all{node.local().port, [&] { node_seconds += measure::seconds([&] { loop.poll(); }); }};
    std::size_t turn = 0;
    for (std::size_t const size : cluster_sizes()) {
        constexpr std::size_t steps = 5;
        std::size_t const added = (size - all.size()) / steps;
        all.reserve(size);
        table.record("node.new_member", size, bench::at_reference_speed(steps, [&] {
                         node_seconds = 0;
                         grow(all, all.size() + added, node);
                         return node_seconds / static_cast<double>(added);
                     }));
        stopwatch const watch{table, "node.", size};
        time_common_calls(watch, node, all);
        time_queries(watch, node, all);
        time_owners(watch, node, all);

        net::key_owners owners{node, {}, {.zone_label = "zone"}};
        owners.on_moved([](net::moved_keys const&) {});
        auto const watching = node.watch({.role = "db"}, [](std::vector<net::member_info> const&) {});
        stopwatch{table, "node.", size, [&] { return node_seconds; }}.time("change.with_owners", [&] {
            all.relabel(3 + ++turn % (size - 3));
            all.serve(0);
            return turn;
        });
    }
}

void through_node_thread(bench::growth& table) {
    auto node = or_throw(net::node_thread::start(quiet_config()));
    auto const wait_for_node = [&] { node.call([](net::node&) {}); };
    members all{node.call([](net::node& self) { return self.local().port; })};
    std::size_t turn = 0;
    for (std::size_t const size : cluster_sizes()) {
        grow(all, size, node);
        stopwatch const watch{table, "thread.", size, live::process_seconds};
        time_common_calls(watch, node, all);
        watch.time("members", [&] { return node.members(); });
        net::thread_owners const owners{node};
        require(owners.of("first").size() == 1, "keys have no owners");
        watch.time("owners", [&] { return owners.of(std::to_string(++turn)); }, size);

        double crowd_seconds = 0;
        stopwatch{table, "thread.", size, [&] { return live::process_seconds() - crowd_seconds; }}.time("change", [&] {
            crowd_seconds += measure::seconds([&] {
                all.relabel(++turn % size);
                all.serve(0);
            });
            wait_for_node();
            return node.members();
        });
    }
}

} // namespace

void bench::measure_members(growth& table) {
    on_executor(table);
    through_node_thread(table);
}
