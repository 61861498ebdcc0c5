// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the responses to DNS queries.
#include <peerkit/node/dns_zone.hpp>

#include <support/dns_queries.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;
using membership::member_state;
using peerkit_test::dns_member;
using peerkit_test::snapshot_of;

namespace {

using namespace peerkit_test::dns_queries;

dns_member web_server(std::string name, unsigned number) {
    dns_member member;
    member.number = static_cast<std::uint16_t>(number);
    member.address = ip_address::v4(10, 0, static_cast<std::uint8_t>(number >> 8U), static_cast<std::uint8_t>(number));
    member.about.name = std::move(name);
    member.about.services = {{.name = "web", .port = 8080}};
    return member;
}

std::vector<dns_member> web_servers(unsigned count) {
    std::vector<dns_member> all;
    for (unsigned i = 1; i <= count; ++i) all.push_back(web_server("lab" + std::to_string(i), i));
    return all;
}

} // namespace

TEST_CASE("a service resolves to the live members on which it is not critical") {
    auto members = web_servers(6);
    members[1].about.services[0].health = service_health::warning;
    members[2].about.services[0].health = service_health::critical;
    members[3].state = member_state::dead;
    members[4].state = member_state::left;
    members[5].about.services.clear();
    reply const response = zone_with{members}.ask({"web.service.peerkit"});
    CHECK(response.sorted() == texts{"10.0.0.1", "10.0.0.2"});
    CHECK(response.header == wire::dns_header{0x1234, 0x8580});
    CHECK(response.time_to_live == 5U);
}

TEST_CASE("a service that waits for its first check is left out") {
    auto members = web_servers(3);
    members[0].entry_key = members[1].entry_key = "peerkit/health/web";
    members[1].about.services[0].health = service_health::warning;
    members[2].entry_key = "peerkit/health/sql";
    CHECK(zone_with{members}.addresses("web.service.peerkit") == texts{"10.0.0.2", "10.0.0.3"});
}

TEST_CASE("suspected members are returned only if no member is alive") {
    auto members = web_servers(2);
    members[0].state = member_state::suspect;
    CHECK(zone_with{members}.addresses("web.service.peerkit") == texts{"10.0.0.2"});
    members[1].state = member_state::dead;
    CHECK(zone_with{members}.addresses("web.service.peerkit") == texts{"10.0.0.1"});
}

TEST_CASE("impaired members are returned only if no member is stable, but rather than suspected ones") {
    auto members = web_servers(3);
    members[0].state = member_state::suspect;
    members[1].is_impaired = true;
    CHECK(zone_with{members}.addresses("web.service.peerkit") == texts{"10.0.0.3"});
    members[2].state = member_state::dead;
    CHECK(zone_with{members}.addresses("web.service.peerkit") == texts{"10.0.0.2"});
}

TEST_CASE("a member resolves by name or short id in any case, and the question is echoed unchanged") {
    zone_with zone{{web_server("Db1.example.org", 1), web_server("db2", 2)}, {.domain = "Lab.Internal."}};
    reply const response = zone.ask({"dB1.EXAMPLE.org.Node.lab.internaL"});
    CHECK(response.answers == texts{"10.0.0.1"});
    CHECK(response.name == "dB1.EXAMPLE.org.Node.lab.internaL");
    CHECK(zone.addresses("0002000000000000.node.lab.internal") == texts{"10.0.0.2"});
}

TEST_CASE("a role, label or zone in the name filters the members") {
    auto members = web_servers(3);
    members[0].about.roles = {"primary"};
    members[1].about.labels = {{"release", "1.2"}, {"zone", "b"}};
    members[2].about.labels = {{"zone", "b"}};
    zone_with zone{members};
    CHECK(zone.addresses("primary.web.service.peerkit") == texts{"10.0.0.1"});
    CHECK(zone.addresses("1.2.release.web.service.peerkit") == texts{"10.0.0.2"});
    CHECK(zone.addresses("web.service.b.peerkit") == texts{"10.0.0.2", "10.0.0.3"});
    CHECK(zone.addresses("1.2.release.web.service.b.peerkit") == texts{"10.0.0.2"});
    CHECK(zone.addresses("lab3.node.b.peerkit") == texts{"10.0.0.3"});
    CHECK(zone.addresses("lab1.node.b.peerkit").empty());
}

