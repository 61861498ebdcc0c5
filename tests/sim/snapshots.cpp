// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a machine is reverted to a memory snapshot.
#include "support.hpp"

#include <doctest/doctest.h>

#include <peerkit/wire/envelope.hpp>
#include <support/sim/hosts.hpp>
#include <support/sim/snapshots.hpp>

#include <cstddef>
#include <set>
#include <string>
#include <vector>

using namespace scenario;
using peerkit::sim::revert_clock;

namespace {

constexpr node_index reverted = 2;

struct revertible_cluster : cluster {
    explicit revertible_cluster(std::size_t count) : cluster{0, 1, {}, with_jitter} {
        peerkit::sim::snapshots_of(*this).allow(reverted);
        spawn_many(count);
        run_for(40s);
        REQUIRE(peerkit::sim::snapshots_of(*this).take(reverted));
        on_deliver([this](node_index, peerkit::gossip::delivery const& message, peerkit::byte_view) {
            if (message.kind == peerkit::gossip::delivery_kind::broadcast) ++deliveries;
        });
    }
    static void with_jitter(peerkit::sim::world_options& options) {
        options.invariants = peerkit::sim::invariants_with_user_data(peerkit::gossip::lan());
        options.timer_lateness = 50us;
    }
    /// Sends one broadcast per second, and returns the number of deliveries per receiver.
    std::size_t broadcast(int count) {
        deliveries = 0;
        for (int i = 0; i < count; ++i) {
            call(reverted, [this](auto& sender, peerkit::time_point now, auto&) {
                CHECK(sender.broadcast("news", peerkit::as_bytes(std::to_string(elapsed().count())), now));
            });
            run_for(1s);
        }
        return deliveries / (size() - 1);
    }

    std::size_t deliveries = 0;
};

} // namespace

TEST_CASE("a reverted node whose clock shows the gap loses no broadcast") {
    revertible_cluster world{10};
    world.broadcast(30);
    REQUIRE(peerkit::sim::snapshots_of(world).revert(reverted, revert_clock::shows_gap));
    CHECK(world.broadcast(10) == 10);
    CHECK(world.node(reverted).counters().sessions_renewed == 1);
    PEERKIT_CHECK_WORLD(world);
}

TEST_CASE("a reverted node whose clock hides the gap learns of it from its peers") {
    for (std::size_t const size : {3U, 10U, 100U}) {
        for (int const lost : {3, 30, 200}) {
            revertible_cluster world{size};
            world.broadcast(lost);
            REQUIRE(peerkit::sim::snapshots_of(world).revert(reverted, revert_clock::hides_gap));
            world.broadcast(2);
            INFO(size << " nodes, " << lost << " s lost");
            CHECK(world.broadcast(10) == 10);
            CHECK(world.all_see_all());
            PEERKIT_CHECK_WORLD(world);
        }
    }
}

TEST_CASE("a reverted node repeats no nonce") {
    revertible_cluster world{5};
    std::set<std::vector<std::byte>> nonces;
    std::size_t sent = 0;
    world.on_send([&](node_index from, node_index, peerkit::byte_view datagram) {
        if (from != reverted) return;
        auto const nonce = peerkit::wire::nonce_of(datagram);
        nonces.emplace(nonce.begin(), nonce.end());
        ++sent;
    });
    world.run_for(20s);
    REQUIRE(peerkit::sim::snapshots_of(world).revert(reverted, revert_clock::hides_gap));
    world.run_for(20s);
    CHECK(nonces.size() == sent);
}

TEST_CASE("a pause alone renews no session") {
    revertible_cluster world{5};
    world.pause_for(reverted, 1min);
    world.run_for(2min);
    CHECK(world.all_see_all());
    CHECK(world.node(reverted).counters().sessions_renewed == 0);
}
