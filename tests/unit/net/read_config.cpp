// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the configuration of a node from text.
#include <peerkit/net/read_config.hpp>

#include <doctest/doctest.h>

#include <string>

using peerkit::net::read_config;

TEST_CASE("a configuration is read from a key file, a port and peers, and the first wrong one is named") {
    std::string const key = "net.key";
    auto const config = read_config(key, "9000", "127.0.0.1, 127.0.0.1:9001");
    REQUIRE(config);
    CHECK(config->key_file == key);
    CHECK(config->listen.port == 9000);
    CHECK(config->discovery);
    CHECK(read_config(key, "0", ""));
    CHECK(read_config(key, "70000", "").error() == peerkit::parse_port("70000").error());
    CHECK_FALSE(read_config(key, "9000", "127.0.0.1:x"));
}
