// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the hash trie against std::map.
#include <peerkit/data/maps/replica/record_tree.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <numeric>
#include <string>
#include <vector>

using namespace peerkit::data::detail;

TEST_CASE("the trie's records and sums match std::map as it grows and shrinks") {
    peerkit::seeded_rng rng{1};
    record_tree tree;
    std::map<std::uint64_t, std::uint64_t> ids; // by hash
    for (std::uint64_t step = 1; step <= 20'000; ++step) {
        std::string const key = std::to_string(rng() % 3'000);
        std::uint64_t const hash = peerkit::word_hash::mixed(std::stoull(key));
        stored_record const* const before = tree.find(hash, {key});
        REQUIRE((before != nullptr) == ids.contains(hash));
        record const added{.key = {key}, .sequence = step};
        if (step < 8'000 || rng() % 50 == 0) {
            tree.replace(hash, before, stored_record::copy_of(added));
            ids[hash] = added.id();
        } else if (ids.erase(hash) != 0) {
            tree.replace(hash, before, nullptr);
        }
        if (step % 200 != 0) continue;
        hash_range const range{rng() / 2, ~(rng() / 2)};
        std::vector<std::uint64_t> expected, found;
        for (auto entry = ids.lower_bound(range.first); entry != ids.upper_bound(range.last); ++entry)
            expected.push_back(entry->second);
        tree.for_each(range,
                      [&](std::uint64_t, record const& version) { return found.emplace_back(version.id()) != 0; });
        REQUIRE(found == expected);
        REQUIRE(tree.check_invariants().empty());
        REQUIRE(tree.summary(range).count == expected.size());
        REQUIRE(tree.summary(range).sum == std::accumulate(expected.begin(), expected.end(), std::uint64_t{0}));
    }
}

TEST_CASE("subranges cover their range without gaps") {
    for (hash_range const range : {hash_range{}, hash_range{7, 262}, hash_range{100, 1'000'003}}) {
        CHECK(range.subrange(0).first == range.first);
        for (std::size_t i = 1; i < 16; ++i) CHECK(range.subrange(i).first == range.subrange(i - 1).last + 1);
        CHECK(range.subrange(15).first <= range.last);
        CHECK(range.subrange(15).last == range.last);
    }
}
