// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests that a consumer gets every membership change, and hears of whatever else was dropped.
#include <peerkit/node/io/event_queue.hpp>

#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

using peerkit::gossip::event;
using peerkit::gossip::event_kind;
using peerkit::gossip::is_membership_change;
using peerkit::net::detail::event_capacity;
using peerkit::net::detail::event_queue;

TEST_CASE("events keep their order, membership changes all arrive, and the rest arrive or are counted") {
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        CAPTURE(seed);
        peerkit::seeded_rng rng{seed};
        auto const below = [&](std::uint64_t end) { return peerkit::uniform(rng, end); };
        event_queue queue{event_capacity::for_members(500, 1 + below(20))};
        std::vector<std::uint64_t> sent_changes, received_changes, received;
        std::uint64_t dropped = 0;
        auto const read_one = [&] {
            event const next = queue.pop().value_or(event{.kind = event_kind::lagged});
            if (next.kind == event_kind::lagged) return void(dropped += next.count);
            received.push_back(next.version);
            if (is_membership_change(next.kind)) received_changes.push_back(next.version);
        };
        constexpr std::uint64_t total = 2000;
        for (std::uint64_t number = 0; number < total; ++number) {
            auto kind = static_cast<event_kind>(below(peerkit::gossip::event_kind_count));
            if (kind == event_kind::lagged) kind = event_kind::member_up;
            queue.push({.kind = kind, .version = number});
            if (is_membership_change(kind)) sent_changes.push_back(number);
            if (below(seed) == 0) read_one();
        }
        while (!queue.empty()) read_one();
        CHECK(received_changes == sent_changes);
        CHECK(std::ranges::is_sorted(received));
        CHECK(received.size() + dropped == total);
    }
}

TEST_CASE("membership changes beyond their own limit are reported before the ones that are left") {
    event_queue queue{event_capacity::for_members(2, 1)};
    for (std::uint64_t number = 0; number < 11; ++number)
        queue.push({.kind = event_kind::member_up, .version = number});
    CHECK(queue.size() == 9);
    event const report = queue.pop().value_or(event{});
    CHECK(report.kind == event_kind::lagged);
    CHECK(report.count == 3);
    CHECK(queue.pop().value_or(event{}).version == 3);
}
