// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a registry's database: changes as a whole or not at all, and nothing acknowledged is lost.
#include <peerkit/registry_server/disk/registry_database.hpp>

#include "support/namespaces.hpp"
#include "support/registry_rows.hpp"
#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <limits>
#include <string>
#include <thread>
#include <vector>

using namespace peerkit;
using registry::durable_change;
using registry::saved_state;
using store::registry_database;
using store::sqlite_connection;
using store::store_error;
using tests::registry_row;
using tests::same;
using tests::scratch_directory;

namespace {

using changes = std::vector<durable_change>;

constexpr network_id network{{std::byte{7}}};

result<registry_database> open(scratch_directory const& scratch) {
    return registry_database::open(scratch.path("data/registry.sqlite"), network);
}
std::int64_t asked(scratch_directory const& scratch, std::string const& sql) {
    auto db = sqlite_connection::open(scratch.path("data/registry.sqlite"));
    REQUIRE(db);
    auto const answer = db->integer(sql);
    REQUIRE(answer);
    return *answer;
}
registry::tombstone gone(std::uint64_t seed, std::uint64_t version) {
    auto made = registry::tombstone::of(registry_row(seed, 0), 1'700'000'200'000);
    made.version = version;
    made.expired = seed % 2 == 1;
    return made;
}

} // namespace

