// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what is remembered of the addresses that members send from.
#include <peerkit/membership/detail/known_sources.hpp>

#include <doctest/doctest.h>

#include <cstdint>

using namespace peerkit;
using membership::known_sources;

namespace {

ip_endpoint const home{ip_address::v4(10, 0, 0, 1), 9100};

} // namespace

TEST_CASE("the index of an endpoint is remembered for the record it was found in") {
    known_sources known{7};
    CHECK_FALSE(known.find(3, home, 5));
    known.note(3, home, 5, 2);
    CHECK(known.find(3, home, 5) == std::uint8_t{2});
    known.note(3, home, 5, 0);
    CHECK(known.find(3, home, 5) == std::uint8_t{0});
}

TEST_CASE("nothing is remembered of another member, endpoint or incarnation") {
    known_sources known{7};
    known.note(3, home, 5, 2);
    CHECK_FALSE(known.find(4, home, 5));
    CHECK_FALSE(known.find(3, home, 6));
    CHECK_FALSE(known.find(3, {home.address, 9101}, 5));
    // Neighbours in both address and port.
    for (std::uint8_t last = 0; last < 255; ++last) {
        for (std::uint16_t port = 9096; port < 9104; ++port) {
            ip_endpoint const other{ip_address::v4(10, 0, 0, last), port};
            if (other != home) CHECK_FALSE(known.find(3, other, 5));
        }
    }
}

TEST_CASE("a forgotten member is not known at its endpoint") {
    known_sources known{7};
    known.note(3, home, 5, 2);
    known.forget(3);
    CHECK_FALSE(known.find(3, home, 5));
}
