// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reading and changing a TTL in both kinds of map.
#include <peerkit/data/maps/replica/presence.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <optional>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::duration;
using peerkit::data::data_error;

TEST_CASE("a replicated key's TTL can be read, extended and removed from any node") {
    tests::replicated_cluster c{2};
    REQUIRE(c.map(0).set("k", "v", 10s));
    c.run_for(4s);
    CHECK(std::chrono::round<std::chrono::seconds>(c.map(1).ttl("k").value()) == 6s);
    CHECK(c.map(1).expire("k", 1min) == true);
    c.run_for(30s);
    CHECK(c.map(0).get("k") == "v");
    CHECK(c.map(0).expire("k", {}) == true);
    c.run_for(1min);
    CHECK(c.map(1).ttl("k") == duration::zero());

    CHECK(c.map(1).expire("k", duration::max()) == true);
    CHECK(c.map(1).ttl("k") > 1'000'000h);
    CHECK(c.map(1).expire("k", -1s).error() == data_error::bad_option);
    CHECK(c.map(1).expire("k", 1s) == true);
    c.run_for(1s);
    CHECK(c.map(1).expire("k", 1h) == false);
    CHECK_FALSE(c.map(1).ttl("k"));
}

TEST_CASE("extending a TTL undoes no concurrent write or deletion") {
    tests::replicated_cluster c{2};
    for (char const* const key : {"erased", "changed"}) REQUIRE(c.map(0).set(key, "old", 1h));
    c.run_for(1s);
    c.net().cut(0, 1);
    c.net().cut(1, 0);
    REQUIRE(c.map(0).erase("erased"));
    REQUIRE(c.map(0).set("changed", "new"));
    c.run_for(1s);
    for (char const* const key : {"erased", "changed"}) REQUIRE(c.map(1).expire(key, 2h) == true);
    c.net().heal();
    CHECK(c.all_have({{"changed", "new"}}));
}

TEST_CASE("a replicated ephemeral key keeps its owner when its TTL changes") {
    tests::replicated_cluster c{2};
    REQUIRE(c.map(0).set("k", "v", {.with_writer = true}));
    CHECK(c.map(0).expire("k", 1h) == true);
    c.run_for(1s);
    CHECK(c.map(1).expire("k", 2h).error() == data_error::not_key_owner);
    c.crash(0);
    CHECK(c.all_have({}));
}

TEST_CASE("a partitioned key's TTL can be read and extended, and survives its primary") {
    tests::partitioned_cluster c{4, tests::partitioned_cluster::first_is_client};
    auto& map = c.map(0);
    CHECK(c.run(0, map.expire("k", 1h)) == false);
    CHECK_FALSE(c.run(0, map.ttl("k")).value());
    REQUIRE(c.run(0, map.set("k", "v", {.time_to_live = 5s, .with_writer = true})));
    CHECK(c.run(0, map.ttl("k")).value() <= 5s);
    CHECK(c.run(0, map.expire("k", 1h)) == true);
    c.crash(c.index_of(map.owners("k").at(0)));
    c.spawn();
    c.run_for(1min);
    CHECK(c.run(0, map.get("k")).value() == "v");
    CHECK(std::chrono::round<std::chrono::minutes>(c.run(0, map.ttl("k")).value().value()) == 59min);
    CHECK(c.run(0, map.expire("k", {})) == true);
    CHECK(c.run(0, map.ttl("k")).value() == duration::zero());
    c.shut_down(0);
    CHECK(c.list(4, "").value().empty());
}
