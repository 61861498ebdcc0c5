// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A registry keeps confirmed writes and snapshots through I/O errors.
#include <peerkit/registry_server/disk/registry_database.hpp>

#include "support/io_faults.hpp"
#include "support/registry_rows.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <set>
#include <string>

using namespace peerkit;
using store::registry_database;

namespace {

using node_numbers = std::set<std::uint64_t>;

constexpr network_id network{{std::byte{7}}};

bool add_node(registry_database& db, std::uint64_t number) {
    registry::durable_change const change = registry::row_put{tests::registry_row(number, number)};
    return db.apply({&change, 1}).has_value();
}

node_numbers nodes_in(std::string const& path) {
    auto const state = registry_database::open(path, network).value().load().value();
    node_numbers numbers;
    for (auto const& row : state.rows) {
        CHECK((row == tests::registry_row(row.version, row.version)));
        numbers.insert(row.version);
    }
    return numbers;
}

/// Leaves the files of a crashed registry: node 1 is in the database and two snapshots, node 2 only in the log.
void write_crashed_registry(tests::scratch_directory const& target) {
    tests::scratch_directory const running{tests::fast_parent()};
    {
        auto db = registry_database::open(running.path("db"), network).value();
        REQUIRE(add_node(db, 1));
        for (int i = 0; i < 2; ++i) REQUIRE(db.write_snapshot(target.path("snapshots"), 2));
    }
    auto db = registry_database::open(running.path("db"), network).value();
    REQUIRE(add_node(db, 2));
    std::filesystem::copy(running.path(), target.path());
}

} // namespace

TEST_CASE("no I/O error loses a confirmed registration") {
    tests::scratch_directory const initial{tests::fast_parent()};
    node_numbers earlier, confirmed;
    SUBCASE("in a new database") {}
    SUBCASE("after a crash") {
        write_crashed_registry(initial);
        earlier = {1, 2};
    }
    auto const workload = [&](std::string const& directory) {
        confirmed = earlier;
        auto db = registry_database::open(directory + "/db", network);
        if (!db) return false;
        if (auto const loaded = db->load()) CHECK(loaded->rows.size() == earlier.size());
        for (std::uint64_t const number : {3U, 4U}) {
            if (add_node(*db, number)) confirmed.insert(number);
        }
        return confirmed.size() == earlier.size() + 2;
    };
    tests::fail_each_io_call(initial, workload, [&](std::string const& directory) {
        node_numbers const stored = nodes_in(directory + "/db");
        for (std::uint64_t const number : confirmed) CHECK(stored.contains(number));
    });
}

TEST_CASE("despite an I/O error, a confirmed snapshot is the newest and the one before it is intact") {
    tests::scratch_directory const initial{tests::fast_parent()};
    write_crashed_registry(initial);
    REQUIRE(nodes_in(initial.path("db")).size() == 2);
    bool confirmed = false;
    auto const workload = [&](std::string const& directory) {
        auto const db = registry_database::open(directory + "/db", network);
        return confirmed = db && db->write_snapshot(directory + "/snapshots", 2);
    };
    tests::fail_each_io_call(initial, workload, [&](std::string const& directory) {
        CHECK(nodes_in(directory + "/snapshots/registry-000002.sqlite").size() == 1);
        CHECK(nodes_in(store::registry_snapshots(directory + "/snapshots").back()).size() >= (confirmed ? 2U : 1U));
    });
}

TEST_CASE("no I/O error during a restore loses the replaced database, or an earlier one") {
    tests::scratch_directory const initial{tests::fast_parent()};
    write_crashed_registry(initial);
    initial.write("db.replaced", "earlier");
    bool confirmed = false;
    auto const workload = [&](std::string const& directory) {
        std::string const snapshot = directory + "/snapshots/registry-000002.sqlite";
        return confirmed = store::restore_registry(snapshot, directory + "/db", network).has_value();
    };
    tests::fail_each_io_call(initial, workload, [&](std::string const& directory) {
        CHECK(std::filesystem::file_size(directory + "/db.replaced") == initial.read("db.replaced").size());
        bool const is_restored = nodes_in(directory + "/db") == node_numbers{1};
        if (confirmed) CHECK(is_restored);
        CHECK(nodes_in(directory + (is_restored ? "/db.replaced-2" : "/db")).size() == 2);
    });
}

TEST_CASE("the log of a deleted database is not applied to a restored snapshot") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    write_crashed_registry(scratch);
    std::filesystem::remove(scratch.path("db"));
    REQUIRE(store::restore_registry(scratch.path("snapshots/registry-000002.sqlite"), scratch.path("db"), network));
    CHECK(scratch.has("db.replaced-wal"));
    CHECK(nodes_in(scratch.path("db")).size() == 1);
}
