// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests member diagnostics: the reasons for a state, RTT estimates, and last-heard times.
#include <peerkit/gossip/engine_core.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <optional>
#include <vector>

#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// Runs until the node pings `p`, and returns the ping's nonce.
std::uint64_t next_ping(stage& s, puppet const& p) {
    for (int i = 0; i < 10000; ++i) {
        s.forget();
        s.sleep(std::max(duration::zero(), s->next_deadline() - s.now()));
        s.tick();
        for (auto const& d : s.sent_to(p)) {
            if (auto const* ping = d.find(message_type::ping)) return ping->nonce;
        }
    }
    return 0;
}
bool about(membership::round_trip const& found, duration meant) {
    return found.smoothed > meant * 24 / 25 && found.smoothed < meant * 26 / 25;
}
std::optional<membership::round_trip> trip_to(stage& s, puppet const& p) { return s->find(p.id())->round_trip(); }

} // namespace

TEST_CASE("a state change event reports the duration of the previous state and the accusers") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet &a = s.add_member(2), &b = s.add_member(3);
    CHECK(s.last(event_kind::member_up)->age == 0s);
    CHECK(s.last(event_kind::member_up)->accuser_list().empty());
    s.sleep(7s);
    s.accuse(a, message_type::suspect, p, 1);
    auto const* told = s.last(event_kind::member_suspected);
    REQUIRE(told != nullptr);
    CHECK(told->age == 7s);
    REQUIRE(told->accuser_list().size() == 1);
    CHECK(told->accuser_list()[0] == a.key());
    s.accuse(b, message_type::suspect, p, 1);
    s.sleep(3s);
    SUBCASE("a refutation lists all accusers") {
        p.incarnation = 2;
        s.announce(p);
        told = s.last(event_kind::member_refuted);
        REQUIRE(told != nullptr);
        CHECK(told->age == 3s);
        CHECK(std::vector<short_id>(told->accuser_list().begin(), told->accuser_list().end()) ==
              ascending({a.key(), b.key()}));
    }
    SUBCASE("a death lists all accusers, and the rejoin reports how long the member was dead") {
        s.accuse(b, message_type::dead, p, 1);
        told = s.last(event_kind::member_dead);
        REQUIRE(told != nullptr);
        CHECK(told->age == 3s);
        CHECK(told->accuser_list().size() == 2);
        s.sleep(1h);
        p.incarnation = 2;
        s.announce(p);
        told = s.last(event_kind::member_up);
        CHECK(told->age == 1h);
        CHECK(told->accuser_list().empty());
    }
    SUBCASE("a leave reports how long the suspicion lasted") {
        s.deliver(p, [&](auto& packet) { packet.announce(p.record(2, true)); });
        told = s.last(event_kind::member_left);
        REQUIRE(told != nullptr);
        CHECK(told->age == 3s);
        CHECK(told->accuser_list().size() == 2);
    }
}

TEST_CASE("a death learned through gossip names the accuser") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet& a = s.add_member(2);
    s.sleep(5s);
    s.accuse(a, message_type::dead, p, 1);
    auto const* told = s.last(event_kind::member_dead);
    REQUIRE(told != nullptr);
    CHECK(told->age == 5s);
    REQUIRE(told->accuser_list().size() == 1);
    CHECK(told->accuser_list()[0] == a.key());
}

