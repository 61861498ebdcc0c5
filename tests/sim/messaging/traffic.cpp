// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of random_traffic.hpp.
#include "../applications.hpp"
#include "../random_traffic.hpp"

#include <algorithm>
#include <vector>

#include <support/promises.hpp>

#include "workload.hpp"

namespace sweep {
namespace messaging {

class traffic_workload final : public workload {
public:
    traffic_workload(sim::cluster& cluster, sim::app_options const& options)
        : workload{cluster, 0x74726166666963ULL}, apps_{cluster, options} {}

private:
    /// A period in which a burst may exhaust a machine's request slots or bandwidth.
    struct overload {
        node_index machine; ///< `nobody` for broadcasts, which every member forwards
        duration start, end;
    };

    void schedule_faults() override {
        cluster_.net().set_stream_rate(one_of<std::uint64_t>({0, 0, 250'000, 2'500'000}));
        for (int i = one_of({0, 0, 8}); i > 0; --i) schedule_ban();
        for (int i = one_of({0, 0, 4}); i > 0; --i) schedule_connection_fault();
    }
    void schedule_load() override {
        for (int i = 0; i < 12; ++i) schedule_calls();
        for (int i = 0; i < 4; ++i) schedule_broadcasts();
    }
    void probe(node_index machine) override {
        using enum tests::call_kind;
        for (node_index to = 0; to < cluster_.size(); ++to) {
            if (!cluster_.up(to)) continue;
            for (auto const kind : {message, reliable_message, request}) apps_.call(machine, to, {.kind = kind});
            apps_.call(machine, to, {.size = 2'000, .answer_size = 2'000, .work = 50ms});
        }
        for (std::size_t const size : {10U, 2'000U}) apps_.broadcast(machine, size);
    }
    std::string violations() override {
        tests::history& history = apps_.history();
        history.stable = stable();
        for (tests::recorded_call& call : history.calls) {
            bool const is_oversized =
                call.shape.kind == tests::call_kind::message && call.shape.size > peerkit::limits::datagram_payload;
            call.under_overload = is_oversized || is_overloaded(call.from.node, call.began, call.ended) ||
                                  is_overloaded(call.to, call.began, call.ended);
        }
        for (auto* const broadcasts : {&history.broadcasts, &history.refused_broadcasts}) {
            for (tests::recorded_broadcast& broadcast : *broadcasts)
                broadcast.under_overload =
                    is_overloaded(sim::nobody, broadcast.sent, broadcast.sent + tests::stable_periods::delivery_time);
        }
        return tests::describe_broken_promises(history);
    }
    [[nodiscard]] bool is_overloaded(node_index machine, duration start, duration end) const {
        return std::ranges::any_of(overloads_, [&](overload const& period) {
            return period.machine == machine && period.start <= end && start <= period.end;
        });
    }

    void schedule_calls() {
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
        duration const length = rate > 1'000 ? 3s : 30s;
        // Light bursts stay within the lowest limits that a run can have, even if a few coincide.
        bool const is_heavy = rate * (shape.work + 10ms) > 4s || rate * (shape.size + shape.answer_size) > 50'000;
        at_random_time(length, [=, this] {
            node_index const from = initial_machine(), to = initial_machine();
            duration const now = cluster_.elapsed();
            for (node_index const machine : {from, to}) {
                if (is_heavy) overloads_.push_back({machine, now, now + length + std::max(shape.timeout, shape.work)});
            }
            apps_.repeat(rate, length, [=, this] { apps_.call(from, to, shape); });
        });
    }
    void schedule_broadcasts() {
        auto const size = one_of<std::size_t>({10, 10, 900, 20'000});
        auto const rate = size > 900 ? one_of({1U, 10U}) : one_of({5U, 80U, 1'000U});
        at_random_time(20s, [=, this] {
            // The sender's rate limit takes another second to refill.
            if (rate > 5) overloads_.push_back({sim::nobody, cluster_.elapsed(), cluster_.elapsed() + 21s});
            apps_.repeat(rate, 20s, [size, this, from = initial_machine()] { apps_.broadcast(from, size); });
        });
    }
    void schedule_ban() {
        auto const length = one_of<duration>({50ms, 300ms, 5s});
        at_random_time(length, [=, this] {
            node_index const from = initial_machine(), member = initial_machine();
            note_fault(length);
            apps_.ban(from, member, length);
        });
    }
    /// A machine's open connections go silent, and it may refuse new ones for a while.
    void schedule_connection_fault() {
        auto const length = one_of<duration>({0s, 8s});
        at_random_time(length, [=, this] {
            node_index const machine = initial_machine();
            cluster_.silence_streams(machine);
            cluster_.net().refuse_streams(machine);
            cluster_.after(length, [=, this] { cluster_.net().refuse_streams(machine, false); });
        });
    }

    scenario::applications apps_;
    std::vector<overload> overloads_;
};

} // namespace messaging

peerkit::sim::verdict run_with_traffic(peerkit::sim::plan const& plan) {
    auto tunables = peerkit::gossip::lan();
    if (plan.seed % 2 == 0) tunables.max_served_requests = 32;                   // so that members are often too busy
    if (plan.seed % 3 == 0) tunables.message_keep = 4 * tunables.offer_interval; // so that outages lose broadcasts
    return messaging::run_faults<messaging::traffic_workload>(plan, peerkit::sim::property::requests_end, tunables);
}

std::string run_operations_with_traffic(std::uint64_t seed) {
    return messaging::run_operations<messaging::traffic_workload>(seed);
}

} // namespace sweep
