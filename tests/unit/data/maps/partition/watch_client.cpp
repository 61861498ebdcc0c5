// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of watchers during rebalancing and at their limits.
#include <peerkit/data/maps/partition/watch_client.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::partitioned_cluster;

TEST_CASE("a watcher sees each existing key once despite rebalancing") {
    partitioned_cluster c{4};
    std::string const value(500, 'v');
    c.fill(1, 1'000, value);
    c.apps[0].watch("");
    REQUIRE(c.watches(0, 1'000, value));
    c.spawn();
    c.run_for(20s);
    c.crash(2);
    c.run_for(20s);
    CHECK(c.apps[0].reports == 1'000);
}

TEST_CASE("a watcher catches up on changes and deletions after its process was paused") {
    partitioned_cluster c{4};
    c.fill(1, 300, "old");
    c.apps[0].watch("");
    REQUIRE(c.watches(0, 300, "old"));
    c.pause(0);
    c.run_for(40s);
    c.fill(1, 300, "new");
    c.erase(1, 100);
    c.resume(0);
    CHECK(c.watches(0, 200, "new"));
}

TEST_CASE("a removed watcher is not called") {
    partitioned_cluster c{3};
    c.apps[0].watch("");
    c.run_for(1s);
    c.apps[0].watchers.clear();
    c.fill(1, 20, "v");
    c.run_for(10s);
    CHECK(c.apps[0].reports == 0);
}

TEST_CASE("max_watchers watchers work, and one more is rejected") {
    using peerkit::data::detail::watch_client;
    partitioned_cluster c{3};
    for (std::size_t i = 0; i < watch_client::max_watchers; ++i) c.apps[0].watch("");
    CHECK(c.map(0).watch("", [](peerkit::net::map_change const&) {}).error() == data_error::too_many_watchers);
    c.fill(1, 2, "v");
    CHECK(c.eventually([&] { return c.apps[0].reports == 2 * watch_client::max_watchers; }));
    c.apps[0].watchers.pop_back();
    CHECK_NOTHROW(c.apps[0].watch(""));
}

TEST_CASE("a watcher over its memory limit still sees changes") {
    auto const first_has_no_room = [](tests::node_index i) {
        return peerkit::data::map_options{.max_bytes = i == 0 ? 1U : 10'000U};
    };
    partitioned_cluster c{3, partitioned_cluster::first_is_client, first_has_no_room};
    c.apps[0].watch("");
    c.fill(1, 1, "v");
    CHECK(c.watches(0, 1, "v"));
    c.erase(1, 1);
    CHECK(c.watches(0, 0, ""));
}
