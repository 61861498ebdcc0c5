// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which broadcasts were received or lost: windows against a set that forgets nothing, budgets, and the cap.
#include <peerkit/gossip/messaging/message_windows.hpp>

#include <doctest/doctest.h>

#include <array>
#include <peerkit/core/rng.hpp>

#include <set>
#include <utility>

using namespace peerkit;
using gossip::message_window;
using gossip::message_windows;
using std::chrono::seconds;

namespace {
constexpr time_point start = time_point{} + seconds{1000};
message_windows few(std::size_t capacity = 4) { return {capacity, seconds{60}, 10, 20}; }
} // namespace

TEST_CASE("a sequence is fresh exactly once, whatever the order, and each one that stays away is lost") {
    seeded_rng rng{3};
    for (int round = 0; round < 50; ++round) {
        message_window window{1};
        std::set<std::uint64_t> received{1};
        window.mark(1, start);
        for (std::size_t i = 0; i < message_window::most_gaps; ++i) {
            std::uint64_t const jump = (rng() & 63U) == 0 ? uniform(rng, std::uint64_t{6000}) : 0;
            std::uint64_t const top = *received.rbegin() + 3 + jump;
            std::uint64_t const sequence = 1 + top - std::min(top, uniform(rng, std::uint64_t{300}));
            REQUIRE(window.fresh(sequence) == received.insert(sequence).second);
            window.mark(sequence, start);
            REQUIRE_FALSE(window.fresh(sequence));
        }
        CHECK(window.take_lost() == 0);
        window.give_up(start);
        CHECK(window.take_lost() == *received.rbegin() - received.size());
    }
}

TEST_CASE("a gap is lost and not fresh any more once it is given up") {
    message_window window{1};
    window.mark(10, start);
    window.mark(15, start + seconds{1});
    window.mark(20, start + seconds{2});
    CHECK(window.oldest_gap() == start);
    SUBCASE("for its age") {
        window.give_up(start + seconds{1});
        CHECK(window.take_lost() == 4); // those below 10 may be older than this node
        CHECK(window.fresh(16));
    }
    SUBCASE("for too many newer gaps") {
        for (std::uint64_t i = 1; i < message_window::most_gaps; ++i) window.mark(20 + 2 * i, start + seconds{3});
        CHECK(window.take_lost() == 4);
    }
    CHECK_FALSE(window.fresh(11));
    CHECK(window.take_lost() == 0);
}

TEST_CASE("a broadcast that is withheld from the application is lost only if an earlier one was delivered") {
    message_window window{1};
    window.mark(1, start, false);
    window.mark(2, start);
    CHECK(window.take_lost() == 0);
    window.mark(3, start, false);
    CHECK(window.take_lost() == 1);
}

TEST_CASE("what was sent before a broadcast that is older than this node is not fresh, and not lost") {
    message_window window{1};
    window.mark(20, start);
    window.mark(10, start, false);
    CHECK_FALSE(window.fresh(9));
    CHECK(window.fresh(11));
    CHECK(window.take_lost() == 0);
}

TEST_CASE("each awaited broadcast is delivered or lost once, whenever the tallies arrive") {
    seeded_rng rng{4};
    for (int round = 0; round < 500; ++round) {
        message_window window{1};
        std::uint64_t const first = 1 + uniform(rng, std::uint64_t{20});
        std::uint64_t delivered = 0;
        for (std::uint64_t last = first; last < 60; ++last) {
            std::uint64_t const sequence = first + uniform(rng, last - first + 1);
            if (rng() % 3 == 0 && window.fresh(sequence)) {
                window.mark(sequence, start);
                ++delivered;
            }
            if (rng() % 20 == 0) window.await(first, last, start);
            if (rng() % 10 == 0) window.give_up(start);
        }
        window.await(first, 60, start);
        window.give_up(start);
        REQUIRE(delivered + window.take_lost() == 61 - first);
    }
}

TEST_CASE("broadcasts that were received before their origin was evicted are not reported as lost") {
    message_windows all = few(1);
    auto const receive = [&](short_id origin, std::uint64_t sequence, seconds when) {
        REQUIRE(all.take(origin, start + when));
        all.mark(origin, 1, sequence, start + when);
    };
    receive(short_id{1}, 1, seconds{0});
    receive(short_id{2}, 1, seconds{100});
    all.await(short_id{1}, 1, 1, 1, start + seconds{200});
    receive(short_id{1}, 2, seconds{300});
    all.await(short_id{1}, 1, 1, 3, start + seconds{300});
    std::uint64_t lost = 0;
    all.give_up(start + seconds{400}, [&](short_id, std::uint64_t count) { lost += count; });
    CHECK(lost == 1); // the third
}

