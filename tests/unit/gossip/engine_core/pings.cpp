// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of repeated pings, which take the fast path.
#include <peerkit/gossip/engine_core.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// A node with no pending updates, and two members that have pinged it.
struct pinged : stage {
    explicit pinged(gossip::tunables const& t = quiet()) : stage{t, 30} { advance(60s); }

    /// Returns the answer to a ping with the nonce 77.
    sent_datagram ping(puppet& by, std::optional<ip_endpoint> from = std::nullopt, std::uint32_t epoch = 0) {
        auto const answer = deliver(by, [&](auto& packet) { packet.ping(77, by.incarnation, epoch); }, from);
        REQUIRE(answer.size() == 1);
        return answer[0];
    }

    puppet& first = add_member(1);
    puppet& second = add_member(2);
};

} // namespace

TEST_CASE("a repeated ping gets an ack and nothing else") {
    pinged s;
    sent_datagram const answer = s.ping(s.first);
    CHECK(answer.to == s.first.where);
    REQUIRE(answer.messages.size() == 1);
    CHECK(answer.messages[0].type == message_type::ack);
    CHECK(answer.messages[0].nonce == 77);
    CHECK(answer.messages[0].incarnation == 30);
}

TEST_CASE("a replayed ping is not acked twice") {
    pinged s;
    bytes const ping = s.first.datagram(s->id(), [](auto& packet) { packet.ping(77, 1); });
    REQUIRE(s.deliver_raw(ping, s.first.where).size() == 1);
    CHECK(s.deliver_raw(ping, s.first.where).empty());
    CHECK(s.refused(gossip_error::replayed) == 1);
}

TEST_CASE("repeated pings are subject to the per-address rate limit") {
    auto t = quiet();
    t.packets_per_source = 100;
    pinged s{t};
    s.forget();
    for (int i = 0; i < 150; ++i) s.deliver(s.first, [](auto& packet) { packet.ping(77, 1); });
    CHECK(s.sent.size() == 100);
    CHECK(s.refused(gossip_error::source_over_budget) == 50);
}

TEST_CASE("a repeated ping counts as hearing from the member") {
    pinged s;
    s.ping(s.first);
    CHECK(s.now() - s->find(s.first.id())->last_heard(s.now()).value_or(time_point{}) <= 2s);
}

TEST_CASE("a repeated ping advances the ring epoch") {
    pinged s;
    std::uint32_t const before = s.ping(s.first).messages[0].epoch;
    CHECK(s.ping(s.first, std::nullopt, before + 2).messages[0].epoch == before + 1);
}

TEST_CASE("the ack of a repeated ping carries pending updates") {
    pinged s;
    ++s.second.incarnation;
    s.announce(s.second);
    CHECK(s.ping(s.first).find(message_type::announce, s.second.key()) != nullptr);
}

TEST_CASE("the ack to a dead member reports its death, even after gossip has ended") {
    pinged s;
    s.polite = false;
    s.accuse(s.second, message_type::dead, s.first, 1);
    s.advance(10min);
    REQUIRE(s.state_of(s.first) == member_state::dead);
    REQUIRE(s->queued() == 0);
    CHECK(s.ping(s.first).find(message_type::dead, s.first.key()) != nullptr);
}

TEST_CASE("a ping from a new address is challenged") {
    pinged s;
    CHECK(s.ping(s.first, ip_endpoint{ip_address::v4(203, 0, 113, 9), 4000}).find(message_type::ping) != nullptr);
}

TEST_CASE("every ping is challenged until the member acks a challenge") {
    pinged s;
    s.polite = false;
    puppet& silent = s.add(3);
    s.announce(silent);
    s.advance(60s);
    REQUIRE(s->queued() == 0);
    for (int i = 0; i < 3; ++i) CHECK(s.ping(silent).find(message_type::ping) != nullptr);
}

TEST_CASE("a message that follows a repeated ping is handled") {
    pinged s;
    auto const answer = s.deliver(s.first, [&](auto& packet) {
        packet.ping(77, 1);
        packet.want(s.second.key(), 0);
    });
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::announce, s.second.key()) != nullptr);
}
