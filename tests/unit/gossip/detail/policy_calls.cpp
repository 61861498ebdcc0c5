// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::policy_calls: each call reaches the engine's policy object.
#include <peerkit/gossip/detail/policy_calls.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

#include <support/part_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// Policies whose results differ from the defaults.
struct slow_anti_entropy : gossip::full_state {
    [[nodiscard]] duration period(duration, std::size_t) const noexcept { return 7h; }
    [[nodiscard]] bool offers(membership::member const&, gossip::exchange_reason) const noexcept { return false; }
};
struct nine_ping_detector : gossip::persistent_swim {
    [[nodiscard]] gossip::probe_plan plan(gossip::tunables const& t) const noexcept {
        gossip::probe_plan longer = gossip::persistent_swim::plan(t);
        longer.tries = 9;
        return longer;
    }
};

} // namespace

TEST_CASE("the anti-entropy policy decides when to exchange state, and what to offer") {
    part_stage<fake_policies<gossip::accept_announcements, slow_anti_entropy>> s;
    gossip::detail::policy_calls& policies = s.context().policies();
    CHECK(policies.exchange_period(1s, 10) == duration{7h});
    CHECK_FALSE(policies.offers(s.context().table()[s.context().self().own_slot()], gossip::exchange_reason::periodic));
    CHECK(policies.exchange_opens(gossip::exchange_reason::periodic) == gossip::exchange_opening::whole);
}

TEST_CASE("the failure detector supplies the probe plan") {
    part_stage<fake_policies<gossip::accept_announcements, gossip::full_state, nine_ping_detector>> s;
    CHECK(s.context().policies().probe_times(gossip::lan()).tries == 9);
}

TEST_CASE("the announcement handler decides which nodes are admitted") {
    puppet const listed{1}, unlisted{2};
    part_stage<fake_policies<gossip::allow_list>> s{quiet(), gossip::allow_list{{listed.id()}}};
    CHECK(s.context().policies().admits(listed.id()));
    CHECK_FALSE(s.context().policies().admits(unlisted.id()));
}

TEST_CASE("components draw their random numbers from the Rng policy") {
    part_stage<> s, same;
    for (int i = 0; i < 10; ++i) CHECK(s.context().draw() == same.context().rng()());
    CHECK(uniform(s.context().rng(), std::uint64_t{5}) < 5);
}
