// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The encoding of `batch` messages.
#include <peerkit/wire/detail/broadcast_batch.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <array>
#include <bit>
#include <string>
#include <tuple>
#include <vector>

using namespace peerkit;
using wire::wire_error;
using wire::detail::batch_layout;
using wire::detail::batch_writer;
using wire::detail::signed_broadcasts;

namespace {

using item = std::tuple<std::uint64_t, std::string, std::string>;

constexpr auto sign = [](byte_view) {
    std::array<std::byte, wire::broadcast_view::signature_size> signature{};
    signature.fill(std::byte{0xab});
    return signature;
};

std::vector<item> items_of(signed_broadcasts const& batch) {
    std::vector<item> items;
    batch.for_each([&](std::uint64_t sequence, std::string_view topic, byte_view payload) {
        items.emplace_back(sequence, topic, as_text(payload));
    });
    return items;
}

std::vector<std::byte> two_broadcasts() {
    batch_writer writer;
    writer.begin(short_id{1}, 2, 3, 4);
    writer.add("t", as_bytes("hi"));
    writer.add("uv", {});
    byte_view const bytes = writer.finish(sign).value().bytes();
    return {bytes.begin(), bytes.end()};
}

} // namespace

TEST_CASE("a batch has the documented layout") {
    auto const bytes = two_broadcasts();
    auto const batch = signed_broadcasts::parse_batch(bytes);
    REQUIRE(batch);
    CHECK(to_hex(batch->signed_part()) == "0000000000000001000000000000000200000000000000030000000000000004"
                                          "017400026869"
                                          "0275760000");
    CHECK(equal(batch->signature(), sign({})));
    CHECK(batch->range() == wire::broadcast_range{short_id{1}, 2, 4, 0b11, false});
    CHECK(batch->sent_at() == 4);
}

TEST_CASE("whatever the writer has room for is read back unchanged") {
    seeded_rng rng{3};
    for (int round = 0; round < 2000; ++round) {
        std::uint64_t const first = round == 0 ? 64 : 1 + uniform(rng, std::uint64_t{200});
        std::uint64_t const max_payload = round == 0 ? 1 : 1 + uniform(rng, std::uint64_t{1} << (round % 11));
        batch_writer writer;
        writer.begin(short_id{9}, 5, first, 7);
        std::vector<item> written;
        for (;;) {
            std::string const topic(1 + uniform(rng, std::min<std::uint64_t>(max_payload, limits::topic)), 't');
            std::string const payload(uniform(rng, max_payload), static_cast<char>(rng()));
            if (!batch_writer::can_hold(topic, payload.size())) continue;
            if (!writer.empty() && !writer.has_room(topic, payload.size())) break;
            writer.add(topic, as_bytes(payload));
            written.emplace_back(first + written.size(), topic, payload);
        }
        auto const batch = writer.finish(sign);
        REQUIRE(batch);
        REQUIRE(items_of(*batch) == written);
        REQUIRE(batch->bytes().size() == writer.size());
        REQUIRE(std::popcount(batch->range().bitmap) == batch->count());
        if (round == 0) CHECK(batch->count() == batch_layout::alignment);
    }
}

TEST_CASE("a malformed batch is rejected with a typed error") {
    auto bytes = two_broadcasts();
    wire_error expected = wire_error::truncated;
    SUBCASE("without a broadcast") { bytes.resize(batch_layout::size_with(0)); }
    SUBCASE("with a payload that reaches into the signature") { bytes.pop_back(); }
    SUBCASE("that is too large") {
        bytes.resize(batch_layout::max_size + 1);
        expected = wire_error::bad_length;
    }
    SUBCASE("with a payload that is too large for a datagram") {
        bytes.resize(batch_layout::size_with(batch_layout::item_size("t", limits::datagram_payload + 1)));
        store_big(&bytes[batch_layout::head + 2], static_cast<std::uint16_t>(limits::datagram_payload + 1));
        expected = wire_error::bad_length;
    }
    SUBCASE("with an invalid topic") {
        bytes[batch_layout::head + 1] = std::byte{' '};
        expected = wire_error::bad_text;
    }
    SUBCASE("with sequence 0") {
        bytes[23] = std::byte{0};
        expected = wire_error::reserved_incarnation;
    }
    SUBCASE("that crosses a multiple of 64") {
        bytes[23] = std::byte{63};
        expected = wire_error::too_many;
    }
    auto const batch = signed_broadcasts::parse_batch(bytes);
    REQUIRE_FALSE(batch);
    CHECK(batch.error() == expected);
}
