// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The subjects of the discovery benchmarks, and a driver that runs a strategy without I/O.
#ifndef PEERKIT_BENCH_SCENARIO_INTERFACES_DISCOVERY_HPP
#define PEERKIT_BENCH_SCENARIO_INTERFACES_DISCOVERY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <support/synthetic_members.hpp>

#include "growth.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>
#include <variant>

namespace bench {

void measure_documents(growth& table); ///< Tailscale, Kubernetes, etcd and Consul
void measure_lists(growth& table);     ///< peer lists and combinators
void measure_names(growth& table);     ///< host names, resolvers and mDNS
void measure_registry(growth& table);  ///< peerkit's own registry

/// Returns a distinct address in 10.0.0.0/8 for each number.
[[nodiscard]] inline peerkit::ip_address numbered_address(std::size_t number) {
    auto const byte = [number](unsigned shift) { return static_cast<std::uint8_t>(number >> shift); };
    return peerkit::ip_address::v4(10, byte(16), byte(8), byte(0));
}

/// Runs a strategy once, and returns how many candidates it found. `answer(effect)` returns the outcome of each effect,
/// in the order of the requests. Timers never fire.
template <typename Strategy, typename Answer>
[[nodiscard]] std::size_t run_strategy(Strategy& strategy, Answer&& answer, peerkit::time_point now = {}) {
    using namespace peerkit::discovery;
    std::deque<request> pending;
    step next = strategy.begin(now);
    while (!next.ended()) {
        for (request& wanted : next.requests()) {
            if (!std::holds_alternative<wait_until>(wanted.what)) pending.push_back(std::move(wanted));
        }
        synthetic::require(!pending.empty(), "the strategy waits for a timer");
        next = strategy.resume(pending.front().id, answer(pending.front().what), now);
        pending.pop_front();
    }
    synthetic::require(next.answer().has_value(), "the strategy failed");
    return next.answer()->size();
}

/// Returns the CPU seconds per item of `work()`, which must return `items`.
template <typename Work>
[[nodiscard]] double cost_per_item(std::size_t items, Work&& work) {
    auto const checked = [&] { synthetic::require(work() == items, "the result has the wrong number of items"); };
    return cpu_seconds_per_call(checked) / static_cast<double>(items);
}

} // namespace bench

#endif
