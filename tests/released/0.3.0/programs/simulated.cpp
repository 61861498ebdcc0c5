// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An application in sim::cluster: rollouts, lost partitions, streams and coroutine handlers.
#include "../../d8fd2c26/programs/check.hpp"

#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/streams.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/operations.hpp>

#include <asio/read.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>

using namespace peerkit;
using namespace std::chrono_literals;
using net::or_throw;

struct application {
    explicit application(net::node_base& node, data::partition_options const& options = {})
        : cache{or_throw(net::partitioned_map::open(node, "cache", options, {.directory = "state"}))},
          topics{or_throw(net::pubsub::open(node))}, transfers{or_throw(net::streams::open(node))} {}

    net::partitioned_map cache;
    net::pubsub topics;
    net::streams transfers;
};

std::uint64_t rollout(std::uint64_t seed) {
    sim::cluster cluster{seed};
    cluster.net().set_profile(sim::link_profile::intercontinental);
    sim::app_options options;
    options.configure = [](net::node_config& config, sim::node_index) { config.identity_file = "node.key"; };
    auto const apps = cluster.deploy<application>(3, options);
    cluster.run_until_ready();
    or_throw(cluster.run(0, apps[0].cache.set("key", "value")));
    auto const record = sim::perform(cluster, {.kind = sim::operation_kind::rolling_restart, .wipe_disks = true});
    need(!record.gate_timed_out && or_throw(cluster.run(1, apps[1].cache.get("key"))) == "value",
         "a key survives a rollout");
    return cluster.trace_hash();
}

void lost_partitions() {
    sim::cluster cluster{1};
    data::partition_options const options{.copies = 1, .fail_on_loss = true};
    auto const apps =
        cluster.deploy(2, [&](net::node_base& node) { return std::make_unique<application>(node, options); });
    cluster.run_for(30s);
    auto& cache = apps[0].cache;
    node_id const failed = cluster[1].id();
    std::string key = "k";
    while (key.size() < 100 && cache.owners(key).front() != failed) key += "k";
    or_throw(cluster.run(0, cache.set(key, "value")));

    cluster.power_off(1);
    cluster.run_for(30s);
    need(cache.replication().absent == std::vector{failed}, "an absent replica is reported");
    or_throw(cluster.run(0, cache.forget(failed)));
    auto const read = cluster.run(0, cache.get(key));
    need(!read && read.error() == data::data_error::unavailable, "its keys are unavailable");
    or_throw(cluster.run(0, cache.accept_loss()));
    need(!or_throw(cluster.run(0, cache.get(key))), "they are missing once the loss is accepted");
}

asio::awaitable<void> upload(net::streams& transfers, node_id member, std::string text) {
    net::stream outgoing = or_throw(co_await transfers.connect(member, "logs"));
    co_await asio::async_write(outgoing, asio::buffer(text), asio::use_awaitable);
    or_throw(co_await outgoing.finish());
}

asio::awaitable<std::string> download(net::stream_listener& listener, std::size_t size) {
    net::stream incoming = or_throw(co_await listener.accept());
    std::string text(size, '\0');
    co_await asio::async_read(incoming, asio::buffer(text), asio::use_awaitable);
    std::vector<std::byte> rest(1);
    auto const more = co_await incoming.receive_some(rest);
    need(more == 0U, "a finished stream ends cleanly");
    co_return text;
}

void streams_and_coroutines() {
    sim::cluster cluster{1};
    auto const apps = cluster.deploy<application>(2);
    cluster.run_until_ready();
    auto listener = or_throw(apps[1].transfers.listen("logs"));
    std::string const text(200'000, '.');
    cluster[0].spawn(upload(apps[0].transfers, cluster[1].id(), text));
    need(cluster.run(1, download(listener, text.size())) == text, "a stream works with Asio's algorithms");

    std::string received;
    auto const orders =
        or_throw(apps[1].topics.subscribe("orders/", [&](data::topic_message const& message) -> asio::awaitable<void> {
            or_throw(co_await cluster[1].sleep(1s));
            received += message.text();
        }));
    cluster.run_for(10s);
    for (char const* const payload : {"1", "2"}) or_throw(apps[0].topics.publish_now("orders/eu", payload));
    need(cluster.run_until([&] { return received == "12"; }, 1min) >= 2s,
         "a coroutine handler runs one call at a time");
}

int main() {
    for (std::uint64_t const seed : sim::seeds(1)) need(rollout(seed) == rollout(seed), "a seed reproduces a run");
    lost_partitions();
    streams_and_coroutines();
    return checked();
}
