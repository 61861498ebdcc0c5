// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of replica readiness.
#include <peerkit/data/maps/replica/repair_schedule.hpp>

#include <doctest/doctest.h>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;

TEST_CASE("replicas that join together become ready only once they have the data") {
    tests::replicated_cluster c{1};
    c.fill(0, 5'000);
    c.spawn_many(4);
    auto const are_ready = [&] {
        return c.all([&](tests::node_index i) {
            auto const status = c.map(i).status();
            if (status.is_ready) REQUIRE(status.keys == 5'000);
            return status.is_ready;
        });
    };
    CHECK(c.run_until(are_ready, 1min, 1ms));
}

TEST_CASE("replicas that start a new map together become ready") {
    tests::replicated_cluster c{3};
    CHECK(c.all([&](tests::node_index i) { return c.map(i).status().is_ready; }));
}
