// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the sliding-window map and its stragglers, including a comparison with an ordinary map.
#include <peerkit/gossip/messaging/number_window.hpp>

#include <doctest/doctest.h>

#include <map>
#include <random>

using peerkit::gossip::detail::number_window;

TEST_CASE("a number keeps its value until the window passes it") {
    number_window all{1000};
    CHECK(all[1000] == 0);
    all.set(1000, 5);
    all.set(1100, 6);
    CHECK(all[1000] == 5);
    CHECK(all[1050] == 0);
    CHECK(all[1100] == 6);
    CHECK(all.end() == 1101);
    all.pass(1050, [](number_window::value) { return false; });
    CHECK(all.low() == 1050);
    CHECK(all[1000] == 0);
    CHECK(all[1100] == 6);
}

TEST_CASE("a straggler is found below the window until it is set to 0") {
    number_window all{1};
    all.set(1, 7);
    all.set(2, 8);
    all.pass(50'000, [](number_window::value mapped) { return mapped == 7; });
    CHECK(all[1] == 7);
    CHECK(all[2] == 0);
    all.set(1, 9);
    CHECK(all[1] == 9);
    all.set(1, 0);
    CHECK(all[1] == 0);
}

TEST_CASE("a window agrees with a map under random sets and passes") {
    std::mt19937_64 random{7};
    number_window all{1U << 20U};
    std::map<std::uint64_t, number_window::value> map;
    std::uint64_t low = all.low();
    for (int step = 0; step < 20'000; ++step) {
        std::uint64_t const number = low + random() % 300;
        auto const mapped = static_cast<number_window::value>(random() % 4);
        if (random() % 8 != 0) {
            all.set(number, mapped);
            map[number] = mapped;
        } else {
            low += random() % 40;
            all.pass(low, [](number_window::value v) { return v == 3; });
            std::erase_if(map, [&](auto const& e) { return e.first < low && e.second != 3; });
        }
        std::uint64_t const asked = low - 50 + random() % 400;
        auto const found = map.find(asked);
        REQUIRE(all[asked] == (found == map.end() ? 0 : found->second));
    }
}
