// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Small simulated clusters with topics or a map, for tests of one behaviour.
#ifndef PEERKIT_TESTS_SUPPORT_DATA_CLUSTERS_HPP
#define PEERKIT_TESTS_SUPPORT_DATA_CLUSTERS_HPP

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <support/data_runs.hpp>
#include <support/default_world.hpp>

namespace tests {

using namespace std::chrono_literals;
using peerkit::sim::node_index;

template <typename Run>
struct data_cluster {
    data_cluster(std::size_t size, typename simulated_runs<Run>::maker make) : runs{world, std::move(make)} {
        world.spawn_many(size);
        REQUIRE(eventually([&] { return world.all_see_all(); }));
        world.run_for(5s);
    }
    [[nodiscard]] bool eventually(std::function<bool()> const& holds, peerkit::duration limit = 1min) {
        return world.run_until(holds, limit).has_value();
    }
    [[nodiscard]] bool all(std::function<bool(Run&)> const& holds) {
        for (node_index i = 0; i < world.size(); ++i) {
            bool result = true;
            runs.call(i, [&](Run& run) { result = holds(run); });
            if (!result) return false;
        }
        return true;
    }

    [[nodiscard]] static peerkit::sim::world_options unchecked() {
        peerkit::sim::world_options options;
        options.invariants.enabled = false;
        return options;
    }
    peerkit::sim::default_world world{unchecked(), peerkit::sim::default_nodes{}};
    simulated_runs<Run> runs;
};

/// Node 0 publishes, and all others subscribe to "t/".
struct topic_cluster : data_cluster<topic_run> {
    explicit topic_cluster(std::size_t size, peerkit::data::topic_options const& options = {})
        : data_cluster{size, [options](simulated_host& host) {
                           auto made = std::make_unique<topic_run>(host, options);
                           if (host.index() != 0) REQUIRE(made->topics->subscribe("t/"));
                           return made;
                       }} {
        REQUIRE(eventually([&] { return runs[0].topics->subscribers("t/a").size() == size - 1; }));
    }
    void publish_now(std::size_t count, std::size_t size = 100) {
        runs.call(0, [&](topic_run& run) {
            for (std::size_t i = 0; i < count; ++i)
                REQUIRE(run.topics->publish_now("t/a", peerkit::as_bytes(next(size))));
        });
    }
    /// Publishes one message after the other, and waits for room.
    void publish(std::size_t count, std::size_t size = 1'000) {
        for (std::size_t i = 0; i < count; ++i) {
            std::optional<peerkit::result<void>> done;
            auto const payload = peerkit::as_bytes(next(size));
            runs.call(0, [&](topic_run& run) {
                run.topics->publish("t/a", {payload.begin(), payload.end()}, 30s, [&](auto how) { done = how; });
            });
            while (!done && world.step(world.elapsed() + 1min)) {}
            REQUIRE(done.value());
        }
    }
    [[nodiscard]] bool has_all(node_index i, peerkit::duration limit = 1min) {
        return eventually([&] { return runs[i].payloads.size() >= published.size(); }, limit) &&
               runs[i].payloads == published;
    }
    std::string const& next(std::size_t size) {
        std::string made = std::to_string(published.size());
        made.resize(std::max(size, made.size()), '.');
        return published.emplace_back(std::move(made));
    }

    std::vector<std::string> published;
};

/// Disks are made when a node first runs, and stay.
using disks = std::map<node_index, memory_disk>;

struct replicated_cluster : data_cluster<replicated_run> {
    using texts = replicated_run::texts;

    explicit replicated_cluster(std::size_t size, peerkit::data::map_options const& options = {}, disks* on = nullptr)
        : data_cluster{size, [options, on](simulated_host& host) {
                           return std::make_unique<replicated_run>(host, options, on ? &(*on)[host.index()] : nullptr);
                       }} {}

    peerkit::result<void> set(node_index at, std::string_view key, std::string_view value,
                              peerkit::data::value_options const& options = {}) {
        peerkit::result<void> done;
        REQUIRE(runs.call(at, [&](auto& run) { done = run.map->set(key, peerkit::as_bytes(value), options); }));
        return done;
    }
    void erase(node_index at, std::string_view key) {
        REQUIRE(runs.call(at, [&](auto& run) { REQUIRE(run.map->erase(key)); }));
    }
    /// Sets the keys "key0", "key1" and so on.
    void fill(node_index at, std::size_t count, std::string const& value = std::string(100, 'v')) {
        runs.call(at, [&](auto& run) {
            for (std::size_t i = 0; i < count; ++i)
                REQUIRE(run.map->set("key" + std::to_string(i), peerkit::as_bytes(value), {}));
        });
    }
    peerkit::result<void> confirm(node_index at, std::size_t holders, peerkit::duration timeout = 10s) {
        std::optional<peerkit::result<void>> done;
        runs.call(at, [&](auto& run) { run.map->confirm(holders, timeout, [&](auto how) { done = how; }); });
        REQUIRE(eventually([&] { return done.has_value(); }));
        return *done;
    }
    [[nodiscard]] bool all_have(texts const& wanted) {
        return eventually([&] { return all([&](auto& run) { return run.values() == wanted; }); });
    }
    [[nodiscard]] bool agree() {
        return eventually(
            [&] { return all([&](auto& run) { return run.own().fingerprint() == runs[0].own().fingerprint(); }); });
    }
};

struct partitioned_cluster : data_cluster<partitioned_run> {
    using value = peerkit::result<std::optional<std::string>>;
    using pairs = peerkit::data::detail::list_client::values;
    using division_of = std::function<peerkit::data::partition_options(node_index)>;

