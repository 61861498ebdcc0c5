// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of exceptions for results.
#include <peerkit/net/or_throw.hpp>

#include <peerkit/io/error.hpp>

#include <doctest/doctest.h>

#include <memory>

using peerkit::result;
using peerkit::net::net_error;
using peerkit::net::or_throw;

TEST_CASE("or_throw returns a value that can only be moved") {
    CHECK(*or_throw(result<std::unique_ptr<int>>{std::make_unique<int>(7)}) == 7);
    CHECK_NOTHROW(or_throw(result<void>{}));
}

TEST_CASE("or_throw throws the sentence of an error") {
    peerkit::error const reason{net_error::port_in_use, 9000, "udp"};
    CHECK_THROWS_WITH_AS(or_throw(result<void>{peerkit::fail(reason)}), reason.message().c_str(),
                         peerkit::net::failure);
    CHECK(peerkit::net::failure{reason}.reason() == net_error::port_in_use);
}