TEST_CASE("an origin's earlier sessions stay open, until there are too many") {
    constexpr short_id origin{1};
    message_windows all = few();
    REQUIRE(all.take(origin, start));
    all.mark(origin, 5, 100, start);
    all.mark(origin, 5, 103, start);
    all.mark(origin, 6, 1, start);
    CHECK_FALSE(all.fresh(origin, 5, 100));
    CHECK(all.fresh(origin, 5, 101));
    CHECK(all.fresh(origin, 6, 100));
    CHECK(all.fresh(origin, 4, 1));
    CHECK_FALSE(all.stale(origin, 5));

    for (std::uint64_t session = 7; session < 6 + message_windows::max_sessions; ++session)
        all.mark(origin, session, 1, start);
    CHECK(all.stale(origin, 5));
    CHECK_FALSE(all.stale(origin, 6));
    CHECK_FALSE(all.stale(short_id{2}, 5));
    CHECK_FALSE(all.fresh(origin, 5, 101));
    CHECK(all.missing({origin, 5, 102, 3, false}) == 0);
    std::uint64_t lost = 0;
    all.give_up(start - seconds{1}, [&](short_id, std::uint64_t count) { lost += count; });
    CHECK(lost == 2);
}

TEST_CASE("of an offer exactly what was not heard is missing") {
    message_windows all = few();
    wire::broadcast_range const offered{short_id{1}, 9, 70, ~std::uint64_t{0}, false};
    CHECK(all.missing(offered) == ~std::uint64_t{0});
    REQUIRE(all.take(short_id{1}, start));
    all.mark(short_id{1}, 9, 70, start);
    all.mark(short_id{1}, 9, 68, start);
    CHECK(all.missing(offered) == (~std::uint64_t{0} ^ 5U));
    CHECK(all.missing({short_id{1}, 9, 70, 5, false}) == 0);
    CHECK(all.missing({short_id{1}, 8, 70, 5, false}) == 5);
    CHECK(all.missing({short_id{1}, 10, 70, 5, false}) == 5);
    CHECK(all.missing({short_id{1}, 9, 400, 1, false}) == 1);
}

TEST_CASE("an origin that says more than its budget has to wait, the others do not") {
    message_windows all = few();
    int taken = 0;
    for (int i = 0; i < 100; ++i) {
        bool const ready = all.ready(short_id{1}, start);
        bool const took = all.take(short_id{1}, start);
        CHECK(ready == took);
        taken += took ? 1 : 0;
    }
    CHECK(taken == 20);
    CHECK(all.take(short_id{2}, start));
    CHECK_FALSE(all.take(short_id{1}, start));
    CHECK(all.take(short_id{1}, start + seconds{1}));
}

TEST_CASE("at the cap only an origin that has been silent for long makes room") {
    message_windows all = few(3);
    for (std::uint64_t i = 1; i <= 3; ++i) {
        REQUIRE(all.take(short_id{i}, start + seconds{i}));
        all.mark(short_id{i}, 1, 1, start);
    }
    CHECK_FALSE(all.ready(short_id{9}, start + seconds{60}));
    CHECK_FALSE(all.take(short_id{9}, start + seconds{60}));
    CHECK(all.fresh(short_id{9}, 1, 1));
    CHECK_FALSE(all.fresh(short_id{1}, 1, 1));
    CHECK(all.ready(short_id{9}, start + seconds{61}));
    CHECK(all.take(short_id{9}, start + seconds{61}));
    CHECK(all.size() == 3);
    CHECK(all.fresh(short_id{1}, 1, 1));
    CHECK_FALSE(all.fresh(short_id{2}, 1, 1));
    CHECK(all.check_invariants() == 0);
}

TEST_CASE("overdue gaps are listed in turn, without those from before the first delivery") {
    using wire::broadcast_range;
    time_point const early{}, late = early + std::chrono::seconds{5};
    gossip::message_windows windows{8, std::chrono::minutes{2}, 100, 100};
    for (short_id const origin : {short_id{1}, short_id{2}}) {
        REQUIRE(windows.take(origin, early));
        for (std::uint64_t const sequence : {60U, 62U, 66U}) windows.mark(origin, 1, sequence, early);
        windows.mark(origin, 1, 70, late);
    }
    std::array<broadcast_range, 1> listed{};
    broadcast_range cursor{};
    for (int round = 0; round < 2; ++round) {
        for (short_id const origin : {short_id{1}, short_id{2}}) {
            REQUIRE(windows.next_gaps(cursor, early, listed) == 1);
            CHECK(listed[0] == broadcast_range{origin, 1, 63, 0b101, true});
            REQUIRE(windows.next_gaps(cursor, early, listed) == 1);
            CHECK(listed[0] == broadcast_range{origin, 1, 65, 0b11, true});
        }
        CHECK(windows.next_gaps(cursor, early, listed) == 0);
    }
}
