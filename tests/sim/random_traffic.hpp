// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep with traffic: the faults of a plan, and meanwhile bursts of calls up to ten times beyond the limits.
#ifndef PEERKIT_TESTS_SIM_RANDOM_TRAFFIC_HPP
#define PEERKIT_TESTS_SIM_RANDOM_TRAFFIC_HPP

#include <peerkit/sim/plan.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include <support/promises.hpp>

#include "applications.hpp"
#include "checked_run.hpp"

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
        world_.at(plan.faults, [this] { applications_.expect_all_results(); });
    }

    /// The history with the nodes that run now.
    [[nodiscard]] tests::history const& result() {
        std::erase_if(applications_.history().lasting,
                      [&](tests::node_run run) { return !world_.up(run.node) || world_.life(run.node) != run.number; });
        return applications_.history();
    }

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
            if (at != banned) applications_.on_dropped(at, banned);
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

/// Runs a plan with random traffic, and checks the history besides all that `live_through` checks.
[[nodiscard]] inline peerkit::sim::verdict run_with_traffic(peerkit::sim::plan const& plan) {
    namespace sim = peerkit::sim;
    sim::default_nodes nodes;
    if (plan.seed % 2 == 0) nodes.tunables.max_served_requests = 32; // so that members are often too busy
    return run_with<random_traffic>(plan, sim::property::requests_end, nodes);
}

} // namespace sweep

#endif
