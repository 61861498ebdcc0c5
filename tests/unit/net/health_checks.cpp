// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of repeated checks: what the node announces, which handler is called, and what ends them.
#include <peerkit/net/health_checks.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/core/description_edit.hpp>

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <string>
#include <vector>

using namespace net_test;
using peerkit::core_error;
using peerkit::service_health;
using peerkit::net::check_options;
using peerkit::net::command_check;
using peerkit::net::health_change;
using peerkit::net::health_checks;
using peerkit::net::net_error;

namespace {

constexpr check_options quickly{.every = 20ms, .timeout = 10s, .failures = 3, .successes = 1};

/// A node with the services "sql" and "web", whose checks exit with what a file says and write a line to a log.
struct checked_node {
    scratch_directory scratch;
    asio::io_context loop;
    node of = make(loop.get_executor(), [] {
        node_config config = quick("a");
        config.self.services = {{"sql", 5432}, {"web", 80}};
        return config;
    }());

    checked_node() {
        REQUIRE(of.start());
        exit_with(0);
    }
    void exit_with(int status) const { (void)scratch.write("status", std::to_string(status)); }
    [[nodiscard]] command_check command() const {
        return {{"sh", "-c", "echo >> " + scratch.file("runs") + "; exit $(cat " + scratch.file("status") + ")"}};
    }
    /// Writes its process id, and ends neither by itself nor by SIGTERM.
    [[nodiscard]] command_check hanging() const {
        return {{"sh", "-c", "trap '' TERM; echo $$ >> " + scratch.file("runs") + "; while :; do sleep 1000; done"}};
    }
    [[nodiscard]] long runs() const {
        std::ifstream log{scratch.file("runs")};
        return std::count(std::istreambuf_iterator<char>{log}, {}, '\n');
    }
    [[nodiscard]] service_health health(std::string_view service = "sql") const {
        return of.self().find_service(service)->health;
    }
    [[nodiscard]] std::string reason() const {
        return peerkit::net::health_reason(of, of.id(), *of.self().find_service("sql"));
    }
    bool becomes(service_health what) {
        return eventually(loop, [&] { return health() == what; });
    }
};

bool no_children() { return ::waitpid(-1, nullptr, WNOHANG) < 0 && errno == ECHILD; }

} // namespace

TEST_CASE("a node announces that a service works, fails and recovers, and the handler is called for each change") {
    checked_node s;
    health_checks checks{s.of};
    std::vector<health_change> changes;
    checks.on_change([&](health_change const& one) { changes.push_back(one); });
    REQUIRE(checks.add("sql", s.command(), quickly));
    CHECK(s.becomes(service_health::passing));
    s.exit_with(2);
    CHECK(s.becomes(service_health::critical));
    s.exit_with(0);
    CHECK(s.becomes(service_health::passing));
    REQUIRE(eventually(s.loop, [&] { return changes.size() == 3; }));
    CHECK(changes[1].service == "sql");
    CHECK(changes[1].before == service_health::passing);
    CHECK(changes[1].now.health == service_health::critical);
    CHECK(changes[1].now.why == peerkit::discovery::discovery_error::command_failed);
    CHECK(changes[1].announced);
}

TEST_CASE("a check that still runs is not started again") {
    checked_node s;
    health_checks checks{s.of};
    REQUIRE(checks.add("sql", s.hanging(), quickly));
    REQUIRE(eventually(s.loop, [&] { return s.runs() == 1; }));
    CHECK_FALSE(eventually(s.loop, [&] { return s.runs() > 1; }, 300ms));
}

TEST_CASE("checks that are added together do not begin together") {
    checked_node s;
    health_checks checks{s.of};
    auto const begun = steady::now();
    REQUIRE(checks.add("sql", s.hanging(), quickly));
    REQUIRE(checks.add("web", s.hanging(), quickly));
    REQUIRE(eventually(s.loop, [&] { return s.runs() == 2; }));
    CHECK(steady::now() - begun >= 100ms);
}

TEST_CASE("destroying the checks kills the command that runs") {
    checked_node s;
    {
        health_checks checks{s.of};
        REQUIRE(checks.add("sql", s.hanging(), quickly));
        REQUIRE(eventually(s.loop, [&] { return s.runs() == 1; }));
    }
    CHECK(eventually(s.loop, no_children));
    CHECK(s.health() == service_health::unknown);
}

TEST_CASE("checks end with their node, and leave run() nothing to do") {
    checked_node s;
    health_checks checks{s.of};
    REQUIRE(checks.add("sql", s.hanging(), quickly));
    REQUIRE(checks.add("web", s.command())); // waits for half a minute after its first run
    REQUIRE(eventually(s.loop, [&] { return s.health("web") == service_health::passing; }));
    s.of.stop();
    CHECK(runs_out(s.loop, 10s));
    CHECK(checks.add("sql", s.command()).error() == net_error::stopped);
}

TEST_CASE("only a service that the node announces is checked, and by one check") {
    checked_node s;
    health_checks checks{s.of};
    CHECK(checks.add("mail", s.command()).error() == core_error::not_found);
    REQUIRE(checks.add("sql", s.command()));
    CHECK(checks.add("sql", s.command()).error() == core_error::duplicate_key);
    CHECK(checks.add("web", command_check{}).error() == core_error::empty);
    CHECK(checks.remove("web").error() == core_error::not_found);
    CHECK(checks.remove("sql"));
    CHECK(checks.add("sql", s.command()));
}