TEST_CASE("a service whose name has a dot is not taken for a role") {
    auto members = web_servers(2);
    members[0].about.roles = {"api"};
    members[1].about.services = {{.name = "api.web", .port = 80}};
    CHECK(zone_with{members}.addresses("api.web.service.peerkit") == texts{"10.0.0.2"});
}

TEST_CASE("an AAAA answer has the announced IPv6 address, but no link-local one") {
    auto members = web_servers(2);
    members[0].about.addresses = {{ip_address::parse("fe80::1").value()}, {ip_address::parse("2001:db8::1").value()}};
    CHECK(zone_with{members}.ask({"web.service.peerkit", dns_type::aaaa}).answers == texts{"2001:db8::1"});
}

TEST_CASE("an SRV response has the port, the target and its address, for each form of the name") {
    zone_with zone{web_servers(1)};
    for (char const* const name : {"web.service.peerkit", "_web._tcp.peerkit", "_web._udp.service.peerkit"}) {
        reply const response = zone.ask({name, dns_type::srv});
        CHECK(response.answers == texts{"lab1.node.peerkit:8080"});
        CHECK(response.additional == texts{"10.0.0.1"});
    }
}

TEST_CASE("an SRV target uses the short id if the member's name is ambiguous or not a valid host name") {
    zone_with zone{{web_server("twin", 1), web_server("TWIN", 2), web_server("a/b", 3), web_server("a..b", 4)}};
    CHECK(zone.ask({"web.service.peerkit", dns_type::srv}).sorted() ==
          texts{"0001000000000000.node.peerkit:8080", "0002000000000000.node.peerkit:8080",
                "0003000000000000.node.peerkit:8080", "0004000000000000.node.peerkit:8080"});
}

TEST_CASE("only unknown names get NXDOMAIN, and negative responses carry a TTL") {
    auto members = web_servers(1);
    members[0].about.name = "db.example";
    members[0].about.labels = {{"zone", "b"}};
    members[0].about.services = {{.name = "web", .health = service_health::critical}, {.name = "sql.main"}};
    zone_with zone{members, {.time_to_live = 2s}};
    for (std::string const name : {"", "service.", "node.", "_tcp.", "b.", "service.b.", "example.node.",
                                   "web.service.", "zone.web.service.", "main.service."}) {
        CAPTURE(name);
        reply const response = zone.ask({name + "peerkit"});
        CHECK(response.header.code() == 0);
        CHECK(response.answers.empty());
        CHECK(response.soa_time_to_live == 2U);
    }
    for (std::string const name : {"sql.service.", "db.node.", "c.", "web.service.c.", "web.services.", "_sql._tcp."}) {
        CAPTURE(name);
        reply const response = zone.ask({name + "peerkit"});
        CHECK(response.header.code() == no_such_name);
        CHECK(response.soa_time_to_live == 2U);
    }
}

TEST_CASE("a node that has not joined yet returns SERVFAIL instead of NXDOMAIN") {
    zone_with zone{web_servers(0)};
    zone.zone.set_members(snapshot_of(web_servers(1)), false);
    CHECK(zone.ask({"sql.service.peerkit"}).header.code() == server_failure);
    CHECK(zone.addresses("web.service.peerkit") == texts{"10.0.0.1"});
}

TEST_CASE("answers have at most eight addresses, and every member comes first sometimes") {
    zone_with zone{web_servers(12)};
    std::set<std::string> first;
    for (int i = 0; i < 200; ++i) {
        reply const response = zone.ask({"web.service.peerkit"});
        REQUIRE(response.answers.size() == 8);
        REQUIRE_FALSE(response.header.is_truncated());
        first.insert(response.answers[0]);
    }
    CHECK(first.size() == 12);
}

TEST_CASE("every address is returned equally often, however many members share it") {
    // The first cluster is sampled. In the second, sampling rarely succeeds, so its addresses are listed and cached.
    for (unsigned const count : {80U, 2000U}) {
        auto members = web_servers(count);
        for (unsigned i = 40; i < count; ++i) members[i].address = members[0].address;
        zone_with zone{members};
        std::map<std::string, int> times;
        for (int i = 0; i < 2000; ++i) {
            for (std::string const& address : zone.ask({"web.service.peerkit"}).answers) ++times[address];
        }
        CHECK(times.size() == 40);
        for (auto const& [address, returned] : times) CHECK(std::abs(returned - 2000 * 8 / 40) < 80);
    }
}

