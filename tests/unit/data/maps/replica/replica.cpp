// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the merge rules.
#include <peerkit/data/maps/replica/replica.hpp>

#include <peerkit/data/maps/replica/map_store.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include <support/lone_host.hpp>

using namespace peerkit::data::detail;

namespace {

struct lone_replica {
    tests::lone_host host;
    map_store store{host, {}, 1};
    replica& local = store.get_or_create(0);

    [[nodiscard]] std::string_view value() const { return local.find({"k"}).value().value; }
};

} // namespace

TEST_CASE("the last writer wins regardless of arrival order") {
    std::array const records{record{{"k"}, "old", 1, 9, 1}, record{{"k"}, "tied", 2, 7, 1},
                             record{{"k"}, "new", 2, 8, 1}};
    std::array<std::size_t, 3> order{0, 1, 2};
    do {
        lone_replica s;
        for (std::size_t const i : order) REQUIRE(s.local.merge(records[i]));
        CHECK(s.value() == "new");
    } while (std::ranges::next_permutation(order).found);
}

TEST_CASE("a local write replaces a record with a future timestamp") {
    lone_replica s;
    record const future{{"k"}, "future", 1'000'000, 9, 1};
    REQUIRE(s.local.merge(future));
    CHECK(s.local.write({{"k"}, "now"}, 5).value().is_newer_than(future));
}

TEST_CASE("a local write is newer than any collected tombstone") {
    lone_replica s;
    record const tombstone{{"k"}, "", 1'000'000, 9, 1, 1, true};
    REQUIRE(s.local.merge_in_order(tombstone));
    REQUIRE(s.local.evict_erasure(2'000'000));
    CHECK(s.local.write({{"k"}, "again"}, 5).value().is_newer_than(tombstone));
}

TEST_CASE("a covered record is not accepted again") {
    lone_replica s;
    s.local.raise_version(9, 1);
    REQUIRE(s.local.merge({{"k"}, "erased long ago", 1, 9, 1}));
    CHECK_FALSE(s.local.find({"k"}));
}

TEST_CASE("a tombstone is kept until it is covered") {
    lone_replica s;
    REQUIRE(s.local.merge({{"k"}, "", 1, 9, 5, 1, true}));
    s.local.expire_next(deadline_kind::tombstone);
    CHECK(s.local.find({"k"}));
}

TEST_CASE("writes beyond a gap become covered when the gap is filled") {
    lone_replica s;
    for (std::uint64_t const sequence : {5U, 6U, 7U})
        REQUIRE(s.local.merge_in_order({{"k"}, "", sequence, 9, sequence}));
    s.local.raise_version(9, 3);
    CHECK(s.local.versions().sequence_of(9) == 3);
    s.local.raise_version(9, 4);
    CHECK(s.local.versions().sequence_of(9) == 7);
}
