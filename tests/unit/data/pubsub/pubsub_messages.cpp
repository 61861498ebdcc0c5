// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the pub/sub messages against docs/internals/wire.md.
#include <peerkit/data/pubsub/pubsub_messages.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <support/golden_message.hpp>

using namespace peerkit::wire::detail;
using namespace tests::golden;

TEST_CASE("pub/sub messages have their specified encoding") {
    std::string const id_hex(64, 'a'), hash_hex = "01" + std::string(62, '0');
    auto const id = peerkit::node_id::from_bytes(unhex(id_hex));
    auto const messages = unhex("0161 0178  00 00");

    check_message(subscription_announcement{{"", "t/"}}, "00 02742f", {0, 1});
    check_message(batch_request{7, "t/", 10, {15, 300}, 2, true, {}, messages},
                  "0000000000000007 02742f 0a 05 ac02 02 01  0161 0178  00 00");
    check_message(batch_request{.count = 2, .source = batch_source{id, 9, 6, {std::byte{1}}}},
                  "0000000000000000 00 00 00 00 02 02" + id_hex + "0000000000000009 06" + hash_hex);
    check_message(batch_response{300}, "ac02");
    check_message(fetch_batch_request{id, "t/", 300, 6}, id_hex + "02742f ac02 06");

    batch_request const batch{.count = 2};
    CHECK(batch.describes(messages));
    for (std::size_t size = 0; size < messages.size(); ++size)
        CHECK_FALSE(batch.describes(peerkit::byte_view{messages}.first(size)));
}

TEST_CASE("pub/sub requests with out-of-range fields are rejected") {
    auto const message = unhex("0161 00");
    for (std::size_t const excess : {0U, 1U}) {
        CAPTURE(excess);
        bool const is_valid = excess == 0;
        std::uint64_t const position = (std::uint64_t{1} << 62U) - 1 + excess;
        std::size_t const size = 61'440 + excess;
        CHECK(parses(batch_request{.acked = position, .begin = {position, 0}}) == is_valid);
        CHECK(parses(batch_request{.begin = {position, 0}}) == is_valid);
        CHECK(parses(batch_request{.begin = {0, position}}) == is_valid);
        CHECK(parses(batch_request{.prefix = std::string(63 + excess, 't')}) == is_valid);
        CHECK(parses(batch_request{.prefix = std::string(62 + excess, 't'), .count = 1, .messages = message}) ==
              is_valid);
        CHECK(parses(batch_request{.count = size, .source = batch_source{}}) == is_valid);
        CHECK(parses(batch_request{.source = batch_source{.size = size}}) == is_valid);
        CHECK(parses(fetch_batch_request{.size = size - 1}) == is_valid);
        CHECK(parses(subscription_announcement{std::vector<std::string_view>(800 + excess)}) == is_valid);
    }
}

TEST_CASE("an overlong announced prefix does not hide the others") {
    std::string const overlong(64, 't');
    auto const bytes = encode(subscription_announcement{{overlong, "t/"}});
    CHECK(encode(subscription_announcement::parse(bytes).value()) == unhex("02742f"));
}
