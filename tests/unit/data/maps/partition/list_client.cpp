// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of listings that merge pages from several primaries.
#include <peerkit/data/maps/partition/list_client.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include <support/data_clusters.hpp>

using tests::partitioned_cluster;

TEST_CASE("a multi-page listing returns each key once and in order, even if an owner fails") {
    partitioned_cluster c{5};
    std::string const value(1'000, 'v');
    c.fill(0, 2'000, value);
    tests::listing expected;
    for (int i = 0; i < 2'000; ++i) expected.emplace_back(std::to_string(i), value);
    std::ranges::sort(expected);
    c.crash(4);
    CHECK(c.list(1, "").value() == expected);
}

TEST_CASE("a listing respects its first key and its limit") {
    partitioned_cluster c{4};
    c.fill(0, 100, "v");
    CHECK(c.list(1, "", {.most = 3, .after = "49"}).value() == tests::listing{{"5", "v"}, {"50", "v"}, {"51", "v"}});
    CHECK(c.list(1, "", {.most = 0}).value().empty());
}

TEST_CASE("a listing without owners fails with too_few_owners") {
    partitioned_cluster c{2, {.weight = 0}};
    CHECK(c.list(0, "").error() == peerkit::data::data_error::too_few_owners);
}
