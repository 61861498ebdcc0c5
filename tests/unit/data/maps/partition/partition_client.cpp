// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of queued and retried reads and writes.
#include <peerkit/data/maps/partition/partition_client.hpp>

#include <doctest/doctest.h>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::partitioned_cluster;

TEST_CASE("a node with weight 0 uses the map without storing any of it") {
    partitioned_cluster c{3, partitioned_cluster::first_is_client};
    c.fill(0, 2'560, "v");
    CHECK(c.count_of(0, 2'560, "v") == 2'560);
    CHECK(c.map(0).status().keys == 0);
}

TEST_CASE("a read without owners fails with too_few_owners at its deadline") {
    partitioned_cluster c{2, {.weight = 0}};
    auto const start = c.elapsed();
    CHECK(c.run(0, c.map(0).get("0")).error() == peerkit::data::data_error::too_few_owners);
    CHECK(c.elapsed() - start < 10'100ms);
}

TEST_CASE("reads succeed when their values do not fit in one response") {
    partitioned_cluster c{5};
    std::string const value(peerkit::data::most_value, 'v');
    c.fill(0, 100, value);
    CHECK(c.count_of(1, 100, value) == 100);
}
