// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of stream reassembly.
#include <peerkit/data/streams/receive_buffer.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

using peerkit::as_bytes;
using peerkit::data::detail::receive_buffer;
using peerkit::wire::detail::stream_chunk_request;

TEST_CASE("chunks in any order and with duplicates yield the original bytes") {
    peerkit::seeded_rng dice{1};
    for (int round = 0; round < 100; ++round) {
        std::vector<std::byte> sent(1 + dice() % 500), received;
        for (std::byte& value : sent) value = static_cast<std::byte>(dice());
        std::vector<stream_chunk_request> chunks{{.offset = sent.size(), .is_end = true}};
        for (std::size_t offset = 0, size = 0; offset < sent.size(); offset += size) {
            size = std::min<std::size_t>(1 + dice() % 40, sent.size() - offset);
            chunks.insert(chunks.end(), 1 + dice() % 2,
                          {offset, 0, false, peerkit::byte_view{sent}.subspan(offset, size)});
        }
        peerkit::shuffle(std::span{chunks}, dice);
        receive_buffer buffer{500};
        for (stream_chunk_request const& chunk : chunks) {
            REQUIRE(buffer.add(chunk));
            std::array<std::byte, 7> block{};
            while (std::size_t const size = buffer.read(block))
                received.insert(received.end(), block.data(), block.data() + size);
            if (buffer.is_complete()) REQUIRE(received == sent);
        }
        CHECK(buffer.is_complete());
    }
}

TEST_CASE("chunks beyond the window or the end, and overlapping ones, are rejected") {
    receive_buffer buffer{10};
    CHECK_FALSE(buffer.add({8, 0, false, as_bytes("abc")}));
    CHECK_FALSE(buffer.add({~std::uint64_t{0}, 0, false, as_bytes("abc")}));
    REQUIRE(buffer.add({4, 0, false, as_bytes("abc")}));
    CHECK_FALSE(buffer.add({2, 0, false, as_bytes("abc")}));
    CHECK_FALSE(buffer.add({5, 0, false, as_bytes("abc")}));
    CHECK_FALSE(buffer.add({.offset = 0, .is_end = true}));
    REQUIRE(buffer.add({.offset = 7, .is_end = true}));
    CHECK_FALSE(buffer.add({7, 0, false, as_bytes("a")}));
}
