// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of write acknowledgements.
#include <peerkit/data/maps/replica/write_acks.hpp>

#include <doctest/doctest.h>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;

TEST_CASE("a paused peer does not block acknowledgements from the others") {
    for (tests::node_index paused = 1; paused < 4; ++paused) {
        tests::replicated_cluster c{4};
        c.pause(paused);
        c.fill(0, 2'000);
        REQUIRE(c.confirm(0, 2, 1s));
        for (tests::node_index i = 1; i < 4; ++i) CHECK(c.map(i).status().keys == (i == paused ? 0 : 2'000));
    }
}

TEST_CASE("waiting for too many acknowledgements reports how many arrived") {
    tests::replicated_cluster c{2};
    c.fill(0, 1);
    auto const outcome = c.confirm(0, 2);
    CHECK(outcome.error() == data_error::not_confirmed);
    CHECK(outcome.error().position() == 1);
}

TEST_CASE("a replica with a full disk acknowledges nothing until space is freed") {
    tests::replicated_cluster c{2, peerkit::data::map_options{.directory = "maps"}};
    c.disk_of(1).fill();
    c.fill(0, 1);
    CHECK_FALSE(c.confirm(0, 1));
    c.disk_of(1).capacity = peerkit::sim::disk::unlimited;
    CHECK(c.confirm(0, 1));
}
