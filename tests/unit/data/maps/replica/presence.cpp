// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of ephemeral keys in a partitioned map.
#include <peerkit/data/maps/replica/presence.hpp>

#include <doctest/doctest.h>

#include <optional>
#include <string>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using tests::partitioned_cluster;

namespace {

/// Node 0 stores no partitions and has set 50 ephemeral keys.
struct ephemeral_cluster : partitioned_cluster {
    explicit ephemeral_cluster(std::string const& text = "here")
        : partitioned_cluster{4, first_is_client,
                              tests::everywhere(peerkit::data::map_options{.keep_erasures = 2min})} {
        fill(0, 50, text, {.with_writer = true});
        REQUIRE(count_of(1, 50, text) == 50);
    }
};

} // namespace

TEST_CASE("ephemeral keys are hidden while their writer is unreachable") {
    ephemeral_cluster c;
    c.pause(0);
    c.run_for(40s);
    CHECK(c.count_of(1, 50, std::nullopt) == 50);
    CHECK(c.copies() == 0);
    c.resume(0);
    c.run_for(20s);
    CHECK(c.count_of(1, 50, "here") == 50);
}

TEST_CASE("ephemeral keys disappear when their writer restarts, and are freed later") {
    ephemeral_cluster c{std::string(peerkit::data::most_value, 'v')};
    REQUIRE((c.crash(0) && c.restart(0)));
    c.run_for(10s);
    CHECK(c.list(1, "").value().empty());
    CHECK(c.eventually([&] { return c.all([&](tests::node_index i) { return c.map(i).status().bytes == 0; }); }, 3min));
}

TEST_CASE("an isolated replica keeps the ephemeral keys of the writers that it cannot reach") {
    ephemeral_cluster c;
    c.net().partition({{1}});
    c.run_for(4min);
    c.net().heal();
    c.run_for(2min);
    CHECK(c.count_of(2, 50, "here") == 50);
}
