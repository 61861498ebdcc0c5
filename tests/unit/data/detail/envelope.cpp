// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the framing of pub/sub and map messages against docs/internals/wire.md.
#include <peerkit/data/detail/envelope.hpp>

#include <doctest/doctest.h>

#include <support/golden_message.hpp>

using namespace peerkit::wire::detail;
using namespace tests::golden;

TEST_CASE("envelopes have their specified encoding, and may have an empty body") {
    auto const body = unhex("ab");
    check_message(request_envelope{request_kind::batch, 0x0102, body}, "01 0000000000000102 ab",
                  {request_envelope::header_size});
    check_message(request_envelope{request_kind::wake_watcher, 7}, "0d 0000000000000007");
    check_message(response_envelope{.body = body}, "00 ab", {response_envelope::header_size});
    check_message(participant_entry{1, 2, body}, "0000000000000001 0000000000000002 ab",
                  {participant_entry::header_size});
}

TEST_CASE("a rejection carries a detail of at most 64 bits") {
    check_message(response_envelope{.status = 8, .error_detail = 300}, "08 ac02");
    CHECK(response_envelope::parse(unhex("08 ffffffffffffffffff01")).has_value());
    CHECK_FALSE(response_envelope::parse(unhex("08 ffffffffffffffffff02")).has_value());
}

TEST_CASE("calls on a key count as nested, so that they cannot take the request slots that replication needs") {
    auto const is_nested = [](request_kind kind) {
        auto request = unhex("00 0000000000000007");
        request.front() = static_cast<std::byte>(kind);
        return is_nested_request(request);
    };
    using enum request_kind;
    for (request_kind const kind : {read_key, write_key, read_ttl, expire_key}) CHECK(is_nested(kind));
    for (request_kind const kind : {batch, open_sync, sync_ranges}) CHECK_FALSE(is_nested(kind));
}
