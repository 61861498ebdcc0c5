// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a leaving node answers the requests that it has accepted, and refuses the rest.
#include <peerkit/io/node_timer.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <asio/detached.hpp>
#include <asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace draining {
namespace {

using namespace std::chrono_literals;
using peerkit::result;
using peerkit::gossip::gossip_error;
using peerkit::gossip::incoming;
namespace net = peerkit::net;
namespace sim = peerkit::sim;

/// Has a handler of each kind, and records which requests reach them.
struct server {
    server(net::node_base& self, std::set<std::string>& log) : node{self}, handled{log} {
        node.on_topic("fast", [this](incoming const& request) {
            handled.emplace(request.text());
            return "done";
        });
        node.on_topic("slow", [this](net::message request) { return work(std::string{request.text()}, 4); });
        node.on_topic("large", [this](net::message request) { return work(std::string{request.text()}, 60'000); });
        node.on_topic("deferred", [this](incoming const& request) {
            handled.emplace(request.text());
            node.spawn(respond_later(request.what.request));
        });
        node.on_topic("silent", [](incoming const&) {});
        node.on_topic("quit", [this](incoming const&) {
            node.leave(asio::detached);
            return "bye";
        });
    }
    asio::awaitable<result<std::string>> work(std::string serial, std::size_t response_size) {
        handled.insert(serial);
        net::node_timer timer{node.executor(), 700ms};
        co_await timer.async_wait(asio::use_awaitable);
        // A running handler can still use its node.
        if (auto const sent = node.send_message(node.id(), "silent", ""); !sent) co_return peerkit::fail(sent.error());
        co_return std::string(response_size, 'x');
    }
    asio::awaitable<void> respond_later(peerkit::gossip::request_id id) {
        net::node_timer timer{node.executor(), 300ms};
        co_await timer.async_wait(asio::use_awaitable);
        (void)node.respond(id, "done");
    }

    net::node_base& node;
    std::set<std::string>& handled;
};

/// Machine 0 is the client.
struct service {
    service(std::uint64_t seed, std::size_t machines) : cluster{seed} {
        cluster.deploy(machines, [this](net::node_base& self) { return std::make_unique<server>(self, handled); });
        cluster.run_until_ready();
        cluster.run_for(10s);
    }
    std::string request(sim::node_index to, char const* topic, peerkit::duration timeout = 20s) {
        std::string serial = std::to_string(++calls);
        cluster[0].request(cluster[to].id(), topic, serial, timeout,
                           [this, serial](result<std::vector<std::byte>> const& response) {
                               outcomes.emplace(serial, response.map([](auto const&) {}));
                           });
        return serial;
    }
    void send_reliably(sim::node_index to, char const* topic) {
        std::string const serial = std::to_string(++calls);
        cluster[0].send_reliably(cluster[to].id(), topic, serial, 20s,
                                 [this, serial](result<void> const& outcome) { outcomes.emplace(serial, outcome); });
    }
    [[nodiscard]] bool seems_alive(sim::node_index machine) const {
        if (!cluster.up(machine)) return false;
        auto const member = cluster[0].find(cluster[machine].id());
        return member && member->state == peerkit::membership::member_state::alive;
    }
    peerkit::duration time_to_stop(sim::node_index machine) {
        auto const start = cluster.elapsed();
        REQUIRE(cluster.run_until([&] { return !cluster.up(machine); }, 30s));
        return cluster.elapsed() - start;
    }

    std::set<std::string> handled;
    std::map<std::string, result<void>> outcomes;
    std::size_t calls = 0;
    sim::cluster cluster;
};

TEST_CASE("in a rolling restart under load, every request succeeds or is refused unhandled") {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
        CAPTURE(seed);
        service s{seed, 4};
        auto const load = [&] {
            for (sim::node_index to = 1; to < 4; ++to) {
                if (!s.seems_alive(to)) continue;
                for (char const* topic : {"fast", "slow", "deferred"}) s.request(to, topic);
                if (s.calls % 5 == 0) s.request(to, "large");
                s.send_reliably(to, "slow");
            }
            s.cluster.run_for(40ms);
        };
        for (sim::node_index machine = 1; machine < 4; ++machine) {
            for (int i = 0; i < 25; ++i) load();
            REQUIRE(s.cluster.leave(machine));
            for (int i = 0; i < 100 && s.cluster.up(machine); ++i) load();
            REQUIRE(s.cluster.restart(machine));
            s.cluster.run_until_ready();
        }
        s.cluster.run_for(25s);
        REQUIRE(s.outcomes.size() == s.calls);
        std::size_t refused = 0;
        for (auto const& [serial, outcome] : s.outcomes) {
            if (!outcome) ++refused;
            if (!outcome && outcome.error() != gossip_error::request_refused) FAIL(outcome.error().message());
            if (outcome.has_value() != s.handled.contains(serial)) FAIL("wrong outcome of request " << serial);
        }
        CHECK(refused > 0);
    }
}

TEST_CASE("a response that is lost during a leave is sent again before the leave message") {
    service s{4, 3};
    auto const serial = s.request(1, "slow");
    s.cluster.run_for(650ms);
    s.cluster.net().set_ingress_loss(0, sim::percent(100));
    REQUIRE(s.cluster.leave(1));
    s.cluster.run_for(300ms);
    CHECK(s.cluster[2].alive_count() == 3);
    s.cluster.net().set_ingress_loss(0, 0);
    s.time_to_stop(1);
    CHECK(s.outcomes.at(serial));
}

TEST_CASE("requests in flight when the leave message arrives are refused") {
    service s{5, 3};
    s.cluster.net().set_default({.latency_min = 10ms, .latency_max = 10ms});
    s.cluster.run_for(10s);
    REQUIRE(s.cluster.leave(1));
    for (; s.seems_alive(1); s.cluster.run_for(2ms)) s.request(1, "fast");
    s.cluster.run_for(2s);
    REQUIRE(s.outcomes.size() == s.calls);
    for (auto const& [serial, outcome] : s.outcomes) CHECK(outcome.error() == gossip_error::request_refused);
}

TEST_CASE("a leave waits for an unanswered request only until its deadline, or for leave_patience") {
    service s{6, 3};
    s.request(1, "silent", 2s);
    s.request(2, "silent", 1min);
    s.cluster.run_for(100ms);
    REQUIRE(s.cluster.leave(1));
    auto const until_deadline = s.time_to_stop(1);
    CHECK(until_deadline > 1800ms);
    CHECK(until_deadline < 3s);
    REQUIRE(s.cluster.leave(2));
    auto const until_timeout = s.time_to_stop(2);
    CHECK(until_timeout >= 5s);
    CHECK(until_timeout < 7s);
}

TEST_CASE("a handler that starts a leave still responds, and answered requests do not delay the leave") {
    service s{7, 3};
    s.request(1, "large");
    s.cluster.run_for(1s);
    auto const serial = s.request(1, "quit");
    CHECK(s.cluster.run_until([&] { return !s.seems_alive(1); }, 100ms));
    CHECK(s.outcomes.at(serial));
}

} // namespace
} // namespace draining
