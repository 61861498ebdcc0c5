// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of messages: escaped parameters, and headers.
#include <peerkit/registry/http_message.hpp>

#include <peerkit/core/request_target.hpp>

#include <doctest/doctest.h>

#include <array>
#include <string>

namespace registry = peerkit::registry;
using peerkit::request_target;

TEST_CASE("what is escaped is decoded to what it was") {
    std::string all;
    for (int c = 0x20; c < 0x7f; ++c) all += static_cast<char>(c);
    all += "gr\xc3\xbc\xc3\x9f";
    std::string target = "/x?v=";
    peerkit::detail::append_escaped(all, target);
    auto const read = request_target::parse(target);
    REQUIRE(read);
    CHECK(read->find("v") == all);
}

TEST_CASE("a header is found by its name in lower case") {
    std::array<registry::header_field, 2> const headers{{{"if-none-match", "\"a\""}, {"authorization", "Bearer t"}}};
    registry::api_request const request{.method = "GET", .target = "/", .headers = headers};
    CHECK(request.header("authorization") == "Bearer t");
    CHECK(request.header("accept").empty());
}
