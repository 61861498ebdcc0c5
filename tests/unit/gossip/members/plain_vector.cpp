// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests that plain_vector behaves like std::vector.
#include <peerkit/gossip/members/plain_vector.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <random>
#include <utility>
#include <vector>

using peerkit::membership::detail::plain_vector;

TEST_CASE("a plain vector matches a std::vector under random operations") {
    std::mt19937 random{7};
    plain_vector<unsigned> list;
    std::vector<unsigned> model;
    for (unsigned value = 0; value < 3000; ++value) {
        std::size_t const at = random() % (model.size() + 1);
        auto const position = model.begin() + static_cast<std::ptrdiff_t>(at);
        auto const should_erase = [&](unsigned element) { return element % 97 == value % 97; };
        switch (random() % 6) {
        case 0:
            list.erase_if(should_erase);
            std::erase_if(model, should_erase);
            break;
        case 1: {
            std::size_t const count = std::min<std::size_t>(value % 3, model.size() - at);
            list.erase(list.begin() + at, count);
            model.erase(position, position + static_cast<std::ptrdiff_t>(count));
            break;
        }
        case 2:
            list.push_back(value);
            model.push_back(value);
            break;
        case 3: CHECK(list.emplace_back() == model.emplace_back()); break;
        default: CHECK(list.insert(at, value) == *model.insert(position, value));
        }
        REQUIRE(std::equal(list.begin(), list.end(), model.begin(), model.end()));
    }
}

TEST_CASE("a plain vector finds the first matching value") {
    plain_vector<int> list;
    auto const even = [](int value) { return value % 2 == 0; };
    CHECK(list.find_if(even) == nullptr);
    for (int const value : {1, 2, 4}) list.push_back(value);
    CHECK(list.find_if(even) == &list[1]);
}

TEST_CASE("a plain vector can append one of its own values while it grows") {
    plain_vector<int> list;
    list.push_back(5);
    for (int i = 0; i < 8; ++i) list.push_back(list[0]);
    CHECK(std::count(list.begin(), list.end(), 5) == 9);
}

TEST_CASE("copying a plain vector duplicates its values, and moving it transfers them") {
    plain_vector<int> list;
    list.push_back(1);
    plain_vector<int> copy;
    copy = list;
    copy[0] = 2;
    int const* const values = list.begin();
    plain_vector<int> const moved = std::move(list);
    CHECK(moved.begin() == values);
    CHECK(moved[0] == 1);
    CHECK(copy[0] == 2);
}

TEST_CASE("a plain vector destroys each value once") {
    auto const counted = std::make_shared<int>();
    {
        plain_vector<std::shared_ptr<int>> list;
        for (int i = 0; i < 5; ++i) list.push_back(counted);
        CHECK(counted.use_count() == 6);
        list.pop_back();
        list.erase(list.begin());
        CHECK(counted.use_count() == 4);
    }
    CHECK(counted.use_count() == 1);
}

TEST_CASE("a plain vector keeps its memory when values are removed") {
    plain_vector<int> list;
    list.reserve(10);
    for (int const value : {1, 2}) list.push_back(value);
    list.pop_back();
    CHECK(list.back() == 1);
    list.clear();
    CHECK(list.empty());
    CHECK(list.capacity() == 10);
}

TEST_CASE("filling up a plain vector keeps its values and reserves no spare capacity") {
    plain_vector<int> list;
    list.push_back(1);
    list.fill_up(3, 7);
    list.fill_up(2, 8);
    CHECK(std::vector<int>(list.begin(), list.end()) == std::vector{1, 7, 7});
    CHECK(list.capacity() == 3);
}
