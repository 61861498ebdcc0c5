// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the net floor's errors.
#include <peerkit/io/error.hpp>

#include <doctest/doctest.h>

#include <cerrno>
#include <cstdint>
#include <ostream>
#include <set>
#include <string_view>
#include <system_error>

using peerkit::error;
using peerkit::net::net_error;

TEST_CASE("every net error has a sentence of its own") {
    std::set<std::string_view> sentences;
    constexpr auto last = static_cast<std::uint16_t>(net_error::forked);
    for (std::uint16_t value = 1; value <= last; ++value) {
        error const e{static_cast<net_error>(value)};
        CHECK(e.domain() == "net");
        CHECK(e.sentence() != "unknown net error");
        CHECK(sentences.insert(e.sentence()).second);
    }
    CHECK(error{static_cast<net_error>(last + 1)}.sentence() == "unknown net error");
    CHECK(error{net_error::port_in_use, 9000, "udp"}.message() ==
          "net: the port is in use by another program: port 9000 (udp)");
}

TEST_CASE("a refused connection is told in words, and compares with std::errc") {
    error const refused{net_error::dial_failed, ECONNREFUSED, "dial"};
    CHECK(refused.message() == "net: the connection attempt failed: Connection refused (errno 111) (dial)");
    CHECK(refused.system_code() == std::errc::connection_refused);
    CHECK_FALSE(error{net_error::port_in_use, ECONNREFUSED}.system_code());
}
