// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of map limits.
#include <peerkit/data/map.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <string>

#include <support/data_clusters.hpp>

using peerkit::data::most_key;
using peerkit::data::most_value;

TEST_CASE("a maximum-size key and value reach existing and new replicas") {
    tests::replicated_cluster c{2};
    std::string const key(most_key, '\0'), value(most_value, '\xff');
    REQUIRE(c.map(0).set(key, value, {.time_to_live = std::chrono::hours{1}}));
    c.spawn();
    c.run_for(std::chrono::seconds{1});
    CHECK(c.all_have({{key, value}}));
}

TEST_CASE("a key or a value that is one byte too long is rejected") {
    tests::replicated_cluster c{1};
    CHECK(c.map(0).set(std::string(most_key + 1, 'k'), "").error() == peerkit::data::data_error::key_too_long);
    CHECK(c.map(0).set("", std::string(most_value + 1, 'v')).error() == peerkit::data::data_error::value_too_large);
}

TEST_CASE("a map name must be valid as both a topic and a file name") {
    using peerkit::data::check_map_name;
    CHECK(check_map_name("Sessions_v2.eu-1"));
    for (std::string const& bad :
         {std::string{}, std::string(41, 'a'), std::string{"a/b"}, std::string{"c:"}, std::string{"a b"}})
        CHECK_FALSE(check_map_name(bad));
}
