// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of backup files on a real disk.
#include <peerkit/store/detail/backup_file.hpp>

#include <peerkit/data/detail/storage/backup_format.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/store/error.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <filesystem>
#include <string>

#include <support/scratch_directory.hpp>

using namespace peerkit;
using data::detail::backup_page;

namespace {

std::string small_backup() {
    return backup_page::encode("", {data::detail::backup_entry::encode({.key = {"k"}, .value = "v"})}).bytes +
           backup_page::encode("end", {}).bytes;
}

} // namespace

TEST_CASE("a backup that is truncated, extended or has any flipped bit is rejected") {
    tests::scratch_directory const scratch;
    auto const open = [&](std::string const& content) {
        scratch.write("backup", content);
        return store::backup_reader{}.open(scratch.path("backup"));
    };
    std::string const intact = small_backup();
    CHECK(open(intact).value().keys == 1);
    CHECK(open(intact + intact).error() == data::data_error::bad_backup);
    for (std::size_t i = 0; i < intact.size(); ++i) {
        CHECK(open(intact.substr(0, i)).error() == data::data_error::bad_backup);
        std::string flipped = intact;
        flipped[i] = static_cast<char>(flipped[i] ^ (1 << i % 7));
        CHECK_FALSE(open(flipped));
    }
    CHECK(open(std::string{"peerkitB\0\2", 10}).error() == store::store_error::newer_format);
}

TEST_CASE("a backup replaces the previous one only once it is complete") {
    tests::scratch_directory const scratch;
    scratch.write("backup", "previous");
    {
        store::backup_writer abandoned;
        REQUIRE(abandoned.open(scratch.path("backup")));
        CHECK(store::backup_writer{}.open(scratch.path("backup")).error() == store::store_error::in_use);
        REQUIRE(abandoned.append(small_backup().substr(0, 30)));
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
