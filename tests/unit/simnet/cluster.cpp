// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Applications in a simulated cluster: lifecycle, determinism and failure reports.
#include <peerkit/simnet/cluster.hpp>

#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/replicated_map.hpp>
#include <peerkit/sim/scenarios.hpp>
#include <support/sim/intruder.hpp>

#include <asio/post.hpp>
#include <doctest/doctest.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct server {
    explicit server(net::node_base& local_node) : self{local_node} {
        self.on_topic("name", [this](gossip::incoming const&) { return self.self().name; });
    }
    [[nodiscard]] bool ready() const { return settings.status().is_ready && !is_warming_up; }
    asio::awaitable<void> shutdown() {
        static_cast<void>(co_await self.sleep(3s));
        net::or_throw(settings.set("goodbye", self.self().name));
    }
    asio::awaitable<void> write_forever(std::shared_ptr<int> writes) {
        for (;; ++*writes) {
            static_cast<void>(co_await self.sleep(1s));
            std::string const value = std::to_string(self.random());
            static_cast<void>(co_await sessions.set("key", value));
        }
    }

    net::node_base& self;
    net::replicated_map settings = net::or_throw(net::replicated_map::open(self, "settings"));
    net::partitioned_map sessions = net::or_throw(net::partitioned_map::open(self, "sessions"));
    net::key_owners owners{self, {}};
    bool is_warming_up = false;
};

struct three_servers {
    three_servers() { cluster.run_until_ready(); }

    sim::cluster cluster{42};
    sim::deployment<server> servers = cluster.deploy<server>(3);
};

asio::awaitable<void> throw_after(net::node_ref self, duration delay) {
    static_cast<void>(co_await self->sleep(delay));
    throw std::range_error{"out of sessions"};
}

std::string failure_of(std::function<void()> const& step) {
    try {
        step();
    } catch (sim::test_failure const& failure) {
        return failure.what();
    }
    return "no failure";
}

} // namespace

TEST_CASE_FIXTURE(three_servers, "requests, maps and key owners work in a simulated cluster") {
    CHECK(as_text(cluster.run(0, cluster[0].request(cluster[2].id(), "name", "")).value()) == "n2");
    REQUIRE(cluster.run(0, servers[0].sessions.set("ann", "in", 30min)));
    CHECK(cluster.run(1, servers[1].sessions.get("ann")).value() == "in");
    auto const owner_at = [&](sim::node_index i) {
        return cluster.run(i, servers[i].owners.request("job", "name", "", 5s)).value();
    };
    CHECK(owner_at(0) == owner_at(1));
    cluster.run_for(31min);
    CHECK_FALSE(cluster.run(2, servers[2].sessions.get("ann")).value());
    CHECK_MESSAGE(cluster.violations().empty(), cluster.report());
}

TEST_CASE_FIXTURE(three_servers, "a direct call takes effect immediately, or when a paused process resumes") {
    cluster.run_for(5s);
    REQUIRE(servers[0].settings.set("colour", "red"));
    cluster.run_for(20ms);
    CHECK(servers[1].settings.get("colour") == "red");

    cluster.pause(0);
    CHECK_FALSE(cluster.ready(0));
    REQUIRE(servers[0].settings.set("colour", "blue"));
    cluster.run_for(200ms);
    CHECK(servers[1].settings.get("colour") == "red");
    cluster.resume(0);
    cluster.run_for(20ms);
    CHECK(servers[1].settings.get("colour") == "blue");
}

TEST_CASE("one seed gives one trace") {
    auto const trace_of = [](std::uint64_t seed) {
        sim::cluster cluster{seed};
        cluster.deploy(3, [](net::node_base& self) {
            auto app = std::make_unique<server>(self);
            self.spawn(app->write_forever(std::make_shared<int>()));
            return app;
        });
        cluster.net().set_default({.loss = sim::percent(5)});
        sim::churn(cluster, 8s, 3s, 30s);
        cluster.run_for(40s);
        CHECK_MESSAGE(cluster.violations().empty(), cluster.report());
        return cluster.trace_hash();
    };
    std::uint64_t const first = trace_of(1);
    CHECK(trace_of(2) != first);
    CHECK(trace_of(1) == first);
}

