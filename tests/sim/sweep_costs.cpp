// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The cost audit with peerkit's nodes: harmless faults pass, and costs that a test adds are reported.
#include "sweep.hpp"

#include <support/sim/cost_audit.hpp>

#include <doctest/doctest.h>

using namespace sweep;

namespace {

sim::world_options audited_options() {
    sim::world_options options{.seed = 5};
    options.invariants = sim::invariants_with_user_data(gossip::lan());
    return options;
}

struct audited_cluster {
    audited_cluster() { world.spawn_many(30); }

    /// Sends datagrams from all members to node 0.
    void ask_node_zero(duration lasts) {
        sim::detail::alternate(world, 200ms, lasts, [this](std::uint32_t) {
            for (sim::node_index i = 1; i < 30; ++i) hosts.ask_node(i, 0, true);
        });
    }

    sim::default_world world{audited_options(), sim::default_nodes{}};
    sim::hosts<sim::default_world> hosts{world};
    sim::cost_audit<sim::default_world> costs{world, hosts};
};

} // namespace

TEST_CASE_FIXTURE(audited_cluster, "a healthy cluster stays within the cost bounds") {
    costs.check_join();
    costs.check_spread();
    costs.check_containment(7, 1, 20s, [this] { world.pause_for(7, 20s); });
    costs.check_recovery(0s, [] {});
    costs.check_revert(3, sim::revert_clock::hides_gap, 1ms);
    CHECK(sim::snapshots_of(world).reverted_at(3));
    CHECK(costs.complaint() == "");
    CHECK(world.violation_count() == 0);
}

TEST_CASE_FIXTURE(audited_cluster, "the cost audit reports accusations of a second node") {
    costs.check_containment(7, 1, 20s, [this] { world.pause_for(8, 20s); });
    CHECK(costs.broken() == sim::property::faults_are_contained);
}

TEST_CASE_FIXTURE(audited_cluster, "the cost audit reports a node that keeps signing") {
    costs.check_containment(7, 1, 20s, [this] { hosts.describe(7, 1s, 20s); });
    CHECK(costs.broken() == sim::property::faults_are_cheap);
}

TEST_CASE_FIXTURE(audited_cluster, "the cost audit reports load that outlasts an overload") {
    costs.check_recovery(0s, [this] { hosts.speak(7, 5s, 10min); });
    CHECK(costs.broken() == sim::property::overload_ends);
}

TEST_CASE_FIXTURE(audited_cluster, "the cost audit reports a member that receives more than its share") {
    ask_node_zero(3min);
    costs.check_spread();
    CHECK(costs.broken() == sim::property::gossip_is_even);
}
