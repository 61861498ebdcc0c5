// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the key index against std::map.
#include <peerkit/data/maps/replica/key_index.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit::data::detail;

TEST_CASE("the key index matches std::map as it grows and shrinks") {
    peerkit::seeded_rng rng{1};
    key_index index;
    std::map<std::string, stored_record::pointer> model;
    for (int step = 1; step <= 20'000; ++step) {
        std::string const key = peerkit::to_hex(peerkit::as_bytes(std::to_string(rng() % 2'000))) + '\xff';
        auto stored = step < 8'000 || rng() % 50 == 0 ? stored_record::copy_of({{key}}) : nullptr;
        index.replace(model[key].get(), stored.get());
        model[key] = std::move(stored);
        if (!model[key]) model.erase(key);
        if (step % 200 != 0) continue;
        std::vector<std::string> expected, found;
        for (auto entry = model.lower_bound(key); entry != model.end(); ++entry) expected.push_back(entry->first);
        index.for_each({key}, [&](record const& version) { return !found.emplace_back(version.key.text).empty(); });
        REQUIRE(found == expected);
    }
}

TEST_CASE("counters and keys with long common prefixes stay sorted as leaves split and empty") {
    peerkit::seeded_rng rng{2};
    key_index index;
    std::map<std::pair<bool, std::string>, stored_record::pointer> model;
    for (int step = 1; step <= 30'000; ++step) {
        bool const is_counter = rng() % 4 == 0;
        std::string key(rng() % 3 * 10, '\0');
        for (std::uint64_t remaining = rng() % 6; remaining != 0; --remaining) key += "\0a\xff"[rng() % 3];
        bool const grows = step / 5'000 % 2 == 0;
        auto stored = grows ? stored_record::copy_of({{key, is_counter}}) : nullptr;
        index.replace(model[{is_counter, key}].get(), stored.get());
        model[{is_counter, key}] = std::move(stored);
        if (!grows) model.erase({is_counter, key});
        if (step % 250 != 0) continue;

        std::vector<std::pair<bool, std::string>> expected;
        for (auto entry = model.lower_bound({is_counter, key}); entry != model.end(); ++entry)
            expected.push_back(entry->first);
        std::vector<std::pair<bool, std::string>> found;
        index.for_each({key, is_counter}, [&](record const& version) {
            found.emplace_back(version.key.is_counter, version.key.text);
            return true;
        });
        REQUIRE(found == expected);
    }
}

TEST_CASE("an index with many branches stays sorted as key ranges are erased and refilled") {
    peerkit::seeded_rng rng{3};
    key_index index;
    std::map<std::string, stored_record::pointer> model;
    auto const random_key = [&] {
        return "orders/2026/" + std::to_string(rng() % 40) + "/" + std::to_string(rng() % 5'000);
    };
    for (int round = 0; round < 6; ++round) {
        for (int i = 0; i < 8'000; ++i) {
            std::string const key = random_key();
            auto stored = stored_record::copy_of({{key}});
            index.replace(model[key].get(), stored.get());
            model[key] = std::move(stored);
        }
        std::string const first = random_key();
        std::vector<std::string> expected, found;
        for (auto const& [key, stored] : model) expected.push_back(key);
        index.for_each({""}, [&](record const& version) { return !found.emplace_back(version.key.text).empty(); });
        REQUIRE(found == expected);
        auto entry = model.lower_bound(first);
        for (int i = 0; i < 7'000 && entry != model.end(); ++i, entry = model.erase(entry))
            index.replace(entry->second.get(), nullptr);
    }
}

TEST_CASE("an index that was built in bulk is sorted, and can be changed afterwards") {
    peerkit::seeded_rng dice{1};
    std::map<std::pair<bool, std::string>, stored_record::pointer> sorted;
    while (sorted.size() < 8'000) {
        std::string text(dice() % 3 * 70, 'p'); // long common prefixes, and keys that differ only in trailing zeros
        for (auto length = dice() % 12; length != 0; --length) text += static_cast<char>(dice() % 3 * 127);
        bool const is_counter = dice() % 4 == 0;
        sorted[{is_counter, text}] = stored_record::copy_of({.key = {text, is_counter}});
    }
    auto const tombstone = stored_record::copy_of({.key = {"erased"}, .is_tombstone = true});
    std::vector<stored_record const*> records{tombstone.get()};
    for (auto const& [key, stored] : sorted) records.push_back(stored.get());
    peerkit::shuffle(std::span{records}, dice);
    key_index index;
    index.assign(records);

    for (auto entry = sorted.begin(); entry != sorted.end(); entry = sorted.erase(entry)) {
        std::optional<record_key> found;
        index.for_each(dice() % 2 == 0 ? entry->second->key() : record_key{}, [&](record const& version) {
            found = version.key;
            return false;
        });
        REQUIRE(found == entry->second->key());
        index.replace(entry->second.get(), nullptr);
    }
}