TEST_CASE_FIXTURE(three_servers, "a crash destroys suspended coroutines without resuming them") {
    auto const writes = std::make_shared<int>();
    cluster.run_for(10s);
    cluster[1].spawn(servers[1].write_forever(writes));
    cluster.run_for(5500ms);
    cluster.crash(1);
    CHECK(writes.use_count() == 1);
    cluster.run_for(20s);
    CHECK(*writes == 5);
    CHECK(cluster.everyone_sees(1, membership::member_state::dead));
}

TEST_CASE_FIXTURE(three_servers, "leave awaits the application's shutdown") {
    cluster.leave(1);
    CHECK_FALSE(cluster.ready(1));
    cluster.run_for(2s);
    CHECK(cluster.up(1));
    cluster.run_for(3s);
    CHECK_FALSE(cluster.up(1));
    CHECK(servers[0].settings.get("goodbye") == "n1");
    CHECK(cluster.everyone_sees(1, membership::member_state::left));
}

TEST_CASE_FIXTURE(three_servers, "a process exits when its application stops the node") {
    cluster.run(1, cluster[1].leave());
    cluster[2].stop();
    cluster.run_for(1s);
    CHECK(cluster.running() == 1);
    CHECK(cluster.restart(1));
    cluster.run_until_ready();
    cluster.check_all();
    CHECK_MESSAGE(cluster.violations().empty(), cluster.report());
}

TEST_CASE_FIXTURE(three_servers, "replacements keep their application, and new machines get the latest") {
    auto const clients =
        cluster.deploy(1, [](net::node_base&, sim::node_index i) { return std::make_shared<unsigned>(i); });
    CHECK(servers[cluster.replace(0)].self.self().name == "n0");
    CHECK(clients[cluster.spawn()] == 5);
    CHECK(failure_of([&] { static_cast<void>(clients[1]); }).starts_with("the machine runs another application"));
}

TEST_CASE_FIXTURE(three_servers, "an exception in an application fails the test with a replay command") {
    CHECK_THROWS_AS(cluster.run(0, throw_after(cluster[0].ref(), 1s)), std::range_error);
    cluster[0].spawn(throw_after(cluster[0].ref(), 1s));
    std::string const message = failure_of([&] { cluster.run_for(2s); });
    CHECK(message.starts_with("n0 failed: out of sessions"));
    CHECK(message.find("\nReplay with: PEERKIT_SEED=42 ") != std::string::npos);
    CHECK_FALSE(cluster.up(0));
    cluster.run_until_ready();
}

TEST_CASE_FIXTURE(three_servers, "mistakes in a test are reported by name") {
    auto const sleep_on = [&](sim::node_index i) {
        return failure_of([&] { static_cast<void>(cluster.run(i, cluster[i].sleep(1h), 5s)); });
    };
    CHECK(failure_of([&] { cluster.crash(3); }).starts_with("there is no machine 3"));
    CHECK(failure_of([&] { cluster.restart(99); }).starts_with("there is no machine 99"));
    CHECK(sleep_on(3).starts_with("there is no machine 3"));
    CHECK(sleep_on(0).starts_with("the coroutine on n0 timed out"));
    cluster.after(1s, [&] { cluster.crash(0); });
    CHECK(sleep_on(0).starts_with("n0 went down before"));
    CHECK(sleep_on(0).starts_with("n0 is down"));
    servers[2].is_warming_up = true;
    CHECK(failure_of([&] { cluster.run_until_ready(20s); }).starts_with("n2 did not become ready"));

    sim::app_options const bad_period{
        [](net::node_config& config, sim::node_index) { config.tunables.probe_period = {}; }};
    CHECK(failure_of([&] { cluster.deploy<server>(1, bad_period); }).starts_with("n3 failed"));
    auto const no_app = [](net::node_base&) { return std::unique_ptr<server>{}; };
    CHECK(failure_of([&] { cluster.deploy(1, no_app); }).starts_with("n4 failed"));
}

