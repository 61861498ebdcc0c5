// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of Consul-style DNS names.
#include <peerkit/services/detail/dns_names.hpp>

#include <support/dns_members.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace {

using namespace peerkit;

std::vector<std::string_view> labels_of(std::string_view name) {
    std::vector<std::string_view> all;
    for (std::size_t at = 0; at < name.size(); at += all.back().size() + 1)
        all.push_back(name.substr(at, name.find('.', at) - at));
    return all;
}

/// Returns the names of the members that a name stands for, or "-" if it does not exist.
std::string members_named(std::string_view name) {
    auto const members = peerkit_test::snapshot_of({
        {.about = {.name = "a", .roles = {"primary"}, .labels = {{"zone", "east"}}, .services = {{"web", 80}}}},
        {.number = 2,
         .about = {.name = "b", .roles = {"v1.2"}, .labels = {{"zone", "west"}}, .services = {{"web", 80}}}},
    });
    node::detail::dns_selection const found = node::detail::dns_names{members.index(), "zone"}.select(labels_of(name));
    std::string names = found.exists ? "" : "-";
    for (gossip::member_view const& member : members.members())
        found.filter.for_each_port(*member.snapshot_row(), [&](std::uint16_t) { names += member.record().name(); });
    return names;
}

TEST_CASE("a role in a DNS name may follow the service with an underscore") {
    CHECK(members_named("_web._primary.service") == "a");
    CHECK(members_named("_web._primary") == "a");
    CHECK(members_named("_web._tcp.service") == "ab");
    CHECK(members_named("_web._replica.service") == "-");
}

TEST_CASE("a role in a DNS name may have dots") { CHECK(members_named("v1.2.web.service") == "b"); }

TEST_CASE("a zone in a DNS name may be written as a datacenter") {
    CHECK(members_named("web.service.west.dc") == "b");
    CHECK(members_named("a.node.east.dc") == "a");
    CHECK(members_named("_web._tcp.service.east") == "a");
    CHECK(members_named("web.service.north.dc") == "-");
}

TEST_CASE("every parent of a DNS name exists, so that QNAME minimisation works") {
    for (std::string_view const name :
         {"dc", "west.dc", "service.west.dc", "_primary.service", "_primary", "2.web.service"}) {
        CAPTURE(name);
        CHECK(members_named(name).empty());
    }
}

TEST_CASE("a reverse DNS name is parsed only if it holds a complete address") {
    auto const address = [](std::string_view name) { return node::detail::dns_names::parse_reverse(labels_of(name)); };
    CHECK(address("7.2.0.192.IN-ADDR.arpa") == ip_address::v4(192, 0, 2, 7));
    CHECK(address("7.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa") ==
          ip_address::parse("2001:db8::7").value());
    CHECK_FALSE(address("2.0.192.in-addr.arpa"));
    CHECK_FALSE(address("256.2.0.192.in-addr.arpa"));
    CHECK_FALSE(address("7.2.0.192.example.org"));
}

} // namespace
