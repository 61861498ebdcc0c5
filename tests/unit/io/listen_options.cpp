// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the listen options: where a node listens by default.
#include <peerkit/io/listen_options.hpp>

#include <doctest/doctest.h>

TEST_CASE("a node listens on the default port of all addresses, for IPv4 and IPv6, unless it is configured") {
    peerkit::net::listen_options const options;
    CHECK(options.address.is_unspecified());
    CHECK(options.port == peerkit::default_gossip_port);
    CHECK(options.family == peerkit::ip_family::none);
    CHECK_FALSE(options.streams_only);
}
