// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A simulated cluster with members behind NAT, and applications that use it.
#ifndef PEERKIT_TESTS_SIM_NAT_CLUSTER_HPP
#define PEERKIT_TESTS_SIM_NAT_CLUSTER_HPP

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

struct nat_layout {
    node_index public_nodes = 1;                         ///< the first nodes, which have public addresses
    node_index relays = 1;                               ///< the first nodes, which offer to relay
    node_index behind_nat = 2;                           ///< the remaining nodes, each behind its own NAT
    std::vector<port_choice> ports{port_choice::random}; ///< the NATs' port allocation, repeated cyclically
    std::uint64_t seed = 1;
    default_nodes nodes{};
};

/// No node runs until `start`, so a test can change the topology first.
struct nat_cluster : recorded_cluster {
    explicit nat_cluster(nat_layout const& layout)
        : recorded_cluster{layout.seed, layout.nodes}, count_{layout.public_nodes + layout.behind_nat} {
        std::vector<node_index> seeds;
        for (node_index i = 0; i < layout.public_nodes; ++i) seeds.push_back(i);
        set_seeds(seeds);
        for (node_index i = 0; i < layout.relays; ++i) make_relay(i);
        for (node_index i = 0; i < layout.behind_nat; ++i)
            put_behind(layout.public_nodes + i, add_router({.ports = layout.ports[i % layout.ports.size()]}));
    }

    void start(duration settling_time = 20s) {
        spawn_many(count_, 1s);
        run_for(1s);
        REQUIRE(run_until([this] { return all_see_all(); }, 1min));
        run_for(settling_time);
    }

    [[nodiscard]] peerkit::gossip::member_path path(node_index from, node_index to) const {
        return (*this)[from].find(id_of(to)).value().path;
    }
    /// The relay on the current path between two nodes.
    [[nodiscard]] node_index relay_between(node_index from, node_index to) const {
        return index_of(node(from).engine().find(path(from, to).relay).value().id());
    }
    [[nodiscard]] std::uint64_t bytes_relayed() const {
        std::uint64_t sum = 0;
        for (node_index i = 0; i < size(); ++i) sum += up(i) ? (*this)[i].counters().bytes_relayed : 0;
        return sum;
    }

    void calls(node_index from, node_index to, std::uint32_t per_second, duration span,
               tests::call_shape const& shape) {
        apps.repeat(per_second, span, [=, this] { apps.call(from, to, shape); });
    }
    /// Sends a small request, a large one and one with a large response between all pairs, and two broadcasts per node.
    void exchange_all_sizes() {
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

    /// Lets all calls finish, then checks the delivery guarantees and the invariants.
    void finish() {
        run_for(2min);
        CHECK(tests::describe_broken_promises(apps.history()) == "");
        PEERKIT_CHECK_WORLD(*this);
    }
    [[nodiscard]] std::size_t failures() {
        auto const& recorded = apps.history().calls;
        return static_cast<std::size_t>(
            std::count_if(recorded.begin(), recorded.end(), [](auto const& call) { return !call.succeeded(); }));
    }
    [[nodiscard]] duration slowest_call() {
        duration slowest{};
        for (auto const& call : apps.history().calls) slowest = std::max(slowest, call.ended - call.began);
        return slowest;
    }
    /// Counts missing deliveries, assuming that each broadcast should reach all other nodes.
    [[nodiscard]] std::size_t broadcasts_missing() {
        std::size_t delivered = 0;
        for (auto const& [between, received] : apps.history().received) {
            for (auto const& [session, sequences] : received.sequences) delivered += sequences.size();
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
