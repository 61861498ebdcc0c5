// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A simulated application that sends messages, requests and broadcasts, and records what its clients saw.
#ifndef PEERKIT_TESTS_SIM_APPLICATIONS_HPP
#define PEERKIT_TESTS_SIM_APPLICATIONS_HPP

#include <peerkit/simnet/cluster.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include <support/history.hpp>

namespace scenario {

/// Runs on every machine that the cluster spawns from now on. It must exist for as long as the cluster advances.
class applications {
public:
    using duration = peerkit::duration;
    using node_index = peerkit::sim::node_index;

    applications(peerkit::sim::cluster& cluster, peerkit::sim::app_options const& options);
    applications(applications const&) = delete;
    applications& operator=(applications const&) = delete;

    /// Each of these does nothing if the node `from` is down or paused.
    /// @{
    void call(node_index from, node_index to, tests::call_shape const& shape);
    void broadcast(node_index from, std::size_t size);
    void ban(node_index from, node_index member, duration length);
    /// @}
    /// Calls `send` at a fixed rate, starting now.
    void repeat(std::uint32_t per_second, duration length, std::function<void()> const& send);

    /// Returns the history so far.
    [[nodiscard]] tests::history& history();

private:
    class handlers;

    void start_call(peerkit::net::node_base& node, node_index from, node_index to, tests::call_shape const& shape);
    void expect_broadcast(node_index from, std::uint64_t session, node_index to);
    void on_broadcast(node_index at, peerkit::gossip::incoming const& message);
    void on_event(node_index at, peerkit::gossip::event const& event);
    /// False if an earlier run had the same run key, which simulated nodes derive from the session number.
    bool has_unique_run_key(node_index at);

    peerkit::sim::cluster& cluster_;
    tests::history history_;
    std::map<tests::node_run, peerkit::node_id> ids_;
    std::map<peerkit::short_id, node_index> machines_;
    std::map<std::string, tests::node_run> runs_by_key_;
};

/// An empty cluster for scripted scenarios. Its machines run `applications` and join through machine 0.
struct recorded_cluster : peerkit::sim::cluster {
    recorded_cluster(std::uint64_t seed, peerkit::sim::default_nodes const& nodes);

    applications apps;
};

} // namespace scenario

#endif
