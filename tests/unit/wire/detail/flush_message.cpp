// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the request that asks a member whether it has a node's entries and broadcasts.
#include <peerkit/wire/detail/flush_message.hpp>

#include <peerkit/core/limits.hpp>

#include <doctest/doctest.h>

using namespace peerkit;
using wire::flush_answer;
using wire::flush_question;

TEST_CASE("a flush question has the bytes that the manual shows") {
    flush_question const asked{1, 2, 3, {{4, 5}}, {as_bytes("ab")}};
    auto const bytes = asked.encode();
    CHECK(to_hex(bytes) == "0000000000000001"
                           "0000000000000002"
                           "0000000000000003"
                           "01000000000000000400000005"
                           "0100026162");
    CHECK(flush_question::parse(bytes).value().encode() == bytes);
}

TEST_CASE("a flush question that ends early is refused") {
    auto const bytes = flush_question{1, 2, 3, {{4, 5}}, {as_bytes("ab")}}.encode();
    for (std::size_t size = 0; size < bytes.size(); ++size)
        CHECK(flush_question::parse(byte_view{bytes}.first(size)).error() == wire::wire_error::truncated);
}

TEST_CASE("a flush question with the most broadcasts fits a datagram") {
    flush_question asked;
    CHECK(asked.encode().size() == flush_question::head);
    asked.broadcasts.resize(flush_question::most_broadcasts);
    CHECK(asked.encode().size() <= limits::datagram_payload);
}

TEST_CASE("a flush answer has the bytes that the manual shows") {
    auto const bytes = flush_answer{true, 2, 3}.encode(1);
    CHECK(to_hex(bytes) == "fffffffffffffffe010203");
    CHECK(flush_answer::parse(bytes, 1).value().encode(1) == bytes);
}

TEST_CASE("the echo of a flush question is not an answer") {
    CHECK(flush_answer::parse(flush_question{.session = 7}.encode(), 7).error() == wire::wire_error::bad_version);
}
