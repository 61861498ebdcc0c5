// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of whom a node has forgotten.
#include <peerkit/gossip/members/forgotten.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

using peerkit::short_id;
using peerkit::time_point;
using peerkit::membership::forgotten;
using std::chrono::seconds;

TEST_CASE("the incarnation that was forgotten is covered, and all before it, but none after") {
    forgotten f{4};
    CHECK(f.find(short_id{7}, 1) == nullptr);
    CHECK(f.find(short_id{0}, 0) == nullptr);
    f.add({short_id{7}, 5});
    CHECK(f.find(short_id{7}, 4) != nullptr);
    CHECK(f.find(short_id{7}, 5) != nullptr);
    CHECK(f.find(short_id{7}, 6) == nullptr);
    CHECK(f.find(short_id{8}, 5) == nullptr);
    f.add({short_id{7}, 9});
    CHECK(f.find(short_id{7}, 9) != nullptr);
    f.erase(short_id{7});
    CHECK(f.entries().empty());
}

TEST_CASE("a full set drops the member that departed first, and mistakes no other for it") {
    forgotten f{100};
    for (std::uint64_t i = 1; i <= 100; ++i) f.add({short_id{i * 37 % 101}, 1, time_point{seconds{i}}});
    CHECK_FALSE(f.has_overflowed());
    f.add({short_id{500}, 1, time_point{seconds{0}}});
    CHECK(f.find(short_id{500}) == nullptr);
    f.add({short_id{501}, 1, time_point{seconds{200}}});
    CHECK(f.has_overflowed());
    CHECK(f.find(short_id{501}) != nullptr);
    for (std::uint64_t i = 1; i <= 100; ++i) CHECK((f.find(short_id{i}) == nullptr) == (i == 37));
}
