// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the encoding of backups.
#include <peerkit/data/maps/storage/backup_format.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <vector>

using namespace peerkit::data::detail;

TEST_CASE("the first page of a backup has the documented layout") {
    backup_page const page =
        backup_page::encode("", {backup_entry::encode({.key = {"k"}, .value = "v", .deadline = 7})});
    std::string const file_header = "706565726b6974420001", frame_header = "0000000db5f881d130d83baab8a9797d";
    CHECK(peerkit::to_hex(peerkit::as_bytes(page.bytes)) == file_header + frame_header + "02006b09000000000000000776");
    CHECK(page.next == std::string{"\0k\0", 3});
    CHECK_FALSE(backup_page::encode("cursor", {}).next);
}

TEST_CASE("entries of any size survive encoding, in frames that fit in an HTTP request") {
    peerkit::seeded_rng dice{1};
    std::vector<backup_entry::encoded> entries;
    for (int i = 0; i < 1'500; ++i) {
        bool const is_large = i > 1'400;
        std::string const key(is_large ? 1'024 : dice() % 4, 'k'), value(is_large ? 60'000 >> dice() % 3 : 0, 'v');
        entries.push_back(backup_entry::encode({.key = {key}, .value = value, .deadline = dice() % 2}));
    }
    std::string const page = backup_page::encode("cursor", entries).bytes;
    std::vector<backup_entry::encoded> decoded;
    for (peerkit::byte_view rest = peerkit::as_bytes(page); !rest.empty();) {
        auto const size = static_cast<std::size_t>(frame_size_at(rest, 0, 0).value());
        REQUIRE(size <= backup_page::max_frame_size);
        auto const frame = parse_backup_frame(rest.first(size)).value();
        REQUIRE_FALSE(frame.empty());
        for (auto const& [key, value, deadline] : frame)
            decoded.push_back(backup_entry::encode({.key = key, .value = value, .deadline = deadline}));
        rest = rest.subspan(size);
    }
    CHECK((decoded == entries));
}
