// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the system's resolver.
#include <peerkit/sys/names.hpp>

#include <doctest/doctest.h>

#include <vector>

using namespace peerkit;

TEST_CASE("a lookup returns each address once, and only those of the family that was asked for") {
    std::vector<ip_address> found;
    CHECK(sys::look_up_addresses("192.0.2.7", ip_family::none, found) == 0);
    CHECK(found == std::vector{ip_address::v4(192, 0, 2, 7)});
    found.clear();
    int const code = sys::look_up_addresses("2001:db8::7", ip_family::v4, found);
    CHECK(code != 0);
#if !defined(_WIN32) // Wine has another code
    CHECK(sys::failure_of_lookup(code) == sys::lookup_failure::unknown_name);
#endif
    CHECK(found.empty());
}
