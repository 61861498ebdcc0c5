// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A simulated cluster with members behind routers, and applications that use it.
#ifndef PEERKIT_TESTS_SIM_HIDDEN_CLUSTER_HPP
#define PEERKIT_TESTS_SIM_HIDDEN_CLUSTER_HPP

#include <peerkit/gossip/path.hpp>
#include <peerkit/sim/routers.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <support/promises.hpp>

#include "applications.hpp"
#include "support.hpp"

namespace scenario {

using peerkit::gossip::path_kind;
using peerkit::sim::port_choice;

struct hidden_layout {
    node_index open = 1;                                 ///< the first nodes: in the open network
    node_index relays = 1;                               ///< of these
    node_index hidden = 2;                               ///< each behind a router of its own
    std::vector<port_choice> ports{port_choice::random}; ///< of these routers, in turn
    std::uint64_t seed = 1;
    default_nodes nodes{};
};

/// The nodes start with `start`, so that a test can place them otherwise before.
struct hidden_cluster : recorded_cluster {
    explicit hidden_cluster(hidden_layout const& chosen)
        : recorded_cluster{chosen.seed, chosen.nodes}, count_{chosen.open + chosen.hidden} {
        std::vector<node_index> seeds;
        for (node_index i = 0; i < chosen.open; ++i) seeds.push_back(i);
        set_seeds(seeds);
        for (node_index i = 0; i < chosen.relays; ++i) make_relay(i);
        for (node_index i = 0; i < chosen.hidden; ++i)
            put_behind(chosen.open + i, add_router({.ports = chosen.ports[i % chosen.ports.size()]}));
    }

    void start(duration settles = 20s) {
        spawn_many(count_, 1s);
        run_for(1s);
        REQUIRE(run_until([this] { return all_see_all(); }, 1min));
        run_for(settles);
    }

    [[nodiscard]] peerkit::gossip::member_path path(node_index from, node_index to) const {
        return (*this)[from].find(id_of(to)).value().path;
    }
    /// The relay through which one node reaches another now.
    [[nodiscard]] node_index relay_between(node_index from, node_index to) const {
        return index_of(node(from).engine().find(path(from, to).relay).value().id());
    }
    [[nodiscard]] std::uint64_t bytes_relayed() const {
        std::uint64_t sum = 0;
        for (node_index i = 0; i < size(); ++i) sum += up(i) ? (*this)[i].counters().bytes_relayed : 0;
        return sum;
    }

    void calls(node_index from, node_index to, std::uint32_t per_second, duration lasts,
               tests::call_shape const& shape) {
        apps.repeat(per_second, lasts, [=, this] { apps.call(from, to, shape); });
    }
    /// Each node sends each other one a small request, a large one and one with a large answer, and two broadcasts.
    void everything_once() {
        for (node_index from = 0; from < size(); ++from) {
            for (node_index to = 0; to < size(); ++to) {
                if (from == to) continue;
                apps.call(from, to, {.size = 100});
                apps.call(from, to, {.size = 3'000});
                apps.call(from, to, {.answer_size = 3'000});
            }
            for (std::size_t const bytes : {900U, 3'000U}) apps.broadcast(from, bytes);
        }
    }

    /// Runs until everything has ended, and checks all promises.
    void finish() {
        run_for(2min);
        CHECK(tests::describe_broken_promises(apps.history()) == "");
        PEERKIT_CHECK_WORLD(*this);
    }
    [[nodiscard]] std::size_t failures() {
        auto const& all = apps.history().calls;
        return static_cast<std::size_t>(
            std::count_if(all.begin(), all.end(), [](auto const& call) { return !call.succeeded(); }));
    }
    [[nodiscard]] duration slowest_call() {
        duration slowest{};
        for (auto const& call : apps.history().calls) slowest = std::max(slowest, call.ended - call.began);
        return slowest;
    }
    /// Deliveries that are missing, if each broadcast is for all other nodes.
    [[nodiscard]] std::size_t broadcasts_missing() {
        std::size_t delivered = 0;
        for (auto const& [between, got] : apps.history().received) {
            for (auto const& [session, sequences] : got.sequences) delivered += sequences.size();
        }
        return apps.history().broadcasts.size() * (size() - 1) - delivered;
    }
    [[nodiscard]] std::uint64_t suspicions() const { return statistics().count(event_kind::member_suspected); }
    [[nodiscard]] std::uint64_t deaths() const { return statistics().count(event_kind::member_dead); }

private:
    node_index count_;
};

} // namespace scenario

#endif