TEST_CASE("a registry's database is the sum of the changes, in this process and the next") {
    scratch_directory const scratch{tests::fast_parent()};
    constexpr std::uint64_t epoch = std::numeric_limits<std::uint64_t>::max() - 1;
    saved_state expected;
    {
        auto db = open(scratch);
        REQUIRE(db);
        REQUIRE(same(db->load().value(), saved_state{}));
        REQUIRE(db->apply({}));
        REQUIRE(db->apply(changes{registry::table_reset{epoch}, registry::row_put{registry_row(2, 1)},
                                  registry::row_put{registry_row(3, 2)}, registry::row_put{registry_row(4, 3)},
                                  registry::table_at{epoch, 3, 0}}));
        expected.epoch = epoch;
        expected.version = 3;
        expected.rows = {registry_row(2, 1), registry_row(3, 2), registry_row(4, 3)};
        CHECK(same(db->load().value(), expected));

        // A row changes, one goes, one is touched, writes are queued.
        expected.rows[0].status = registry::node_status::offline;
        expected.rows[0].record = tests::stored_record(2, {}, 1'800'000'000'000'000);
        expected.rows[0].version = 4;
        expected.rows[1].last_heartbeat_ms = 1'700'000'300'000;
        expected.rows[1].uptime_ms = 300'000;
        expected.rows[1].standing = registry::node_row::best_standing;
        auto const& touched = expected.rows[1];
        REQUIRE(db->apply(
            changes{registry::row_put{expected.rows[0]}, registry::row_removed{gone(4, 5)},
                    registry::row_touched{touched.id, touched.last_heartbeat_ms, touched.uptime_ms, touched.standing},
                    registry::row_touched{gone(4, 5).id, 1, 1, 1}, registry::table_at{epoch, 5, 0},
                    registry::write_queued{7, {std::byte{1}}}, registry::write_queued{6, {}},
                    registry::write_queued{7, {std::byte{2}, std::byte{0}}}}));
        expected.rows.pop_back();
        expected.removed = {gone(4, 5)};
        expected.version = 5;
        expected.queue = {{6, {}}, {7, {std::byte{2}, std::byte{0}}}};
        CHECK(same(db->load().value(), expected));
    }
    auto db = open(scratch);
    REQUIRE(db);
    CHECK(same(db->load().value(), expected));
    CHECK(db->load()->rows[0] == expected.rows[1]); // ascending by version
    CHECK(db->load()->queue[0].number == 6);

    // One that was gone comes back; older tombstones are forgotten; the queue empties.
    REQUIRE(db->apply(changes{registry::row_removed{gone(5, 6)}, registry::row_removed{gone(6, 7)},
                              registry::row_removed{gone(9, 8)}, registry::row_put{registry_row(6, 9)},
                              registry::table_at{epoch, 9, 6}, registry::write_done{6}, registry::write_done{99}}));
    expected.rows.push_back(registry_row(6, 9));
    expected.removed = {gone(9, 8)};
    expected.version = 9;
    expected.floor = 6;
    expected.queue.erase(expected.queue.begin());
    CHECK(same(db->load().value(), expected));

    // A reset forgets rows and tombstones, and keeps the queue.
    REQUIRE(db->apply(changes{registry::table_reset{5}}));
    expected.rows.clear();
    expected.removed.clear();
    expected.epoch = 5;
    expected.version = expected.floor = 0;
    CHECK(same(db->load().value(), expected));
}

TEST_CASE("of changes that cannot all be stored none is") {
    scratch_directory const scratch{tests::fast_parent()};
    auto db = open(scratch);
    REQUIRE(db);
    REQUIRE(db->apply(changes{registry::table_reset{1}, registry::row_put{registry_row(2, 1)}}));
    saved_state const before = db->load().value();
    registry::node_row broken = registry_row(3, 2);
    broken.record.resize(10);
    auto const done = db->apply(changes{registry::row_put{registry_row(4, 2)}, registry::row_removed{gone(2, 3)},
                                        registry::write_queued{1, {}}, registry::row_put{broken}});
    REQUIRE_FALSE(done);
    CHECK(done.error() == store_error::bad_record);
    CHECK(same(db->load().value(), before));
    CHECK(db->apply(changes{registry::row_put{registry_row(4, 2)}}));
    CHECK(db->load()->rows.size() == 2);
}

#if defined(__linux__)
TEST_CASE("on a full disk changes are refused by name, and can be stored when there is room") {
    scratch_directory const scratch;
    tests::check_on_small_disk(scratch.path(), 512 * 1024, [&] {
        auto db = open(scratch);
        if (!db || !db->apply(changes{registry::table_reset{1}, registry::row_put{registry_row(2, 1)}})) return false;
        saved_state const before = db->load().value();
        changes many;
        for (std::uint64_t i = 3; i < 1500; ++i) many.emplace_back(registry::row_put{registry_row(i, i)});
        auto const done = db->apply(many);
        if (done || done.error() != store_error::full || !same(db->load().value(), before)) return false;
        many.resize(10);
        return db->apply(many) && db->load()->rows.size() == 11;
    });
}
#endif

TEST_CASE("a database belongs to one registry at a time, and people may read it") {
    scratch_directory const scratch{tests::fast_parent()};
    auto db = open(scratch);
    REQUIRE(db);
    auto const second = open(scratch);
    REQUIRE_FALSE(second);
    CHECK(second.error() == store_error::in_use);
    CHECK(second.error().position() == static_cast<std::uint64_t>(::getpid()));
    REQUIRE(db->apply(changes{registry::table_reset{1}, registry::row_put{registry_row(3, 9)}}));
    CHECK(asked(scratch, "SELECT count(*) FROM node_list WHERE name = 'node3' AND status = 'offline' AND"
                         " address = '192.0.2.3:9000' AND domain = 'example.test' AND registry = '[2001:db8::1]:8000'"
                         " AND first_seen = '2023-11-14 22:13:20' AND last_heartbeat = '2023-11-14 22:15:00' AND"
                         " uptime_s = 100 AND reputation = 50 AND found_by = 'dns+mdns' AND version = 9") == 1);
    auto const other = registry_database::open(scratch.path("data/other.sqlite"), network);
    CHECK(other);
}

TEST_CASE("changes are stored while snapshots are written on another thread, and each copy is whole") {
    scratch_directory const scratch{tests::fast_parent()};
    auto db = open(scratch);
    REQUIRE(db);
    std::atomic<int> copies = 0;
    std::thread copier{[&] {
        while (copies < 5 && db->write_snapshot(scratch.path("snapshots"), 5)) ++copies;
        copies = copies < 5 ? -1 : 5;
    }};
    for (std::uint64_t i = 2; copies >= 0 && copies < 5; i += 2) {
        CHECK(db->apply(changes{registry::row_put{registry_row(i - 1, i - 1)}, registry::row_put{registry_row(i, i)},
                                registry::table_at{1, i, 0}}));
    }
    copier.join();
    REQUIRE(copies == 5);
    for (std::string const& path : store::registry_snapshots(scratch.path("snapshots"))) {
        auto const copy = registry_database::open(path, network)->load();
        REQUIRE(copy);
        CHECK(copy->rows.size() == copy->version);
    }
}

TEST_CASE("a registry's database of version 1 is brought up to date, and everything in it is still there") {
    scratch_directory const scratch{tests::fast_parent()};
    std::filesystem::create_directory(scratch.path("data"));
    std::filesystem::copy_file(PEERKIT_TEST_DATA "/store/registry_v1.sqlite", scratch.path("data/registry.sqlite"));
    REQUIRE(asked(scratch, "PRAGMA user_version") == 1);
    saved_state expected;
    expected.epoch = std::numeric_limits<std::uint64_t>::max() - 1;
    expected.version = 9;
    expected.floor = 3;
    expected.rows = {registry_row(2, 6), registry_row(3, 7)};
    expected.removed = {gone(4, 9)};
    expected.queue = {{5, {std::byte{1}, std::byte{2}}}};
    {
        auto db = open(scratch);
        REQUIRE(db);
        CHECK(same(db->load().value(), expected));
        CHECK(asked(scratch, "SELECT network IS NULL FROM meta") == 1); // nobody has verified its records yet
        REQUIRE(db->apply(changes{registry::row_put{registry_row(7, 10)}}));
        expected.rows.push_back(registry_row(7, 10));
    }
    CHECK(asked(scratch, "PRAGMA user_version") == 5);
    CHECK(same(open(scratch)->load().value(), expected));
}

TEST_CASE("a registry uses a database to which a later release has added something, and leaves that in it") {
    scratch_directory const scratch{tests::fast_parent()};
    {
        auto db = open(scratch);
        REQUIRE(db->apply(changes{registry::row_put{registry_row(1, 1)}, registry::row_put{registry_row(2, 2)}}));
    }
    {
        auto db = sqlite_connection::open(scratch.path("data/registry.sqlite"));
        for (std::string const table : {"meta", "nodes", "figures", "tombstones", "queue"})
            REQUIRE(db->execute("ALTER TABLE " + table + " ADD COLUMN more INTEGER DEFAULT 1"));
        REQUIRE(db->execute("UPDATE nodes SET more = 7; UPDATE figures SET more = 7; PRAGMA user_version = 6"));
    }
    {
        auto db = open(scratch);
        REQUIRE(db);
        registry::node_row changed = registry_row(1, 3);
        REQUIRE(db->apply(changes{registry::row_put{changed}, registry::write_queued{1, {std::byte{1}}},
                                  registry::row_removed{{registry_row(2, 2).id, "d", "n", 1, 4, 5, false}}}));
        auto const held = db->load();
        REQUIRE(held);
        CHECK(held->rows.size() == 1);
        CHECK(held->removed.size() == 1);
        CHECK(held->queue.size() == 1);
    }
    CHECK(asked(scratch, "PRAGMA user_version") == 6);
    CHECK(asked(scratch, "SELECT n.more + f.more FROM nodes n JOIN figures f ON f.id = n.id") == 14);
}

TEST_CASE("a database that is damaged, of a later version or something else is refused and left as it is") {
    scratch_directory const scratch{tests::fast_parent()};
    auto const refused = [&](store_error what) {
        std::string const before = scratch.read("data/registry.sqlite");
        auto const db = open(scratch);
        REQUIRE_FALSE(db);
        CHECK(db.error() == what);
        CHECK(scratch.read("data/registry.sqlite") == before);
    };
    { REQUIRE(open(scratch)); }
    {
        auto db = sqlite_connection::open(scratch.path("data/registry.sqlite"));
        REQUIRE(db->execute("PRAGMA user_version = 100; PRAGMA wal_checkpoint(TRUNCATE)"));
    }
    refused(store_error::newer_format);
    {
        auto db = sqlite_connection::open(scratch.path("data/registry.sqlite"));
        REQUIRE(db->execute("PRAGMA application_id = 3"));
    }
    refused(store_error::not_ours);
    scratch.write("data/registry.sqlite", std::string(9000, 'x'));
    refused(store_error::damaged);
}

TEST_CASE("a stored row that cannot be ours is left out and counted, and the others are there") {
    for (char const* harm :
         {"UPDATE nodes SET record = x'00' WHERE version = 9", "UPDATE nodes SET id = x'00' WHERE version = 9",
          "UPDATE nodes SET lease = x'00' WHERE version = 9", "UPDATE figures SET standing = 99999",
          "UPDATE nodes SET domain = hex(zeroblob(200)) WHERE version = 9",
          "INSERT INTO tombstones VALUES (x'00', '', '', 1, 1, 1, 0)"}) {
        CAPTURE(harm);
        scratch_directory const scratch{tests::fast_parent()};
        auto db = open(scratch);
        REQUIRE(db->apply(changes{registry::table_reset{1}, registry::row_put{registry_row(3, 9)}}));
        REQUIRE(sqlite_connection::open(scratch.path("data/registry.sqlite"))->execute(harm));
        REQUIRE(db->apply(changes{registry::row_put{registry_row(4, 10)}}));
        auto const found = db->load();
        REQUIRE(found);
        CHECK(found->unreadable == 1);
        CHECK(found->rows.back() == registry_row(4, 10));
        CHECK(found->removed.empty());
    }
}

TEST_CASE("a database is of one network from its first change on, and a registry of another does not get it") {
    scratch_directory const scratch{tests::fast_parent()};
    std::string const path = scratch.path("data/registry.sqlite");
    network_id const other{{std::byte{8}}};
    { REQUIRE(registry_database::open(path, other)); } // changed nothing
    { REQUIRE(open(scratch)->apply(changes{registry::write_queued{1, {}}})); }
    auto const refused = registry_database::open(path, other);
    REQUIRE_FALSE(refused);
    CHECK(refused.error() == store_error::not_ours);
    CHECK(refused.error().field() == "network");
    auto db = open(scratch);
    REQUIRE(db);
    CHECK(db->load()->epoch == 0);
    REQUIRE(db->apply(changes{registry::table_reset{1}, registry::table_at{1, 2, 0, true}}));
    CHECK(db->load()->follows);
    REQUIRE(db->apply(changes{registry::port_moved{8001}, registry::table_at{2, 2, 0}}));
    CHECK_FALSE(db->load()->follows);
    CHECK(db->load()->port == 8001);
    db = fail(store_error::busy); // closed
    CHECK(registry_database::open(path, other).error() == store_error::not_ours);
}

TEST_CASE("a registry killed while it writes has lost nothing that was acknowledged, and nothing by halves") {
    scratch_directory const scratch{tests::fast_parent()};
    std::uint64_t known = 0; // the last batch that was durable
    int lost = 0;
    for (int round = 0; round < 100; ++round) {
        int said[2] = {-1, -1};
        REQUIRE(::pipe(said) == 0);
        pid_t const child = ::fork();
        if (child == 0) {
            auto db = open(scratch);
            // Batch i: node i comes, node i - 5 goes, all the others are touched.
            for (std::uint64_t i = known + 1; db; ++i) {
                changes batch{registry::row_put{registry_row(i, i)}};
                if (i > 5) batch.emplace_back(registry::row_removed{gone(i - 5, i)});
                for (std::uint64_t k = i > 4 ? i - 4 : 1; k <= i; ++k) {
                    batch.emplace_back(
                        registry::row_touched{registry_row(k, 0).id, static_cast<std::int64_t>(i), 0, 0});
                }
                batch.emplace_back(registry::table_at{1, i, i > 20 ? i - 20 : 0});
                if (!db->apply(batch)) break;
                if (::write(said[1], &i, sizeof i) != sizeof i) break;
            }
            ::_exit(1);
        }
        ::close(said[1]);
        // On a busy machine the child might otherwise never get to write.
        if (round % 10 == 9) REQUIRE(::read(said[0], &known, sizeof known) == sizeof known);
        std::this_thread::sleep_for(std::chrono::microseconds{1000 + round * 137 % 9000});
        ::kill(child, SIGKILL);
        REQUIRE(::waitpid(child, nullptr, 0) == child);
        for (std::uint64_t i = 0; ::read(said[0], &i, sizeof i) == sizeof i;) known = i;
        ::close(said[0]);
        auto db = open(scratch);
        REQUIRE(db);
        auto const found = db->load();
        REQUIRE(found);
        std::uint64_t const at = found->version;
        bool whole = at >= known && at <= known + 1 && found->rows.size() == (at < 5 ? at : 5);
        for (auto const& row : found->rows) {
            whole = whole && row.last_heartbeat_ms == static_cast<std::int64_t>(at) && row.version + 5 > at;
        }
        whole = whole && found->removed.size() == (at < 6 ? 0 : std::min<std::uint64_t>(at - 5, 20));
        if (!whole) ++lost;
        known = at;
    }
    CHECK(lost == 0);
    CHECK(known > 0);
}
