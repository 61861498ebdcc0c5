// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests that clients can tell a complete paged response from a truncated one.
#include <peerkit/http_api/detail/paged_response.hpp>

#include <unit/net/http_bench.hpp>

#include <doctest/doctest.h>

#include <memory>
#include <utility>

using namespace net_test;

TEST_CASE("a paged response sends the last chunk only after its last page") {
    http_bench server;
    http_client client{server};
    client.ask("/park");
    REQUIRE(eventually(server.loop, [&] { return !server.parked.empty(); }));
    std::shared_ptr<peerkit::net::detail::paged_response> waiting;
    peerkit::net::detail::paged_response::start(std::move(server.parked.front()),
                                                [&](auto const& response) { waiting = response; });
    std::exchange(waiting, nullptr)->write("first", /*is_last=*/false);
    REQUIRE(client.sees("first"));
    REQUIRE(eventually(server.loop, [&] { return waiting != nullptr; }));

    char const* ending = "first\r\n";
    SUBCASE("the producer finishes") {
        std::exchange(waiting, nullptr)->write("last", /*is_last=*/true);
        ending = "last\n\r\n0\r\n\r\n";
    }
    SUBCASE("the producer fails") { waiting->fail({}); }
    SUBCASE("the producer drops the response, as an exception would") { waiting.reset(); }
    CHECK(client.sees_end());
    CHECK(client.got.ends_with(ending));
}
