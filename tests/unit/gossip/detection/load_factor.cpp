// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// When the load factor rises, and how it returns to 1.
#include <peerkit/gossip/detection/load_factor.hpp>

#include <doctest/doctest.h>

#include <chrono>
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
        CHECK_FALSE(node.load.is_overloaded(node.now));
        node.wait(11s);
    }
}

TEST_CASE("repeated delays raise the factor only until the timers absorb them") {
    loaded_node node;
    for (int i = 0; i < 50; ++i) {
        node.stall(800ms);
        node.wait(2s);
    }
    CHECK(node.load.value() == 4);
    CHECK(node.load.stretch(1s) == 4s);
    CHECK(node.load.is_overloaded(node.now));
}

TEST_CASE("a saturated node reaches the limit, and then halves the factor every ten periods") {
    loaded_node node;
    for (int i = 0; i < 50; ++i) node.stall(300ms);
    for (unsigned const expected : {16U, 8U, 4U, 2U, 1U}) {
        CHECK(node.load.value() == expected);
        node.wait(10s);
    }
    CHECK(node.load.next() == never);
    CHECK_FALSE(node.load.is_overloaded(node.now));
}

TEST_CASE("a limit of 1 disables stretching") {
    loaded_node node;
    node.tuning.max_load_factor = 1;
    for (int i = 0; i < 50; ++i) node.stall(2s);
    CHECK(node.load.value() == 1);
}

TEST_CASE("it takes three slow members to raise the factor, at most once per period") {
    loaded_node node;
    for (std::uint64_t i = 0; i < 100; ++i) {
        node.slow(1 + i % 2);
        node.wait(1s);
    }
    CHECK(node.load.value() == 1);
    for (std::uint64_t member = 3; member < 100; ++member) node.slow(member);
    CHECK(node.load.value() == 2);
    CHECK_FALSE(node.load.is_overloaded(node.now));
    node.wait(1min);
    node.slow(1);
    CHECK(node.load.value() == 1);
}
