// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the persistent array.
#include <peerkit/gossip/members/persistent_array.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <vector>

using peerkit::membership::detail::edition;
using peerkit::membership::detail::persistent_array;

TEST_CASE("a persistent array shares all but the neighbours of a changed element with its copy") {
    persistent_array<std::size_t> array;
    for (std::size_t i = 0; i < 5000; ++i) array.edit(i, edition{1}) = i;
    persistent_array<std::size_t> const copy = array;
    array.edit(700, edition{2}) = 1;
    array.edit(9000, edition{2}) = 2;
    CHECK(*copy.find(700) == 700);
    CHECK(*array.find(700) == 1);
    CHECK(*array.find(701) == 701);
    CHECK(copy.find(9000) == nullptr);
    CHECK(array.find(7000) == nullptr);
    CHECK(array.end() == 9001);

    std::vector<std::size_t> unshared;
    copy.for_each_unshared(array, [&](std::size_t index) { unshared.push_back(index); });
    CHECK(std::ranges::count(unshared, 700) == 1);
    CHECK(unshared.back() == 9000);
    CHECK(unshared.size() <= 32);
}
