// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of read freshness under one fault at a time.
#include <peerkit/data/maps/partition/partitioned_machine.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::node_index;
using tests::partitioned_cluster;

namespace {

constexpr std::size_t keys = 200;

/// Node 0 repeatedly overwrites and reads all keys. The cluster recovers from each fault before the next.
void check_each_fault(peerkit::data::partition_options const& options) {
    partitioned_cluster c{5, options};
    std::vector<std::function<void()>> const faults{
        [&] { c.spawn(); },           [&] { c.crash(1); },
        [&] { c.restart(1); },        [&] { c.pause_for(2, 2'500ms); },
        [&] { c.pause_for(2, 12s); }, [&] { c.crash(3) && c.restart(3); },
        [&] { c.power_off(4); },      [&] { c.leave(5); },
    };
    c.fill(0, keys, "0");
    std::size_t round = 0;
    for (std::size_t i = 0; i < faults.size(); ++i) {
        CAPTURE(i);
        faults[i]();
        for (auto const end = c.elapsed() + 15s; c.elapsed() < end; c.run_for(700ms)) {
            node_index const reader = c.paused(2) || round % 2 == 0 ? 0 : 2;
            REQUIRE(c.count_of(reader, keys, std::to_string(round)) == keys);
            c.fill(0, keys, std::to_string(++round));
        }
        REQUIRE(c.copies_at_rest() == keys * options.copies);
    }
}

} // namespace

TEST_CASE("reads stay fresh through single faults with a quorum of two out of two") {
    check_each_fault({.copies = 2, .confirmations = 2});
}

TEST_CASE("reads stay fresh through single faults with a quorum of two out of three") {
    check_each_fault({.copies = 3, .confirmations = 2});
}

TEST_CASE("an owner does not serve stale values after a pause") {
    partitioned_cluster c{3};
    c.fill(0, keys, "old");
    c.pause(2);
    c.run_for(6s);
    c.fill(0, keys, "new");
    c.resume(2);
    CHECK(c.count_of(2, keys, "new") == keys);
}
