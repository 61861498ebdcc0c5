// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::exchange_budget.
#include <peerkit/gossip/detail/budget.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;
using gossip::exchange_budget;

namespace {

constexpr std::uint64_t mebibyte = 1U << 20U;
time_point const begin{1000s};

/// Counts the exchanges of `bytes` that an address is allowed in one burst.
int taken(exchange_budget& budget, ip_address const& source, std::uint64_t bytes, time_point now) {
    int count = 0;
    for (; count < 100'000 && budget.ready(source, now); ++count) budget.charge(source, bytes, now);
    return count;
}

} // namespace

TEST_CASE("one address gets a burst of 32 MiB of exchanges, and the budget refills") {
    exchange_budget budget{5};
    auto const source = ip_address::v4(10, 0, 0, 1);
    CHECK(taken(budget, source, mebibyte, begin) == 32);
    CHECK_FALSE(budget.ready(source, begin + 1s));
    CHECK(taken(budget, source, mebibyte, begin + 20s) == 32);
}

TEST_CASE("all addresses share 128 MiB, but each is allowed its first exchange") {
    exchange_budget budget{5};
    int all = 0;
    for (std::uint8_t i = 0; i < 10; ++i) all += taken(budget, ip_address::v4(10, 0, 0, i), mebibyte, begin);
    CHECK(all == 128 + 6);
}

TEST_CASE("an exchange larger than the whole budget is allowed once") {
    exchange_budget budget{5};
    CHECK(taken(budget, ip_address::v4(10, 0, 0, 1), 1000 * mebibyte, begin) == 1);
    CHECK(taken(budget, ip_address::v4(10, 0, 0, 2), 1000 * mebibyte, begin) == 1);
}
