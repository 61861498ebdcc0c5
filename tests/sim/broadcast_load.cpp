// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a cluster delivers every broadcast that it accepts, and refuses senders beyond its capacity.
#include "support.hpp"

#include <support/sim/hosts.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <string>
#include <vector>

using namespace scenario;
using namespace peerkit;

namespace {

/// Each sender tries to broadcast 100 times per second, which is the default limit.
struct workload {
    std::size_t nodes = 20;
    std::size_t senders = 20;
    std::size_t payload = 100;
    int burst = 1;
    unsigned loss_percent = 0;
    duration lasts = full() ? 60s : 8s;
    std::uint64_t seed = 1;
    std::size_t store_bytes = gossip::lan().max_message_bytes;
};

struct outcome {
    std::vector<std::uint64_t> accepted; ///< by sender
    std::uint64_t refused = 0;
    duration max_latency{};

    [[nodiscard]] std::uint64_t total() const {
        return std::accumulate(accepted.begin(), accepted.end(), std::uint64_t{0});
    }
};

/// A node also forwards what it verifies, up to four times in a cluster of this size.
void allow_forwarding(sim::world_options& options) {
    options.invariants = sim::invariants_with_user_data(gossip::lan());
    options.invariants.datagram_bytes +=
        std::uint64_t{gossip::lan().message_verifies_per_second} * 2 * 4 * limits::datagram;
}

/// Runs a workload, and checks that every member receives every broadcast that was accepted.
outcome run(workload const& load) {
    INFO("nodes ", load.nodes, ", senders ", load.senders, ", payload ", load.payload, ", burst ", load.burst,
         ", loss ", load.loss_percent, ", seed ", load.seed);
    default_nodes nodes;
    nodes.tunables.max_message_bytes = load.store_bytes;
    cluster world{load.nodes, load.seed, nodes, allow_forwarding};
    REQUIRE(world.joined);
    world.run_for(5s);
    world.net().set_default({.loss = percent(load.loss_percent)});
    outcome result{std::vector<std::uint64_t>(load.senders)};
    std::uint64_t delivered = 0;
    world.on_deliver([&](node_index, gossip::delivery const&, byte_view payload) {
        ++delivered;
        duration const sent{static_cast<duration::rep>(load_big<std::uint64_t>(payload.data()))};
        result.max_latency = std::max(result.max_latency, world.elapsed() - sent);
    });
    std::vector<std::byte> payload(load.payload);
    for (duration const end = world.elapsed() + load.lasts; world.elapsed() < end;) {
        for (node_index sender = 0; sender < load.senders; ++sender) {
            store_big(payload.data(), static_cast<std::uint64_t>(world.elapsed().count()));
            world.call(sender, [&](auto& node, time_point now, gossip::outbox&) {
                for (int i = 0; i < load.burst; ++i)
                    ++(node.broadcast("load", payload, now) ? result.accepted[sender] : result.refused);
            });
            // Paced senders take turns, and bursts coincide: each is the harder case.
            if (load.burst == 1) world.run_for(duration{10ms} / static_cast<int>(load.senders));
        }
        if (load.burst != 1) world.run_for(10ms * load.burst);
    }
    std::uint64_t const expected = result.total() * (load.nodes - 1);
    (void)world.run_until([&] { return delivered == expected; }, 60s, 100ms);
    CHECK(delivered == expected);
    CHECK(deaths(world) == 0);
    PEERKIT_CHECK_WORLD(world);
    return result;
}

} // namespace

TEST_CASE("twenty members that each broadcast 100 times per second are never refused and lose nothing") {
    for (int const burst : {1, 25}) {
        outcome const result = run({.burst = burst});
        CHECK(result.refused == 0);
        CHECK(result.max_latency < 1s);
    }
}

