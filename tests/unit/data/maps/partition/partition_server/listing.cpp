// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which keys a primary lists.
#include <peerkit/data/maps/partition/partition_server.hpp>

#include <doctest/doctest.h>

#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::partitioned_cluster;

TEST_CASE("a listing omits erased and expired keys, counters and other prefixes") {
    partitioned_cluster c{3};
    c.fill(0, 20, "v");
    c.fill(0, 17, "v", {.time_to_live = 1s});
    c.erase(0, 12);
    REQUIRE(c.add(0, 1, 1) == 1);
    c.run_for(2s);
    CHECK(c.list(1, "").value() == tests::listing{{"17", "v"}, {"18", "v"}, {"19", "v"}});
    CHECK(c.list(1, "18").value() == tests::listing{{"18", "v"}});
}

TEST_CASE("a listing waits for partitions in transit") {
    partitioned_cluster c{3};
    c.fill(0, 2'000, std::string(500, 'v'));
    c.net().set_stream_rate(500'000);
    c.spawn();
    REQUIRE(c.eventually([&] { return c.map(3).status().keys != 0; }));
    CHECK(c.list(0, "1").value().size() == 1'111);
}
