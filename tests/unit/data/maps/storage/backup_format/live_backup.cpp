// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A live map is backed up to a file and restored into another cluster.
#include <peerkit/data/maps/storage/backup_format.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>

#include <support/data_clusters.hpp>
#include <support/scratch_directory.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;

TEST_CASE("a backup taken through a crash and a join restores into clusters of other sizes and kinds") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    std::string const file = scratch.path("backup"), value(1'000, 'v');
    std::string const longest_key(peerkit::data::most_key, '\xff'), longest_value(peerkit::data::most_value, 'w');
    {
        tests::partitioned_cluster source{5};
        source.fill(0, 1'500, value);
        REQUIRE(source.run(1, source.map(1).set(longest_key, longest_value, 1h)));
        REQUIRE(source.run(1, source.map(1).set("online", "", {.with_writer = true})));
        REQUIRE(source.run(1, source.map(1).set("expired", "", 1ms)));
        REQUIRE(source.run(1, source.map(1).add(longest_key, -7)));
        REQUIRE(source.add(1, 1, 5) + source.add(2, 1, 6) == 2);
        source.net().set_stream_rate(200'000);
        source.after(500ms, [&] {
            source.power_off(4);
            source.spawn();
        });
        auto const summary = source.run(0, source.map(0).back_up(file), 5min).value();
        CHECK_FALSE(source.up(4));
        CHECK(summary.keys == 1'501);
        CHECK(summary.counters == 2);
    }

    tests::partitioned_cluster smaller{2};
    for (int i = 0; i < 2; ++i) REQUIRE(smaller.run(0, smaller.map(0).restore(file), 1min)); // it is idempotent
    CHECK(smaller.copies() == 2 * 1'501);
    CHECK(smaller.count_of(1, 1'500, value) == 1'500);
    CHECK(smaller.run(1, smaller.map(1).ttl(longest_key)).value() > 55min);
    CHECK(smaller.add(1, 1, 100) == 1);
    CHECK(smaller.hits(0).value() == 111);

    tests::replicated_cluster replicated{3};
    REQUIRE(replicated.run(0, replicated.map(0).restore(file), 1min));
    replicated.power_off(0);
    CHECK(replicated.map(2).status().keys == 1'501);
    CHECK((replicated.map(2).get(longest_key) == longest_value));
    CHECK(replicated.map(2).count(longest_key) == -7);
    REQUIRE(replicated.run(2, replicated.map(2).back_up(scratch.path("again")), 1min));
    CHECK(scratch.read("again").size() + 1'000 > scratch.read("backup").size());
}

TEST_CASE("a restore skips the keys that have expired since the backup") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    tests::replicated_cluster c{1};
    REQUIRE(c.map(0).set("short", "v", 1min));
    REQUIRE(c.map(0).set("long", "v", 3min));
    REQUIRE(c.run(0, c.map(0).back_up(scratch.path("backup"))));
    REQUIRE(c.map(0).erase("long"));
    c.run_for(2min);
    REQUIRE(c.run(0, c.map(0).restore(scratch.path("backup"))));
    CHECK(c.map(0).list("") == tests::listing{{"long", "v"}});
    CHECK(c.map(0).ttl("long") <= 1min);
}

TEST_CASE("a backup fails rather than leave out unavailable partitions") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    tests::partitioned_cluster c{2, {.copies = 1}};
    c.fill(0, 100, "v");
    c.crash(1);
    CHECK(c.run(0, c.map(0).back_up(scratch.path("backup")), 5min).error() == data_error::unavailable);
    CHECK_FALSE(scratch.has("backup"));
}

TEST_CASE("an outage or a loss fails a backup within seconds, until the loss is accepted") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    std::string const file = scratch.path("backup");
    tests::partitioned_cluster c{2, {.copies = 1, .fail_on_loss = false}, {.directory = "maps"}};
    c.fill(0, 100, "v");
    REQUIRE(c.run(0, c.map(0).back_up(file)));
    std::string const complete = scratch.read("backup");
    c.crash(1);
    c.run_for(20s);
    CHECK(c.run(0, c.map(0).back_up(file), 5s).error() == data_error::unavailable);
    c.run_for(2min);
    CHECK(c.run(0, c.map(0).back_up(file), 5s).error() == data_error::partitions_lost);
    CHECK(scratch.read("backup") == complete);
    REQUIRE(c.run(0, c.map(0).accept_loss()));
    CHECK(c.run(0, c.map(0).back_up(file)).value().keys < 100);
}

TEST_CASE("increments continue from a restored counter on every node") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    tests::partitioned_cluster c{3};
    REQUIRE(c.add(1, 1, 5) + c.add(2, 1, 2) == 2);
    REQUIRE(c.run(0, c.map(0).back_up(scratch.path("backup"))));
    REQUIRE(c.add(1, 1, 10) + c.add(2, 1, 20) == 2);
    SUBCASE("that was changed") {}
    SUBCASE("that was erased") { REQUIRE(c.run(0, c.map(0).erase_counter("hits"))); }
    REQUIRE(c.run(1, c.map(1).restore(scratch.path("backup"))));
    CHECK(c.hits(0).value() == 7);
    REQUIRE(c.add(1, 1, 1) + c.add(2, 1, 1) == 2);
    CHECK(c.hits(0).value() == 9);
}

TEST_CASE("restoring a counter fails while a participant that caches it is unreachable") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    std::string const file = scratch.path("backup");
    tests::partitioned_cluster c{3, tests::partitioned_cluster::first_is_client};
    REQUIRE(c.add(0, 1, 5) == 1);
    REQUIRE(c.run(1, c.map(1).back_up(file)));
    REQUIRE(c.add(0, 1, 10) == 1);

    c.net().partition({{0}});
    CHECK_FALSE(c.run(1, c.map(1).restore(file), 1min));
    c.net().heal();
    REQUIRE(c.eventually([&] { return c.all_see_all(); }));
    REQUIRE(c.run(1, c.map(1).restore(file), 1min));
    REQUIRE(c.add(0, 1, 1) == 1);
    CHECK(c.hits(1).value() == 6);

    c.power_off(0);
    c.run_for(30s);
    CHECK(c.run(1, c.map(1).restore(file), 5s)); // a dead participant holds nothing up
}

TEST_CASE("a truncated backup restores nothing, and a full map fails the restore") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    tests::replicated_cluster source{1};
    source.fill(0, 2'000);
    REQUIRE(source.run(0, source.map(0).back_up(scratch.path("backup"))));
    scratch.write("truncated", scratch.read("backup").substr(0, 200'000));

    tests::partitioned_cluster target{2, {}, {.max_bytes = 100'000}};
    CHECK(target.run(0, target.map(0).restore(scratch.path("truncated"))).error() == data_error::bad_backup);
    CHECK(target.copies() == 0);
    CHECK(target.run(0, target.map(0).restore(scratch.path("backup"))).error() == data_error::map_full);
}
