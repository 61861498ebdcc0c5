// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of members and entries as JSON.
#include <peerkit/http_api/detail/node_json.hpp>

#include "unit/http_api/generated_members.hpp"

#include <peerkit/node/io/member_copies.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace {

template <typename... Arguments>
std::string json_of(Arguments const&... what) {
    peerkit::json_writer out;
    peerkit::net::write_json(out, what...);
    return std::move(out).text();
}

std::string member_json(peerkit::membership::snapshot_row const& row) {
    return json_of(peerkit::gossip::member_view{row}, peerkit::time_point{});
}

/// The documented format, written from the copy that `node.members()` returns.
std::string json_of_copy(peerkit::net::member_info const& m) {
    using namespace std::chrono_literals;
    using namespace peerkit;
    json_writer out;
    auto const list = [&](char const* key, auto const& texts) {
        out.key(key).open('[');
        for (std::string const& text : texts) out.value(text);
        out.close(']');
    };
    out.open('{').field("name", m.name).field("id", m.id.to_string()).field("state", to_string(m.state));
    out.field("self", m.is_self).field("in_state_s", m.in_state / 1s).field("incarnation", m.incarnation);
    out.field("endpoint", m.endpoint.to_string());
    if (m.impairment != gossip::impairment::none) out.field("impairment", to_string(m.impairment));
    if (m.round_trip) out.field("round_trip_us", *m.round_trip / 1us);
    if (m.heard_since) out.field("heard_since_ms", *m.heard_since / 1ms);
    out.field("path", to_string(m.path.kind));
    if (m.path.kind == gossip::path_kind::relayed) out.field("relay", to_string(m.path.relay));
    if (m.path.hidden) out.field("hidden", true);
    std::vector<std::string> addresses{m.endpoint.to_string()};
    for (typed_address const& a : m.about.addresses) {
        std::string const text = ip_endpoint{a.address, a.port != 0 ? a.port : m.about.gossip_port}.to_string();
        if (text != addresses.front()) addresses.push_back(text);
    }
    list("addresses", addresses);
    out.field("api_port", m.about.api_port).field("version", m.about.version);
    list("roles", m.about.roles);
    list("capabilities", m.about.capabilities);
    out.key("labels").open('{');
    for (auto const& [key, value] : m.about.labels) out.field(key, value);
    out.close('}').key("services").open('[');
    for (auto const& [name, port, info, health, version] : m.about.services) {
        out.open('{').field("name", name).field("port", port).field("info", info).field("health", to_string(health));
        out.field("version", version).close('}');
    }
    return std::move(out.close(']').close('}')).text();
}

} // namespace

TEST_CASE("a member's document is the same as that of its copy") {
    auto const cluster = api_test::generated_members(300);
    auto const now = peerkit::time_point{} + std::chrono::hours{1};
    for (auto const& member : cluster.members({.departed = true})) {
        auto const copy = peerkit::net::detail::copy_member(member, member.snapshot_row()->path(), now);
        REQUIRE(json_of(member, now) == json_of_copy(copy));
    }
}

TEST_CASE("a member's document has its state, addresses, labels and services") {
    peerkit::description about{.name = "db1", .version = "\"1"};
    about.addresses = {{peerkit::ip_address::v4(192, 0, 2, 7), 0, {}}};
    about.labels = {{"zone", "a"}};
    about.services = {{"sql", 5432, "", peerkit::service_health::critical, 0}};
    auto row = api_test::row_of(about, peerkit::node_id{{std::byte{1}}});
    row.link.trip = 0x4321;
    auto const rtt = peerkit::gossip::member_view{row}.round_trip().value().smoothed / std::chrono::microseconds{1};
    std::string const text = member_json(row);
    CHECK(text.find(R"("round_trip_us":)" + std::to_string(rtt) + ',') != std::string::npos);
    for (std::string const part :
         {R"({"name":"db1",)", R"("version":"\"1")", R"("state":"alive")", R"("addresses":["192.0.2.7:9000"])",
          R"("labels":{"zone":"a"})", R"({"name":"sql","port":5432,"info":"","health":"critical","version":0})"}) {
        CAPTURE(part);
        CHECK(text.find(part) != std::string::npos);
    }
}

TEST_CASE("the address at which a member is reached comes first, also if the member does not announce it") {
    peerkit::description about{.name = "db1"};
    about.addresses = {{peerkit::ip_address::v4(10, 0, 0, 1), 0, {}}, {peerkit::ip_address::v4(10, 0, 0, 2), 0, {}}};
    auto m = api_test::row_of(about, peerkit::node_id{{std::byte{1}}});
    m.complete({}, {.endpoint = {peerkit::ip_address::v4(10, 0, 0, 2), 9000}});
    CHECK(member_json(m).find(R"("addresses":["10.0.0.2:9000","10.0.0.1:9000"])") != std::string::npos);
    m.complete({}, {.endpoint = {peerkit::ip_address::v4(192, 0, 2, 7), 40001}});
    CHECK(member_json(m).find(R"("addresses":["192.0.2.7:40001","10.0.0.1:9000","10.0.0.2:9000"])") !=
          std::string::npos);
}

TEST_CASE("an entry that is no text shows as far as it is") {
    peerkit::net::entry_info e;
    e.key = "k";
    e.value = {std::byte{'a'}, std::byte{0xff}};
    CHECK(json_of(e).find(R"("key":"k","value":"a\ufffd")") != std::string::npos);
}
