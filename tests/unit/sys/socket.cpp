// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the addresses of sockets, and of looking into a connection.
#include <peerkit/sys/socket.hpp>

#include <doctest/doctest.h>

#include <peerkit/sys/descriptor.hpp>

#include <array>

using namespace peerkit;

TEST_CASE("an IPv4 endpoint is the same after the way through a socket address of either family") {
    ip_endpoint const where{ip_address::v4(192, 0, 2, 7), 9000};
    for (int const family : {AF_INET, AF_INET6}) {
        sockaddr_storage name{};
        socklen_t const size = sys::to_system(where, family, name);
        CHECK(name.ss_family == family);
        CHECK(sys::from_system(reinterpret_cast<sockaddr const*>(&name), size) == where);
    }
}

TEST_CASE("a look into a connection leaves its bytes there, and notices its end") {
    std::array<int, 2> ends{};
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0);
    sys::owned_fd const here{ends[0]};
    sys::owned_fd there{ends[1]};
    CHECK(sys::peek(here.get()) == sys::waiting::nothing);
    sys::send_what_fits(there.get(), as_bytes("a"));
    CHECK(sys::peek(here.get()) == sys::waiting::bytes);
    std::array<std::byte, 4> room{};
    std::size_t got = 0;
    REQUIRE(sys::read_some(here.get(), room, got) == 0);
    CHECK(got == 1);
    there.reset();
    CHECK(sys::peek(here.get()) == sys::waiting::end);
    sys::send_what_fits(here.get(), as_bytes("b")); // SIGPIPE would end the test
}
