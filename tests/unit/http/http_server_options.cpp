// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the settings of an HTTP server: what it answers to a refused request by default.
#include <peerkit/http/http_server_options.hpp>

#include <doctest/doctest.h>

TEST_CASE("a server answers a refused request with the reason as plain text unless it is configured") {
    peerkit::net::http_server_options const options;
    peerkit::net::http_response const refused = options.refusal(413, "the body is too large");
    CHECK(refused.status == 413);
    CHECK(refused.content_type == "text/plain; charset=utf-8");
    CHECK(refused.body == "the body is too large\n");
}
