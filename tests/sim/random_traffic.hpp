// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep with traffic: the faults of a plan, and meanwhile bursts of calls up to ten times beyond the limits.
#ifndef PEERKIT_TESTS_SIM_RANDOM_TRAFFIC_HPP
#define PEERKIT_TESTS_SIM_RANDOM_TRAFFIC_HPP

#include <peerkit/sim/plan.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include <support/promises.hpp>

#include "applications.hpp"

namespace sweep {

/// Draws what the applications do, and the faults that only concern them, from the seed of a plan.
class random_traffic {
public:
    using duration = peerkit::duration;
    using node_index = peerkit::sim::node_index;

    random_traffic(peerkit::sim::default_world& world, peerkit::sim::plan const& plan)
        : world_{world}, applications_{world}, plan_{plan}, dice_{plan.seed ^ 0x74726166666963ULL} {
        using namespace std::chrono_literals;
        // The simulator draws the lateness of a timer that is due again with each call into its node.
        applications_.history().timer_lateness += 100 * plan.timer_lateness;
        applications_.history().clocks_leap = plan.has(peerkit::sim::incident_kind::leap);
        world_.net().set_stream_rate(one_of<std::uint64_t>({0, 0, 250'000, 2'500'000}));
        for (int i = 0; i < 12; ++i) add_calls();
        for (int i = 0; i < 4; ++i) add_broadcasts();
        for (int i = one_of({0, 0, 8}); i > 0; --i) add_ban();
        for (int i = one_of({0, 0, 4}); i > 0; --i) add_stream_fault();
    }

    [[nodiscard]] scenario::applications& applications() { return applications_; }

private:
    template <typename T, std::size_t N>
    [[nodiscard]] T one_of(T const (&choices)[N]) {
        return choices[peerkit::uniform(dice_, std::uint64_t{N})];
    }
    [[nodiscard]] node_index any_node() {
        return static_cast<node_index>(peerkit::uniform(dice_, std::uint64_t{plan_.nodes}));
    }
    /// Calls `begin` at a random time, early enough for `lasts` to be over when the faults are.
    template <typename Begin>
    void at_some_time(duration lasts, Begin begin) {
        world_.at(plan_.join_within + peerkit::uniform(dice_, plan_.faults - plan_.join_within - lasts), begin);
    }

    void add_calls() {
        using namespace std::chrono_literals;
        using enum tests::call_kind;
        using enum tests::handler_end;
        tests::call_shape shape;
        shape.kind = one_of({request, request, reliable_message, message});
        shape.size = one_of<std::size_t>({10, 100, 900, 901, 5'000, peerkit::limits::payload});
        shape.answer_size = one_of<std::size_t>({0, 100, 900, 901, peerkit::limits::payload});
        shape.timeout = one_of<duration>({20ms, 1s, 5s, 30s});
        shape.work = one_of<duration>({0ms, 0ms, 50ms, 3s, 20s});
        shape.end = one_of({completes, completes, completes, declines, fails});
        bool const large = shape.size + shape.answer_size > 10'000;
        auto const rate = large ? one_of({1U, 10U, 50U}) : one_of({10U, 200U, 2'500U});
        duration const lasts = rate > 1'000 ? 3s : 30s;
        node_index const from = any_node(), to = any_node();
        at_some_time(lasts, [=, this] {
            applications_.repeat(rate, lasts, [=, this] { applications_.call(from, to, shape); });
        });
    }
    void add_broadcasts() {
        using namespace std::chrono_literals;
        auto const size = one_of<std::size_t>({10, 10, 900, 20'000});
        auto const rate = size > 900 ? one_of({1U, 10U}) : one_of({5U, 80U, 1'000U});
        node_index const from = any_node();
        at_some_time(
            20s, [=, this] { applications_.repeat(rate, 20s, [=, this] { applications_.broadcast(from, size); }); });
    }
    void add_ban() {
        using namespace std::chrono_literals;
        node_index const at = any_node(), banned = any_node();
        auto const lasts = one_of<duration>({50ms, 300ms, 5s});
        at_some_time(lasts, [=, this] {
            world_.call(at, [&](auto& node, auto now, auto& out) { (void)node.ban(world_.id_of(banned), now, out); });
            world_.check_all(); // a member that was never reported is dropped without an event
            world_.after(lasts, [=, this] { unban(at, banned); });
        });
    }
    void unban(node_index at, node_index banned) {
        if (world_.paused(at)) return world_.after(std::chrono::milliseconds{3}, [=, this] { unban(at, banned); });
        world_.call(at, [&](auto& node, auto now, auto& out) { (void)node.unban(world_.id_of(banned), now, out); });
    }
    /// The connections of a node carry nothing any more, and it may get no new ones for a while.
    void add_stream_fault() {
        using namespace std::chrono_literals;
        node_index const at = any_node();
        auto const refuses_for = one_of<duration>({0s, 8s});
        at_some_time(refuses_for, [=, this] {
            world_.silence_streams(at);
            world_.net().refuse_streams(at);
            world_.after(refuses_for, [=, this] { world_.net().refuse_streams(at, false); });
        });
    }

    peerkit::sim::default_world& world_;
    scenario::applications applications_;
    peerkit::sim::plan const& plan_;
    peerkit::seeded_rng dice_;
};

/// Draws a plan for `run_with_traffic`: few nodes and a short time, so that faults and calls meet.
[[nodiscard]] inline peerkit::sim::plan plan_for_traffic(std::uint64_t seed) {
    auto plan = peerkit::sim::plan::draw(
        seed, {.nodes_least = 2, .nodes_most = 8, .faults_most = std::chrono::minutes{2}, .hosts = false});
    plan.strangers = 0;
    return plan;
}

/// Runs a plan with random traffic, and checks the history besides all that `live_through` checks.
[[nodiscard]] inline peerkit::sim::verdict run_with_traffic(peerkit::sim::plan const& plan) {
    namespace sim = peerkit::sim;
    sim::default_nodes nodes;
    if (plan.seed % 2 == 0) nodes.tunables.max_served_requests = 32; // so that members are often too busy
    auto options = sim::options_for(nodes, plan.seed);
    scenario::allow_any_traffic(options);
    sim::default_world world{plan.options(options), nodes};
    // `live_through` sets handlers of its own, which these replace.
    std::optional<random_traffic> traffic;
    world.at({}, [&] { traffic.emplace(world, plan); });
    world.at(plan.faults, [&] { traffic->applications().expect_all_results(); });
    sim::verdict found = sim::live_through(world, plan);
    tests::history& history = traffic->applications().history();
    if (!found.fine()) {
        history.lasting.clear(); // the run has ended early
        if (auto const broken = tests::describe_broken_promises(history); !broken.empty()) found.what += '\n' + broken;
        return found;
    }
    world.run_for(nodes.tunables.message_keep); // until the latest gaps in broadcasts are reported
    // The plan ends with a crash, and a node that was leaving is gone.
    std::erase_if(history.lasting,
                  [&](tests::node_run run) { return !world.up(run.node) || world.life(run.node) != run.number; });
    found.what = tests::describe_broken_promises(history);
    if (!found.fine()) found.broken = sim::property::requests_end;
    return found;
}

} // namespace sweep

#endif