    partitioned_cluster(std::size_t size, division_of const& division, peerkit::data::map_options const& options = {},
                        disks* on = nullptr)
        : data_cluster{size, [=](simulated_host& host) {
                           return std::make_unique<partitioned_run>(host, division(host.index()), options,
                                                                    on ? &(*on)[host.index()] : nullptr);
                       }} {}
    explicit partitioned_cluster(std::size_t size, peerkit::data::partition_options const& division = {},
                                 disks* on = nullptr)
        : partitioned_cluster{size, [division](node_index) { return division; }, {}, on} {}

    /// Reads the keys "0", "1" and so on, all at the same time.
    [[nodiscard]] std::vector<value> get(node_index at, std::size_t count) {
        return for_keys(at, count, [](auto& map, std::string const& key, auto done) { map.get(key, 10s, done); });
    }
    std::vector<value> set(node_index at, std::size_t count, std::optional<std::string> const& to,
                           peerkit::data::value_options const& options = {}) {
        auto const bytes = to ? std::optional{peerkit::as_bytes(*to)} : std::nullopt;
        return for_keys(at, count,
                        [&](auto& map, std::string const& key, auto done) { map.set(key, bytes, options, 10s, done); });
    }
    void fill(node_index at, std::size_t count, std::optional<std::string> const& to) {
        for (value const& done : set(at, count, to)) REQUIRE_MESSAGE(done, (done ? "" : done.error().message()));
    }
    /// How many of the keys have that value.
    [[nodiscard]] std::size_t count_of(node_index at, std::size_t count, std::optional<std::string> const& wanted) {
        return static_cast<std::size_t>(std::ranges::count(get(at, count), value{wanted}));
    }
    /// Adds the amount so many times, all at the same time. Returns how many calls have succeeded.
    std::size_t add(node_index at, std::size_t times, std::int64_t amount, peerkit::duration time_to_live = {}) {
        auto const done = for_keys(at, times, [&](auto& map, std::string const&, auto end) {
            map.add("hits", amount, time_to_live, 10s, end);
        });
        return static_cast<std::size_t>(std::ranges::count_if(done, [](value const& one) { return one.has_value(); }));
    }
    [[nodiscard]] peerkit::result<std::int64_t> hits(node_index at) {
        return result_of<std::int64_t>(at, [](auto& map, auto done) { map.count("hits", 10s, done); });
    }
    [[nodiscard]] peerkit::result<pairs> list(node_index at, std::string const& prefix, std::string const& first = "",
                                              std::size_t most = 1'000'000) {
        return result_of<pairs>(at, [&](auto& map, auto done) { map.list({prefix, first, most}, 10s, done); });
    }
    std::uint64_t watch(node_index at, std::string_view prefix) {
        std::uint64_t number = 0;
        REQUIRE(runs.call(at, [&](partitioned_run& run) { number = run.watch(prefix); }));
        return number;
    }
    /// Waits until a watcher has exactly so many keys, all with that value.
    [[nodiscard]] bool watches(node_index at, std::size_t count, std::string const& wanted,
                               peerkit::duration limit = 1min) {
        auto const is_wanted = [&](auto const& one) { return one.second == wanted; };
        return eventually(
            [&] { return runs[at].watched.size() == count && std::ranges::all_of(runs[at].watched, is_wanted); },
            limit);
    }

    /// Waits until nothing moves any more, and returns how many copies of keys there are.
    [[nodiscard]] std::size_t copies_at_rest() {
        world.run_for(8s);
        REQUIRE(eventually([&] { return all([](auto& run) { return run.map->status().lag == 0; }); }, 2min));
        return copies();
    }
    [[nodiscard]] std::size_t copies() {
        std::size_t found = 0;
        for (node_index i = 0; i < world.size(); ++i) found += world.up(i) ? runs[i].map->status().keys : 0;
        return found;
    }

private:
    template <typename T, typename Call>
    peerkit::result<T> result_of(node_index at, Call const& call) {
        std::optional<peerkit::result<T>> got;
        REQUIRE(runs.call(at, [&](partitioned_run& run) {
            call(*run.map, [&](peerkit::result<T> outcome) { got = std::move(outcome); });
        }));
        REQUIRE(eventually([&] { return got.has_value(); }));
        return *got;
    }
    template <typename Call>
    std::vector<value> for_keys(node_index at, std::size_t count, Call const& call) {
        std::vector<value> results(count);
        std::size_t left = count;
        REQUIRE(runs.call(at, [&](partitioned_run& run) {
            for (std::size_t i = 0; i < count; ++i) {
                call(*run.map, std::to_string(i), [&, i](value outcome) {
                    results[i] = std::move(outcome);
                    --left;
                });
            }
        }));
        REQUIRE(eventually([&] { return left == 0; }));
        return results;
    }
};

} // namespace tests

#endif
