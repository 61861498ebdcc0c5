// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of counting results: how many make a service critical or passing, and when it is checked again.
#include <peerkit/services/io/check_schedule.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <initializer_list>
#include <ostream>

using namespace std::chrono_literals;
using peerkit::service_health;
using peerkit::time_point;
using peerkit::net::check_options;
using peerkit::net::detail::check_schedule;
using enum peerkit::service_health;

namespace {

constexpr time_point start{1h};

/// The health after these results, one second apart.
service_health health_after(check_options const& how, std::initializer_list<service_health> results) {
    check_schedule made{how, start};
    time_point now = start;
    for (service_health const one : results) {
        made.begin(now);
        (void)made.end(one, now += 1s);
    }
    return made.health();
}

} // namespace

TEST_CASE("a service becomes critical with the third failure in a row") {
    CHECK(health_after({}, {passing, critical, critical}) == passing);
    CHECK(health_after({}, {passing, critical, critical, critical}) == critical);
    CHECK(health_after({}, {passing, critical, critical, passing, critical, critical}) == passing);
    CHECK(health_after({.failures = 1}, {passing, critical}) == critical);
}

TEST_CASE("a critical service passes again with the first success, or with as many as wanted") {
    CHECK(health_after({.failures = 1}, {critical, passing}) == passing);
    CHECK(health_after({.failures = 1, .successes = 2}, {critical, passing}) == critical);
    CHECK(health_after({.failures = 1, .successes = 2}, {critical, passing, passing}) == passing);
}

TEST_CASE("the health is unknown until enough results agree") {
    CHECK(health_after({}, {}) == unknown);
    CHECK(health_after({}, {critical, critical}) == unknown);
    CHECK(health_after({}, {critical, critical, critical}) == critical);
    CHECK(health_after({}, {passing}) == passing);
}

TEST_CASE("a warning counts as a success and shows at once") {
    CHECK(health_after({}, {passing, warning}) == warning);
    CHECK(health_after({}, {passing, critical, critical, warning, critical}) == warning);
}

TEST_CASE("only a result that changes the health is reported as a change") {
    check_schedule made{{.failures = 2}, start};
    bool const changes[] = {made.end(passing, start), made.end(passing, start), made.end(critical, start),
                            made.end(critical, start), made.end(critical, start)};
    bool const expected[] = {true, false, false, true, false};
    for (int i = 0; i < 5; ++i) CHECK(changes[i] == expected[i]);
}

TEST_CASE("checks begin one interval apart, however long each takes") {
    check_schedule made{{.every = 10s}, start};
    CHECK(made.due() == start);
    made.begin(start);
    CHECK_FALSE(made.end(critical, start + 3s));
    CHECK(made.due() == start + 10s);
}

TEST_CASE("a check is not due while it runs, and due at once when it took longer than its interval") {
    check_schedule made{{.every = 10s}, start};
    made.begin(start);
    CHECK(made.due() == peerkit::never);
    CHECK_FALSE(made.end(critical, start + 25s));
    CHECK(made.due() == start + 25s);
}
