// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the list of addresses.
#include <peerkit/sys/interfaces.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <utility>

using namespace peerkit;

TEST_CASE("the list has the loopback address, with its interface and its subnet") {
    int found = 0;
    int const failed = sys::for_each_address([&](sys::listed_address const& one) {
        if (one.address != ip_address::v4(127, 0, 0, 1)) return;
        ++found;
        CHECK(one.loopback);
        CHECK(one.prefix_length == 8);
        CHECK(sys::interface_number(one) != 0);
    });
    CHECK(failed == 0);
    CHECK(found == 1);
}

TEST_CASE("packets to loopback leave from loopback, and no address has no route") {
    CHECK(sys::outgoing_address(ip_address::v4(127, 0, 0, 1)).is_loopback());
    CHECK_FALSE(sys::outgoing_address(ip_address{}));
}

TEST_CASE("the length of a prefix is the number of leading ones in its mask") {
    sockaddr_in v4{};
    v4.sin_family = AF_INET;
    for (auto const& [mask, length] : {std::pair{0xffffffffU, 32},
                                       {0xffffff00U, 24},
                                       {0xffc00000U, 10},
                                       {0x80000000U, 1},
                                       {0U, 0},
                                       {0xff00ff00U, 8}}) {
        v4.sin_addr.s_addr = htonl(mask);
        CHECK(sys::prefix_length(reinterpret_cast<sockaddr const*>(&v4), sizeof v4) == length);
    }
    sockaddr_in6 v6{};
    v6.sin6_family = AF_INET6;
    for (std::size_t i = 0; i < 7; ++i) v6.sin6_addr.s6_addr[i] = 0xff;
    v6.sin6_addr.s6_addr[7] = 0xfe;
    CHECK(sys::prefix_length(reinterpret_cast<sockaddr const*>(&v6), sizeof v6) == 63);
    CHECK(sys::prefix_length(nullptr, 0) == 0);
}

TEST_CASE("a mask that names no family has a length all the same") {
    sockaddr_in mask{};
    mask.sin_addr.s_addr = htonl(0xfffff000U);
    CHECK(sys::prefix_length(reinterpret_cast<sockaddr const*>(&mask), sizeof mask) == 20);
}
