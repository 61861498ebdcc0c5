// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of backup files on a real disk.
#include <peerkit/data/maps/disk/backup_file.hpp>

#include <peerkit/data/error.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>
#include <peerkit/store/error.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <filesystem>
#include <sstream>
#include <string>
#include <string_view>

#include <support/scratch_directory.hpp>

using namespace peerkit;
using data::detail::backup_page;

namespace {

std::string page(std::string_view cursor, std::string_view key) {
    return backup_page::encode(cursor, {data::detail::backup_entry::encode({.key = {key}, .value = "v"})}).bytes;
}
std::string first_page(std::string_view key) { return page("", key); }
std::string last_page() { return backup_page::encode("end", {}).bytes; }
std::string small_backup() { return first_page("k") + last_page(); }

result<data::backup_summary> write_backup(std::string const& path, std::string const& pages) {
    store::backup_writer writer;
    return writer.open(path).and_then([&] { return writer.append(pages); }).and_then([&] { return writer.commit(); });
}

} // namespace

TEST_CASE("a backup that is truncated, extended or has any flipped bit is rejected") {
    tests::scratch_directory const scratch;
    auto const open = [&](std::string const& content) {
        scratch.write("backup", content);
        std::istringstream stream{content};
        auto const from_file = store::backup_reader{}.open(scratch.path("backup"));
        CHECK(static_cast<bool>(store::backup_reader{}.open(stream)) == static_cast<bool>(from_file));
        return from_file;
    };
    CHECK(open(small_backup()).value().keys == 1); // format 1
    REQUIRE(write_backup(scratch.path("backup"), small_backup()));
    std::string const intact = scratch.read("backup");
    CHECK(open(intact).value().keys == 1);
    CHECK(open(intact + intact).error() == data::data_error::bad_backup);
    for (std::size_t i = 0; i < intact.size(); ++i) {
        CHECK(open(intact.substr(0, i)).error() == data::data_error::bad_backup);
        std::string flipped = intact;
        flipped[i] = static_cast<char>(flipped[i] ^ (1 << i % 7));
        CHECK_FALSE(open(flipped));
    }
    CHECK(open(std::string{"peerkitB\0\3", 10}).error() == store::store_error::newer_format);
}

TEST_CASE("a backup replaces the previous one only once it is complete") {
    tests::scratch_directory const scratch;
    scratch.write("backup", "previous");
    {
        store::backup_writer abandoned;
        REQUIRE(abandoned.open(scratch.path("backup")));
        CHECK(store::backup_writer{}.open(scratch.path("backup")).error() == store::store_error::in_use);
        REQUIRE(abandoned.append(first_page("k")));
        CHECK_FALSE(abandoned.commit());
    }
    CHECK(scratch.read("backup") == "previous");
    CHECK_FALSE(scratch.has("backup.partial"));

    store::backup_writer writer;
    REQUIRE(writer.open(scratch.path("backup")));
    REQUIRE(writer.append(small_backup()));
    auto const summary = writer.commit().value();
    CHECK(summary.bytes == std::filesystem::file_size(scratch.path("backup")));
}

TEST_CASE("a backup is neither written to nor read from a directory") {
    tests::scratch_directory const scratch;
    CHECK(store::backup_writer{}.open(scratch.path()).error() == store::store_error::not_regular);
    CHECK_FALSE(store::backup_reader{}.open(scratch.path()));
    CHECK_FALSE(store::backup_writer{}.open(scratch.path("missing/backup")));
}

TEST_CASE("a backup with a missing, repeated or moved frame is rejected") {
    tests::scratch_directory const scratch;
    std::string const second = page("b", "b"), third = page("c", "c");
    REQUIRE(write_backup(scratch.path("backup"), first_page("a") + second + third + last_page()));
    std::string const intact = scratch.read("backup");
    for (std::string const& middle : {second, third + second, second + second + third}) {
        scratch.write("backup", std::string{intact}.replace(intact.find(second), 2 * second.size(), middle));
        CHECK(store::backup_reader{}.open(scratch.path("backup")).error() == data::data_error::bad_backup);
    }
}

TEST_CASE("an empty backup does not replace one with entries") {
    tests::scratch_directory const scratch;
    std::string const empty = backup_page::encode("", {}).bytes;
    for (std::string const& pages : {empty, empty, small_backup()})
        REQUIRE(write_backup(scratch.path("backup"), pages));
    CHECK(write_backup(scratch.path("backup"), empty).error() == data::data_error::backup_is_empty);
    CHECK(store::backup_reader{}.open(scratch.path("backup")).value().keys == 1);
}

TEST_CASE("an abandoned draft is replaced instead of reused") {
    tests::scratch_directory const scratch;
    scratch.write("backup.partial", "abandoned");
    std::filesystem::create_hard_link(scratch.path("backup.partial"), scratch.path("link"));
    REQUIRE(write_backup(scratch.path("backup"), small_backup()));
    CHECK(scratch.read("link") == "abandoned");
}
