// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what a node reports about itself.
#include <peerkit/http_api/detail/node_health.hpp>

#include "unit/net/nodes.hpp"

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <string>
#include <utility>

using namespace net_test;

TEST_CASE("a running node is healthy and ready, and a stopped one is unhealthy") {
    asio::io_context loop;
    node host = make(loop.get_executor(), quick("a"));
    REQUIRE(host.start());
    auto const now = peerkit::net::health_of(host);
    CHECK(now.well);
    std::string const text = to_json(now);
    CHECK(text.starts_with(R"({"status":"ok","id":")" + host.id().to_string() + R"(","name":"a",)"));
    CHECK(text.find(R"("counts":{"alive":1,"suspect":0,"dead":0,"left":0,"replaced":0})") != std::string::npos);
    CHECK(peerkit::net::readiness_json(now) == R"({"ready":true,"reasons":[]})");
    host.stop();
    CHECK_FALSE(peerkit::net::health_of(host).well);
}

TEST_CASE("a node is unhealthy as soon as it begins to leave") {
    asio::io_context loop;
    node host = make(loop.get_executor(), quick("a"));
    REQUIRE(host.start());
    // A backlog that never shrinks keeps the node in `leave`.
    auto const backlog = host.add_backlog([](bool) { return [] { return std::size_t{1}; }; });
    asio::co_spawn(loop, host.leave(), asio::detached);
    REQUIRE(eventually(loop, [&] { return !peerkit::net::health_of(host).well; }));
    CHECK(host.running());
    host.stop();
}

TEST_CASE("a configuration problem makes the node unready") {
    peerkit::net::node_health health;
    health.hindrances = {"another network key"};
    CHECK(peerkit::net::readiness_json(health) == R"({"ready":false,"reasons":["another network key"]})");
}

TEST_CASE("an isolated node lists its discovery sources, or nothing if it only waits to be contacted") {
    asio::io_context loop;
    node_config without_source = quick("b");
    without_source.discovery = peerkit::discovery::any_strategy{};
    node searching = make(loop.get_executor(), quick("a"));
    node waiting = make(loop.get_executor(), std::move(without_source));
    REQUIRE(searching.start());
    REQUIRE(waiting.start());
    CHECK(peerkit::net::health_of(searching).alone.value().size() == 1);
    CHECK(to_json(peerkit::net::health_of(waiting)).ends_with(R"("alone":[],"troubles":[]})"));
    REQUIRE(searching.contact(waiting.local()));
    REQUIRE(eventually(loop, [&] { return waiting.alive_count() == 2; }));
    CHECK(to_json(peerkit::net::health_of(waiting)).find(R"("alone")") == std::string::npos);
}

TEST_CASE("findings omit the candidates that a reported problem already covers") {
    using peerkit::gossip::contact_error;
    peerkit::ip_endpoint const seed{peerkit::ip_address::v4(192, 0, 2, 1), 9000};
    peerkit::ip_endpoint const phone{peerkit::ip_address::v4(192, 0, 2, 2), 9000};
    peerkit::node::discovery_report report{.sources = {{.name = "static"}}};
    for (peerkit::ip_endpoint const& address : {seed, phone}) {
        report.candidates.push_back(
            {.address = address, .last = peerkit::node::call_result::refused, .why = contact_error::refused});
    }
    auto const findings = peerkit::net::findings_besides(report, {{.why = contact_error::refused, .where = seed}});
    REQUIRE(findings.size() == 2);
    CHECK(findings[1].text.starts_with("192.0.2.2:9000"));
    CHECK(findings[1].text.find("192.0.2.1") == std::string::npos);
}
