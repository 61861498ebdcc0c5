// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Requests on links with latency, limited bandwidth or no UDP, and with many peers.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>

#include "sim/nat_cluster.hpp"

using namespace scenario;

TEST_CASE("hardly any request is retransmitted without loss, even after the RTT rises") {
    nat_cluster c{{.public_nodes = 2, .relays = 0, .behind_nat = 0}};
    c.start();
    c.calls(0, 1, 50, 60s, {});
    for (duration const one_way : {10ms, 50ms, 125ms}) {
        c.net().set_default({one_way, one_way + 1ms});
        c.run_for(20s);
    }
    CHECK(c[1].counters().requests_repeated < 90); // 3%
    c.finish();
}

TEST_CASE("a flood of small requests moves to TCP instead of overflowing the uplink") {
    nat_cluster c{{.public_nodes = 2, .relays = 0, .behind_nat = 0}};
    c.start();
    c.net().set_default({15ms, 15ms});
    c.net().set_uplink(0, {.bits_per_second = 2'000'000, .queue_bytes = 25'000});
    c.calls(0, 1, 400, 15s, {.size = 800});
    c.run_for(5s);
    std::uint64_t const drops = c.net().queue_drops(0), handled = c[1].counters().messages_delivered;
    c.run_for(10s);
    CHECK(c.net().queue_drops(0) == drops);
    CHECK(c[1].counters().messages_delivered - handled > 2'500);
    CHECK(c.suspicions() == 0);
}

TEST_CASE("large broadcasts cross a slow link once, and do not hold up the requests on it") {
    nat_cluster c{{.public_nodes = 2, .relays = 0, .behind_nat = 0}};
    c.start();
    c.net().set_uplink(0, {.bits_per_second = 100'000, .queue_bytes = 5'000});
    c.calls(0, 1, 1, 60s, {.size = 2'000});
    c.run_for(5s);
    for (int i = 0; i < 2; ++i) c.apps.broadcast(0, 40'000);
    c.finish();
    CHECK(c.broadcasts_missing() == 0);
    CHECK(c[1].counters().broadcasts_repeated == 0);
    CHECK(c.failures() == 0);
}

TEST_CASE("a loaded connection that slows down is not bypassed with datagrams") {
    nat_cluster c{{.public_nodes = 2, .relays = 0, .behind_nat = 0}};
    c.start();
    c.net().set_default({50ms, 50ms});
    c.calls(0, 1, 200, 10s, {.size = 800});
    c.run_for(6s);
    std::uint64_t const repeated = c[1].counters().requests_repeated;
    c.net().set_link(0, 1, {900ms, 900ms});
    c.finish();
    CHECK(c[1].counters().requests_repeated == repeated);
    CHECK(c.failures() == 0);
}

TEST_CASE("a load stays on UDP if the RTT is too short for packet loss to mean congestion") {
    nat_cluster c{{.public_nodes = 2, .relays = 0, .behind_nat = 0}};
    c.start();
    c.net().set_default({1ms, 1ms, peerkit::sim::percent(5)});
    std::uint64_t const frames = c[0].counters().frames_sent;
    c.calls(0, 1, 10'000, 1s, {});
    c.finish();
    CHECK(c[0].counters().frames_sent == frames); // frames travel only over TCP
    CHECK(c.failures() == 0);
}

TEST_CASE("a node keeps its connections to more busy peers than max_streams") {
    node_index const peers = full() ? 500 : 80;
    nat_cluster c{{.public_nodes = peers + 1, .relays = 0, .behind_nat = 0}};
    c.start(5s);
    c.net().set_default({50ms, 50ms});
    for (node_index i = 1; i <= peers; ++i) {
        c.calls(0, i, 2, 4s, {.size = 2'000});
        if (full()) c.calls(i, 0, 2, 4s, {.size = 2'000}); // both sides dial at once
        c.run_for(4ms);                                    // stays within max_requests
    }
    c.run_for(5s);
    CHECK(c.open_streams(0) >= peers);
    CHECK(c.failures() == 0);
    CHECK(c.slowest_call() < 500ms);
}

TEST_CASE("a full connection pool waits for an idle connection instead of closing a busy one") {
    nat_layout layout{.public_nodes = 7, .relays = 0, .behind_nat = 0};
    layout.nodes.tunables.max_streams = 8;
    layout.nodes.tunables.max_connections = 0;
    nat_cluster c{layout};
    c.start();
    for (node_index i = 1; i <= 6; ++i) {
        c.apps.call(0, i, {.size = 2'000, .work = 1s});
        c.run_for(20ms);
    }
    c.finish();
    CHECK(c.failures() == 0);
    for (node_index i = 1; i <= 6; ++i) CHECK(c[i].counters().requests_repeated == 0);
}

TEST_CASE("a node remembers that a member responds only over TCP") {
    nat_cluster c{{.public_nodes = 2, .relays = 0, .behind_nat = 0}};
    c.start();
    c.net().block_datagrams(1);
    c.calls(0, 1, 2, 20s, {});
    c.run_for(21s);
    auto const is_slow = [](auto const& call) { return call.ended - call.began > 50ms; };
    CHECK(std::ranges::count_if(c.apps.history().calls, is_slow) <= 2);
    c.net().block_datagrams(1, false);
    c.calls(0, 1, 2, 20s, {});
    c.run_for(19s);
    CHECK(c.open_streams(0) == 0);
}

TEST_CASE("a member behind NAT without UDP works through a relay, until UDP returns") {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        CAPTURE(seed);
        nat_cluster c{{.public_nodes = 2, .behind_nat = 2, .seed = seed}};
        c.net().set_default({15ms, 16ms});
        c.net().block_datagrams(3, seed % 2 == 0);
        c.start();
        c.net().block_datagrams(3);
        c.run_for(20s);
        std::uint64_t const suspicions = c.suspicions();
        c.exchange_all_sizes();
        c.run_for(1min);
        CHECK(c.suspicions() == suspicions);
        CHECK(c.path(2, 3).kind == path_kind::relayed);
        CHECK(c.deaths() == 0);
        c.net().block_datagrams(3, false);
        c.calls(2, 3, 2, 10s, {});
        c.finish();
        CHECK(c.open_streams(3) == 0);
        CHECK(c.failures() == 0);
        CHECK(c.broadcasts_missing() == 0);
    }
}

TEST_CASE("a one-second restart of the only relay delays requests by under three seconds") {
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
        CAPTURE(seed);
        nat_cluster c{{.seed = seed}};
        c.net().set_default({15ms, 16ms});
        c.start();
        for (std::size_t const size : {100U, 3'000U}) c.calls(1, 2, 10, 10s, {.size = size});
        c.run_for(2s);
        REQUIRE((seed % 2 == 0 ? c.crash(0) : c.leave(0)));
        c.run_for(1s);
        REQUIRE(c.restart(0));
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.slowest_call() / 1ms < 3'000);
    }
}
