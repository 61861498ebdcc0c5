// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A stream as the next layer of Asio's TLS stream.
#include <peerkit/net/streams.hpp>

#include "support/certificates.hpp"
#include "unit/net/nodes.hpp"

#include <asio/read.hpp>
#include <asio/ssl.hpp>
#include <asio/write.hpp>
#include <doctest/doctest.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

using namespace net_test;
namespace net = peerkit::net;

TEST_CASE("TLS shakes hands, transfers data and shuts down over a stream") {
    three_nodes s;
    auto client_streams = net::streams::open(s.a).value(), server_streams = net::streams::open(s.b).value();
    auto listener = server_streams.listen("tls").value();
    auto const identity = certificates::make("server");
    asio::ssl::context context{asio::ssl::context::tls};
    REQUIRE(::SSL_CTX_use_certificate(context.native_handle(), identity.certificate.get()) == 1);
    REQUIRE(::SSL_CTX_use_PrivateKey(context.native_handle(), identity.key.get()) == 1);
    asio::ssl::stream<net::stream> client{result_of(s.loop, client_streams.connect(s.b.id(), "tls")).value(), context};
    asio::ssl::stream<net::stream> server{result_of(s.loop, listener.accept()).value(), context};
    CHECK(server.lowest_layer().peer() == s.a.id());

    int completed = 0;
    std::function<void(asio::error_code)> const done = [&](asio::error_code failure) {
        CHECK_MESSAGE(!failure, failure.message());
        ++completed;
    };
    std::function<void(asio::error_code, std::size_t)> const transferred = [&](auto failure, auto) { done(failure); };
    client.async_handshake(asio::ssl::stream_base::client, done);
    server.async_handshake(asio::ssl::stream_base::server, done);
    REQUIRE(eventually(s.loop, [&] { return completed == 2; }));

    std::string sent;
    for (int i = 0; i < 100'000; ++i) sent += std::to_string(i);
    std::string received(sent.size(), '\0');
    asio::async_write(client, asio::buffer(sent), transferred);
    asio::async_read(server, asio::buffer(received), transferred);
    REQUIRE(eventually(s.loop, [&] { return completed == 4; }));
    CHECK((received == sent));

    client.async_shutdown(done);
    server.async_shutdown(done);
    CHECK(eventually(s.loop, [&] { return completed == 6; }));
}
