// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// When the load factor rises, and how it returns to 1.
#include <peerkit/gossip/detection/load_factor.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct loaded_node {
    gossip::tunables tuning = gossip::lan();
    gossip::detail::load_factor load;
    time_point now{1000s};

    void wait(duration time) {
        now += time;
        while (load.next() <= now) load.tick(load.next(), tuning);
    }
    void stall(duration delay) { load.on_late_timer(delay, now += delay, tuning); }
    void slow(std::uint64_t member) { load.on_slow_member(short_id{member}, now, tuning); }
};

} // namespace

TEST_CASE("isolated pauses stretch nothing, however long they are") {
    loaded_node node;
    for (int i = 0; i < 5; ++i) {
        node.stall(1h);
        CHECK(node.load.value() == 1);
        node.wait(11s);
    }
}

TEST_CASE("stalls stretch nothing if the node keeps up between them") {
    loaded_node node;
    for (int i = 0; i < 50; ++i) {
        node.stall(2700ms);
        node.wait(300ms);
    }
    CHECK(node.load.value() == 1);
}

TEST_CASE("saturation raises the factor only until the timers absorb it") {
    loaded_node node;
    for (int i = 0; i < 50; ++i) {
        node.stall(400ms);
        node.stall(400ms);
        node.wait(2s);
    }
    CHECK(node.load.value() == 4);
    CHECK(node.load.stretch(1s) == 4s);
}

TEST_CASE("a saturated node reaches the limit, and then halves the factor every ten periods") {
    loaded_node node;
    for (int i = 0; i < 50; ++i) node.stall(300ms);
    for (unsigned const expected : {16U, 8U, 4U, 2U, 1U}) {
        CHECK(node.load.value() == expected);
        node.wait(10s);
    }
    CHECK(node.load.next() == never);
}

TEST_CASE("a limit of 1 disables stretching") {
    loaded_node node;
    node.tuning.max_load_factor = 1;
    for (int i = 0; i < 50; ++i) node.stall(2s);
    CHECK(node.load.value() == 1);
}

TEST_CASE("slow members raise the factor only during a mass join, and only three together") {
    loaded_node node;
    auto const grow = [&](std::size_t count) {
        for (std::size_t i = 0; i <= count; ++i) node.load.on_join(10 + i, node.now, node.tuning);
    };
    for (std::uint64_t member = 1; member < 100; ++member) node.slow(member);
    grow(gossip::detail::load_factor::mass_join_size - 1);
    node.slow(100);
    CHECK(node.load.value() == 1);

    node.wait(3min);
    grow(gossip::detail::load_factor::mass_join_size);
    for (std::uint64_t i = 0; i < 100; ++i) node.slow(1 + i % 2);
    CHECK(node.load.value() == 1);
    node.slow(3);
    CHECK(node.load.value() == 4);

    for (std::uint64_t member = 1; member < 30; ++member) {
        node.wait(1s);
        node.slow(member);
    }
    CHECK(node.load.value() == 1);
}

TEST_CASE("the factor and the length of a mass join follow its size, up to their limits") {
    for (unsigned const growth : {16U, 40U, 200U, 2000U}) {
        loaded_node node;
        for (std::size_t i = 0; i <= growth; ++i) node.load.on_join(1 + i, node.now, node.tuning);
        for (std::uint64_t member = 1; member <= 3; ++member) node.slow(member);
        duration const length = 1s * std::min(growth / 4, 120U);
        CHECK(node.load.value() == std::min(growth / 4, 12U));
        CHECK(node.load.is_mass_join(node.now + length - 1ms));
        CHECK_FALSE(node.load.is_mass_join(node.now + length));
    }
}

TEST_CASE("silent members raise the factor until a closed port shows a crash, and do not prolong the mass join") {
    for (bool const has_crash : {false, true}) {
        loaded_node node;
        for (std::size_t members = 1; members < 400; ++members) node.load.on_join(members, node.now, node.tuning);
        if (has_crash) node.load.on_crash(node.now);
        for (std::uint64_t member = 1; member < 9; ++member)
            node.load.on_silent_member(short_id{member}, node.now, node.tuning);
        CHECK(node.load.value() == (has_crash ? 1 : 12));
        CHECK_FALSE(node.load.is_mass_join(node.now + 20s));
    }
}

TEST_CASE("a factor that only silent members have raised returns to 1 in one step, and at once after a crash") {
    for (bool const is_confirmed : {false, true}) {
        for (bool const has_crash : {false, true}) {
            loaded_node node;
            for (std::size_t members = 1; members < 100; ++members) node.load.on_join(members, node.now, node.tuning);
            for (std::uint64_t member = 1; member <= 3; ++member)
                node.load.on_silent_member(short_id{member}, node.now, node.tuning);
            if (is_confirmed) node.slow(1);
            if (has_crash) node.load.on_crash(node.now);
            node.wait(1ms);
            CHECK(node.load.value() == (has_crash && !is_confirmed ? 1 : 12));
            node.wait(10s);
            CHECK(node.load.value() == (is_confirmed ? 6 : 1));
        }
    }
}

TEST_CASE("a mass join without slow members ends twenty periods after the last newcomer") {
    loaded_node node;
    for (std::size_t members = 1; members < 100; ++members) node.load.on_join(members, node.now, node.tuning);
    CHECK(node.load.is_mass_join(node.now + 19s));
    CHECK_FALSE(node.load.is_mass_join(node.now + 20s));
}

TEST_CASE("a late timer prolongs a small mass join to 120 periods, but not a large one") {
    for (unsigned const growth : {16U, 47U, 48U, 200U}) {
        loaded_node node;
        time_point const joined = node.now;
        for (std::size_t i = 0; i <= growth; ++i) node.load.on_join(1 + i, node.now, node.tuning);
        node.wait(30s);
        node.stall(400ms);
        CHECK(node.load.is_mass_join(joined + 119s) == (growth < 48));
        CHECK_FALSE(node.load.is_mass_join(joined + 120s));
    }
}

TEST_CASE("churn that leaves the cluster's size unchanged is no mass join") {
    loaded_node node;
    for (std::size_t i = 0; i < 1000; ++i) node.load.on_join(50 + i % 5, node.now += 10ms, node.tuning);
    CHECK_FALSE(node.load.is_mass_join(node.now));
}
