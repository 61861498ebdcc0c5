// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the persistent B+ tree.
#include <peerkit/gossip/members/persistent_set.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

using peerkit::membership::detail::edition;

namespace {

using small_nodes = peerkit::membership::detail::persistent_set<std::uint64_t, 8, 8>;

std::vector<std::uint64_t> ranks_of(small_nodes const& set, std::size_t first, std::size_t last) {
    std::vector<std::uint64_t> values;
    set.for_each(first, last, [&](std::uint64_t value) { values.push_back(value); });
    return values;
}

} // namespace

TEST_CASE("a persistent set behaves like std::set, and its copies never change") {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        CAPTURE(seed);
        peerkit::seeded_rng rng{seed};
        small_nodes set;
        std::set<std::uint64_t> model;
        std::vector<std::pair<small_nodes, std::vector<std::uint64_t>>> copies;
        for (std::uint64_t batch = 1; batch <= 300; ++batch) {
            bool const is_growing = batch % 150 < 60; // shrinks to nothing in between
            for (auto changes = uniform(rng, std::uint64_t{40}); changes != 0; --changes) {
                std::uint64_t const value = uniform(rng, std::uint64_t{3000});
                if (is_growing && model.insert(value).second) {
                    set.insert(value, edition{batch});
                } else if (!model.empty()) {
                    auto const next = model.lower_bound(value);
                    set.erase(model.extract(next == model.end() ? model.begin() : next).value(), edition{batch});
                }
            }
            copies.emplace_back(set, std::vector(model.begin(), model.end()));
        }
        for (auto const& [copy, values] : copies) {
            REQUIRE(ranks_of(copy, 0, copy.size()) == values);
            std::uint64_t const bound = uniform(rng, std::uint64_t{3000});
            auto const first = std::ranges::lower_bound(values, bound),
                       last = std::min(values.end() - first, std::ptrdiff_t{50}) + first;
            std::size_t const rank = copy.rank([&](std::uint64_t value) { return value < bound; });
            REQUIRE(rank == static_cast<std::size_t>(first - values.begin()));
            REQUIRE(ranks_of(copy, rank, rank + static_cast<std::size_t>(last - first)) == std::vector(first, last));
            if (first != last) REQUIRE(copy[rank] == *first);
        }
    }
}
