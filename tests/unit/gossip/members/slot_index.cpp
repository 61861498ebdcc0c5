// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of slot_index, mostly against a linear search.
#include <peerkit/gossip/members/slot_index.hpp>

#include <doctest/doctest.h>

#include <peerkit/core/rng.hpp>

#include <algorithm>
#include <cstdint>
#include <vector>

using namespace peerkit;
using membership::no_slot;
using membership::slot;
using membership::detail::slot_index;

namespace {

std::vector<slot> found(slot_index const& index, std::uint32_t hash) {
    std::vector<slot> all;
    for (slot at = index.first(hash); at != no_slot; at = index.next(at)) all.push_back(at);
    std::sort(all.begin(), all.end());
    return all;
}

} // namespace

TEST_CASE("an empty index finds nothing and has nothing to clear") {
    slot_index index;
    index.clear(7);
    CHECK(index.first(1) == no_slot);
}

TEST_CASE("setting the same hash again changes nothing") {
    slot_index index;
    CHECK(index.note(3, 9));
    CHECK_FALSE(index.note(3, 9));
    CHECK(found(index, 9) == std::vector<slot>{3});
    CHECK(index.note(3, 11));
    CHECK(found(index, 9).empty());
}

TEST_CASE("every slot with a hash is found after random updates and removals") {
    seeded_rng rng{5};
    slot_index index;
    std::vector<std::uint32_t> expected(3000), hashes(40);
    // Some hashes share a bucket, and some slots share a hash. Hashes differ in their filter bits, other bits or both.
    for (std::uint32_t i = 0; i < hashes.size(); ++i) hashes[i] = 1 + i / 2 * 1600 + (i * 5 % 8 << 29U);
    for (int i = 0; i < 20'000; ++i) {
        auto const at = static_cast<slot>(uniform(rng, std::uint64_t{expected.size()}));
        std::uint32_t const hash = hashes[static_cast<std::size_t>(uniform(rng, std::uint64_t{hashes.size()}))];
        if (uniform(rng, std::uint64_t{3}) == 0) {
            index.clear(at);
            expected[at] = 0;
        } else {
            CHECK(index.note(at, hash) == (expected[at] != hash));
            expected[at] = hash;
        }
    }
    for (std::uint32_t const hash : hashes) {
        std::vector<slot> all;
        for (slot at = 0; at < expected.size(); ++at) {
            if (expected[at] == hash) all.push_back(at);
        }
        CHECK(found(index, hash) == all);
    }
}