TEST_CASE("a cached answer does not outlast a change of the members or subnets, or reach another kind of client") {
    auto members = web_servers(200);
    for (dns_member& member : members) {
        member.address = ip_address::v4(10, 1, 0, 7);
        member.about.addresses = {{ip_address::v4(10, 2, 0, 7)}};
    }
    zone_with zone{members};
    ip_prefix const first = ip_prefix::parse("10.1.0.0/24").value(), second = ip_prefix::parse("10.2.0.0/24").value();
    zone.zone.set_subnets({first, second});
    zone.client.from = ip_address::v4(10, 2, 0, 9);
    CHECK(zone.addresses("web.service.peerkit") == texts{"10.2.0.7"});
    zone.client.from = ip_address::v4(10, 1, 0, 9);
    CHECK(zone.addresses("web.service.peerkit") == texts{"10.1.0.7"});
    zone.zone.set_subnets({second, first});
    CHECK(zone.addresses("web.service.peerkit") == texts{"10.1.0.7"});
    members.back().address = ip_address::v4(10, 1, 0, 8);
    zone.zone.set_members(snapshot_of(members));
    CHECK(zone.addresses("web.service.peerkit") == texts{"10.1.0.7", "10.1.0.8"});
}

TEST_CASE("names whose index terms collide are told apart") {
    std::map<std::uint32_t, std::string> names;
    std::string name, twin;
    for (unsigned i = 0; twin.empty(); ++i) {
        name = "n" + std::to_string(i);
        twin = std::exchange(names[membership::term::name(name).with({})], name);
    }
    CHECK(zone_with{{web_server(name, 1)}}.ask({twin + ".node.peerkit"}).header.code() == no_such_name);
    zone_with both{{web_server(name, 1), web_server(twin, 2)}};
    CHECK(both.ask({twin + ".node.peerkit", dns_type::srv}).answers ==
          texts{twin + ".node.peerkit:" + std::to_string(default_gossip_port)});
}

TEST_CASE("nearest-first order sorts by RTT and assigns increasing SRV priorities") {
    auto members = web_servers(3);
    members[1].round_trip = 9ms;
    members[2].round_trip = 1ms;
    zone_with zone{members, {.order = node::dns_order::nearest}};
    CHECK(zone.ask({"web.service.peerkit"}).answers == texts{"10.0.0.3", "10.0.0.2", "10.0.0.1"});
    CHECK(zone.ask({"web.service.peerkit", dns_type::srv}).priorities == std::vector<std::uint16_t>{1, 2, 3});
}

TEST_CASE("a large SRV response is truncated over UDP and complete over TCP") {
    zone_with zone{web_servers(300)};
    reply const plain = zone.ask({"web.service.peerkit", dns_type::srv});
    CHECK(plain.header.is_truncated());
    CHECK(plain.size <= 512);
    reply const large = zone.ask({"web.service.peerkit", dns_type::srv, 4096});
    CHECK(large.header.is_truncated());
    CHECK(large.size > 4000);
    CHECK(large.size <= 4096);
    CHECK(large.edns_flags == 0U);
    reply const whole = zone.ask({"web.service.peerkit", dns_type::srv}, dns_transport::stream);
    CHECK_FALSE(whole.header.is_truncated());
    CHECK(whole.answers.size() == 300);
}

TEST_CASE("a response with space for only its question just sets the TC flag") {
    auto const asked = question{"web.service.peerkit", dns_type::a, 1232}.bytes();
    reply const response = zone_with{web_servers(1)}.send(asked, dns_transport::datagram, asked.size());
    CHECK(response.header.is_truncated());
    CHECK(response.header.code() == 0);
}

TEST_CASE("the zone refuses other domains, zone transfers, other opcodes and newer EDNS versions") {
    zone_with zone{web_servers(1)};
    CHECK(zone.ask({"example.org"}).header.code() == refused);
    CHECK(zone.ask({"web.service.notpeerkit"}).header.code() == refused);
    CHECK(zone.ask({"peerkit", dns_type{252}}, dns_transport::stream).header.code() == refused);
    reply const update = zone.ask({.name = "peerkit", .edns_size = 1232, .flags = 5U << 11U});
    CHECK(update.header.code() == not_implemented);
    CHECK(update.edns_flags == 0U);
    reply const later = zone.ask({"web.service.peerkit", dns_type::a, 1232, 1});
    CHECK(later.edns_flags == 1U << 24U);
    CHECK(later.answers.empty());
    CHECK((later.header.flags & wire::dns_header::authoritative_bit) == 0);
}