TEST_CASE("a node that was not started has no checks") {
    asio::io_context loop;
    node of = make(loop.get_executor(), quick("a"));
    health_checks checks{of};
    CHECK(checks.add("sql", command_check{{"true"}}).error() == net_error::not_started);
}

TEST_CASE("a service that comes back into the description gets its health again") {
    checked_node s;
    health_checks checks{s.of};
    REQUIRE(checks.add("sql", s.command(), quickly));
    REQUIRE(s.becomes(service_health::passing));
    REQUIRE(s.of.edit([](peerkit::description& self) { return self.services.clear(), peerkit::result<void>{}; }));
    long const before = s.runs();
    REQUIRE(eventually(s.loop, [&] { return s.runs() > before + 1; }));
    REQUIRE(
        s.of.edit([](peerkit::description& self) { return self.services = {{"sql", 5432}}, peerkit::result<void>{}; }));
    CHECK(s.becomes(service_health::passing));
}

TEST_CASE("a handler may destroy the checks") {
    checked_node s;
    std::optional<health_checks> checks{s.of};
    checks->on_change([&](health_change const&) { checks.reset(); });
    REQUIRE(checks->add("sql", s.command(), quickly));
    CHECK(eventually(s.loop, [&] { return !checks; }));
    long const before = s.runs();
    CHECK_FALSE(eventually(s.loop, [&] { return s.runs() > before; }, 200ms));
}

TEST_CASE("a handler that throws stops the checks, and run() throws the exception") {
    checked_node s;
    health_checks checks{s.of};
    checks.on_change([](health_change const&) { throw std::runtime_error{"mine"}; });
    REQUIRE(checks.add("sql", s.command(), quickly));
    CHECK_THROWS_WITH((void)eventually(s.loop, [] { return false; }), "mine");
    CHECK(checks.remove("sql").error() == core_error::not_found);
}

TEST_CASE("a check announces why a service fails if it is asked to, until the service passes") {
    checked_node s;
    health_checks checks{s.of};
    auto const reason = [&](std::string_view name) {
        return peerkit::net::health_reason(s.of, s.of.id(), *s.of.self().find_service(name));
    };
    s.exit_with(2);
    check_options with_reason = quickly;
    with_reason.announce_reason = true;
    REQUIRE(checks.add("sql", s.command(), with_reason));
    REQUIRE(checks.add("web", s.command(), quickly));
    REQUIRE(
        eventually(s.loop, [&] { return s.health() == service_health::critical && s.health("web") == s.health(); }));
    CHECK(reason("sql") == "exit status 2");
    CHECK(reason("web").empty());
    s.exit_with(0);
    REQUIRE(s.becomes(service_health::passing));
    CHECK(s.of.entries(s.of.id()).empty());
}

TEST_CASE("a service is not usable before and after a first check that fails, and one without a check is") {
    checked_node s;
    health_checks checks{s.of};
    auto const usable = [&](std::string_view name) {
        return peerkit::net::is_usable(s.of, *s.of.find(s.of.id()), *s.of.self().find_service(name));
    };
    s.exit_with(2);
    REQUIRE(checks.add("sql", s.command(), {.failures = 1000, .announce_reason = true}));
    CHECK_FALSE(usable("sql"));
    REQUIRE(eventually(s.loop, [&] { return s.reason() == "exit status 2"; }));
    CHECK_FALSE(usable("sql"));
    CHECK(s.health() == service_health::unknown);
    CHECK(usable("web"));
}

TEST_CASE("a service whose check is removed before its first result does not wait for one") {
    checked_node s;
    health_checks checks{s.of};
    REQUIRE(checks.add("sql", s.hanging()));
    CHECK(s.reason() == "no check has passed yet");
    REQUIRE(checks.remove("sql"));
    CHECK(s.reason().empty());
}

TEST_CASE("a report sets the health of a service immediately") {
    checked_node s;
    health_checks checks{s.of};
    REQUIRE(checks.add("sql", peerkit::net::ttl_check{1h}));
    REQUIRE(checks.report("sql", service_health::warning, "disk at 91 %"));
    CHECK(s.health() == service_health::warning);
    CHECK(s.reason() == "disk at 91 %");
    REQUIRE(checks.report("sql", service_health::passing));
    CHECK(s.health() == service_health::passing);
    CHECK(s.reason().empty());
}

TEST_CASE("a service is critical when its last report is older than the time to live") {
    checked_node s;
    health_checks checks{s.of};
    REQUIRE(checks.add("sql", peerkit::net::ttl_check{200ms}));
    (void)eventually(s.loop, [] { return false; }, 100ms);
    auto const reported = steady::now();
    REQUIRE(checks.report("sql", service_health::passing));
    REQUIRE(s.becomes(service_health::critical));
    CHECK(steady::now() - reported >= 200ms);
    CHECK(s.reason() == "no report in time");
}

TEST_CASE("only a service with a time to live takes reports") {
    checked_node s;
    health_checks checks{s.of};
    REQUIRE(checks.add("web", s.command()));
    CHECK(checks.report("web", service_health::passing).error() == core_error::not_found);
    CHECK(checks.add("sql", peerkit::net::ttl_check{0s}).error() == net_error::bad_check_options);
    REQUIRE(checks.add("sql", peerkit::net::ttl_check{1h}));
    CHECK(checks.report("sql", service_health::unknown).error() == core_error::out_of_range);
}
