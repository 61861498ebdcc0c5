// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the bitmap of slots.
#include <peerkit/gossip/members/slot_set.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <set>
#include <vector>

TEST_CASE("a slot set agrees with std::set as it grows and changes") {
    peerkit::membership::detail::slot_set slots;
    std::set<std::uint32_t> model;
    peerkit::seeded_rng rng{1};
    for (std::uint32_t end = 1; end <= 500; ++end) {
        slots.reserve(end);
        auto const at = static_cast<std::uint32_t>(peerkit::uniform(rng, std::uint64_t{end}));
        bool const present = model.insert(at).second;
        if (!present) model.erase(at);
        slots.set(at, present);
        REQUIRE(slots.contains(at) == present);

        std::vector<std::uint32_t> const expected(model.begin(), model.end());
        std::vector<std::uint32_t> visited;
        slots.for_each([&](std::uint32_t slot) { visited.push_back(slot); });
        REQUIRE(visited == expected);
        for (std::size_t rank = 0; rank < expected.size(); ++rank) REQUIRE(slots.select(rank) == expected[rank]);
    }
}
