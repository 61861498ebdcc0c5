// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the words of HTTP lines.
#include <peerkit/http/detail/http_syntax.hpp>

#include <peerkit/core/detail/http_fields.hpp>

#include <doctest/doctest.h>

#include <cstdint>

using namespace peerkit::net::http_syntax;

TEST_CASE("words compare without regard to case, and lose blanks at their ends") {
    CHECK(peerkit::detail::equals_folded("Close", "close"));
    CHECK_FALSE(peerkit::detail::equals_folded("Close ", "close"));
    CHECK(trimmed(" \t a b\t ") == "a b");
    CHECK(trimmed(" \t").empty());
}

TEST_CASE("lower case is a matter of ASCII") { CHECK(lowered("ETag-\xc3\x84Z") == "etag-\xc3\x84z"); }

TEST_CASE("a date is written as HTTP wants it") {
    using std::chrono::seconds;
    using std::chrono::sys_seconds;
    CHECK(date_text(sys_seconds{seconds{784111777}}) == "Sun, 06 Nov 1994 08:49:37 GMT"); // RFC 9110, 5.6.7
    CHECK(date_text(sys_seconds{seconds{0}}) == "Thu, 01 Jan 1970 00:00:00 GMT");
    CHECK(date_text(sys_seconds{seconds{4102444799}}) == "Thu, 31 Dec 2099 23:59:59 GMT");
}

TEST_CASE("tokens hold no separators") {
    CHECK(is_token("X-Consul-Index"));
    for (auto const* bad : {"", "a b", "a:b", "(a)", "a/b", "\"a\"", "a\x7f", "\xc3\xa4"}) CHECK_FALSE(is_token(bad));
}
