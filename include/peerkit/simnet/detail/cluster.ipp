// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of simnet/cluster.hpp.
#ifndef PEERKIT_SIMNET_DETAIL_CLUSTER_IPP
#define PEERKIT_SIMNET_DETAIL_CLUSTER_IPP

#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/sim/invariants.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/detail/process_host.hpp>

#include <asio/co_spawn.hpp>

#include <cstdio>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

PEERKIT_DECL world_options cluster::default_options(std::uint64_t seed, gossip::tunables const& tunables) {
    world_options options = options_for(default_nodes{.tunables = tunables}, seed);
    options.invariants.timer_datagrams = 0;
    options.invariants.replies_per_datagram = 0;
    options.invariants.datagram_bytes = 0;
    options.invariants.quiet_per_mille = 0;
    return options;
}

PEERKIT_DECL cluster::cluster(world_options const& options)
    : cluster_state{options.discovery_delay},
      world{options, [this](birth const& boot) { return start_process(boot); }} {
    set_seed_endpoints({});
}

PEERKIT_DECL cluster::~cluster() {
    if (std::uncaught_exceptions() > exceptions_at_start_ && !has_thrown_)
        static_cast<void>(std::fputs(("Replay with: " + replay_command(seed()) + '\n').c_str(), stderr));
    for (node_index i = 0; i < size(); ++i) world::crash(i);
}

PEERKIT_DECL void cluster::check(bool condition, std::string_view message) const {
    if (condition) return;
    record_failure(message);
    has_thrown_ = true;
    throw test_failure{std::string{message} + " (at " + trace::seconds(elapsed()) +
                       " s)\nReplay with: " + replay_command(seed())};
}

PEERKIT_DECL bool cluster::ready(node_index machine) const {
    return up(machine) && !paused(machine) && node(machine).is_ready();
}

PEERKIT_DECL void cluster::run_until_ready(duration timeout) {
    auto const first_unready = [this] {
        node_index machine = 0;
        while (machine < size() && (!up(machine) || ready(machine))) ++machine;
        return machine;
    };
    throw_if_failed();
    if (run_until([&] { return first_unready() == size() && all_see_all(); }, timeout)) return;
    node_index const unready = first_unready();
    check(false, unready < size() ? name_of(unready) + " did not become ready"
                                  : "the member lists did not converge: " + wrong_view(*this).second);
}

PEERKIT_DECL std::shared_ptr<detail::application const> cluster::add_machines(std::size_t count,
                                                                              detail::application erased) {
    latest_application = std::make_shared<detail::application const>(std::move(erased));
    for (; count != 0; --count) {
        spawn();
        throw_if_failed();
    }
    return latest_application;
}

PEERKIT_DECL std::unique_ptr<detail::process> cluster::start_process(birth const& boot) {
    require_test_code();
    detail::machine& machine = machines[boot.index];
    for (node_index replaced = 0; !machine.deployed && replaced < boot.index; ++replaced) {
        if (successor(replaced) == boot.index) machine.deployed = machines[replaced].deployed;
    }
    if (!machine.deployed) machine.deployed = latest_application;
    check(machine.deployed != nullptr, "there is no application to start; call deploy first");
    auto const host = process_hosts.emplace_back(std::make_shared<detail::process_host>(*this, machine, boot));
    try {
        return std::make_unique<detail::process>(*this, *host, machine.deployed, boot);
    } catch (...) {
        host->power_down();
        throw;
    }
}

PEERKIT_DECL detail::process const& cluster::process_on(node_index machine) const {
    require_machine(machine);
    if (!up(machine)) check(false, pending_failure_.value_or(name_of(machine) + " is down"));
    return node(machine);
}

PEERKIT_DECL node_index cluster::fault_target(node_index machine) const {
    require_machine(machine);
    require_test_code();
    return machine;
}

PEERKIT_DECL void cluster::require_machine(node_index machine) const {
    if (machine >= size()) check(false, "there is no machine " + std::to_string(machine));
}

PEERKIT_DECL void cluster::require_test_code() const {
    check(in_turn_ == nobody,
          "an application cannot advance time or start and stop machines; defer the call with cluster.after");
}

PEERKIT_DECL void cluster::run_to_completion(node_index machine, asio::awaitable<void> work, duration timeout) {
    require_test_code();
    auto const outcome = std::make_shared<std::optional<std::exception_ptr>>();
    net::detail::spawn_task((*this)[machine].executor(), std::move(work),
                            [outcome](std::exception_ptr const& thrown) { *outcome = thrown; });
    duration const deadline = saturating_add(time_point{elapsed()}, timeout).time_since_epoch();
    auto const is_alive = [this, machine, first_life = life(machine)] {
        return up(machine) && life(machine) == first_life;
    };
    while (!*outcome && is_alive() && step(deadline)) {}
    throw_if_failed();
    if (auto const thrown = outcome->value_or(nullptr)) std::rethrow_exception(thrown);
    if (*outcome) return;
    check(is_alive(), name_of(machine) + " went down before the coroutine finished");
    check(false, "the coroutine on " + name_of(machine) +
                     " timed out; if it waits for an asio::steady_timer, use net::node_timer instead");
}

PEERKIT_DECL void cluster::begin_turn(node_index machine) {
    require_test_code();
    in_turn_ = machine;
}

PEERKIT_DECL void cluster::end_turn() {
    in_turn_ = nobody;
    if (pending_failure_) after({}, [this] { throw_if_failed(); });
}

PEERKIT_DECL void cluster::record_failure(std::string_view message) const {
    if (in_turn_ != nobody && !pending_failure_) pending_failure_ = (name_of(in_turn_) + " failed: ").append(message);
}

PEERKIT_DECL void cluster::throw_if_failed() {
    if (auto const message = std::exchange(pending_failure_, std::nullopt)) check(false, *message);
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
