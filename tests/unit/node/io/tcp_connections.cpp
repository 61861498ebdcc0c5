// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a node's TCP connections.
#include <peerkit/node/io/tcp_connections.hpp>

#include "unit/net/nodes.hpp"

#include <asio/ip/tcp.hpp>
#include <asio/write.hpp>
#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;
using names_list = std::vector<std::string>;

TEST_CASE("stopping a node cancels a dial that is hanging") {
    asio::io_context loop;
    // A listener whose queue is full: further connections are neither made nor refused.
    asio::ip::tcp::acceptor full{loop};
    full.open(asio::ip::tcp::v4());
    full.bind({asio::ip::address_v4::loopback(), 0});
    full.listen(1);
    std::vector<asio::ip::tcp::socket> fillers;
    for (int i = 0; i < 8; ++i) {
        fillers.emplace_back(loop);
        fillers.back().open(asio::ip::tcp::v4());
        fillers.back().async_connect(full.local_endpoint(), [](asio::error_code) {});
    }
    run_ready(loop);
    {
        node a = make(loop.get_executor(), quick("a", {peerkit::net::from_asio(full.local_endpoint())}));
        REQUIRE(a.start());
        CHECK(eventually(loop, [&] { return a.sockets().streams_dialled > 0; }));
        loop.run_for(20ms);
        CHECK(a.sockets().streams_dial_failed == 0);
        a.stop();
    }
    fillers.clear();
    full.close();
    CHECK(runs_out(loop, 10s));
}

TEST_CASE("idle unauthenticated connections do not lock out real peers") {
    asio::io_context loop;
    node_config config = quick("a");
    config.tunables.max_streams = 8;
    node a = make(loop.get_executor(), std::move(config));
    REQUIRE(a.start());
    auto const where = peerkit::net::to_asio<asio::ip::tcp>(a.local());
    std::string const junk = std::string("\0\0\0\x64", 4) + std::string(100, 'x');
    std::vector<asio::ip::tcp::socket> strangers;
    for (std::size_t i = 1; i <= 40; ++i) {
        strangers.emplace_back(loop).connect(where);
        asio::write(strangers.back(), asio::buffer(junk));
        REQUIRE(eventually(loop, [&] { return a.sockets().streams_accepted + a.sockets().streams_refused == i; }));
    }
    CHECK(a.sockets().streams_refused == 0);
    node b = make(loop.get_executor(), quick("b", {a.local()}));
    REQUIRE(b.start());
    CHECK(eventually(loop, [&] { return names(a) == names_list{"a", "b"}; }));
}
