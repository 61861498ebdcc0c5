// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the lists of allowed and banned nodes.
#include <peerkit/gossip/access_lists.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include <peerkit/core/rng.hpp>

using namespace peerkit;
using gossip::access_lists;

namespace {

/// The id that begins with `front` and ends with `back`.
node_id id_of(std::uint8_t front, std::uint8_t back = 0) {
    node_id id;
    id.bytes.front() = std::byte{front};
    id.bytes.back() = std::byte{back};
    return id;
}

} // namespace

TEST_CASE("without lists every node is admitted") {
    access_lists const lists;
    CHECK(lists.admits_all());
    CHECK_FALSE(lists.is_restricted());
    CHECK(lists.admits(id_of(1)));
    CHECK_FALSE(lists.refuses(id_of(1).short_id()));
}

TEST_CASE("an allow list admits only its nodes, and an empty one admits none") {
    access_lists lists;
    lists.allow_only({id_of(3), id_of(1), id_of(3)});
    CHECK(lists.allowed().size() == 2);
    CHECK(lists.admits(id_of(1)));
    CHECK_FALSE(lists.admits(id_of(2)));
    lists.allow_only({});
    CHECK(lists.is_restricted());
    CHECK_FALSE(lists.admits(id_of(1)));
}

TEST_CASE("a ban overrides the allow list until it is lifted") {
    access_lists lists;
    lists.allow_only({id_of(1), id_of(2)});
    CHECK(lists.ban(id_of(1)));
    CHECK_FALSE(lists.ban(id_of(1)));
    CHECK_FALSE(lists.admits(id_of(1)));
    CHECK(lists.admits(id_of(2)));
    CHECK(lists.unban(id_of(1)));
    CHECK_FALSE(lists.unban(id_of(1)));
    CHECK(lists.admits(id_of(1)));
}

TEST_CASE("a short id is refused if it matches no allowed node, or matches a banned one") {
    access_lists lists;
    lists.allow_only({id_of(1, 1), id_of(1, 2), id_of(2)});
    CHECK_FALSE(lists.refuses(id_of(1, 9).short_id()));
    CHECK(lists.refuses(id_of(3).short_id()));
    lists.ban(id_of(2, 7));
    CHECK(lists.admits(id_of(2)));
    CHECK(lists.refuses(id_of(2).short_id()));
}

TEST_CASE("with distinct short ids, a node is refused by its short id exactly if it is not admitted") {
    seeded_rng rng{5};
    auto const any = [&] { return id_of(static_cast<std::uint8_t>(rng() % 12)); };
    for (int round = 0; round < 500; ++round) {
        access_lists lists;
        if ((rng() & 1U) != 0) {
            std::vector<node_id> ids(rng() % 8);
            for (node_id& id : ids) id = any();
            lists.allow_only(std::move(ids));
        }
        for (std::uint64_t bans = rng() % 4; bans != 0; --bans) lists.ban(any());
        for (std::uint8_t i = 0; i < 12; ++i) CHECK(lists.admits(id_of(i)) != lists.refuses(id_of(i).short_id()));
    }
}
