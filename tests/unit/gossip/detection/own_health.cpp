// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node concludes about its own health.
#include <peerkit/gossip/detection/own_health.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::impairment;

namespace {

struct patient {
    gossip::tunables tuning = gossip::lan();
    gossip::detail::own_health health;
    time_point now{1000s};

    [[nodiscard]] gossip::detail::health_block diagnosis() const { return health.diagnosis(now, tuning); }

    void outage(duration length) {
        health.on_ack(now, tuning);
        now += length;
        for (int i = 0; i < 2; ++i) health.on_probe_failed();
        health.on_accused(now, tuning);
        health.on_ack(now, tuning);
    }
    void probe(std::uint64_t subject, int lost, std::size_t others = 20) {
        health.on_probe_succeeded(short_id{subject}, lost, true, others, now += 1s, tuning);
    }
};

} // namespace

TEST_CASE("each outage adds twice its length up to the limit, and the penalty halves every hour") {
    patient node;
    node.outage(2s);
    CHECK(node.diagnosis().penalty_ms == 4000);
    node.now += 1s;
    node.outage(5s);
    CHECK(node.diagnosis().penalty_ms == 12'000);
    CHECK(node.diagnosis().outages == 2);
    CHECK(node.diagnosis().last_outage_ms == 5000);
    CHECK(gossip::detail::decayed_penalty(12s, 30min) == 9s);
    CHECK(gossip::detail::decayed_penalty(12s, 2h) == 3s);
    CHECK(gossip::detail::decayed_penalty(12s, 1000h) == 0s);
    node.now += 3h;
    CHECK(node.diagnosis() == gossip::detail::health_block{});
}

TEST_CASE("an outage needs both an accusation and the node's own evidence") {
    patient node;
    node.health.on_ack(node.now, node.tuning);
    node.health.on_probe_failed(); // of one member, which may be down
    node.health.on_accused(node.now += 2s, node.tuning);
    node.health.on_pause(5s, node.now += 1min, node.tuning);
    node.health.on_accused(node.now += 10s, node.tuning);
    CHECK(node.diagnosis().outages == 0);
    node.health.on_pause(2s, node.now += 2s, node.tuning);
    CHECK(node.diagnosis().outages == 1);
}

TEST_CASE("after a split, only a node on the smaller side has had an outage") {
    for (std::size_t own_side = 1; own_side < 20; ++own_side) {
        patient node;
        node.health.on_accused(node.now, node.tuning);
        for (std::size_t alive = own_side + 1; alive <= 20; ++alive)
            node.health.on_return(5s, alive, node.now, node.tuning);
        CHECK(node.diagnosis().outages == (own_side < 10 ? 1 : 0));
    }
}

TEST_CASE("a node flaps from its second outage until it has been well for a minute") {
    patient node;
    node.outage(20s);
    CHECK(node.diagnosis().reason == impairment::none);
    node.now += 59s;
    node.outage(20s);
    node.now += 59s;
    CHECK(node.diagnosis().reason == impairment::flapping);
    CHECK(node.diagnosis().penalty_ms == 0); // no penalty could have bridged those outages
    node.now += 2s;
    node.outage(20s);
    CHECK(node.diagnosis().reason == impairment::none);
}

TEST_CASE("a node stalls from its third late timer in a minute") {
    patient node;
    for (int i = 0; i < 10; ++i) node.health.on_stall(node.now += 31s, node.tuning);
    CHECK(node.diagnosis().reason == impairment::none);
    node.health.on_stall(node.now += 1s, node.tuning);
    CHECK(node.diagnosis().reason == impairment::stalling);
    node.now += 1min;
    CHECK(node.diagnosis().reason == impairment::none);
}

TEST_CASE("a node is lossy only if nearly all its links are, and at least two") {
    patient node;
    for (std::uint64_t i = 0; i < 100; ++i) node.probe(1 + i % 5, i % 5 < 3 ? 4 : 0);
    for (int i = 0; i < 10; ++i) node.probe(1, 3, 1);
    CHECK(node.diagnosis().reason == impairment::none);
    for (std::uint64_t subject = 10; subject < 14; ++subject) node.probe(subject, 3);
    CHECK(node.diagnosis().reason == impairment::lossy);
    for (std::uint64_t i = 0; i < 200; ++i) node.probe(20 + i, 2);
    CHECK(node.diagnosis().reason == impairment::lossy); // which would not have made it lossy
    for (std::uint64_t i = 0; i < 60; ++i) node.probe(20 + i, 0);
    CHECK(node.diagnosis().reason == impairment::none);
}
