// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of multicast sockets, on the loopback interface.
#include <peerkit/sys/multicast.hpp>

#include <doctest/doctest.h>

#include <peerkit/sys/interfaces.hpp>

#include <array>
#include <chrono>
#include <thread>

using namespace peerkit;

TEST_CASE("a multicast socket tells the interface, the destination and the hop limit of a datagram") {
    sys::multicast_group at{{ip_address::v4(239, 255, 77, 77), 0}, 0, ip_address::v4(127, 0, 0, 1), 7};
    REQUIRE(sys::for_each_address([&](sys::listed_address const& one) {
                if (one.address == at.own) at.nic = sys::interface_number(one);
            }) == 0);
    sys::multicast_socket socket;
    REQUIRE(socket.open(at) == nullptr);
    sockaddr_storage name{};
    socklen_t size = sizeof name;
    REQUIRE(::getsockname(socket.handle(), reinterpret_cast<sockaddr*>(&name), &size) == 0);
    std::uint16_t const port = sys::from_system(name, size).port;

    for (ip_address const& to : {at.group.address, at.own}) {
        REQUIRE(socket.send({to, port}, as_bytes("abc")));
        std::array<std::byte, 8> room{};
        sys::arrival got;
        for (int tries = 0; tries < 5000 && socket.receive(room, got) == EAGAIN; ++tries)
            std::this_thread::sleep_for(std::chrono::milliseconds{1});
        CHECK(got.size == 3);
        CHECK(got.nic == at.nic);
        CHECK(got.to_group == to.is_multicast());
        CHECK(got.hop_limit == 7);
    }
}
