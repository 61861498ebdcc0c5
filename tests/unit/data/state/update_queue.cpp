// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The queue of a shared state against a model, and the batch parser against damaged input.
#include <peerkit/data/state/update_queue.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit;
using data::detail::parse_update_batch;

TEST_CASE("batches hold the latest update of each key in order, and an emptied queue has all its room again") {
    constexpr std::size_t capacity = 200'000;
    data::detail::update_queue queue{capacity};
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        std::mt19937_64 random{seed};
        std::vector<std::pair<std::string, std::string>> model;
        for (int i = 0; i < 50; ++i) {
            std::string const key(random() % 8, 'k');
            std::string const value(random() % (i % 5 == 0 ? 70'000 : 100), static_cast<char>('A' + i));
            if (!queue.check_room(key, value.size())) continue;
            queue.push(key, as_bytes(value));
            auto const replaced = std::ranges::find(model, key, &decltype(model)::value_type::first);
            (key.empty() || replaced == model.end() ? model.emplace_back() : *replaced) = {key, value};
        }
        std::size_t next = 0;
        for (; queue.has_unsent(); queue.mark_sent()) {
            CHECK(queue.next_unsent().size() <= limits::payload);
            auto const updates = parse_update_batch(as_bytes(queue.next_unsent()));
            REQUIRE(updates);
            for (byte_view const update : *updates) CHECK((as_text(update) == model.at(next++).second));
        }
        CHECK(next == model.size());
        std::size_t retained = 0;
        for (std::uint64_t number = queue.first(); number < queue.sent(); ++number)
            retained += queue.batch(number).size();
        CHECK(retained <= capacity);
        CHECK(queue.check_room(std::string(capacity - 128, 'k'), 0));
        CHECK_FALSE(queue.check_room(std::string(capacity - 128, 'k'), 1));
    }
}

TEST_CASE("arbitrary bytes are rejected, or are exactly the updates that were parsed") {
    for (std::uint64_t seed = 1; seed <= 5000; ++seed) {
        std::mt19937_64 random{seed};
        std::vector<std::byte> batch(random() % 12);
        for (std::byte& b : batch) b = static_cast<std::byte>(random() % 3);
        auto const updates = parse_update_batch(batch);
        if (!updates) continue;
        std::size_t size = 1;
        for (byte_view const update : *updates) size += 2 + update.size();
        CHECK(size == batch.size());
        CHECK(batch.at(0) == std::byte{1});
    }
}
