// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the encoding of stream messages.
#include <peerkit/data/streams/stream_messages.hpp>

#include <doctest/doctest.h>

#include "support/golden_message.hpp"

TEST_CASE("stream messages have their specified encodings") {
    using namespace peerkit::wire::detail;
    using tests::golden::check_message;
    check_message(open_stream_request{"ab", 300}, "02 6162 ac02");
    check_message(stream_chunk_request{5, 300, false, peerkit::as_bytes("a")}, "05 ac02 00 61", {4});
    check_message(stream_chunk_request{5, 6, true}, "05 06 01");
    check_message(stream_credit_response{300}, "ac02");
    check_message(reset_stream_request{300}, "ac02");
    CHECK_FALSE(tests::golden::parses(stream_chunk_request{5, 6, true, peerkit::as_bytes("a")}));
}
