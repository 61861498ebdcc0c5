// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of log compaction, durability and recovery from a full disk.
#include <peerkit/data/maps/storage/map_journal.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <string>

#include <support/data_clusters.hpp>
#include <support/lone_host.hpp>
#include <support/memory_disk.hpp>

using namespace std::chrono_literals;
using namespace peerkit::data::detail;

TEST_CASE("compaction keeps the file small under repeated overwrites") {
    tests::lone_host host;
    map_store store{host, {}, 1};
    tests::memory_disk disk;
    disk.load(store);
    std::string const value(10'000, 'v');
    for (int i = 0; i < 2'000; ++i) {
        REQUIRE(store.get_or_create(0).write({{std::to_string(i % 10)}, value}, 1));
        disk.write_all(store);
        REQUIRE(disk.current.value().size() < 1'300'000);
    }
}

TEST_CASE("a change is durable only once its disk write has completed") {
    tests::lone_host host;
    map_store store{host, {}, 1};
    tests::memory_disk{}.load(store);
    store.get_or_create(0).raise_floor(1);
    REQUIRE(store.next_write());
    store.get_or_create(0).raise_floor(2);
    CHECK_FALSE(store.is_durable(1));
    store.on_written({});
    CHECK(store.is_durable(1));
    CHECK_FALSE(store.is_durable(2));
}

TEST_CASE("erasing keys succeeds on a disk that has filled during compaction, and frees it") {
    tests::partitioned_cluster c{1, {.copies = 1}, {.directory = "maps"}};
    c.disk_of(0).capacity = 5'000'000;
    std::string const value(20'000, 'v');
    c.fill(0, 100, value);
    for (int i = 0; c.run(0, c.map(0).set("99", value)); ++i) REQUIRE(i < 1'000);
    REQUIRE(c.map(0).status().disk);

    c.erase(0, 80);
    SUBCASE("the deletions are durable") {
        c.power_off(0);
        c.restart(0);
    }
    SUBCASE("without a restart") {}
    REQUIRE(c.eventually([&] { return c.disk_of(0).used() < 1'000'000 && !c.map(0).status().disk; }));
    CHECK(c.count_of(0, 100, value) == 20);
    CHECK(c.run(0, c.map(0).set("new", value)));
}

TEST_CASE("a replicated map that keeps writing to a full disk recovers once enough is erased") {
    tests::replicated_cluster c{1, {.directory = "maps"}};
    c.disk_of(0).capacity = 5'000'000;
    for (int i = 0; i < 500; ++i) {
        REQUIRE(c.map(0).set(std::to_string(i % 100), std::string(20'000, 'v')));
        c.run_for(20ms);
    }
    REQUIRE_FALSE(c.confirm(0, 0));
    for (int i = 0; i < 80; ++i) REQUIRE(c.map(0).erase(std::to_string(i)));
    CHECK(c.confirm(0, 0));
    c.power_off(0);
    c.restart(0);
    CHECK(c.map(0).status().keys == 20);
}

TEST_CASE("a map can be emptied even if its log has taken the last byte of the disk") {
    tests::partitioned_cluster c{1, {.copies = 1}, {.directory = "maps"}};
    c.fill(0, 100, std::string(20'000, 'v'));
    c.disk_of(0).fill();
    CHECK_FALSE(c.run(0, c.map(0).erase("0")));
    for (std::size_t i = 1; i < 100; ++i)
        CHECK(c.run(0, c.map(0).erase(std::to_string(i))).error() == peerkit::data::data_error::disk_behind);
    REQUIRE(c.eventually([&] { return !c.map(0).status().disk; }));
    CHECK(c.run(0, c.map(0).set("new", "v")));
    c.power_off(0);
    c.restart(0);
    CHECK(c.list(0, "").value() == tests::listing{{"new", "v"}});
}
