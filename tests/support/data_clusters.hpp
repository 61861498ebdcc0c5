// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fixtures that run pub/sub or a map on every machine of a simulated cluster.
#ifndef PEERKIT_TESTS_SUPPORT_DATA_CLUSTERS_HPP
#define PEERKIT_TESTS_SUPPORT_DATA_CLUSTERS_HPP

#include <peerkit/data/maps/partition/partitioned_machine.hpp>
#include <peerkit/data/maps/replica/replicated_machine.hpp>
#include <peerkit/io/node_timer.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/detail/process_host.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <concepts>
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

namespace tests {

using namespace std::chrono_literals;
using peerkit::sim::node_index;

/// Chooses each machine's options.
template <typename Options>
using per_node = std::function<Options(node_index)>;

template <typename Options>
[[nodiscard]] per_node<Options> everywhere(Options options) {
    return [options = std::move(options)](node_index) { return options; };
}

/// A settled cluster whose nodes join through node 0 and keep their identities across restarts.
template <typename App>
struct data_cluster : peerkit::sim::cluster {
    using app_factory = std::function<std::unique_ptr<App>(peerkit::net::node_base&, node_index)>;

    data_cluster(std::size_t nodes, app_factory make_app)
        : cluster{without_gossip_audit()}, apps{deploy(0, std::move(make_app), {.configure = store_identity})} {
        on_deliver([this](node_index to, auto const&, auto payload) { bytes_received[to] += payload.size(); });
        set_seeds({0});
        spawn_many(nodes);
        REQUIRE(eventually([&] { return all_see_all(); }));
        run_for(5s);
    }
    [[nodiscard]] bool eventually(std::function<bool()> const& condition, peerkit::duration timeout = 1min) {
        return run_until(condition, timeout).has_value();
    }
    /// Returns whether the condition holds on every machine that is up.
    [[nodiscard]] bool all(std::function<bool(node_index)> const& condition) const {
        for (node_index i = 0; i < size(); ++i) {
            if (up(i) && !condition(i)) return false;
        }
        return true;
    }
    /// Returns whether a machine's `troubles` include this one.
    [[nodiscard]] bool has_trouble(node_index i, peerkit::data::data_error code) const {
        auto const troubles = (*this)[i].troubles();
        return std::ranges::any_of(troubles, [code](auto const& trouble) { return trouble.why == code; });
    }

    peerkit::sim::deployment<App> apps;
    std::map<node_index, std::size_t> bytes_received; ///< request and response payloads

private:
    [[nodiscard]] static peerkit::sim::world_options without_gossip_audit() {
        auto options = default_options(peerkit::sim::seeds(1).front());
        options.invariants.enabled = false; // pub/sub and map invariants are always audited
        return options;
    }
    static void store_identity(peerkit::net::node_config& config, node_index) { config.identity_file = "node.key"; }
};

/// Records what its subscriptions receive.
struct topic_app {
    topic_app(peerkit::net::node_base& self, peerkit::data::topic_options const& options)
        : executor{self.executor()}, topics{peerkit::net::or_throw(peerkit::net::pubsub::open(self, options))} {}

    void subscribe(std::string_view prefix) {
        auto const on_batch = [this](peerkit::net::topic_batch const& batch) {
            lost += batch.gap().count;
            batch.for_each([&](peerkit::data::topic_message const& message) { payloads.emplace_back(message.text()); });
            // Destroying the last copy of the batch acknowledges it.
            auto const timer = std::make_shared<peerkit::net::node_timer>(executor, time_per_batch);
            timer->async_wait([timer, batch](asio::error_code) {});
        };
        subscriptions.push_back(peerkit::net::or_throw(topics.subscribe_batches(prefix, on_batch)));
    }

    asio::any_io_executor executor;
    peerkit::net::pubsub topics;
    std::vector<peerkit::net::subscription> subscriptions;
    peerkit::duration time_per_batch{};
    std::vector<std::string> payloads;
    std::uint64_t lost = 0;
};

/// Node 0 publishes, and all others subscribe to "t/".
struct topic_cluster : data_cluster<topic_app> {
    explicit topic_cluster(std::size_t nodes, peerkit::data::topic_options const& options = {})
        : data_cluster{nodes, [options](peerkit::net::node_base& self, node_index i) {
                           auto app = std::make_unique<topic_app>(self, options);
                           if (i != 0) app->subscribe("t/");
                           return app;
                       }} {
        REQUIRE(eventually([&] { return topics(0).subscribers("t/a").size() == nodes - 1; }));
    }
    [[nodiscard]] peerkit::net::pubsub& topics(node_index i) const { return apps[i].topics; }

