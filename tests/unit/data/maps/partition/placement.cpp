// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of partition placement.
#include <peerkit/data/maps/partition/placement.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>

#include <support/lone_host.hpp>

using namespace peerkit::data::detail;

namespace {

struct placement_fixture {
    void add(std::uint64_t number, msg::placement_entry const& entry) {
        peerkit::byte_sink part;
        entry.write(part);
        REQUIRE(members.on_event(host.add_member(tests::numbered_id(number), number, part.take())));
        known.update();
        layout.update();
    }
    [[nodiscard]] std::size_t partitions_of(std::uint64_t number) const {
        std::size_t count = 0;
        for (std::size_t i = 0; i < partition_count; ++i) count += layout.rank(i, tests::numbered_id(number)) ? 1U : 0U;
        return count;
    }

    tests::lone_host host;
    group members{host, {}};
    map_store store{host, {}, partition_count};
    roster known{members, store, std::chrono::minutes{1}};
    placement layout{members, known};
};

} // namespace

TEST_CASE("a key's partition is stable across releases") { CHECK(partition_of("user:17") == 269); }

TEST_CASE("a node with three times the weight owns about three times as many partitions") {
    placement_fixture s;
    s.add(1, {1, 1, 1, true});
    s.add(2, {1, 1, 3, true});
    s.add(3, {1, 1, 0, true});
    CHECK(s.partitions_of(2) > 720);
    CHECK(s.partitions_of(2) < 816);
    CHECK(s.partitions_of(3) == 0);
}

TEST_CASE("the only node in a second zone owns a replica of every partition") {
    placement_fixture s;
    for (std::uint64_t i = 1; i <= 5; ++i) s.add(i, {2, 2, 1, true, i == 5 ? "b" : "a"});
    CHECK(s.partitions_of(5) == partition_count);
}

TEST_CASE("a node with an invalid announcement owns nothing") {
    placement_fixture s;
    s.add(1, {200, 1, 1, true});
    CHECK(s.layout.storage_nodes().empty());
}
