// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a map's files on a real disk.
#include <peerkit/data/maps/disk/map_files.hpp>

#include <peerkit/store/error.hpp>

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include <support/lone_host.hpp>
#include <support/scratch_directory.hpp>

using peerkit::store::map_files;
using peerkit::store::store_error;

namespace {

struct stored_map {
    explicit stored_map(std::string const& directory) : files{map_files::open(directory, "m.map").value()} {}

    void set(std::string const& key) {
        REQUIRE(all.get_or_create(0).write({{key}, "value"}, 1));
        while (auto const order = all.next_write()) {
            REQUIRE(files.write(*order));
            if (!order->is_snapshot_file) REQUIRE(files.write(*order)); // as after a failure
            all.on_written({});
        }
    }

    tests::lone_host host;
    peerkit::data::detail::map_store all{host, {}, 1};
    map_files files;
    peerkit::result<bool> is_damaged = files.load(all);
};

} // namespace

TEST_CASE("a map goes on after the end of a write that was cut off") {
    tests::scratch_directory const scratch;
    std::string const place = scratch.path();
    stored_map{place}.set("first");
    std::ofstream{place + "/m.map", std::ios::app | std::ios::binary} << "half a frame";
    stored_map{place}.set("second");
    stored_map const again{place};
    CHECK(again.is_damaged == false);
    CHECK(again.all.values() == 2);
}

TEST_CASE("a file that was closed cleanly is damaged if any part of its end is lost") {
    tests::scratch_directory const scratch;
    std::string const place = scratch.path(), file = place + "/m.map";
    for (std::string const key : {"first", "second"}) {
        stored_map map{place};
        REQUIRE(map.is_damaged == false);
        map.set(key);
        map.files.record_end();
    }
    std::string const intact = scratch.read("m.map");
    for (std::size_t size = 0; size < intact.size(); ++size) {
        CAPTURE(size);
        std::ofstream{file, std::ios::binary} << intact.substr(0, size);
        CHECK(stored_map{place}.is_damaged == true);
        std::string flipped = intact;
        flipped[size] = static_cast<char>(~flipped[size]);
        std::ofstream{file, std::ios::binary} << flipped;
        CHECK(stored_map{place}.is_damaged != false);
    }
}

TEST_CASE("the files of a map belong to one holder at a time") {
    tests::scratch_directory const scratch;
    std::string const place = scratch.path();
    stored_map const first{place};
    CHECK(map_files::open(place, "m.map").error() == store_error::in_use);
    CHECK(map_files::open(place, "other.map"));
}

TEST_CASE("a file that is not a map is refused, and stays as it is") {
    tests::scratch_directory const scratch;
    std::string const place = scratch.path();
    stored_map{place}.set("first");
    std::ofstream{place + "/m.map"} << std::string(100, 'x');
    CHECK(stored_map{place}.is_damaged.error() == store_error::bad_checksum);
    CHECK(std::filesystem::file_size(place + "/m.map") == 100);
}
