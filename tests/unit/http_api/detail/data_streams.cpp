// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the lines that followers of topics and maps get.
#include <peerkit/http_api/detail/data_streams.hpp>

#include <doctest/doctest.h>

#include <utility>

TEST_CASE("bytes that are not text are written as Base64") {
    peerkit::json_writer out;
    peerkit::net::detail::write_text_or_base64(out.open('{'), "key", "a\"\n");
    peerkit::net::detail::write_text_or_base64(out, "value", "\xff");
    CHECK(std::move(out.close('}')).text() == R"({"key":"a\"\u000a","value_base64":"/w=="})");
}
