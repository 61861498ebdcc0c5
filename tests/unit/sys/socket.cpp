// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the addresses of sockets, and of looking into a connection.
#include <peerkit/sys/socket.hpp>

#include <doctest/doctest.h>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>

#include <array>

using namespace peerkit;

TEST_CASE("an IPv4 endpoint is the same after the way through a socket address of either family") {
    ip_endpoint const where{ip_address::v4(192, 0, 2, 7), 9000};
    for (int const family : {AF_INET, AF_INET6}) {
        sockaddr_storage name{};
        socklen_t const size = sys::to_system(where, family, name);
        CHECK(name.ss_family == family);
        CHECK(sys::from_system(name, size) == where);
    }
}

TEST_CASE("socket addresses are read and written for either family of socket") {
    sockaddr_storage storage{};
    auto const* const name = reinterpret_cast<sockaddr const*>(&storage);
    ip_endpoint const v4{ip_address::parse("192.0.2.7").value(), 9000},
        v6{ip_address::parse("2001:db8::7").value(), 9001};

    CHECK(sys::to_system(v4, AF_INET, storage) == socklen_t{sizeof(sockaddr_in)});
    CHECK(storage.ss_family == AF_INET);
    CHECK(sys::from_system(name, sizeof(sockaddr_in)) == v4);
    CHECK(sys::to_system(v4, AF_INET6, storage) == socklen_t{sizeof(sockaddr_in6)});
    CHECK(storage.ss_family == AF_INET6);
    CHECK(sys::from_system(name, sizeof(sockaddr_in6)) == v4);
    CHECK(sys::to_system(v6, AF_INET6, storage) == socklen_t{sizeof(sockaddr_in6)});
    CHECK(sys::from_system(name, sizeof(sockaddr_in6)) == v6);

    CHECK(sys::to_system(v6, AF_INET, storage) == 0);
    CHECK(sys::to_system(ip_endpoint{}, AF_INET, storage) == 0);
    CHECK(sys::to_system(ip_endpoint{}, AF_INET6, storage) == 0);
    CHECK(sys::to_system(v4, AF_UNIX, storage) == 0);
}

TEST_CASE("a socket address that is cut short or of another family is none") {
    sockaddr_storage storage{};
    auto const* const name = reinterpret_cast<sockaddr const*>(&storage);
    (void)sys::to_system({ip_address::parse("2001:db8::7").value(), 9001}, AF_INET6, storage);
    CHECK_FALSE(sys::from_system(name, sizeof(sockaddr_in6) - 1));
    CHECK_FALSE(sys::from_system(name, 0));
    storage.ss_family = AF_UNIX;
    CHECK_FALSE(sys::from_system(name, sizeof storage));
}

TEST_CASE("a look into a connection leaves its bytes there, and notices its end") {
    asio::io_context loop;
    asio::ip::tcp::acceptor listener{loop, {asio::ip::address_v4::loopback(), 0}};
    asio::ip::tcp::socket there{loop};
    there.connect(listener.local_endpoint());
    asio::ip::tcp::socket here = listener.accept();
    CHECK(sys::peek(here.native_handle()) == sys::waiting::nothing);
    sys::send_what_fits(there.native_handle(), as_bytes("a"));
    here.wait(here.wait_read);
    CHECK(sys::peek(here.native_handle()) == sys::waiting::bytes);
    std::array<char, 4> room{};
    CHECK(here.read_some(asio::buffer(room)) == 1);
    there.close();
    here.wait(here.wait_read);
    CHECK(sys::peek(here.native_handle()) == sys::waiting::end);
    for (int i = 0; i < 3; ++i) sys::send_what_fits(here.native_handle(), as_bytes("b")); // SIGPIPE would end the test
}

TEST_CASE("a program that asks to share a claimed port does not get it") {
    asio::io_context loop;
    asio::ip::tcp::acceptor first{loop, asio::ip::tcp::v4()}, second{loop, asio::ip::tcp::v4()};
    REQUIRE(sys::claim_port(first.native_handle(), false));
    first.bind({asio::ip::address_v4::loopback(), 0});
    first.listen();
    second.set_option(asio::socket_base::reuse_address{true});
    asio::error_code refused;
    if (!second.bind(first.local_endpoint(), refused)) second.listen(1, refused);
    CHECK(refused);
}
