// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One connection of the HTTP client; what the client does with many is in http_client.cpp.
#include <peerkit/http/detail/http_client_connection.hpp>

#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>

#include <memory>
#include <optional>
#include <string>

using namespace peerkit;
using namespace net_test;

TEST_CASE("A connection is idle until the server closes it or sends what no request asked for") {
    using asio::ip::tcp;
    asio::io_context loop;
    tcp::acceptor listener{loop, {asio::ip::address_v4::loopback(), 0}};
    net::any_resolver names;
    net::tls_trust trust;
    auto const origin = net::http_origin::parse("http://127.0.0.1:" + std::to_string(listener.local_endpoint().port()));
    REQUIRE(origin.has_value());
    for (bool const closes : {true, false}) {
        auto const connection = std::make_shared<net::http_client_connection>(loop.get_executor());
        auto const opened = finish(loop, connection->open(std::make_shared<net::stop_state>(), names, *origin, {},
                                                          steady::now() + patience, trust));
        REQUIRE_MESSAGE(opened.has_value(), opened.error().message());
        tcp::socket server = listener.accept();
        CHECK(connection->idle());
        if (closes)
            server.close();
        else
            server.send(asio::buffer("HTTP/1.1 408 ", 13));
        CHECK(eventually(loop, [&] { return !connection->idle(); }));
    }
}
