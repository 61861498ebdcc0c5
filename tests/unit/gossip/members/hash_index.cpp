// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of hash_index against a reference model, with heavily colliding hashes.
#include <peerkit/gossip/members/hash_index.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

using row = std::uint32_t;
using row_index = peerkit::membership::detail::hash_index<row>;

namespace {

std::set<row> rows_under(row_index const& index, std::uint64_t hash) {
    std::set<row> rows;
    index.find(hash, [&](row at) {
        CHECK(rows.insert(at).second);
        return false;
    });
    return rows;
}

} // namespace

TEST_CASE("an empty hash index finds and erases nothing") {
    row_index index;
    CHECK(index.size() == 0);
    CHECK(rows_under(index, 7).empty());
    CHECK_FALSE(index.erase(7, row{0}));
}

TEST_CASE("a search stops when the callback returns true") {
    row_index index;
    index.insert(7, 1);
    index.insert(7, 2);
    int calls = 0;
    CHECK(index.find(7, [&](row) { return ++calls == 1; }));
    CHECK(calls == 1);
    CHECK_FALSE(index.find(8, [](row) { return true; }));
}

TEST_CASE("a hash index matches a reference set under random inserts and erases") {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        peerkit::seeded_rng rng{seed};
        row_index index;
        std::set<std::pair<std::uint64_t, row>> model;
        // Few hashes in adjacent buckets give long probe sequences that wrap around.
        std::vector<std::uint64_t> hashes;
        for (std::uint64_t i = 0; i < 24; ++i)
            hashes.push_back((peerkit::uniform(rng, std::uint64_t{16}) + 56) << 32U | i);
        for (int step = 0; step < 2000; ++step) {
            std::uint64_t const hash = hashes[peerkit::uniform(rng, std::uint64_t{24})];
            auto const at = static_cast<row>(peerkit::uniform(rng, std::uint64_t{6}));
            bool const grows = peerkit::happens(rng, step < 1000 ? 700'000 : 300'000);
            if (grows && model.insert({hash, at}).second)
                index.insert(hash, at);
            else if (!grows)
                CHECK(index.erase(hash, at) == (model.erase({hash, at}) == 1));
            REQUIRE(index.size() == model.size());
            if (step % 50 != 0) continue;
            for (std::uint64_t const h : hashes) {
                std::set<row> expected;
                for (auto const& [key, value] : model) {
                    if (key == h) expected.insert(value);
                }
                REQUIRE(rows_under(index, h) == expected);
            }
        }
    }
}
