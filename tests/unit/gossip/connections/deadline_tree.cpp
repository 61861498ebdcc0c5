// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::deadline_tree.
#include <peerkit/gossip/connections/deadline_tree.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <vector>

namespace {

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::deadline_tree;

TEST_CASE("a deadline tree agrees with a linear scan while it grows") {
    seeded_rng rng{1};
    auto const random_time = [&] { return time_point{} + std::chrono::seconds{rng() % 1000}; };
    deadline_tree tree;
    std::vector<time_point> model;
    for (int step = 0; step < 3000; ++step) {
        if (step % 10 == 0) {
            tree.extend_to(model.size());
            model.push_back(never);
        }
        std::size_t const changed = rng() % model.size();
        model[changed] = rng() % 4 == 0 ? never : random_time();
        tree.set(changed, model[changed]);
        REQUIRE(tree.earliest() == std::ranges::min(model));

        time_point const now = time_point{} + std::chrono::seconds{rng() % 100};
        std::size_t const first = rng() % (model.size() + 1);
        std::size_t expected = first;
        while (expected < model.size() && model[expected] > now) ++expected;
        REQUIRE(tree.next_due(first, now) == (expected == model.size() ? deadline_tree::none : expected));
    }
}

TEST_CASE("postponing moves every deadline except the unset ones") {
    deadline_tree tree;
    tree.set(3, time_point{} + 1s);
    tree.postpone(2s);
    CHECK(tree.earliest() == time_point{} + 3s);
    CHECK(tree[2] == never);
    CHECK(tree.next_due(0, time_point{} + 2s) == deadline_tree::none);
    CHECK(tree.next_due(0, time_point{} + 3s) == 3);
}

} // namespace
