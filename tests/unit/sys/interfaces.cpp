// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the list of addresses.
#include <peerkit/sys/interfaces.hpp>

#include <doctest/doctest.h>

#include <string>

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

TEST_CASE("a mask that names no family has a length all the same") {
    sockaddr_in mask{};
    mask.sin_addr.s_addr = htonl(0xfffff000U);
    CHECK(sys::prefix_length(reinterpret_cast<sockaddr const*>(&mask), sizeof mask) == 20);
}
