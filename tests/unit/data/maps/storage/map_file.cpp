// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of file headers and frames.
#include <peerkit/data/maps/storage/map_file.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <fstream>
#include <iterator>
#include <span>
#include <string>

using namespace peerkit::data::detail;

TEST_CASE("any flipped bit invalidates a header or frame") {
    peerkit::byte_sink sink;
    sink.raw(map_file_header{.salt = 7}.encode());
    append_frame(sink, 7, map_file_header::size, peerkit::as_bytes("changes"));
    bytes file = sink.take();
    auto const is_accepted = [&] {
        auto const header = map_file_header::read(file);
        return header && header->format == 1 &&
               frame_at(std::span{file}.subspan(map_file_header::size), header->salt, map_file_header::size);
    };
    REQUIRE(is_accepted());
    for (std::size_t bit = 0; bit < 8 * file.size(); ++bit) {
        file[bit / 8] ^= std::byte{1} << (bit % 8);
        CHECK_FALSE(is_accepted());
        file[bit / 8] ^= std::byte{1} << (bit % 8);
    }
}

TEST_CASE("a frame is invalid at any other offset") {
    peerkit::byte_sink sink;
    append_frame(sink, 7, 100, peerkit::as_bytes("changes"));
    CHECK_FALSE(frame_at(sink.bytes(), 7, 0));
}

TEST_CASE("a released format 1 file is readable to its end") {
    std::ifstream stored{PEERKIT_TEST_DATA "/maps/format-1/flags.map", std::ios::binary};
    std::string const text{std::istreambuf_iterator<char>{stored}, {}};
    peerkit::byte_view const file = peerkit::as_bytes(text);
    auto const header = map_file_header::read(file);
    REQUIRE(header);
    std::size_t end = map_file_header::size;
    while (auto const changes = frame_at(file.subspan(end), header->salt, end))
        end += frame_header_size + changes->size();
    CHECK(end == file.size());
}
