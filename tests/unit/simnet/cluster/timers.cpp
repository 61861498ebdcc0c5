// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Timers and clocks behave alike on real and simulated executors.
#include <peerkit/simnet/cluster.hpp>

#include <peerkit/io/node_timer.hpp>
#include <peerkit/net/health_checks.hpp>

#include <asio/bind_cancellation_slot.hpp>
#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <string>
#include <thread>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct one_machine {
    one_machine() {
        cluster.deploy(1, [](net::node_base&) { return std::make_unique<int>(); });
    }

    sim::cluster cluster{1};
};

/// Returns the completions in order, with '!' for each cancelled wait.
std::string race_timers(asio::any_io_executor const& executor, std::function<void()> const& run) {
    std::string order;
    auto const record = [&](char const* name) {
        return [&order, name](asio::error_code outcome) {
            order.append(name).append(outcome == asio::error::operation_aborted ? "! " : " ");
        };
    };
    net::node_timer early{executor, 10ms};
    net::node_timer late{executor, early.expiry() + 10ms};
    net::node_timer idle{executor};
    net::node_timer{executor, 1h}.async_wait(record("destroyed"));
    idle.async_wait(record("reset"));
    CHECK(idle.expires_after(duration::max()) == 1);
    asio::cancellation_signal signal;
    idle.async_wait(record("cancelled"));
    idle.async_wait(asio::bind_cancellation_slot(signal.slot(), record("signalled")));
    signal.emit(asio::cancellation_type::total);
    CHECK(idle.cancel() == 1);
    late.async_wait(record("late"));
    early.async_wait(record("early"));
    net::node_timer moved = std::move(late);
    CHECK(order.empty());
    run();
    CHECK(moved.now() >= moved.expiry());
    CHECK(moved.cancel() == 0);
    return order;
}

} // namespace

TEST_CASE_FIXTURE(one_machine, "timers complete in the same order in real and virtual time") {
    std::string const expected = "destroyed! reset! signalled! cancelled! early late ";
    asio::io_context real;
    CHECK(race_timers(real.get_executor(), [&] { real.run(); }) == expected);
    CHECK(race_timers(cluster[0].executor(), [&] { cluster.run_for(20ms); }) == expected);
}

TEST_CASE_FIXTURE(one_machine, "a node's clocks follow virtual time and injected faults") {
    time_point const start = cluster[0].now();
    CHECK(cluster.run(0, cluster[0].sleep(90s)));
    CHECK(cluster[0].now() - start == 90s);
    CHECK(cluster[0].wall_time() == sim::cluster::start_time + 90s);
    cluster.set_wall_clock_offset(0, -1h);
    cluster.leap_clock(0, 10s);
    CHECK(cluster[0].now() - start == 100s);
    CHECK(cluster[0].wall_time() == sim::cluster::start_time + 100s - 1h);
}

TEST_CASE("a real node uses the system's clocks and random numbers") {
    asio::io_context loop;
    net::node_config config;
    config.listen = {ip_address::v4(127, 0, 0, 1), 0};
    auto real = net::or_throw(net::open_node::create(loop.get_executor(), std::move(config)));
    time_point const start = system_steady_clock{}.now();
    result<void> slept = fail(net::net_error::not_started);
    asio::co_spawn(loop, real.sleep(20ms), [&](std::exception_ptr const&, result<void> outcome) { slept = outcome; });
    loop.run();
    CHECK(slept);
    CHECK(real.now() >= start + 20ms);
    CHECK(std::chrono::abs(real.wall_time() - std::chrono::system_clock::now()) < 1min);
    CHECK(real.random() != real.random());
}

TEST_CASE_FIXTURE(one_machine, "sleep ends when the node stops") {
    cluster.after(1s, [&] { cluster[0].stop(); });
    CHECK(cluster.run(0, cluster[0].sleep(1h)).error() == net::net_error::stopped);
    CHECK(cluster.elapsed() == 1s);
}

TEST_CASE_FIXTURE(one_machine, "a TTL health check expires in virtual time") {
    REQUIRE(cluster[0].edit([](description& self) {
        service& offered = self.services.emplace_back();
        offered.name = "jobs";
        offered.port = 80;
    }));
    net::health_checks checks{cluster[0]};
    REQUIRE(checks.add("jobs", net::ttl_check{30s}));
    REQUIRE(checks.report("jobs", service_health::passing));
    cluster.run_for(29s);
    CHECK(cluster[0].self().find_service("jobs")->health == service_health::passing);
    cluster.run_for(2s);
    CHECK(cluster[0].self().find_service("jobs")->health == service_health::critical);
}

TEST_CASE_FIXTURE(one_machine, "work from another thread fails the test instead of making it nondeterministic") {
    bool has_run = false;
    asio::steady_timer{cluster[0].executor(), 1h}.async_wait([&](asio::error_code) { has_run = true; });
    std::thread{[&] { asio::post(cluster[0].executor(), [&] { has_run = true; }); }}.join();
    CHECK_THROWS_AS(cluster.run_for(1min), sim::test_failure);
    CHECK_FALSE(has_run);
}
