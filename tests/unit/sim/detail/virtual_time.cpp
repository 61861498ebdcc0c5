// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the order of events and timers, and of the clocks of nodes.
#include <peerkit/sim/detail/virtual_time.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <type_traits>
#include <utility>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;

TEST_CASE("an empty queue is due never") {
    sim::event_queue<int> q;
    CHECK(q.empty());
    CHECK(q.next_time() == never);
}

TEST_CASE("entries come out by time, and in the order they went in where times are equal") {
    sim::event_queue<int> q;
    seeded_rng rng{1};
    std::vector<std::pair<time_point, int>> model;
    int next = 0;
    for (int round = 0; round < 20'000; ++round) {
        if (model.empty() || uniform(rng, std::uint64_t{5}) < 3) {
            time_point const when{duration{static_cast<duration::rep>(uniform(rng, std::uint64_t{50}))}};
            q.push(when, next);
            model.emplace_back(when, next++);
        } else {
            auto const first = std::min_element(model.begin(), model.end(),
                                                [](auto const& a, auto const& b) { return a.first < b.first; });
            REQUIRE(q.next_time() == first->first);
            REQUIRE(q.pop() == first->second); // min_element gives the first of equals
            model.erase(first);
        }
        REQUIRE(q.size() == model.size());
    }
}

TEST_CASE("timers begin disarmed") {
    sim::timer_queue q;
    CHECK(q.next_time() == never);
    CHECK(q.add() == 0);
    CHECK(q.add() == 1);
    CHECK(q.size() == 2);
    CHECK(q.next_time() == never);
    CHECK(q.at(1) == never);
}

TEST_CASE("the next timer is the earliest, and of equal ones that with the lowest number") {
    sim::timer_queue q;
    std::vector<time_point> model;
    seeded_rng rng{2};
    for (int i = 0; i < 100; ++i) {
        q.add();
        model.push_back(never);
    }
    for (int round = 0; round < 50'000; ++round) {
        auto const index = static_cast<std::uint32_t>(uniform(rng, std::uint64_t{100}));
        bool const disarm = uniform(rng, std::uint64_t{4}) == 0;
        time_point const when =
            disarm ? never : time_point{duration{static_cast<duration::rep>(uniform(rng, std::uint64_t{300}))}};
        q.set(index, when);
        model[index] = when;
        auto const first = std::min_element(model.begin(), model.end());
        REQUIRE(q.next_time() == *first);
        if (*first != never) REQUIRE(q.next() == static_cast<std::uint32_t>(first - model.begin()));
        REQUIRE(q.at(index) == when);
    }
}

TEST_CASE("a clock without drift is the world's, from another zero") {
    sim::node_clock const c{100s};
    CHECK(c.to_node(time_point{5s}) == time_point{105s});
    CHECK(c.to_world(time_point{105s}) == time_point{5s});
    CHECK(c.to_world(never) == never);
}

TEST_CASE("the moment found for a node's deadline is the first at which its clock shows it") {
    seeded_rng rng{3};
    for (int i = 0; i < 20'000; ++i) {
        auto const drift = static_cast<std::int32_t>(uniform(rng, std::uint64_t{400'001})) - 200'000;
        sim::node_clock const c{uniform(rng, duration{1h}), drift};
        time_point const local = time_point{2h} + uniform(rng, duration{100h});
        time_point const world = c.to_world(local);
        REQUIRE(c.to_node(world) >= local);
        REQUIRE(c.to_node(world - 1ns) < local);
    }
}

TEST_CASE("a fast clock gains what it is told to") {
    sim::node_clock const c{0s, 1000};
    CHECK(c.to_node(time_point{1000s}) == time_point{1001s});
}

TEST_CASE("a change of rate makes no step, a leap does") {
    sim::node_clock c{0s, 500};
    time_point const now{777s};
    time_point const shown = c.to_node(now);
    c.set_drift(-20'000, now);
    CHECK(c.to_node(now) == shown);
    c.leap(1h);
    CHECK(c.to_node(now) == shown + 1h);
}

TEST_CASE("an occurrence is small and can be kept in a queue") {
    static_assert(std::is_trivially_copyable_v<sim::occurrence>);
    CHECK(sizeof(sim::occurrence) <= 12);
}