TEST_CASE("beyond the cluster's capacity, senders are refused and each keeps its share") {
    for (std::size_t const senders : {std::size_t{10}, std::size_t{20}}) {
        workload const load{.senders = senders, .payload = limits::datagram_payload};
        outcome const result = run(load);
        CHECK(result.refused > 0);
        auto const capacity =
            static_cast<std::uint64_t>(load.lasts / 1s) * gossip::lan().message_verifies_per_second / 2;
        CHECK(result.total() >= capacity);
        CHECK(std::ranges::min(result.accepted) >= capacity / senders * 3 / 4);
    }
}

TEST_CASE("bursts that start everywhere at once are delivered, although they overflow the members' stores") {
    workload load{.payload = limits::datagram_payload, .burst = 100, .loss_percent = 1, .lasts = 1s};
    if (full())
        load.nodes = load.senders = 60;
    else
        load.store_bytes = std::size_t{1} << 20U;
    (void)run(load);
}

TEST_CASE("senders of large broadcasts are refused before the members lose any") {
    for (std::size_t const payload : {limits::datagram_payload + 1, std::size_t{20'000}})
        CHECK(run({.nodes = 10, .senders = 10, .payload = payload}).refused > 0);
}

TEST_CASE("a past overload, restarts and stalls refuse no sender while the load is within the capacity") {
    constexpr node_index nodes = 12, steady = 8;
    for (std::uint64_t seed = 1; seed <= (full() ? 20U : 1U); ++seed) {
        CAPTURE(seed);
        cluster world{nodes, seed, default_nodes{}, allow_forwarding};
        REQUIRE(world.joined);
        std::uint64_t accepted = 0, refused = 0, delivered = 0;
        // Each running node broadcasts 100 times per second. Only the steady ones count as senders and receivers.
        auto const send_for = [&](duration time, std::size_t size) {
            for (duration const end = world.elapsed() + time; world.elapsed() < end; world.run_for(10ms)) {
                for (node_index sender = 0; sender < nodes; ++sender) {
                    std::vector const payload(size, static_cast<std::byte>(sender < steady));
                    world.call(sender, [&](auto& node, time_point now, gossip::outbox&) {
                        if (!node.broadcast("load", payload, now))
                            ++refused;
                        else if (sender < steady)
                            ++accepted;
                    });
                }
            }
        };
        world.on_deliver([&](node_index receiver, gossip::delivery const&, byte_view payload) {
            if (receiver < steady && payload.front() != std::byte{0}) ++delivered;
        });
        send_for(4s, limits::datagram_payload);
        REQUIRE(refused > 0);
        world.run_for(5s);

        refused = 0;
        seeded_rng rng{seed};
        for (node_index victim = steady; victim < nodes; ++victim) {
            bool const restarts = victim % 2 == 0;
            REQUIRE((restarts ? world.crash(victim) : world.pause(victim)));
            send_for(1s + 1ms * static_cast<int>(uniform(rng, std::uint64_t{3000})), 100);
            REQUIRE((restarts ? world.restart(victim) : world.resume(victim)));
            send_for(2s, 100);
        }
        CHECK(refused == 0);
        CHECK(world.run_until([&] { return delivered == accepted * (steady - 1); }, 60s, 100ms));
        PEERKIT_CHECK_WORLD(world);
    }
}

TEST_CASE("whatever the senders, sizes and bursts, every accepted broadcast is delivered") {
    for (std::uint64_t seed = 1; seed <= (full() ? 40U : 4U); ++seed) {
        seeded_rng rng{seed};
        workload load{.nodes = 3 + uniform(rng, std::uint64_t{38}), .lasts = full() ? 15s : 4s, .seed = seed};
        load.senders = load.nodes - uniform(rng, std::uint64_t{load.nodes});
        load.payload = 8 + uniform(rng, std::uint64_t{32} << uniform(rng, std::uint64_t{8}));
        load.burst = uniform(rng, std::uint64_t{2}) == 0 ? 1 : 1 + static_cast<int>(uniform(rng, std::uint64_t{100}));
        load.loss_percent = static_cast<unsigned>(uniform(rng, std::uint64_t{3}));
        (void)run(load);
    }
}
