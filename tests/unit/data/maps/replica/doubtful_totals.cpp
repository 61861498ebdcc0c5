// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Increments from before, during and after a snapshot revert all count once.
#include <peerkit/data/maps/replica/doubtful_totals.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::detail::record;
using peerkit::data::detail::replica;
using tests::node_index;

namespace {

/// Gives `peer` the next 20 writes of `reverted`, which raise its total by `amount` or else concern another key.
void add_lost_writes(replica const& reverted, replica& peer, std::uint64_t amount) {
    std::string key;
    record total;
    reverted.for_each_total("hits", 0, [&](record const& found) {
        total = found;
        key = found.key.text;
        return false;
    });
    std::string const sum = peerkit::data::detail::encode_u64(peerkit::data::detail::decode_u64(total.value) + amount);
    for (std::uint64_t i = 1; i <= 20; ++i) {
        REQUIRE(peer.merge_in_order(
            {{key, amount != 0}, sum, total.timestamp + i, reverted.writer(), reverted.last_sequence() + i}));
    }
}

} // namespace

TEST_CASE("an increment on top of a reverted total adds to the increments that the revert undid") {
    for (peerkit::duration const age : {1s, 30s}) {
        for (std::int64_t const lost : {0, 20}) {
            CAPTURE(age.count());
            CAPTURE(lost);
            tests::replicated_cluster c{2};
            REQUIRE(c.map(0).add("hits", 10));
            c.run_for(age);
            // A reverted node's requests are duplicates until it notices, so none of them is acknowledged.
            c.net().partition({{0}});
            add_lost_writes(c.replica(0), c.replica(1), static_cast<std::uint64_t>(lost));
            REQUIRE(c.map(0).add("hits", 1));
            c.store(0).report_reused_writer(0, c.replica(0).writer());
            REQUIRE(c.map(0).add("hits", 100));
            c.net().heal();
            REQUIRE(c.confirm(0, 1));
            CHECK(c.map(1).count("hits") == 111 + lost);
            REQUIRE(c.agree());
            CHECK(c.all([&](node_index i) { return c.map(i).count("hits") == 111 + lost; }));
        }
    }
}

TEST_CASE("a false alarm counts nothing twice, whether or not the increment has arrived") {
    for (peerkit::duration delay{}; delay < 3ms; delay += 100us) {
        tests::replicated_cluster c{2};
        REQUIRE(c.map(0).add("hits", 10));
        c.run_for(delay);
        c.store(0).report_reused_writer(0, c.replica(0).writer());
        REQUIRE(c.map(0).add("hits", 1));
        REQUIRE(c.confirm(0, 1));
        CHECK(c.map(1).count("hits") == 11);
    }
}
