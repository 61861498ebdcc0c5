// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of recovery from power loss and corruption.
#include <peerkit/data/maps/storage/map_loader.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/data/maps/storage/map_log.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include <support/lone_host.hpp>
#include <support/memory_disk.hpp>

using namespace peerkit::data::detail;

namespace {

/// One session of a replica that writes to 100 keys. Each value starts with its index in the history.
struct disk_session {
    disk_session(tests::memory_disk const& disk, std::uint64_t seed) {
        host.dice = peerkit::seeded_rng{seed};
        is_damaged = disk.load(store);
    }
    void write(std::vector<record>& history) {
        std::string const value = std::to_string(history.size()) + std::string(10'000, ' ');
        history.push_back(
            store.get_or_create(0).write({{std::to_string(history.size() % 100)}, value}, history.size()).value());
    }
    [[nodiscard]] bool has_write_or_later(std::size_t number) {
        auto const current = store.get_or_create(0).find({std::to_string(number % 100)});
        return current && std::stoull(std::string{current->value}) >= number;
    }
    [[nodiscard]] bool has_all_covered_writes(std::vector<record> const& history) {
        for (std::size_t i = 0; i < history.size(); ++i) {
            if (store.get_or_create(0).versions().covers(history[i]) && !has_write_or_later(i)) return false;
        }
        return true;
    }

    tests::lone_host host;
    map_store store{host, {}, 1};
    bool is_damaged;
};

/// The files of a 1 MB map after this many disk writes, possibly in the middle of a snapshot.
tests::memory_disk busy_disk(std::vector<record>& history, std::size_t disk_writes) {
    tests::memory_disk disk;
    disk_session session{disk, 1};
    for (; disk_writes != 0; --disk_writes) {
        for (int i = 0; i < 30; ++i) session.write(history);
        disk.write(*session.store.next_write());
        session.store.on_written({});
    }
    return disk;
}

} // namespace

TEST_CASE("every durable write survives a power loss at any moment") {
    peerkit::seeded_rng dice{1};
    tests::memory_disk disk;
    std::vector<record> history;
    std::vector<std::size_t> durable;
    for (std::uint64_t restart = 1; restart <= 60; ++restart) {
        disk_session session{disk, restart};
        REQUIRE_FALSE(session.is_damaged);
        for (std::size_t const number : durable) REQUIRE(session.has_write_or_later(number));
        REQUIRE(session.has_all_covered_writes(history));
        std::deque<std::pair<std::uint64_t, std::size_t>> unsynced;
        for (std::uint64_t disk_writes = dice() % 6;; --disk_writes) {
            for (std::uint64_t remaining = 1 + dice() % 30; remaining != 0; --remaining) {
                session.write(history);
                unsynced.emplace_back(session.store.log_position(), history.size() - 1);
            }
            auto const request = session.store.next_write();
            disk.write(*request, disk_writes == 0 ? static_cast<std::size_t>(dice() % (request->frames.size() + 1))
                                                  : ~std::size_t{0});
            if (disk_writes == 0) break;
            session.store.on_written({});
            for (; !unsynced.empty() && session.store.is_durable(unsynced.front().first); unsynced.pop_front())
                durable.push_back(unsynced.front().second);
        }
    }
}

TEST_CASE("a map loaded from truncated or corrupt files covers no write that it lacks") {
    peerkit::seeded_rng dice{1};
    for (std::size_t disk_writes = 6; disk_writes < 16; ++disk_writes) {
        std::vector<record> history;
        tests::memory_disk const intact = busy_disk(history, disk_writes);
        for (int trial = 0; trial < 6; ++trial) {
            tests::memory_disk disk = intact;
            bytes& file = *disk.current;
            auto const offset =
                static_cast<std::size_t>(map_file_header::size + dice() % (file.size() - map_file_header::size));
            file[offset] ^= std::byte{1};
            if (trial % 2 == 0) file.resize(offset);
            REQUIRE(disk_session(disk, 2).has_all_covered_writes(history));
        }
    }
}

TEST_CASE("recovery keeps the frames after a corrupt one, and rewrites the file") {
    std::vector<record> history;
    tests::memory_disk disk = busy_disk(history, 3);
    disk.current->at(100) ^= std::byte{1};
    disk_session damaged{disk, 2};
    CHECK(damaged.is_damaged);
    CHECK(damaged.has_write_or_later(89));
    disk.write_all(damaged.store);
    CHECK_FALSE(disk_session(disk, 3).is_damaged);
}

TEST_CASE("a newer format, the wrong kind of map and a corrupt header are rejected") {
    tests::lone_host host;
    map_store store{host, {}, 1};
    auto const load = [&](bytes const& file) {
        map_loader loader{store};
        loader.begin_file(false);
        loader.feed(file);
        return loader.end_file();
    };
    CHECK(load(map_file_header{.format = 3}.encode()) == map_loader::load_error::newer_format);
    CHECK(load(map_file_header{.partitions = 1'024}.encode()) == map_loader::load_error::wrong_map_kind);
    CHECK(load(bytes(100)) == map_loader::load_error::bad_header);
}

TEST_CASE("a compaction that an earlier release left unfinished is loaded once") {
    std::vector<record> history;
    tests::memory_disk disk = busy_disk(history, 1);
    map_log continuation{{.salt = 5,
                          .previous_salt = map_file_header::read(*disk.current).value().salt,
                          .previous_size = disk.current->size()},
                         0};
    continuation.append({change_kind::begin_snapshot}, 1);
    continuation.append({change_kind::store, 0, {{"late"}, "v", 1, 9, 1}}, 2);
    disk_write const unfinished = continuation.take(1).value();
    disk.continuation = unfinished.header;
    disk.continuation->insert(disk.continuation->end(), unfinished.frames.begin(), unfinished.frames.end());

    disk_session upgraded{disk, 2};
    CHECK_FALSE(upgraded.is_damaged);
    CHECK(upgraded.store.values() == 31);
    upgraded.store.get_or_create(0).drop({"late"});
    disk.write_all(upgraded.store); // as if the power failed before the continuation was deleted
    disk_session const restarted{disk, 3};
    CHECK_FALSE(restarted.is_damaged);
    CHECK(restarted.store.values() == 30);
}
