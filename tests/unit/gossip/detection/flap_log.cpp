// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How flap penalties accumulate and decay.
#include <peerkit/gossip/detection/flap_log.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::detail::flap_log;

TEST_CASE("each outage adds twice its length up to the limit, and the penalty halves every hour") {
    constexpr short_id flaky{1};
    constexpr time_point now{1000s};
    flap_log log;
    log.on_recovery(flaky, 2s, 12s, now);
    CHECK(log.history_of(flaky, now).penalty == 4s);
    log.on_recovery(flaky, 5s, 12s, now);
    CHECK(log.history_of(flaky, now).penalty == 12s);
    CHECK(log.history_of(flaky, now + 30min).penalty == 9s);
    gossip::flap_history const later = log.history_of(flaky, now + 2h);
    CHECK(later.penalty == 3s);
    CHECK(later.outages == 2);
    CHECK(later.last_outage == 5s);
    CHECK(later.since_recovery == 2h);
    CHECK(log.history_of(flaky, now + 1000h).penalty == 0s);
    CHECK(log.history_of(short_id{2}, now).outages == 0);
    log.forget(flaky);
    CHECK(log.history_of(flaky, now).outages == 0);
}

TEST_CASE("a full log forgets the lowest penalty") {
    constexpr time_point now{1000s};
    flap_log log;
    log.on_recovery(short_id{1}, 5s, 12s, now);
    for (std::uint64_t i = 2; i < 2 * flap_log::max_members; ++i) log.on_recovery(short_id{i}, 2s, 12s, now);
    CHECK(log.history_of(short_id{1}, now).penalty == 10s);
    CHECK(log.history_of(short_id{2}, now).outages == 0);
}
