// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which address of a member a DNS client gets.
#include <peerkit/services/detail/dns_addresses.hpp>

#include <support/dns_members.hpp>

#include <doctest/doctest.h>

#include <initializer_list>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace {

using namespace peerkit;

ip_address parsed(std::string_view text) { return ip_address::parse(text).value(); }

/// A machine with these subnets.
node::detail::dns_addresses machine_in(std::initializer_list<char const*> subnets) {
    std::vector<ip_prefix> own;
    for (char const* const text : subnets) own.push_back(ip_prefix::parse(text).value());
    node::detail::dns_addresses machine;
    machine.set_subnets(std::move(own));
    return machine;
}

membership::snapshot_row member_at(char const* reached, std::initializer_list<char const*> announced,
                                   std::optional<address_kind> kind = {}) {
    peerkit_test::dns_member member{.address = parsed(reached), .about = {.name = "db1"}};
    for (char const* const text : announced)
        member.about.addresses.push_back({parsed(text), 0, kind.value_or(kind_of(parsed(text)))});
    return member.row();
}

ip_address const on_loopback = ip_address::v4(127, 0, 0, 1);

TEST_CASE("a DNS client gets the address of a member in its own subnet") {
    auto const router = machine_in({"10.1.0.0/24", "10.2.0.0/24"});
    auto const member = member_at("10.1.0.7", {"10.1.0.7", "10.2.0.7"});
    CHECK(router.select(member, ip_family::v4, parsed("10.2.0.9")) == parsed("10.2.0.7"));
    CHECK(router.select(member, ip_family::v4, parsed("10.1.0.9")) == parsed("10.1.0.7"));
    CHECK(router.select(member, ip_family::v4, on_loopback) == parsed("10.1.0.7"));
}

TEST_CASE("a DNS client gets an announced IPv6 address only from a machine that has such a network") {
    auto const member = member_at("10.1.0.7", {"2001:db8:5::7"});
    CHECK_FALSE(machine_in({"10.1.0.0/24"}).select(member, ip_family::v6, on_loopback));
    CHECK_FALSE(machine_in({"fd00:1::/64"}).select(member, ip_family::v6, on_loopback));
    CHECK(machine_in({"2001:db8:9::/64"}).select(member, ip_family::v6, on_loopback) == parsed("2001:db8:5::7"));
    CHECK(machine_in({}).select(member, ip_family::v6, parsed("2001:db8:9::1")) == parsed("2001:db8:5::7"));
}

TEST_CASE("a DNS client gets no private address outside the subnets of the machine") {
    auto const member = member_at("10.1.0.7", {"fd00:2::7"});
    CHECK_FALSE(machine_in({"10.1.0.0/24", "fd00:1::/64"}).select(member, ip_family::v6, on_loopback));
    CHECK(machine_in({"fd00:2::/64"}).select(member, ip_family::v6, on_loopback) == parsed("fd00:2::7"));
}

TEST_CASE("a DNS client does not get the address of a container bridge, even if that looks global") {
    auto const member = member_at("10.1.0.7", {"2001:db8:1::1"}, address_kind::local);
    CHECK_FALSE(machine_in({"2001:db8:9::/64"}).select(member, ip_family::v6, on_loopback));
}

TEST_CASE("only a DNS client on loopback gets a loopback address, and only that of this machine") {
    auto const machine = machine_in({"10.1.0.0/24"});
    auto const self = member_at("127.0.0.1", {"127.0.0.1", "::1"});
    CHECK(machine.select(self, ip_family::v4, on_loopback) == on_loopback);
    CHECK(machine.select(self, ip_family::v6, on_loopback) == parsed("::1"));
    CHECK_FALSE(machine.select(self, ip_family::v4, parsed("10.1.0.9")));
    CHECK_FALSE(machine.select(member_at("10.1.0.7", {"::1"}), ip_family::v6, on_loopback));
}

} // namespace
