// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which names stand above hosts and ports. peers_table.cpp reads whole rows.
#include <peerkit/discovery/detail/peers_table.hpp>

#include "support/peer_entry_text.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace discovery = peerkit::discovery;
using discovery::detail::heading_kind;
using discovery::detail::host_heading;
using discovery::detail::peer_row;

TEST_CASE("names above hosts are known however they are written; some may be hosts themselves") {
    for (char const* const name : {"host", "HOST", "Host Name", "IP Address", "ip_address", "IPv4-Address", "Server"}) {
        CAPTURE(name);
        CHECK(heading_kind(name) == host_heading::yes);
    }
    CHECK(heading_kind("server") == host_heading::maybe);
    for (char const* const name : {"", "db1", "zone", "hosts.example.org"})
        CHECK(heading_kind(name) == host_heading::no);
}

TEST_CASE("a row knows whether it has a host and a port, and which values fit it") {
    peer_row const row{{"zone", "Host", "Port"}};
    CHECK(row.has_host() == host_heading::yes);
    CHECK(row.has_port());
    CHECK(row.fits({"", "db1"}));
    CHECK_FALSE(row.fits({"a"}));
    CHECK_FALSE(row.fits({"a", "db1", "1", "more"}));
    CHECK(peer_row{{"zone"}}.has_host() == host_heading::no);
    CHECK_FALSE(peer_row{{"zone"}}.has_port());
}

TEST_CASE("the address is the host before any name, and the first of them that has a value") {
    peer_row const row{{"name", "hostname", "address"}};
    discovery::detail::peers_found found{8};
    row.read({"a", "b", "192.0.2.7"}, 9000, {}, found);
    row.read({"a", "b", ""}, 9000, {}, found);
    row.read({"a", "", ""}, 9000, {}, found);
    auto const list = found.take();
    REQUIRE(list);
    REQUIRE(list->entries.size() == 3);
    CHECK(to_string(list->entries[0]) == "192.0.2.7:9000 name=a hostname=b");
    CHECK(to_string(list->entries[1]) == "b:9000 name=a");
    CHECK(to_string(list->entries[2]) == "a:9000");
}
