// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of clients.hpp.
#include "clients.hpp"

#include <peerkit/store/file_store.hpp>

#include <asio/post.hpp>

#include <utility>

namespace sweep::messaging {

sim::app_options options_like(sim::default_nodes const& nodes) {
    return {.configure = [nodes](net::node_config& config, node_index machine) {
        config.identity_file = "node.key";
        config.tunables = nodes.tunables;
        config.relay_limits = nodes.relay_limits;
        if (nodes.remembers) config.store = peerkit::store::file_store{"state"};
        sim::birth boot;
        boot.index = machine;
        if (nodes.describe) nodes.describe(boot, config.self);
    }};
}

void post_to(sim::cluster& cluster, node_index machine, std::function<void(net::node_base&)> action) {
    if (!cluster.up(machine) || cluster.paused(machine)) return;
    net::node_base& node = cluster[machine];
    asio::post(node.executor(), [&node, action = std::move(action)] { action(node); });
}

bool knows_current_run(sim::cluster const& cluster, node_index observer, node_index subject) {
    auto const known = cluster.node(observer).find(cluster.id_of(subject));
    auto const actual = cluster.node(subject).find(cluster.id_of(subject));
    return known && actual && peerkit::equal(known->record().run_key(), actual->record().run_key());
}

call_recorder::call_recorder(sim::cluster& cluster, node_index machine, tests::call_outcome& record,
                             std::optional<duration> timeout)
    : cluster_{&cluster}, machine_{machine}, record_{&record}, start_{cluster.clock_of(machine)} {
    record.began = cluster.elapsed();
    if (!timeout) return;
    timer_ = std::make_shared<net::node_timer>(cluster[machine].executor(), *timeout);
    // The wait owns the timer, so that it still fires if the node drops the call's completion handler.
    timer_->async_wait([&cluster, &record, timer = timer_](asio::error_code cancelled) {
        if (!cancelled) record.timer_fired = cluster.elapsed();
    });
}

void call_recorder::finish(std::optional<peerkit::error> const& error) const {
    ++record_->results;
    record_->ended = cluster_->elapsed();
    record_->waited = cluster_->clock_of(machine_) - start_;
    record_->error = error;
    record_->while_leaving = cluster_->leaving(machine_);
    if (timer_) timer_->cancel();
}

} // namespace sweep::messaging
