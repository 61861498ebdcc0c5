// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of freeing replicas in steps.
#include <peerkit/data/maps/replica/retired_replicas.hpp>

#include <peerkit/data/maps/replica/map_store.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <string>

#include <support/lone_host.hpp>

using namespace peerkit::data::detail;

TEST_CASE("a large replica is freed over many steps, even after its store is gone") {
    retired_replicas retired;
    {
        tests::lone_host host;
        map_store store{host, {}, 1};
        for (int i = 0; i < 20'000; ++i) {
            std::string const key = std::to_string(i);
            REQUIRE(
                store.get_or_create(0).write(store.make_record({key}, "v", {std::chrono::hours{1}, i % 2 == 0}), 1));
        }
        retired = store.retire_all();
    }
    int steps = 0;
    for (; !retired.empty(); retired.free_some()) REQUIRE(++steps < 500);
    CHECK(steps >= 60);
}