    void publish_now(std::size_t count, std::size_t length = 100) {
        for (std::size_t i = 0; i < count; ++i) REQUIRE(topics(0).publish_now("t/a", next_payload(length)));
    }
    /// Publishes one message at a time, with backpressure.
    void publish(std::size_t count, std::size_t length = 1'000) {
        for (std::size_t i = 0; i < count; ++i) REQUIRE(run(0, topics(0).publish("t/a", next_payload(length), 30s)));
    }
    /// Waits until a subscriber has received exactly the published messages, in order.
    [[nodiscard]] bool has_all(node_index i, peerkit::duration timeout = 1min) {
        return eventually([&] { return apps[i].payloads.size() >= published.size(); }, timeout) &&
               apps[i].payloads == published;
    }
    /// Returns a unique payload and records it as published.
    std::string const& next_payload(std::size_t length) {
        std::string payload = std::to_string(published.size());
        payload.resize(std::max(length, payload.size()), '.');
        return published.emplace_back(std::move(payload));
    }

    std::vector<std::string> published;
};

/// Key-value pairs, sorted by key.
using listing = std::vector<std::pair<std::string, std::string>>;

struct replicated_cluster : data_cluster<peerkit::net::replicated_map> {
    template <std::invocable<node_index> Options>
    replicated_cluster(std::size_t nodes, Options options)
        : data_cluster{nodes, [options](peerkit::net::node_base& self, node_index i) {
                           return std::make_unique<peerkit::net::replicated_map>(
                               peerkit::net::or_throw(peerkit::net::replicated_map::open(self, "test", options(i))));
                       }} {}
    explicit replicated_cluster(std::size_t nodes, peerkit::data::map_options const& options = {})
        : replicated_cluster{nodes, everywhere(options)} {}

    [[nodiscard]] peerkit::net::replicated_map& map(node_index i) const { return apps[i]; }
    /// White-box access, for tombstones and version vectors.
    [[nodiscard]] peerkit::data::detail::replica& replica(node_index i) const { return *store(i).find(0); }
    [[nodiscard]] peerkit::data::detail::map_store& store(node_index i) const {
        auto* const machine = node(i).host().data_machine("peerkit/map/test");
        return dynamic_cast<peerkit::data::detail::replicated_machine&>(*machine).store();
    }

    /// Sets the keys "key0", "key1" and so on to 100-byte values.
    void fill(node_index writer, std::size_t count) const {
        std::string const value(100, 'v');
        for (std::size_t i = 0; i < count; ++i) REQUIRE(map(writer).set("key" + std::to_string(i), value));
    }
    [[nodiscard]] peerkit::result<void> confirm(node_index writer, std::size_t replicas,
                                                peerkit::duration timeout = 10s) {
        return run(writer, map(writer).confirm(replicas, timeout), 1min);
    }
    /// Waits until every replica lists exactly these values.
    [[nodiscard]] bool all_have(listing const& wanted) {
        return eventually([&] { return all([&](node_index i) { return map(i).list("") == wanted; }); });
    }
    /// Waits until the replicas are identical, including their metadata.
    [[nodiscard]] bool agree() {
        return eventually(
            [&] { return all([&](node_index i) { return replica(i).fingerprint() == replica(0).fingerprint(); }); });
    }
};

/// Records what its watchers report.
struct partitioned_app {
    partitioned_app(peerkit::net::node_base& self, peerkit::data::partition_options const& partitioning,
                    peerkit::data::map_options const& options)
        : map{peerkit::net::or_throw(peerkit::net::partitioned_map::open(self, "test", partitioning, options))} {}

    void watch(std::string_view prefix) {
        auto const on_change = [this](peerkit::net::map_change const& change) {
            ++reports;
            if (change.value)
                watched[change.key] = *change.value;
            else
                watched.erase(change.key);
        };
        watchers.push_back(peerkit::net::or_throw(map.watch(prefix, on_change)));
    }

    peerkit::net::partitioned_map map;
    std::vector<peerkit::net::subscription> watchers;
    std::map<std::string, std::string> watched;
    std::size_t reports = 0;
};

/// Bulk operations use the keys "0", "1" and so on, and start all their calls at once.
struct partitioned_cluster : data_cluster<partitioned_app> {
    /// A template, because clang 14 fails when it tries designated initialisers on a `std::function`.
    template <std::invocable<node_index> Partitioning, typename Options = per_node<peerkit::data::map_options>>
    partitioned_cluster(std::size_t nodes, Partitioning partitioning,
                        Options options = everywhere(peerkit::data::map_options{}))
        : data_cluster{nodes, [partitioning, options](peerkit::net::node_base& self, node_index i) {
                           return std::make_unique<partitioned_app>(self, partitioning(i), options(i));
                       }} {}
    explicit partitioned_cluster(std::size_t nodes, peerkit::data::partition_options const& partitioning = {},
                                 peerkit::data::map_options const& options = {})
        : partitioned_cluster{nodes, everywhere(partitioning), everywhere(options)} {}

