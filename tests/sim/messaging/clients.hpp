// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes and records calls on the nodes of a `sim::cluster`.
#ifndef PEERKIT_TESTS_SIM_MESSAGING_CLIENTS_HPP
#define PEERKIT_TESTS_SIM_MESSAGING_CLIENTS_HPP

#include <peerkit/io/node_timer.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <functional>
#include <memory>
#include <optional>

#include <support/history.hpp>

namespace sweep::messaging {

namespace gossip = peerkit::gossip;
namespace net = peerkit::net;
namespace sim = peerkit::sim;
using namespace std::chrono_literals;
using peerkit::duration;
using sim::node_index;

/// Returns options for nodes that have these settings and keep their identity across restarts.
[[nodiscard]] sim::app_options options_like(sim::default_nodes const& nodes);

/// Runs `action` on a machine's event loop, unless its process is down or paused.
void post_to(sim::cluster& cluster, node_index machine, std::function<void(net::node_base&)> action);

[[nodiscard]] inline tests::node_run current_run(sim::cluster const& cluster, node_index machine) {
    return {machine, cluster.life(machine)};
}
[[nodiscard]] inline bool is_running(sim::cluster const& cluster, tests::node_run run) {
    return cluster.up(run.node) && cluster.life(run.node) == run.number;
}
/// Whether the observer's member list has the subject's current run. Both must be up.
[[nodiscard]] bool knows_current_run(sim::cluster const& cluster, node_index observer, node_index subject);

template <typename T>
[[nodiscard]] std::optional<peerkit::error> error_of(peerkit::result<T> const& outcome) {
    return outcome ? std::nullopt : std::optional{outcome.error()};
}

/// Records a call's start on construction, and its end in `finish`. With a timeout, it races the call against a timer
/// in the same process. Pauses, late timers and clock faults delay both alike, so the checker needs no tolerance.
class call_recorder {
public:
    call_recorder(sim::cluster& cluster, node_index machine, tests::call_outcome& record,
                  std::optional<duration> timeout);

    void finish(std::optional<peerkit::error> const& error) const;

private:
    sim::cluster* cluster_;
    node_index machine_;
    tests::call_outcome* record_;
    peerkit::time_point start_;
    std::shared_ptr<net::node_timer> timer_;
};

} // namespace sweep::messaging

#endif
