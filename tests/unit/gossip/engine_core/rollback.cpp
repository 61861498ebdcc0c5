// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Session renewal: what triggers it, and what a member can do with a false report.
#include <peerkit/gossip/engine_core.hpp>

#include <doctest/doctest.h>

#include <cstdint>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

TEST_CASE("a node renews its session if a member has seen numbers that it has not used, at most once a minute") {
    stage s;
    REQUIRE(s.started);
    puppet& member = s.add_member(1);
    auto const report = [&](std::uint64_t session, std::uint64_t frame, std::uint64_t broadcast) {
        s.deliver(member, [&](auto& packet) { packet.seen(session, frame, broadcast); });
    };
    std::uint64_t const first = s->incarnation();
    report(first, 1, 0);
    report(first + 1, 1'000'000, 5);
    CHECK(s->counters().sessions_renewed == 0);

    SUBCASE("a frame") { report(first, 1'000'000, 0); }
    SUBCASE("a broadcast") { report(first, 1, 1); }
    CHECK(s->counters().sessions_renewed == 1);
    CHECK(s->incarnation() > first);

    report(s->incarnation(), 1'000'000, 0);
    CHECK(s->counters().sessions_renewed == 1);
    CHECK(s.refused(gossip_error::unproven) == 1);
    CHECK(s.fault.empty());
}

TEST_CASE("a replayed ack from before a member renewed its session does not reopen the old session") {
    stage s;
    puppet& member = s.add_member(1);
    ip_endpoint const elsewhere{ip_address::v4(192, 0, 2, 1), 9000};
    auto const replies = s.deliver(member, [](auto& packet) { packet.ping(1, 1); }, elsewhere);
    REQUIRE(replies.size() == 1);
    REQUIRE(replies[0].find(message_type::ping) != nullptr);
    std::uint64_t const challenge = replies[0].find(message_type::ping)->nonce;
    bytes const ack = member.datagram(s->id(), [&](auto& packet) { packet.ack(challenge, 1); });
    s.deliver_raw(ack, elsewhere);

    ++member.renewals;
    s.deliver(member, [](auto& packet) { packet.ping(2, 1); });
    s.deliver_raw(ack, elsewhere);
    CHECK(s.refused(gossip_error::replayed) == 1);
}
