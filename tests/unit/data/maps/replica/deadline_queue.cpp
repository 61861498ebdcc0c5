// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the ordered deadlines.
#include <peerkit/data/maps/replica/deadline_queue.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <set>
#include <vector>

using peerkit::data::detail::deadline_queue;

TEST_CASE("a deadline queue behaves like a multiset while it grows and shrinks") {
    peerkit::seeded_rng dice{1};
    deadline_queue queue;
    std::multiset<deadline_queue::entry> expected;
    for (int step = 0; step < 6'000 || !expected.empty(); ++step) {
        deadline_queue::entry const drawn{dice() % 500, dice() % 2};
        REQUIRE(queue.contains(drawn) == expected.contains(drawn));
        auto const next = expected.lower_bound(drawn);
        if (step < 6'000 && dice() % 4 != 0) {
            queue.insert(drawn);
            expected.insert(drawn);
        } else if (next != expected.end()) {
            queue.erase(*next);
            expected.erase(next);
        }
        REQUIRE(queue.size() == expected.size());
        if (step % 100 != 0 || expected.empty()) continue;
        std::vector<deadline_queue::entry> visited;
        queue.for_each(drawn, [&](auto const& entry) {
            visited.push_back(entry);
            return true;
        });
        REQUIRE(visited == std::vector(expected.lower_bound(drawn), expected.end()));
        REQUIRE(queue.front() == *expected.begin());
    }
    CHECK(queue.empty());
}
