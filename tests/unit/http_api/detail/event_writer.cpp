// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how events are written.
#include <peerkit/http_api/detail/event_writer.hpp>

#include "unit/http_api/generated_members.hpp"
#include "unit/net/nodes.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <string>
#include <utility>

using namespace net_test;
using peerkit::net::event_writer;

namespace {

peerkit::node_id id_of(unsigned char first) {
    std::array<std::byte, 32> bytes{};
    bytes[0] = static_cast<std::byte>(first);
    return peerkit::node_id{bytes};
}

event death() {
    event what;
    what.kind = event_kind::member_dead;
    what.subject = id_of(1);
    what.why = peerkit::gossip::cause::accused;
    what.by = id_of(2).short_id();
    return what;
}

std::string json_of(event_writer const& writer, event const& what) {
    peerkit::json_writer out;
    writer.fields(out.open('{'), what);
    return std::move(out.close('}')).text();
}

} // namespace

TEST_CASE("an event names the members that are known, and the others by their ids") {
    event_writer writer;
    CHECK(writer.text(death()) == "dead  0100000000000000 [0100000000000000]  (accused by 0200000000000000)");
    writer.remember(id_of(1), "db1");
    writer.remember(id_of(2), "db2");
    CHECK(writer.text(death()) == "dead  db1 [0100000000000000]  (accused by db2)");
    CHECK(json_of(writer, death()).starts_with(R"({"event":"dead","name":"db1","id":"0100)"));
    CHECK(json_of(writer, death()).ends_with(R"("cause":"accused","by":"db2"})"));
}

TEST_CASE("the text of a joined event leaves out the connection's address, and its JSON keeps it") {
    event joined = death();
    joined.kind = event_kind::joined;
    joined.where = {*peerkit::ip_address::parse("192.0.2.7"), 51234};
    event_writer const writer;
    CHECK(writer.text(joined).find("51234") == std::string::npos);
    CHECK(json_of(writer, joined).find(R"("endpoint":"192.0.2.7:51234")") != std::string::npos);
}

TEST_CASE("a member keeps its name for the event of its removal, and no longer") {
    asio::io_context loop;
    node of = make(loop.get_executor(), quick("a"));
    event_writer writer;
    writer.remember(id_of(1), "db1");
    event removal = death();
    removal.kind = event_kind::member_removed;
    writer.follow(of, removal);
    CHECK(writer.name_of(id_of(1).short_id()) == "db1");
    writer.follow(of, event{});
    CHECK(writer.name_of(id_of(1).short_id()) == "0100000000000000");
}

TEST_CASE("the wall clock is written as RFC 3339 has it") {
    std::string const now = peerkit::net::wall_time();
    CHECK(now.size() == std::string_view{"2026-01-02T03:04:05.678Z"}.size());
    CHECK(now.starts_with("20"));
    CHECK(now.ends_with("Z"));
}

TEST_CASE("the event of an update says what has changed") {
    three_nodes s;
    event_writer writer;
    std::string line, json;
    REQUIRE(s.b.edit([](peerkit::description& self) {
        self.services = {{"sql", 5432}, {"web", 80, "", peerkit::service_health::passing}};
        self.labels = {{"old", "1"}, {"zone", "a"}};
    }));
    REQUIRE(eventually(s.loop, [&] { return !s.a.find(s.b.id())->about.services.empty(); }));
    auto const cluster = s.a.snapshot();
    writer.observe(*cluster.find(s.b.id()), s.a.now());
    s.a.on_event([&](event const& what) {
        writer.follow(s.a, what);
        if (what.kind != event_kind::member_updated) return;
        line = writer.text(what);
        json = json_of(writer, what);
    });
    REQUIRE(s.b.put("peerkit/health/web", "status 500"));
    REQUIRE(eventually(s.loop, [&] { return s.a.get(s.b.id(), "peerkit/health/web").has_value(); }));
    REQUIRE(s.b.edit([](peerkit::description& self) {
        self.services = {{"web", 80, "", peerkit::service_health::critical}};
        self.labels = {{"zone", "b"}};
        self.roles = {"db"};
    }));
    REQUIRE(eventually(s.loop, [&] { return !line.empty(); }));
    CHECK(line.substr(line.find(")  ") + 3) ==
          "web on b is critical, was passing: status 500; sql on b was removed; "
          R"(label zone is "b", was "a"; label old was removed; role db was added)");
    CHECK(json.find(R"("changes":["web on b is critical, was passing: status 500",)") != json.npos);
}

TEST_CASE("the age of a service's health begins again when the health changes, and only then") {
    event_writer writer;
    peerkit::description about{.name = "db1"};
    about.services = {{"sql", 5432}, {"web", 80}};
    auto row = api_test::row_of(about, id_of(1));
    peerkit::gossip::member_view const member{row};
    auto const start = peerkit::time_point{} + 1h;
    auto const announce_after = [&](peerkit::duration time) {
        row = api_test::row_of(about, id_of(1));
        row.since = start + (time == 3s ? time : 0s); // the last announcement refutes a suspicion
        writer.observe(member, start + time);
    };
    announce_after(0s);
    about.services[0].info = "other";
    about.services[1].health = peerkit::service_health::critical;
    announce_after(1s);
    about.services.push_back({"dns", 53});
    announce_after(2s);
    announce_after(3s);
    CHECK(writer.health_since(member, "sql") == start);
    CHECK(writer.health_since(member, "web") == start + 1s);
    CHECK(writer.health_since(member, "dns") == start + 2s);
}

TEST_CASE("a state or health counts as seen to change only if an earlier one was observed") {
    using enum peerkit::service_health;
    event_writer writer;
    peerkit::description about{.name = "db1"};
    about.services = {{"sql", 5432, "", critical}, {"web", 80, "", passing}, {"dns", 53, "", unknown}};
    auto row = api_test::row_of(about, id_of(1));
    peerkit::gossip::member_view const member{row};
    CHECK_FALSE(writer.saw_state_change(member));
    writer.observe(member, row.since);
    about.services[1].health = about.services[2].health = critical;
    for (peerkit::duration const later : {1s, 2s}) {
        row = api_test::row_of(about, id_of(1));
        writer.observe(member, row.since + later);
        CHECK_FALSE(writer.saw_health_change(member, "sql"));
        CHECK(writer.saw_health_change(member, "web"));
        CHECK_FALSE(writer.saw_health_change(member, "dns"));
        CHECK_FALSE(writer.saw_state_change(member));
    }
    row.since += 3s;
    writer.observe(member, row.since);
    CHECK(writer.saw_state_change(member));
}

TEST_CASE("a suspicion does not reset the age of a service's health") {
    three_nodes s;
    event_writer writer;
    auto const cluster = s.a.snapshot();
    auto const member = cluster.find(s.b.id()).value();
    writer.observe(member, s.a.now());
    bool is_suspected = false;
    s.a.on_event([&](event const& what) {
        writer.follow(s.a, what);
        if (what.kind != event_kind::member_suspected || what.subject != member.id()) return;
        auto const later = s.a.snapshot();
        CHECK(writer.health_since(later.find(member.id()).value(), "web") == member.since());
        is_suspected = true;
    });
    s.b.stop();
    CHECK(eventually(s.loop, [&] { return is_suspected; }));
}
