// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the blocks in a record.
#include <peerkit/wire/detail/record_block.hpp>

#include <doctest/doctest.h>

#include <array>

using namespace peerkit;
using wire::find_block;

TEST_CASE("a block is found by its type, also behind others") {
    std::array const blocks{std::byte{3}, std::byte{0}, std::byte{1}, std::byte{9},
                            std::byte{5}, std::byte{0}, std::byte{0}};
    REQUIRE(find_block(blocks, 3).has_value());
    CHECK(find_block(blocks, 3)->size() == 1);
    CHECK((*find_block(blocks, 3))[0] == std::byte{9});
    CHECK(find_block(blocks, 5)->empty());
    CHECK_FALSE(find_block(blocks, 4));
    CHECK_FALSE(find_block({}, 1));
}

TEST_CASE("what a node says of its run is a block of type 1") {
    wire::run_block run{2, 3, {}};
    run.key[31] = std::byte{7};
    auto const encoded = run.encode();
    auto const found = find_block(encoded, wire::run_block::type);
    REQUIRE(found.has_value());
    REQUIRE(found->size() == wire::run_block::size);
    CHECK((*found)[0] == std::byte{2});
    CHECK((*found)[1] == std::byte{3});
    CHECK(found->back() == std::byte{7});
}