TEST_CASE_FIXTURE(three_servers, "a handler may schedule a fault, but not control the cluster directly") {
    auto const in_handler = [&](std::function<void()> const& action) {
        cluster.restart(0);
        asio::post(cluster[0].executor(), action);
        return failure_of([&] { cluster.run_for(1s); });
    };
    std::string const refusal = "n0 failed: an application cannot advance time";
    CHECK(in_handler([&] { cluster.crash(0); }).starts_with(refusal));
    CHECK(in_handler([&] { cluster.run_for(5s); }).starts_with(refusal));
    CHECK(in_handler([&] { cluster.run(1, cluster[1].leave()); }).starts_with(refusal));
    CHECK(in_handler([&] { cluster.after({}, [&] { cluster.crash(0); }); }) == "no failure");
    CHECK_FALSE(cluster.up(0));
}

TEST_CASE_FIXTURE(three_servers, "a failed check in a message handler fails the test") {
    cluster[1].on_topic("news", [&](gossip::incoming const&) { cluster.check(false, "unexpected news"); });
    REQUIRE(cluster[0].broadcast("news", ""));
    CHECK(failure_of([&] { cluster.run_for(5s); }).starts_with("n1 failed: unexpected news"));
}

TEST_CASE_FIXTURE(three_servers, "a busy loop fails the test instead of hanging it") {
    net::node_timer timer{cluster[0].executor()};
    std::function<void()> const spin = [&] {
        timer.expires_after(0s);
        timer.async_wait([&](asio::error_code) { spin(); });
    };
    spin();
    CHECK(failure_of([&] { cluster.run_for(1s); }).starts_with("n0 failed: a million handlers ran"));
}

TEST_CASE("a large cluster can skip the join") {
    sim::cluster cluster{1};
    cluster.deploy(100, [](net::node_base&) { return std::make_unique<int>(); });
    CHECK_FALSE(cluster.all_see_all());
    REQUIRE(cluster.acquaint_all());
    CHECK(cluster.all_see_all());
}

TEST_CASE("the audit does not blame a rejected packet for the effects of an overdue timer") {
    auto options = sim::cluster::default_options(1);
    options.timer_lateness = 50ms;
    sim::cluster cluster{options};
    auto const& noise = sim::intrude(cluster, {.packets_per_second = 1'000});
    cluster.deploy(3, [](net::node_base&) { return std::make_unique<int>(); });
    REQUIRE(cluster.run_until([&] { return cluster.all_see_all(); }, 1min));
    cluster.power_off(2);
    CHECK(cluster.run_until([&] { return cluster[0].alive_count() == 2; }, 1min));
    CHECK(noise.delivered() > 100);
    CHECK(cluster.violation_count() == 0);
}

TEST_CASE_FIXTURE(three_servers, "the entries of a departed member are gone until it returns") {
    std::string reported;
    cluster[0].on_entry("shard/", [&](net::entry_change const& change) {
        reported += std::string{change.key} + '=' + std::string{change.erased ? "gone" : change.text()} + ' ';
    });
    REQUIRE(cluster[1].put("shard/7", "ready"));
    cluster.run_for(5s);
    cluster.net().partition({{1}});
    cluster.run_for(30s);
    CHECK(cluster[0].entries_with("shard/").empty());
    CHECK(cluster[0].entries_with("shard/", {.departed = true}).size() == 1);
    cluster.net().heal();
    cluster.run_for(1min);
    CHECK(cluster[0].entries_with("shard/").size() == 1);
    cluster.leave(1);
    cluster.run_for(10s);
    CHECK(cluster[0].entries_with("shard/").empty());
    CHECK(reported == "shard/7=ready shard/7=gone shard/7=ready shard/7=gone ");
}

TEST_CASE_FIXTURE(three_servers, "the entries of a banned member are reported as erased") {
    REQUIRE(cluster[1].put("shard/7", "ready"));
    cluster.run_for(5s);
    std::vector<std::string> erased;
    cluster[0].on_entry("shard/", [&](net::entry_change const& change) {
        if (change.erased) erased.emplace_back(change.key);
    });
    REQUIRE(cluster[0].ban(cluster[1].id()));
    cluster.run_for(5s);
    CHECK(erased == std::vector<std::string>{"shard/7"});
}
