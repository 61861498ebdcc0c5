// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what a node reports about itself.
#include <peerkit/net/node_health.hpp>

#include "unit/net/nodes.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <string>

using namespace net_test;

TEST_CASE("a node that runs is well and ready, and one that has stopped is not well") {
    asio::io_context loop;
    node of = make(loop.get_executor(), quick("a"));
    REQUIRE(of.start());
    auto const now = peerkit::net::health_of(of);
    CHECK(now.well);
    std::string const text = to_json(now);
    CHECK(text.starts_with(R"({"status":"ok","id":")" + of.id().to_string() + R"(","name":"a",)"));
    CHECK(text.find(R"("counts":{"alive":1,"suspect":0,"dead":0,"left":0})") != std::string::npos);
    CHECK(peerkit::net::readiness_json(now) == R"({"ready":true,"reasons":[]})");
    of.stop();
    CHECK_FALSE(peerkit::net::health_of(of).well);
}

TEST_CASE("a trouble that only another setting ends is a reason against readiness") {
    peerkit::net::node_health health;
    health.hindrances = {"another network key"};
    CHECK(peerkit::net::readiness_json(health) == R"({"ready":false,"reasons":["another network key"]})");
}
