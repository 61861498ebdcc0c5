// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: clusters over several sites, where some members are fifty times as far as others.
#include "support.hpp"

#include <peerkit/sim/scenarios.hpp>

#include <doctest/doctest.h>

using namespace scenario;

namespace {

/// Four sites, up to 300 ms from each other one way.
struct far_cluster : cluster {
    static constexpr node_index sites = 4, count = 64;

    explicit far_cluster(std::uint64_t seed, default_nodes const& nodes = {}) : cluster{0, seed, nodes} {
        spawn_many(count);
        peerkit::sim::spread_over_sites(*this, sites, 2ms, 300ms);
        joined = run_until([this] { return all_see_all(); }, 5min);
    }
    template <typename F>
    [[nodiscard]] std::uint64_t sum(F&& of) const {
        std::uint64_t all = 0;
        for (node_index i = 0; i < count; ++i) all += of(node(i).counters());
        return all;
    }
};

} // namespace

TEST_CASE("within minutes the members nearest to a node are those of its site") {
    far_cluster world{71};
    REQUIRE(world.joined);
    world.run_for(6min);
    std::size_t other_site = 0, unknown = 0;
    for (node_index i = 0; i < far_cluster::count; ++i) {
        world.node(i).for_each_nearest(5, {}, [&](peerkit::gossip::member_view const& m) {
            other_site += world.index_of(m.id()) % far_cluster::sites == i % far_cluster::sites ? 0U : 1U;
            unknown += m.round_trip() ? 0U : 1U;
        });
    }
    CHECK(other_site == 0);
    CHECK(unknown == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("ten seconds after it has joined, a node knows how far each of 64 members is") {
    far_cluster world{71};
    REQUIRE(world.joined);
    auto const comer = world.spawn();
    peerkit::sim::spread_over_sites(world, far_cluster::sites, 2ms, 300ms);
    REQUIRE(world.run_until([&] { return world.node(comer).alive_count() == far_cluster::count + 1; }, 1min));
    world.run_for(10s);
    std::size_t near = 0, unknown = 0;
    world.node(comer).for_each_nearest(5, {}, [&](peerkit::gossip::member_view const& m) {
        near += world.index_of(m.id()) % far_cluster::sites == comer % far_cluster::sites ? 1U : 0U;
    });
    world.node(comer).for_each_member(
        [&](peerkit::gossip::member_view const& m) { unknown += m.is_self() || m.round_trip() ? 0U : 1U; });
    CHECK(near == 5);
    CHECK(unknown == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a cluster over distant sites asks for each answer once, also with the numbers of a local network") {
    default_nodes nodes;
    SUBCASE("lan") {}
    SUBCASE("wan") { nodes.tunables = peerkit::gossip::wan(); }
    far_cluster world{72, nodes};
    REQUIRE(world.joined);
    world.run_for(5min); // until everybody was measured who is watched for long
    auto const vain = [&] {
        return world.sum([](auto const& c) { return c.refused(peerkit::gossip::gossip_error::unexpected_ack); });
    };
    auto const probes = [&] { return world.sum([](auto const& c) { return c.probes; }); };
    std::uint64_t const vain_before = vain(), probes_before = probes();
    world.run_for(10min);
    INFO(world.report());
    CHECK((vain() - vain_before) * 20 < probes() - probes_before);
    CHECK(world.sum([](auto const& c) { return c.probes_failed; }) == 0);
    CHECK(deaths(world) == 0);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("over distant sites a tenth of the datagrams is lost, and nobody is suspected; a crash is still noticed") {
    far_cluster world{73};
    REQUIRE(world.joined);
    world.net().set_default({.loss = percent(10)});
    peerkit::sim::spread_over_sites(world, far_cluster::sites, 2ms, 300ms);
    world.run_for(10min);
    INFO(world.report());
    CHECK(world.statistics().lost > 1000);
    CHECK(world.statistics().count(event_kind::member_suspected) == 0);
    world.crash(5);
    CHECK(world.run_until([&] { return world.gone(5); }, 15s));
    PEERKIT_CHECK_WORLD(world);
}
