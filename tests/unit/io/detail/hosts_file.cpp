// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reading the hosts file, and of combining it with DNS.
#include <peerkit/io/detail/hosts_file.hpp>

#include "unit/net/support.hpp"

#include <doctest/doctest.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace {

using peerkit::ip_address;
using peerkit::discovery::address_families;
using peerkit::discovery::discovery_error;
using peerkit::net::detail::hosts_entry;
using peerkit::net::detail::hosts_file;

std::string listed(hosts_file& hosts, std::string_view name, address_families families = address_families::both) {
    std::string all;
    for (ip_address const& address : hosts.find(name, families).addresses) all += address.to_string() + " ";
    return all;
}

TEST_CASE("names and aliases are found in any case, with or without a final dot") {
    net_test::scratch_directory const scratch;
    hosts_file hosts{scratch.write("hosts", "\xef\xbb\xbf"
                                            "192.0.2.1\tDB1.example.org db1 # db2\r\n"
                                            "# 192.0.2.2 db2\n\nnonsense db2\n0.0.0.0 db2\n"
                                            "  2001:db8::1 db1.example.org.")};
    CHECK(listed(hosts, "db1.example.ORG.") == "192.0.2.1 2001:db8::1 ");
    CHECK(listed(hosts, "db1.example.org", address_families::v6) == "2001:db8::1 ");
    CHECK(listed(hosts, "db1.example.org", address_families::v4) == "192.0.2.1 ");
    CHECK(listed(hosts, "db1.") == "192.0.2.1 ");
    CHECK(listed(hosts, "db2").empty());
}

TEST_CASE("the hosts file is read again when it changes or disappears") {
    net_test::scratch_directory const scratch;
    std::string const path = scratch.write("hosts", "192.0.2.1 db1\n");
    hosts_file hosts{path};
    CHECK(listed(hosts, "db1") == "192.0.2.1 ");
    scratch.write("hosts", "192.0.2.22 db1\n");
    CHECK(listed(hosts, "db1") == "192.0.2.22 ");
    std::filesystem::remove(path);
    CHECK(listed(hosts, "db1").empty());
}

TEST_CASE("listed addresses follow those from DNS, and replace any failure but cancellation") {
    ip_address const own = ip_address::v4(192, 0, 2, 1), peer = ip_address::v4(192, 0, 2, 2);
    hosts_entry const entry{{own}};
    CHECK(entry.add_to(peerkit::discovery::resolved{{peer}})->addresses == std::vector{peer, own});
    CHECK(entry.add_to(peerkit::discovery::resolved{{own, peer}})->addresses == std::vector{own, peer});
    CHECK(entry.add_to(peerkit::fail(discovery_error::timed_out))->addresses == std::vector{own});
    CHECK_FALSE(entry.add_to(peerkit::fail(discovery_error::unavailable, ECANCELED)));
    CHECK_FALSE(hosts_entry{}.add_to(peerkit::fail(discovery_error::unresolved)));
}

TEST_CASE("a listed name does not hide a slow or failing name server") {
    hosts_entry const entry{{ip_address::v4(192, 0, 2, 1)}};
    CHECK(entry.add_to(peerkit::fail(discovery_error::server_failed))->dns_failure == discovery_error::server_failed);
    CHECK_FALSE(entry.add_to(peerkit::fail(discovery_error::unresolved))->dns_failure);
    CHECK(entry.limit({}) == std::chrono::seconds{5});
    CHECK(entry.limit({.needs_all = false}) == hosts_entry::dns_timeout);
    CHECK(hosts_entry{}.limit({.needs_all = false}) == std::chrono::seconds{5});
}

} // namespace
