// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the DNS server with real sockets.
#include <peerkit/net/dns_server.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/net/health_checks.hpp>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/read.hpp>
#include <asio/write.hpp>
#include <doctest/doctest.h>

#include <array>
#include <optional>
#include <string>
#include <vector>

using namespace net_test;
using asio::ip::tcp;
using asio::ip::udp;
using peerkit::net::dns_options;
using peerkit::net::dns_server;
namespace wire = peerkit::wire;

namespace {

std::vector<std::byte> question_about(std::string const& name) {
    std::array<std::byte, 512> room{};
    wire::dns_writer out{room, {.id = 7}};
    REQUIRE(out.question(wire::dns_name::parse(name).value(), wire::dns_type::srv));
    return {out.written().begin(), out.written().end()};
}

std::size_t answers_in(peerkit::byte_view message) {
    return wire::dns_message_view::parse(message).value().count(wire::dns_section::answer);
}

/// The first of three nodes has the server; the two others have the service "web".
struct cluster_with_dns : three_nodes {
    explicit cluster_with_dns(dns_options options = {.port = 0})
        : server{dns_server::listen(loop.get_executor(), std::move(options)).value()} {
        server.serve(a);
        for (node* n : {&b, &c}) REQUIRE(n->edit([](peerkit::description& self) { self.services = {{"web", 80}}; }));
        REQUIRE(eventually(loop, [&] { return instances() == 2; }));
    }

    /// Asks over UDP.
    std::size_t instances() {
        udp::socket client{loop, udp::v4()};
        // It may get the port of a node that has stopped, and must not take the pings that go there.
        client.connect(peerkit::net::to_asio<udp>(server.local()));
        client.send(asio::buffer(question_about("web.service.peerkit")));
        REQUIRE(eventually(loop, [&] { return client.available() != 0; }));
        std::array<std::byte, 512> room{};
        return answers_in(peerkit::byte_view{room}.first(client.receive(asio::buffer(room))));
    }
    tcp::socket connect() {
        tcp::socket client{loop};
        client.connect(peerkit::net::to_asio<tcp>(server.local()));
        return client;
    }
    static void send_question(tcp::socket& over) {
        auto framed = question_about("web.service.peerkit");
        framed.insert(framed.begin(), {std::byte{0}, static_cast<std::byte>(framed.size())});
        asio::write(over, asio::buffer(framed));
    }
    std::size_t read_instances(tcp::socket& over) {
        REQUIRE(eventually(loop, [&] { return over.available() != 0; }));
        std::array<std::byte, 2> length{};
        asio::read(over, asio::buffer(length));
        std::vector<std::byte> message(peerkit::load_big<std::uint16_t>(length.data()));
        asio::read(over, asio::buffer(message));
        return answers_in(message);
    }
    bool is_closed_soon(tcp::socket& client) {
        client.non_blocking(true);
        return eventually(loop, [&] {
            asio::error_code ec;
            std::array<std::byte, 1> one{};
            client.read_some(asio::buffer(one), ec);
            return ec && ec != asio::error::would_block;
        });
    }

    dns_server server;
};

} // namespace

TEST_CASE("DNS answers follow the health of services and the death of members") {
    cluster_with_dns s;
    REQUIRE(s.b.set_service_health("web", peerkit::service_health::critical));
    CHECK(eventually(s.loop, [&] { return s.instances() == 1; }));
    s.c.stop();
    CHECK(eventually(s.loop, [&] { return s.instances() == 0; }));
    REQUIRE(s.a.edit([](peerkit::description& self) { self.services = {{"web", 80}}; }));
    CHECK(eventually(s.loop, [&] { return s.instances() == 1; }));
}

TEST_CASE("the very next DNS answer has a change of the node's own services, and honours a pending check") {
    cluster_with_dns s;
    REQUIRE(s.a.edit([](peerkit::description& self) { self.services = {{"web", 80}}; }));
    CHECK(s.instances() == 3);
    REQUIRE(s.a.put(peerkit::net::health_reason_key("web"), peerkit::as_bytes("not checked yet")));
    CHECK(s.instances() == 2);
}

TEST_CASE("a DNS connection takes several questions, also if they are sent together") {
    cluster_with_dns s;
    tcp::socket client = s.connect();
    for (int i = 0; i < 3; ++i) s.send_question(client);
    for (int i = 0; i < 3; ++i) CHECK(s.read_instances(client) == 2);
}

TEST_CASE("a DNS connection that does not finish its question in time is closed") {
    cluster_with_dns s{{.port = 0, .idle = 50ms}};
    tcp::socket client = s.connect();
    asio::write(client, asio::buffer("\0\x20half", 6));
    CHECK(s.is_closed_soon(client));
}

TEST_CASE("idle DNS connections do not keep a new client out") {
    cluster_with_dns s{{.port = 0, .connections = 2, .idle = 1h}};
    tcp::socket oldest = s.connect(), second = s.connect(), newest = s.connect();
    s.send_question(newest);
    CHECK(s.read_instances(newest) == 2);
    CHECK(s.is_closed_soon(oldest));
}

TEST_CASE("the loop ends after the DNS server has stopped, although a client is connected") {
    cluster_with_dns s{{.port = 0, .idle = 1h}};
    tcp::socket client = s.connect();
    s.send_question(client);
    REQUIRE(s.read_instances(client) == 2);
    s.server.stop();
    for (node* n : {&s.a, &s.b, &s.c}) n->stop();
    s.loop.restart();
    s.loop.run_for(30s);
    CHECK(s.loop.stopped());
}

TEST_CASE("a DNS server without an address listens at each address of the machine by itself") {
    asio::io_context loop;
    auto const server = dns_server::listen(loop.get_executor(), {.address = ip_address::v4(0, 0, 0, 0), .port = 0});
    REQUIRE(server);
    auto const is_free = [&](ip_address const& address) {
        return dns_server::listen(loop.get_executor(), {.address = address, .port = server->local().port}).has_value();
    };
    CHECK_FALSE(is_free(ip_address::v4(127, 0, 0, 1)));
#if !defined(_WIN32)                              // Wine binds a UDP socket to a whole interface
    CHECK(is_free(ip_address::v4(127, 0, 0, 2))); // a socket for all addresses would hold this one as well
#endif
}

TEST_CASE("a DNS server says why it cannot listen") {
    asio::io_context loop;
    auto const first = dns_server::listen(loop.get_executor(), {.port = 0});
    REQUIRE(first);
    CHECK(dns_server::listen(loop.get_executor(), {.port = first->local().port}).error() ==
          peerkit::net::net_error::port_in_use);
    CHECK(dns_server::listen(loop.get_executor(), {.port = 0, .connections = 0}).error() ==
          peerkit::core_error::out_of_range);
}

TEST_CASE("the DNS server follows a moved node, and outlives it") {
    cluster_with_dns s;
    std::optional moved = std::move(s.a);
    REQUIRE(moved->ban(s.c.id()));
    CHECK(eventually(s.loop, [&] { return s.instances() == 1; }));
    moved.reset();
    CHECK(eventually(s.loop, [&] { return s.instances() == 0; }));
}
