// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Maps keep every confirmed write through I/O errors and lost files.
#include <peerkit/data/maps/disk/map_files.hpp>

#include "support/io_faults.hpp"
#include "support/lone_host.hpp"

#include <doctest/doctest.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <map>
#include <string>

using namespace peerkit;

namespace {

using contents = std::map<std::string, std::string>;

/// Drives a map's files as `map_writer` does, but on a simulated clock.
struct disk_map {
    explicit disk_map(std::string const& directory, std::size_t partitions = 1)
        : held{host, {}, partitions}, files{store::map_files::open(directory, "m")} {}

    void set(std::string const& key, std::string const& value = "value") {
        host.pass(std::chrono::seconds{1});
        (void)held.get_or_create(std::hash<std::string>{}(key) % held.partitions())
            .write({{key}, value}, host.wall)
            .value();
        written[key] = value;
        last_write = held.log_position();
    }
    void step(bool is_closing = false) {
        auto const order = held.next_write(is_closing);
        if (order) held.on_written(files->write(*order));
        if (held.is_durable(last_write)) confirmed = written;
    }
    void flush(bool is_closing = false) {
        for (int i = 0; i < 10; ++i) {
            host.pass(std::chrono::seconds{1});
            step(is_closing);
        }
    }
    /// Writes enough for a snapshot to take two steps.
    void fill() {
        for (int i = 0; i < 11; ++i) set("large" + std::to_string(i), std::string(60'000, 'v'));
    }
    [[nodiscard]] std::size_t count_missing(contents expected) const {
        for (std::size_t partition = 0; partition < held.partitions(); ++partition) {
            if (held.find(partition) == nullptr) continue;
            held.find(partition)->records().for_each({}, [&](std::uint64_t, data::detail::record const& record) {
                auto const found = expected.find(std::string{record.key.text});
                if (found != expected.end() && found->second == record.value) expected.erase(found);
                return true;
            });
        }
        return expected.size();
    }

    tests::lone_host host;
    data::detail::map_store held;
    result<store::map_files> files;
    result<bool> is_damaged = files ? files->load(held) : fail(files.error());
    contents written, confirmed;
    std::uint64_t last_write = 0;
};

/// Leaves a file that the next write will compact.
contents write_until_compaction(std::string const& directory, std::size_t partitions = 1) {
    disk_map map{directory, partitions};
    map.set("old");
    map.flush();
    for (int i = 0; i < 4; ++i) map.fill();
    map.flush(true);
    REQUIRE(std::filesystem::file_size(directory + "/m") > 2'500'000);
    return map.confirmed;
}

void fail_each_map_call(std::size_t partitions, bool compacts) {
    INFO(partitions, " partitions");
    tests::scratch_directory const initial{tests::fast_parent()};
    contents const earlier = compacts ? write_until_compaction(initial.path("state"), partitions) : contents{};
    contents confirmed;
    auto const workload = [&](std::string const& directory) {
        confirmed.clear();
        disk_map map{directory + "/state", partitions};
        if (!map.is_damaged.has_value()) return false;
        for (char const* const key : {"a", "b", "c", "d"}) {
            map.set(key);
            map.step();
        }
        map.flush();
        confirmed = map.confirmed;
        std::error_code disk_error;
        auto const size = std::filesystem::file_size(directory + "/state/m", disk_error);
        if (disk_error) return false;
        CHECK(confirmed.size() == 4); // a transient error only delays
        CHECK(size < 1'000'000);
        for (error const& notice : map.host.notices) CHECK(notice.position() != ENOENT); // no file counts as deleted
        return true;
    };
    tests::fail_each_io_call(initial, workload, [&](std::string const& directory) {
        disk_map const restarted{directory + "/state", partitions};
        CHECK(restarted.is_damaged == false);
        CHECK(restarted.count_missing(earlier) == 0);
        CHECK(restarted.count_missing(confirmed) == 0);
    });
}

} // namespace

TEST_CASE("no I/O error loses confirmed writes while a map is created and appended to") {
    for (std::size_t const partitions : {1U, 1024U}) fail_each_map_call(partitions, false);
}

TEST_CASE("no I/O error loses confirmed writes while a map is loaded and compacted") {
    for (std::size_t const partitions : {1U, 1024U}) fail_each_map_call(partitions, true);
}

TEST_CASE("a lost file is rewritten in full before the next write is confirmed") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    contents expected = write_until_compaction(scratch.path());
    {
        disk_map map{scratch.path()};
        bool is_closing = false;
        map.set("before");
        map.step();
        SUBCASE("the current file is deleted during a snapshot") {
            map.step();
            REQUIRE(scratch.has("m-tmp"));
            std::filesystem::remove(scratch.path("m"));
        }
        SUBCASE("the current file") {
            map.flush();
            SUBCASE("is deleted") { std::filesystem::remove(scratch.path("m")); }
            SUBCASE("is deleted just before closing") { is_closing = std::filesystem::remove(scratch.path("m")); }
            SUBCASE("is truncated") { std::filesystem::resize_file(scratch.path("m"), 10); }
        }
        map.set("after");
        for (int i = 0; i < 10 && map.confirmed.size() < 2; ++i) map.step(is_closing);
        CHECK(map.confirmed.size() == 2);
        CHECK(map.host.notices.size() == 1);
        expected.merge(map.confirmed);
    }
    disk_map const restarted{scratch.path()};
    CHECK(restarted.is_damaged == false);
    CHECK(restarted.count_missing(expected) == 0);
}

TEST_CASE("a map backs off if its file is lost again during the rewrite") {
    tests::scratch_directory const scratch{tests::fast_parent()};
    disk_map map{scratch.path()};
    map.fill();
    map.flush();
    map.set("last");
    for (char const* const name : {"m", "m-tmp"}) {
        REQUIRE(std::filesystem::remove(scratch.path(name)));
        map.step();
        map.step();
    }
    CHECK(map.held.disk_error());
    CHECK_FALSE(map.confirmed.contains("last"));
    map.flush();
    CHECK(map.confirmed.contains("last"));
}
