// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the clock that counts suspensions: against the kernel's own figures, and what timers make of its moments.
#include <peerkit/registry_server/io/boot_clock.hpp>

#include "unit/net/suspension.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <fstream>

using namespace std::chrono_literals;
using peerkit::net::detail::boot_clock;

TEST_CASE("the clock shows the time since the machine was started, suspensions included") {
    double up = 0; // seconds, with suspensions: proc_uptime(5)
    auto const before = boot_clock{}.now();
    std::ifstream{"/proc/uptime"} >> up;
    auto const after = boot_clock{}.now();
    CHECK(before <= after);
    CHECK(std::chrono::duration<double>{before.time_since_epoch()}.count() <= up + 0.02);
    CHECK(std::chrono::duration<double>{after.time_since_epoch()}.count() >= up);
}

#if defined(PEERKIT_TEST_SUSPENSION)
TEST_CASE("the clock goes on during a suspension, in which a steady clock stands still") {
    net_test::check_when_suspended([](auto const& suspend) {
        auto const boot = boot_clock{}.now(), steady = peerkit::system_steady_clock{}.now();
        suspend();
        return boot_clock{}.now() - boot >= 1h && peerkit::system_steady_clock{}.now() - steady < 1h;
    });
}
#endif

TEST_CASE("a timer set by the clock ends when its moment comes, and never for never") {
    boot_clock const clock;
    auto const before = std::chrono::steady_clock::now();
    auto const end = clock.timer_end(clock.now() + 10min);
    auto const after = std::chrono::steady_clock::now();
    CHECK(end <= after + 10min);
    CHECK(end >= before + 10min - (after - before)); // the two clocks are read one after the other
    CHECK(clock.timer_end(peerkit::never) == std::chrono::steady_clock::time_point::max());
}
