// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the HTTP API of a node.
#include <peerkit/http_api/node_api.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/http_api/detail/node_health.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <asio/buffer.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/write.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

using namespace net_test;
using peerkit::net::node_api;

namespace {

/// A client that reads while the loop runs.
class reader {
public:
    reader(asio::io_context& loop, std::uint16_t port, std::string const& request) : socket_{loop} {
        socket_.connect({asio::ip::address_v4::loopback(), port});
        asio::write(socket_, asio::buffer(request));
        read();
    }
    [[nodiscard]] bool has(std::string_view text) const { return got.find(text) != std::string::npos; }
    std::string got;
    bool ended = false;

private:
    void read() {
        socket_.async_read_some(asio::buffer(block_), [this](asio::error_code ec, std::size_t size) {
            got.append(block_.data(), size);
            if (ec == asio::error::operation_aborted) return;
            if (ec) return void(ended = true);
            read();
        });
    }
    asio::ip::tcp::socket socket_;
    std::array<char, 4096> block_{};
};

/// Two members, the first one with an API.
struct served {
    served() {
        auto opened = node_api::listen(loop.get_executor(), {.address = ip_address::v4(127, 0, 0, 1), .port = 0});
        REQUIRE(opened.has_value());
        api.emplace(std::move(*opened));
        a.emplace(make(loop.get_executor(), quick("a")));
        b.emplace(make(loop.get_executor(), quick("b", {a->local()})));
        api->serve(*a);
        REQUIRE(a->start());
    }
    void join() {
        REQUIRE(b->start());
        REQUIRE(eventually(loop, [&] { return a->alive_count() + b->alive_count() == 4; }));
    }
    std::string ask(std::string const& line, std::string const& body = {}, std::string const& host = "127.0.0.1") {
        reader one{loop, api->port(),
                   line + " HTTP/1.1\r\nHost: " + host +
                       "\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body};
        CHECK(eventually(loop, [&] { return one.ended; }));
        return one.got;
    }
    asio::io_context loop;
    std::optional<node_api> api;
    std::optional<node> a, b;
};

bool has(std::string const& text, std::string_view part) { return text.find(part) != text.npos; }

} // namespace

TEST_CASE("an event reaches the clients that follow, with the member that it is about") {
    served s;
    reader follower{s.loop, s.api->port(), "GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n"};
    s.join();
    CHECK(eventually(s.loop, [&] { return follower.has(R"("event":"up","name":"b")"); }));
    CHECK(follower.has(R"("member":{"name":"b",)"));
    s.b->stop();
    CHECK(eventually(s.loop, [&] { return follower.has(R"("event":"dead","name":"b")"); }));
}

TEST_CASE("a poll ends after the events that the client has not seen") {
    served s;
    s.join();
    REQUIRE(eventually(s.loop, [&] { return has(s.ask("GET /events?poll=yes"), R"("event":"up","name":"b")"); }));
    std::string const all = s.ask("GET /events?poll=yes");
    std::size_t const id = all.rfind("\nid: ") + 5;
    reader next{s.loop, s.api->port(),
                "GET /events?poll=yes HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nLast-Event-ID: " +
                    all.substr(id, all.find('\n', id) - id) + "\r\n\r\n"};
    REQUIRE(eventually(s.loop, [&] { return next.ended; }));
    CHECK(next.has(" 200 "));
    CHECK_FALSE(next.has(R"("event":"up")"));
}

TEST_CASE("the history can be limited to its last samples") {
    served s;
    auto const samples = [&](std::string const& target) { return std::ranges::count(s.ask("GET " + target), '{') - 1; };
    REQUIRE(eventually(s.loop, [&] { return samples("/history?last=9") == 2; }));
    CHECK(samples("/history?last=1") == 1);
    CHECK(has(s.ask("GET /history?last=0"), " 400 "));
}

TEST_CASE("a member's time in its state is a lower bound until the node sees the state change") {
    served s;
    node_config with_service = quick("b", {s.a->local()});
    with_service.self.services = {{"sql", 5432}};
    s.b.emplace(make(s.loop.get_executor(), std::move(with_service)));
    s.join();
    CHECK_FALSE(has(s.ask("GET /members?name=a"), "at_least"));
    for (std::string const target : {"/members?name=b", "/services", "/changes", "/health"})
        CHECK(has(s.ask("GET " + target), R"("at_least":true)"));
    s.b->stop();
    REQUIRE(eventually(s.loop, [&] { return s.a->count(member_state::dead) == 1; }));
    for (std::string const target : {"/members?departed=yes", "/services", "/changes", "/health"})
        CHECK(eventually(s.loop, [&] { return !has(s.ask("GET " + target), "at_least"); }));
}

TEST_CASE("everything that reads answers in its own format") {
    served s;
    s.join();
    CHECK(has(s.ask("GET /"), "Content-Security-Policy: default-src 'none'"));
    CHECK(has(s.ask("GET /health"), R"({"status":"ok",)"));
    CHECK(has(s.ask("GET /ready"), R"({"ready":true,)"));
    CHECK(has(s.ask("GET /members?name=b"), R"({"members":[{"name":"b",)"));
    CHECK(has(s.ask("GET /members?explain=" + s.b->id().to_string()), R"("state":"alive")"));
    CHECK(has(s.ask("GET /metrics"), "peerkit_node_members"));
    CHECK(eventually(s.loop, [&] { return has(s.ask("GET /history"), R"({"every_s":5,"samples":[{"time_ms":)"); }));
    CHECK(has(s.ask("GET /keys"), R"({"keys":[")"));
    std::string const order = s.ask("GET /probes");
    CHECK((has(order, s.a->id().to_string()) && has(order, s.b->id().to_string())));
}

TEST_CASE("members are chosen with lists, patterns and spaces as people write them") {
    served s;
    CHECK(has(s.ask("PUT /labels/note", "rack 3"), " 200 "));
    for (std::string const query : {"name=a,x", "name=a*", "filter=note=rack+3", "filter=note=rack%203",
                                    "filter=note==%22rack+3%22", "filter=%22note=rack+3%22", "name=+%22a%22"}) {
        CAPTURE(query);
        CHECK(has(s.ask("GET /members?" + query), R"({"members":[{"name":"a",)"));
    }
    CHECK(has(s.ask("GET /members?filter=zone+a"), " 400 "));
    CHECK(has(s.ask("GET /members?rack=3"), "this request takes filter, name, role"));
}

TEST_CASE("metrics are sent in the format that the client prefers, and not in one that it refuses") {
    served s;
    auto const type = [&](std::string const& accept) {
        std::string const got = s.ask("GET /metrics", {}, "127.0.0.1\r\nAccept: " + accept);
        std::size_t const at = got.find("Content-Type: ") + 14;
        return got.substr(9, 3) + " " + got.substr(at, got.find(';', at) - at);
    };
    CHECK(type("application/openmetrics-text;version=1.0.0;q=0.5,text/plain;q=0.3") ==
          "200 application/openmetrics-text");
    CHECK(type("application/openmetrics-text;q=0, text/plain") == "200 text/plain");
    CHECK(type("*/*") == "200 text/plain");
    CHECK(type("text/html") == "200 text/plain");
    CHECK(type("text/plain;q=0").starts_with("406"));
}

TEST_CASE("labels and entries of the node can be changed") {
    served s;
    CHECK(has(s.ask("PUT /labels/zone", "a b"), " 200 "));
    CHECK(has(s.ask("GET /members"), R"("labels":{"zone":"a b"})"));
    CHECK(has(s.ask("PUT /labels/zone", " b\r\n"), " 200 "));
    CHECK(has(s.ask("GET /members"), R"("labels":{"zone":"b"})"));
    CHECK(has(s.ask("DELETE /labels/zone"), " 200 "));
    CHECK(has(s.ask("DELETE /labels/zone"), " 404 "));
    CHECK(has(s.ask("PUT /entries/shard%2F7", "ready"), " 200 "));
    CHECK(has(s.ask("GET /entries?prefix=shard/"), R"("key":"shard/7","value":"ready")"));
}

TEST_CASE("a page that gives this machine a name of its own sees only the status of the probes") {
    served s;
    for (std::string const path : {"/", "/members", "/events", "/entries", "/metrics", "/sd", "/nothing"})
        CHECK(has(s.ask("GET " + path, {}, "evil.example"), " 403 "));
    CHECK(s.ask("GET /health", {}, "evil.example").ends_with("\r\n{\"status\":\"ok\"}\n"));
    CHECK(s.ask("GET /ready", {}, "evil.example").ends_with("\r\n{\"ready\":true}\n"));
}

TEST_CASE("an explicit port never moves, and the default port does") {
    asio::io_context loop;
    auto const first = node_api::listen(loop.get_executor(), {}).value();
    CHECK(node_api::listen(loop.get_executor(), {}).value().port() != first.port());
    auto const refused = node_api::listen(loop.get_executor(), {.port = first.port()});
    REQUIRE_FALSE(refused);
    CHECK(refused.error() == peerkit::net::net_error::port_in_use);
    CHECK(has(refused.error().message(), "see upgrade step \"API port\""));
}

TEST_CASE("by default the API listens only on loopback") {
    asio::io_context loop;
    auto const api = node_api::listen(loop.get_executor(), {.port = 0}).value();
    // A listener on all addresses would also hold the port at this one.
    auto const other =
        node_api::listen(loop.get_executor(), {.address = ip_address::v4(127, 0, 0, 2), .port = api.port()});
    CHECK((other || other.error() != peerkit::net::net_error::port_in_use));
}

TEST_CASE("a client of a proxy sees members, but no entries and messages") {
    served s;
    s.api = node_api::listen(s.loop.get_executor(), {.port = 0, .proxies = {*peerkit::ip_prefix::parse("127.0.0.1")}})
                .value();
    s.api->serve(*s.a);
    CHECK(has(s.ask("GET /members", {}, "node.example"), " 200 "));
    CHECK(has(s.ask("GET /entries", {}, "node.example"), " 403 "));
}

TEST_CASE("a remote client sees members, but no entries and messages") {
    served s;
    std::string const host = "localhost\r\nX-Forwarded-For: 192.0.2.1";
    reader page{s.loop, s.api->port(), "GET /events HTTP/1.1\r\nHost: " + host + "\r\n\r\n"};
    reader own{s.loop, s.api->port(), "GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n"};
    s.join();
    REQUIRE(s.b->put("secret-key", peerkit::as_bytes(std::string_view{"secret-value"})));
    CHECK(eventually(s.loop, [&] { return own.has(R"("event":"entry-changed")"); }));
    s.api->publish("message", R"({"payload":"secret"})");
    s.b->stop();
    CHECK(eventually(s.loop, [&] { return own.has(R"("event":"dead")") && page.has(R"("event":"dead")"); }));
    CHECK(own.has(R"({"payload":"secret"})"));
    CHECK(page.has("event: hidden\ndata: {\"time\":\""));
    CHECK_FALSE(page.has("secret"));
    CHECK(has(s.ask("GET /entries?departed=yes"), "secret-value"));
    std::string const refused = s.ask("GET /entries", {}, host);
    CHECK(has(refused, " 403 "));
    CHECK(has(refused, "--api-read all"));
    for (std::string const open : {"/", "/health", "/ready", "/members", "/metrics", "/sd", "/keys", "/probes"}) {
        CAPTURE(open);
        std::string const answer = s.ask("GET " + open, {}, host);
        CHECK(has(answer, " 200 "));
        CHECK_FALSE(has(answer, "secret"));
    }
}

TEST_CASE("a query brings the answer of each member, and of those without an answer that they were reached") {
    served s;
    s.join();
    REQUIRE(s.a->on_message("load", [](peerkit::gossip::incoming const& m) { return "3 " + std::string{m.text()}; }));
    REQUIRE(s.b->on_message("load", [](peerkit::gossip::incoming const& m) { return "7 " + std::string{m.text()}; }));
    std::string const answered = s.ask("POST /queries/load", "now");
    CHECK(has(answered, R"("reached":true,"answer":"3 now"})"));
    CHECK(has(answered, R"("reached":true,"answer":"7 now"})"));
    CHECK(has(answered, R"({"asked":2,"answered":2})"));
    std::string const refused = s.ask("POST /queries/unknown");
    CHECK(has(refused, R"("reached":true,"error":")"));
    CHECK(has(refused, R"({"asked":2,"answered":0})"));
    CHECK(has(s.ask("POST /queries/load?timeout=61"), "write a number from 1 to 60"));
}

TEST_CASE("an event of the API reaches all members, also the node of the API") {
    served s;
    s.join();
    std::string got, own;
    REQUIRE(s.b->on_message("deploy", [&](peerkit::gossip::incoming const& m) { got = m.text(); }));
    CHECK(has(s.ask("POST /events/deploy", "v1"), " 200 ")); // a node without a handler takes no notice
    CHECK(eventually(s.loop, [&] { return got == "v1"; }));
    REQUIRE(s.a->on_message("deploy", [&](peerkit::gossip::incoming const& m) { own += m.text(); }));
    CHECK(has(s.ask("POST /events/deploy", "v2"), " 200 "));
    CHECK(eventually(s.loop, [&] { return got == "v2"; }));
    CHECK(own == "v2");
}

TEST_CASE("an event that finds no room at the node of the API was sent all the same, and the answer says both") {
    served s;
    s.join();
    std::string got;
    REQUIRE(s.b->on_message("deploy", [&](peerkit::gossip::incoming const& m) { got = m.text(); }));
    REQUIRE(s.a->on_message("open", [](peerkit::gossip::incoming const&) {})); // never answered
    for (std::size_t i = 0; i < peerkit::gossip::tunables{}.max_requests; ++i)
        s.a->request(s.a->id(), "open", {}, std::chrono::seconds{50}, [](auto const&) {});
    std::string const answer = s.ask("POST /events/deploy", "v1");
    CHECK(has(answer, " 200 "));
    CHECK(has(answer, R"("status":"sent to the other members","error":"this node did not receive it itself: )"));
    CHECK(eventually(s.loop, [&] { return got == "v1"; }));
}

TEST_CASE("a node joins the address that it is given") {
    served s;
    s.b.emplace(make(s.loop.get_executor(), quick("b")));
    REQUIRE(s.b->start());
    CHECK(has(s.ask("POST /join/" + s.b->local().to_string()), " 200 "));
    CHECK(eventually(s.loop, [&] { return s.a->alive_count() == 2; }));
    CHECK(has(s.ask("POST /join/name.example"), "expected an IP address"));
}

TEST_CASE("the host adds routes, and completes the health document") {
    served s;
    s.api->add("POST", "/reload", [](std::string_view, std::string_view body) {
        return peerkit::net::api_answer{200, "{\"got\":\"" + std::string{body} + "\"}"};
    });
    s.api->on_health([](peerkit::net::node_health& health) { health.network = "mine"; });
    CHECK(has(s.ask("POST /reload", "x"), R"({"got":"x"})"));
    CHECK(has(s.ask("GET /health"), R"("network":"mine")"));
}

TEST_CASE("the loop ends after the API and its node have stopped") {
    served s;
    reader follower{s.loop, s.api->port(), "GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n"};
    REQUIRE(eventually(s.loop, [&] { return follower.has("retry"); }));
    s.api->stop();
    s.a->stop();
    s.b->stop();
    CHECK(runs_out(s.loop));
    CHECK(follower.ended);
}

TEST_CASE("the list of members counts the dead that it leaves out, and shows them by state") {
    served s;
    s.join();
    s.b->stop();
    REQUIRE(eventually(s.loop, [&] { return s.a->count(member_state::dead) == 1; }));
    CHECK(has(s.ask("GET /members"), R"("not_shown":{"dead":1,"left":0})"));
    CHECK(has(s.ask("GET /members?name=a"), R"("not_shown":{"dead":0,"left":0})"));
    std::string const departed = s.ask("GET /members?state=dead,left");
    CHECK(has(departed, R"({"members":[{"name":"b",)"));
    CHECK_FALSE(has(departed, R"("name":"a")"));
    for (std::string const wrong : {"failed", "dead,", ""}) CHECK(has(s.ask("GET /members?state=" + wrong), " 400 "));
}

TEST_CASE("the services of a dead member are critical, and those of a member that left are not listed") {
    served s;
    s.join();
    REQUIRE(s.b->edit([](peerkit::description& self) { self.services = {{"sql", 5432}, {"web", 80}}; }));
    REQUIRE(eventually(s.loop, [&] { return has(s.ask("GET /services?passing"), R"({"name":"sql","member":"b",)"); }));
    CHECK_FALSE(has(s.ask("GET /services?service=web"), "sql"));
    s.b->stop();
    REQUIRE(eventually(s.loop, [&] { return s.a->count(member_state::dead) == 1; }));
    CHECK(has(s.ask("GET /services"), R"("port":80,"health":"critical","reason":"its member is dead")"));
    CHECK(has(s.ask("GET /services?passing"), R"({"services":[]})"));
    REQUIRE(s.a->force_leave(s.b->id()));
    CHECK(has(s.ask("GET /services"), R"({"services":[]})"));
}

TEST_CASE("a port for metrics has no other routes") {
    served s;
    s.api = node_api::listen(s.loop.get_executor(),
                             {.address = ip_address::v4(127, 0, 0, 1), .port = 0, .only_metrics = true})
                .value();
    s.api->serve(*s.a);
    CHECK(has(s.ask("GET /metrics"), "process_start_time_seconds"));
    CHECK(has(s.ask("GET /members"), "; there are /health, /keys, /live, /metrics, /ready, /sd\""));
    CHECK(has(s.ask("PUT /labels/a", "b"), " 404 "));
    CHECK(s.ask("GET /health").ends_with("\r\n{\"status\":\"ok\"}\n"));
}

TEST_CASE("the API follows a moved node and map, and outlives them") {
    served s;
    auto map = peerkit::net::replicated_map::open(*s.a, "m").value();
    s.api->attach("m", map);
    std::optional moved_node = std::move(*s.a);
    std::optional moved_map = std::move(map);
    CHECK(s.ask("PUT /maps/m/k", "v").starts_with("HTTP/1.1 2"));
    CHECK(moved_map->get("k") == "v");
    moved_map.reset();
    CHECK(s.ask("PUT /maps/m/k", "w").starts_with("HTTP/1.1 503"));
    CHECK(s.ask("GET /metrics").starts_with("HTTP/1.1 200"));
    moved_node.reset();
    CHECK(s.ask("GET /members").starts_with("HTTP/1.1 503"));
}