    /// Partitioning in which node 0 stores nothing.
    [[nodiscard]] static peerkit::data::partition_options first_is_client(node_index i) {
        return {.weight = i == 0 ? 0U : 1U};
    }

    [[nodiscard]] peerkit::net::partitioned_map& map(node_index i) const { return apps[i].map; }
    /// White-box access, for tombstones and per-call timeouts.
    [[nodiscard]] peerkit::data::detail::partitioned_machine& state_machine(node_index i) const {
        auto* const machine = node(i).host().data_machine("peerkit/shards/test");
        return dynamic_cast<peerkit::data::detail::partitioned_machine&>(*machine);
    }

    void fill(node_index client, std::size_t count, std::string const& value,
              peerkit::data::value_options const& options = {}) {
        auto const set = [&](auto const& key, auto done) { map(client).set(key, value, options, done); };
        for (auto const& outcome : for_keys<void>(count, set)) peerkit::net::or_throw(outcome);
    }
    void erase(node_index client, std::size_t count) {
        auto const erase_key = [&](auto const& key, auto done) { map(client).erase(key, done); };
        for (auto const& outcome : for_keys<void>(count, erase_key)) peerkit::net::or_throw(outcome);
    }
    /// Returns how many of the keys are successfully read as `wanted`.
    [[nodiscard]] std::size_t count_of(node_index client, std::size_t count, std::optional<std::string> const& wanted) {
        auto const reads = for_keys<std::optional<std::string>>(
            count, [&](auto const& key, auto done) { map(client).get(key, done); });
        return static_cast<std::size_t>(
            std::ranges::count_if(reads, [&](auto const& read) { return read && *read == wanted; }));
    }
    /// Adds `amount` to the counter "hits" several times at once. Returns how many calls succeeded.
    [[nodiscard]] std::size_t add(node_index client, std::size_t times, std::int64_t amount,
                                  peerkit::duration time_to_live = {}) {
        auto const outcomes =
            for_keys<void>(times, [&](auto const&, auto done) { map(client).add("hits", amount, time_to_live, done); });
        return static_cast<std::size_t>(
            std::ranges::count_if(outcomes, [](auto const& outcome) { return outcome.has_value(); }));
    }
    [[nodiscard]] peerkit::result<std::int64_t> hits(node_index client) {
        return run(client, map(client).count("hits"), 1min);
    }
    [[nodiscard]] peerkit::result<listing> list(node_index client, std::string_view prefix,
                                                peerkit::data::list_options const& page = {}) {
        return run(client, map(client).list(prefix, page), 1min);
    }
    /// Waits until a node's watchers know exactly `count` keys, all with the expected value.
    [[nodiscard]] bool watches(node_index client, std::size_t count, std::string const& wanted,
                               peerkit::duration timeout = 1min) {
        auto const& watched = apps[client].watched;
        auto const is_wanted = [&](auto const& entry) { return entry.second == wanted; };
        return eventually([&] { return watched.size() == count && std::ranges::all_of(watched, is_wanted); }, timeout);
    }

    /// Returns the number of keys stored, summed over all machines that are up.
    [[nodiscard]] std::size_t copies() const {
        std::size_t total = 0;
        for (node_index i = 0; i < size(); ++i) total += up(i) ? map(i).status().keys : 0;
        return total;
    }
    /// Sums a field of `replication_status` over all machines that are up.
    template <typename Field>
    [[nodiscard]] std::uint64_t total(Field peerkit::data::replication_status::* field) const {
        std::uint64_t sum = 0;
        for (node_index i = 0; i < size(); ++i) sum += up(i) ? map(i).replication().*field : 0;
        return sum;
    }
    /// Stops a machine gracefully.
    void shut_down(node_index i) {
        leave(i);
        REQUIRE(eventually([&] { return !up(i); }, 10min));
    }
    /// Returns the number of stored keys once rebalancing has finished.
    [[nodiscard]] std::size_t copies_at_rest() {
        run_for(8s);
        REQUIRE(eventually([&] { return all([&](node_index i) { return map(i).status().lag == 0; }); }, 2min));
        return copies();
    }

private:
    /// Calls `start(key, handler)` for each key, and returns the results in completion order.
    template <typename T, typename Start>
    [[nodiscard]] std::vector<peerkit::result<T>> for_keys(std::size_t count, Start const& start) {
        std::vector<peerkit::result<T>> outcomes;
        std::function<void(peerkit::result<T>)> const done = [&](peerkit::result<T> outcome) {
            outcomes.push_back(std::move(outcome));
        };
        for (std::size_t i = 0; i < count; ++i) start(std::to_string(i), done);
        REQUIRE(eventually([&] { return outcomes.size() == count; }));
        return outcomes;
    }
};

} // namespace tests

#endif
