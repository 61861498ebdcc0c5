// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of parsing HTTP response headers.
#include <peerkit/discovery/detail/http_headers.hpp>

#include <doctest/doctest.h>

#include <chrono>

namespace {

TEST_CASE("Retry-After is a number of seconds or a date, and anything else is ignored") {
    auto const seconds = [](char const* value) {
        peerkit::discovery::http_reply const reply{
            .headers = {{"retry-after", value}, {"date", "Sun, 06 Nov 1994 08:49:37 GMT"}}};
        return peerkit::discovery::detail::retry_after(reply) / std::chrono::seconds{1};
    };
    CHECK(seconds("7") == 7);
    CHECK(seconds("Sun, 06 Nov 1994 08:50:37 GMT") == 60);
    for (char const* invalid : {"", "-1", "1.5", "soon"}) CHECK(seconds(invalid) == 0);
}

} // namespace
