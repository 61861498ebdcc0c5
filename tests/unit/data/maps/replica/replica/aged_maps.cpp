// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of replicas that have had many writers.
#include <peerkit/data/maps/replica/replica.hpp>

#include <peerkit/data/maps/replica/map_store.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include <support/lone_host.hpp>

using namespace peerkit::data::detail;

TEST_CASE("a partition forgets old writers, but not those that it has records of") {
    tests::lone_host host;
    map_store store{host, {}, 1'024};
    replica& local = store.get_or_create(0);
    record const oldest{{"untouched"}, "v", 1, 1, 1};
    REQUIRE(local.merge_in_order(oldest));
    for (std::uint64_t writer = 2; writer < 1'000; ++writer)
        REQUIRE(local.merge_in_order({{"k"}, "v", writer, writer, 1}));
    CHECK(local.versions().entries().size() == 2 + 32);
    CHECK(local.versions().covers(oldest));
    CHECK(local.versions().sequence_of(998) == 1);
    CHECK(local.check_invariants().empty());
}

TEST_CASE("large version vectors do not make an idle map compact its file") {
    tests::lone_host host;
    map_store store{host, {}, 1'024};
    for (std::size_t partition = 0; partition < 4; ++partition) {
        replica& local = store.get_or_create(partition);
        for (std::uint64_t writer = 1; writer < 100; ++writer) local.raise_version(writer, 1);
    }
    map_store whole{host, {}, 1};
    for (std::uint64_t writer = 1; writer < 60'000; ++writer) whole.get_or_create(0).raise_version(writer, 1ULL << 60U);
    for (map_store* const map : {&store, &whole}) {
        map->begin_log({.header = {.partitions = static_cast<std::uint16_t>(map->partitions())}}, false);
        for (int i = 0; i < 10 && map->next_write(); ++i) map->on_written({});
        CHECK_FALSE(map->next_write());
    }
}

TEST_CASE("a writer counts as forgotten only if enough others have come since its write") {
    constexpr std::uint64_t hour = 3'600'000'000;
    record const old{{"k"}, "v", 5 * hour, version_vector::first_writer_at(hour), 1};
    version_vector earlier, later;
    for (std::uint64_t i = 1; i < version_vector::max_idle_writers; ++i) {
        CHECK_FALSE(later.has_outlived(old));
        earlier.raise(version_vector::first_writer_at(2 * hour) + i, 1);
        later.raise(version_vector::first_writer_at(6 * hour) + i, 1);
    }
    CHECK_FALSE(earlier.has_outlived(old));
    CHECK(later.has_outlived(old));
    later.raise(old.writer, 1);
    CHECK_FALSE(later.has_outlived(old));
}