TEST_CASE("explain reports a member's accusers, time left to refute, last-heard time and state history") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet &a = s.add_member(2), &b = s.add_member(3);
    CHECK_FALSE(s->explain(puppet{9}.id(), s.now()));
    s.sleep(10s);
    s.accuse(a, message_type::suspect, p, 1);
    s.sleep(2s);
    s.accuse(b, message_type::suspect, p, 1);
    s.sleep(2s);
    auto const why = s->explain(p.id(), s.now());
    REQUIRE(why);
    CHECK(why->name == "n1");
    CHECK(why->state == member_state::suspect);
    CHECK(why->in_state == 4s);
    CHECK(why->incarnation == 1);
    CHECK(why->reported);
    REQUIRE(why->accusers.size() == 2);
    CHECK(why->accusers[0].name.substr(0, 1) == "n");
    REQUIRE(why->left_to_refute);
    CHECK(*why->left_to_refute > 0s);
    CHECK(why->last_heard);
    CHECK(*why->last_heard >= 14s);
    CHECK_FALSE(why->round_trip);
    REQUIRE(why->ways.size() == 1);
    CHECK(why->ways[0].where == p.where);
    REQUIRE(why->changes.size() == 2);
    CHECK(why->changes[0].kind == event_kind::member_up);
    CHECK(why->changes[0].why == cause::contacted);
    CHECK(why->changes[0].by.name == "n1");
    CHECK(why->changes[1].kind == event_kind::member_suspected);
    CHECK(why->changes[1].by.id == a.key());
    auto const self = s->explain(s->id(), s.now());
    REQUIRE(self);
    CHECK(self->is_self);
    CHECK(self->accusers.empty());
    CHECK_FALSE(self->left_to_refute);
}

TEST_CASE("an ack gives an RTT sample, even if an earlier ping of the same probe was lost") {
    stage s;
    s.polite = false;
    puppet& p = s.add_member(1);
    CHECK_FALSE(trip_to(s, p));
    auto const answer = [&](std::uint64_t nonce) {
        s.deliver(p, [&](auto& packet) { packet.ack(nonce, p.incarnation); });
    };
    std::uint64_t nonce = next_ping(s, p);
    s.sleep(8ms);
    answer(nonce);
    REQUIRE(trip_to(s, p));
    CHECK(about(*trip_to(s, p), 8ms));
    // Duplicate and unsolicited acks are ignored.
    s.sleep(1s);
    answer(nonce);
    answer(77);
    CHECK(about(*trip_to(s, p), 8ms));

    std::uint64_t const first = next_ping(s, p);
    std::uint64_t const second = next_ping(s, p);
    CHECK(first != second);
    s.sleep(8ms);
    answer(second);
    CHECK(about(*trip_to(s, p), 8ms));
}

TEST_CASE("an indirect ack gives no RTT sample") {
    stage s;
    s.polite = false;
    puppet& p = s.add_member(1);
    puppet& helper = s.add_member(2);
    std::uint64_t const nonce = next_ping(s, p);
    while (s.sent_count(message_type::indirect_ping) == 0) s.advance(10ms);
    s.deliver(helper, [&](auto& packet) {
        packet.proof_for(p.answer_to(s->id(), nonce));
        packet.ack(nonce, helper.incarnation);
    });
    CHECK(s->counters().probes_by_helper == 1);
    CHECK_FALSE(trip_to(s, p));
}

TEST_CASE("last_heard advances only on a member's own packets, and is cleared when its slot is reused") {
    auto t = quiet();
    t.max_members = 3;
    stage s{t};
    puppet& p = s.add_member(1);
    CHECK(s->find(p.id())->last_heard(s.now()) == time_point{0s});
    s.sleep(1h);
    CHECK(s->find(p.id())->last_heard(s.now()) == time_point{0s});
    s.deliver(p, [&](auto& packet) { packet.ping(1, 1); });
    CHECK(*s->find(p.id())->last_heard(s.now()) > s.now() - 2s);
    // Gossip about the member does not count.
    s.sleep(1h);
    puppet& other = s.add(2);
    s.deliver(other, [&](auto& packet) { packet.announce(p.record(2)); });
    CHECK(*s->find(p.id())->last_heard(s.now()) < s.now() - 3500s);
    s.deliver(p, [&](auto& packet) { packet.announce(p.record(3, true)); });
    s.sleep(1h);
    puppet carried{3};
    s.deliver(other, [&](auto& packet) { packet.announce(carried.record(1)); });
    REQUIRE(s->find(carried.id()));
    CHECK_FALSE(s->find(p.id()));
    CHECK_FALSE(s->find(carried.id())->last_heard(s.now()));
}