TEST_CASE("a truncated query gets FORMERR, while a partial header or a response is ignored") {
    zone_with zone{web_servers(1)};
    auto const asked = question{"web.service.peerkit"}.bytes();
    std::array<std::byte, 512> buffer{};
    for (std::size_t size = 0; size < asked.size(); ++size) {
        byte_view const part = byte_view{asked}.first(size);
        if (size < wire::dns_header_size)
            CHECK(zone.zone.answer(part, dns_transport::datagram, buffer).empty());
        else
            CHECK(zone.send(part).header.code() == format_error);
    }
    auto const answer = question{.name = "web.service.peerkit", .flags = wire::dns_header::response_bit}.bytes();
    CHECK(zone.zone.answer(answer, dns_transport::datagram, buffer).empty());
}

TEST_CASE("creating a zone with invalid options fails") {
    auto const why = [](node::dns_zone_options options) { return node::dns_zone::make(std::move(options), 1).error(); };
    CHECK(why({.domain = "."}) == core_error::empty);
    CHECK(why({.domain = "a..b"}) == wire::wire_error::bad_label);
    std::string const label(60, 'a');
    CHECK(why({.domain = label + "." + label + "." + label}) == core_error::too_long);
    CHECK(why({.time_to_live = -1s}) == core_error::out_of_range);
    CHECK(why({.most_addresses = 0}) == core_error::out_of_range);
}

TEST_CASE("an answer has all instances that fit the size that the client allows") {
    for (unsigned const count : {10U, 100U, 1000U}) {
        zone_with zone{web_servers(count), {.most_addresses = node::all_addresses}};
        for (dns_type const type : {dns_type::a, dns_type::srv}) {
            reply const response = zone.ask({"web.service.peerkit", type, 65535});
            CHECK(response.answers.size() == count);
            CHECK_FALSE(response.header.is_truncated());
        }
    }
}

TEST_CASE("a truncated answer has the same instances each time, and at every node") {
    auto members = web_servers(300);
    zone_with zone{members, {.most_addresses = node::all_addresses}};
    std::reverse(members.begin(), members.end());
    zone_with other{members, {.order = node::dns_order::nearest, .most_addresses = node::all_addresses}};
    for (dns_type const type : {dns_type::a, dns_type::srv}) {
        question const asked{"web.service.peerkit", type, 1232};
        reply const first = zone.ask(asked);
        CHECK(first.header.is_truncated());
        CHECK(first.size > 1232 - 40);
        CHECK(zone.ask(asked).sorted() == first.sorted());
        CHECK(other.ask(asked).sorted() == first.sorted());
    }
}

TEST_CASE("an SRV answer leaves out a member for which the client would get no address") {
    auto members = web_servers(2);
    members[0].address = ip_address::v4(127, 0, 0, 1);
    zone_with zone{members};
    zone.client.from = ip_address::v4(10, 0, 0, 99);
    CHECK(zone.ask({"web.service.peerkit", dns_type::srv}).answers == texts{"lab2.node.peerkit:8080"});
}

TEST_CASE("the zone's name server resolves to the address that received the query") {
    zone_with zone{web_servers(1)};
    zone.client.called = ip_address::v4(10, 0, 0, 53);
    reply const response = zone.ask({"peerkit", dns_type::ns});
    CHECK(response.answers == texts{"ns.peerkit"});
    CHECK(response.additional == texts{"10.0.0.53"});
    CHECK(zone.addresses("ns.peerkit") == texts{"10.0.0.53"});
}

TEST_CASE("a negative response's SOA names the query's subdomain") {
    zone_with zone{web_servers(1)};
    CHECK(zone.ask({"web.service.peerkit", dns_type::aaaa}).soa_name == "service.peerkit");
    CHECK(zone.ask({"other.node.peerkit"}).soa_name == "node.peerkit");
    CHECK(zone.ask({"other.peerkit"}).soa_name == "peerkit");
}

TEST_CASE("a PTR query returns the member's name, and is refused for other addresses") {
    zone_with zone{web_servers(2)};
    CHECK(zone.ask({"2.0.0.10.in-addr.arpa", dns_type::ptr}).answers == texts{"lab2.node.peerkit"});
    CHECK(zone.ask({"3.0.0.10.in-addr.arpa", dns_type::ptr}).header.code() == refused);
}
