// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::contact_budget.
#include <peerkit/gossip/detail/budget.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::contact_budget;

namespace {

constexpr auto member = ip_address::v4(10, 0, 0, 1), attacker = ip_address::v4(192, 0, 2, 1);
time_point const begin{1000s};

wire::envelope frame(std::uint64_t sender, std::uint64_t counter) {
    wire::envelope head;
    head.sender = short_id{sender};
    head.session = 1;
    head.counter = counter;
    return head;
}
/// Offers `most` copies of a frame, and returns how many are granted a key agreement.
int copies(contact_budget& budget, wire::envelope const& head, ip_address const& source, time_point now, int most) {
    int taken = 0;
    for (int i = 0; i < most; ++i) taken += budget.take(contact_budget::agreement, head, source, now) ? 1 : 0;
    return taken;
}
/// Exhausts all per-address budgets.
void flood(contact_budget& budget, time_point now) {
    for (std::uint32_t i = 0; i < 256; ++i)
        (void)copies(budget, frame(9, 1), ip_address::v4(192, 0, static_cast<std::uint8_t>(i), 1), now, 250);
}

} // namespace

TEST_CASE("one address can use an eighth of the budget per second") {
    contact_budget budget{5};
    CHECK(copies(budget, frame(9, 1), attacker, begin, 10'000) == 126); // one more as its sender's newest frame
    CHECK(copies(budget, frame(8, 1), member, begin, 100) == 100);
    CHECK(copies(budget, frame(9, 1), attacker, begin + 2s, 10'000) == 125);
}

TEST_CASE("a member's new frame is accepted while old ones are replayed from its address") {
    contact_budget budget{5};
    (void)copies(budget, frame(1, 50), member, begin, 100'000);
    CHECK(copies(budget, frame(1, 51), member, begin, 1) == 1);
    CHECK(copies(budget, frame(1, 51), member, begin, 1) == 0);
}

TEST_CASE("a new frame is accepted while old ones are replayed from many addresses") {
    contact_budget budget{5};
    for (std::uint64_t second = 0; second < 10; ++second) {
        time_point const now = begin + second * 1s;
        flood(budget, now);
        CHECK(copies(budget, frame(9, 1), attacker, now, 1) == 0);
        CHECK(copies(budget, frame(1, second), member, now, 1) == 1);
    }
}

TEST_CASE("forged senders exhaust only their address's share and the reserve, and do not block other addresses") {
    contact_budget budget{5};
    int taken = 0;
    for (std::uint64_t sender = 1; sender <= 10'000; ++sender)
        taken += budget.take(contact_budget::agreement, frame(sender, 1), attacker, begin) ? 1 : 0;
    CHECK(taken < 700);
    CHECK(copies(budget, frame(1, 2), member, begin, 100) == 100);
}

TEST_CASE("refunded handshakes do not use up the budget") {
    contact_budget budget{5};
    int taken = 0;
    for (int i = 0; i < 100'000; ++i) {
        if (!budget.take(contact_budget::handshake, frame(1, 1), member, begin)) break;
        budget.give_back(contact_budget::handshake, member, begin);
        ++taken;
    }
    CHECK(taken == 100'000);
}

TEST_CASE("a sender that finds the sender table full gets a slot within five minutes") {
    contact_budget budget{5};
    flood(budget, begin);
    // Far more senders than the table has slots.
    for (std::uint64_t sender = 100; sender < 10'100; ++sender) (void)budget.take(0, frame(sender, 1), attacker, begin);
    int waited = 0;
    for (std::uint64_t counter = 1;; ++counter, ++waited) {
        time_point const now = begin + 10s * waited;
        flood(budget, now);
        if (budget.take(contact_budget::agreement, frame(1, counter), attacker, now)) break;
        REQUIRE(waited < 60);
    }
    CHECK(waited <= 28); // 4.6 minutes
}
