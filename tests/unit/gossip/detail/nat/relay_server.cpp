// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a relay: what it passes on, to which members, and how much.
#include <peerkit/gossip/detail/nat/relay_server.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <vector>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// A relay, and two members that want to reach each other.
struct two_and_a_relay : relay_stage {
    explicit two_and_a_relay(bool is_relay = true, gossip::relay_limits const& chosen = {})
        : relay_stage{is_relay, chosen} {}

    [[nodiscard]] static bytes frame_of(puppet& from, puppet const& to, std::size_t size = 10) {
        return from.datagram(to.id(), [&](auto& packet) { (void)packet.body(message_type{200}, size); });
    }
    std::vector<sent_datagram> ask(bytes const& packet) {
        return deliver_raw(one.datagram_of(machine().id(), packet), one.where);
    }
    /// Returns how many of so many datagrams of 1,000 bytes are passed on.
    std::size_t passed_of(int count, bool is_probe) {
        std::size_t passed = 0;
        for (int i = 0; i < count; ++i) passed += ask(wrapped(two.key(), frame_of(one, two, 877), is_probe)).size();
        return passed;
    }
    /// A member connects, and asks to be joined with another one.
    gossip::stream_id join(puppet& member, short_id other) {
        gossip::stream_id const id = accept(member.where).value();
        frame(id,
              puppet_stream{member, puppet_stream::side::dialer}.frame([&](auto& packet) { packet.connect(other); }));
        return id;
    }

    puppet& one = add_member(1);
    puppet& two = add_member(2);
};

} // namespace

TEST_CASE("a relay passes a frame on to its receiver, byte for byte") {
    two_and_a_relay s;
    bytes const packet = wrapped(s.two.key(), s.frame_of(s.one, s.two));
    auto const sent = s.ask(packet);
    REQUIRE(sent.size() == 1);
    CHECK(sent[0].to == s.two.where);
    REQUIRE(sent[0].messages.size() == 1);
    CHECK(equal(sent[0].messages[0].record, byte_view{packet}.subspan(wire::message_head)));
}

TEST_CASE("a node that is not a relay passes nothing on") {
    two_and_a_relay s{false};
    CHECK(s.ask(wrapped(s.two.key(), s.frame_of(s.one, s.two))).empty());
    CHECK(s.closed_by_engine(s.join(s.one, s.two.key())));
    CHECK(s.refused(gossip_error::not_relayed) == 2);
}

TEST_CASE("a relay sends to live members only, and only frames of the member that asks") {
    two_and_a_relay s;
    puppet unknown{3};
    bytes packet;
    SUBCASE("the receiver is not a member") { packet = wrapped(unknown.key(), s.frame_of(s.one, unknown)); }
    SUBCASE("the receiver is the sender") { packet = wrapped(s.one.key(), s.frame_of(s.one, s.one)); }
    SUBCASE("the frame is of another node") { packet = wrapped(s.two.key(), s.frame_of(unknown, s.two)); }
    SUBCASE("the receiver is dead") {
        s.accuse(s.one, message_type::dead, s.two, 1);
        packet = wrapped(s.two.key(), s.frame_of(s.one, s.two));
    }
    CHECK(s.ask(packet).empty());
    CHECK(s.refused(gossip_error::not_relayed) == 1);
}

TEST_CASE("a relay sends only a ping to an address at which the receiver has not answered") {
    two_and_a_relay s;
    puppet& claims = s.add(3);
    s.deliver(s.one, [&](auto& packet) { packet.announce(claims.record()); });
    auto const sent = s.ask(wrapped(claims.key(), s.frame_of(s.one, claims, 900)));
    REQUIRE(sent.size() == 1);
    REQUIRE(sent[0].messages.size() == 1);
    CHECK(sent[0].messages[0].type == message_type::ping);
}

TEST_CASE("a relay serves no sender without the network key") {
    two_and_a_relay s;
    bytes const packet = wrapped(s.two.key(), s.frame_of(s.one, s.two));
    s.one.keys.sealing = crypto::fake_sealing{8};
    CHECK(s.ask(packet).empty());
}

TEST_CASE("a relay drops the datagrams of a member beyond its budget, but neither its probes nor those of others") {
    two_and_a_relay s{true, {.bytes_per_second = 100'000}};
    CHECK(s.passed_of(150, false) == 100);
    CHECK(s.refused(gossip_error::relay_over_budget) == 50);
    CHECK(s.passed_of(50, true) == 32);
    bytes const back = wrapped(s.one.key(), s.frame_of(s.two, s.one));
    CHECK(s.deliver_raw(s.two.datagram_of(s->id(), back), s.two.where).size() == 1);
    s.sleep(100ms);
    CHECK(s.passed_of(150, false) == 10);
}

TEST_CASE("a relay joins two streams whose members ask for each other, and closes both together") {
    two_and_a_relay s;
    gossip::stream_id const first = s.join(s.one, s.two.key());
    bytes const early(200, std::byte{1}), later(60'000, std::byte{2});
    s.frame(first, early);
    CHECK(s.frames.empty());
    gossip::stream_id const second = s.join(s.two, s.one.key());
    s.tick();
    s.frame(second, later);
    REQUIRE(s.frames.size() == 2);
    CHECK((s.frames[0].id == second && s.frames[0].frame == early));
    CHECK((s.frames[1].id == first && s.frames[1].frame == later));
    s.closed(first);
    CHECK(s.closes == std::vector{second});
    CHECK(s.dials.empty());
}

TEST_CASE("a relay does not join a member with one that has asked for a third") {
    two_and_a_relay s;
    puppet& third = s.add_member(3);
    (void)s.join(s.two, third.key());
    s.frame(s.join(s.one, s.two.key()), bytes(200));
    s.tick();
    CHECK(s.frames.empty());
}

TEST_CASE("a relay holds frames beyond the budget back, and passes them on in their order") {
    two_and_a_relay s{true, {.bytes_per_second = 100'000}};
    gossip::stream_id const first = s.join(s.one, s.two.key());
    (void)s.join(s.two, s.one.key());
    for (int i = 0; i < 6; ++i) s.frame(first, bytes(50'000, static_cast<std::byte>(i)));
    CHECK(s.frames.size() == 2);
    REQUIRE(s.advance(1'010ms));
    CHECK(s.frames.size() == 4);
    REQUIRE(s.advance(1s));
    REQUIRE(s.frames.size() == 6);
    for (std::size_t i = 0; i < 6; ++i) CHECK(s.frames[i].frame == bytes(50'000, static_cast<std::byte>(i)));
}

TEST_CASE("a relay closes the streams of a member that sends far more than its budget") {
    two_and_a_relay s{true, {.bytes_per_second = 100'000}};
    gossip::stream_id const first = s.join(s.one, s.two.key());
    (void)s.join(s.two, s.one.key());
    for (int i = 0; i < 600; ++i) s.frame(first, bytes(60'000));
    CHECK(s.closes.size() == 2);
}

TEST_CASE("a relay closes a stream beyond its limit, and those of a member that is banned") {
    two_and_a_relay s{true, {.streams = 2}};
    puppet& third = s.add_member(3);
    (void)s.join(s.one, s.two.key());
    (void)s.join(s.two, s.one.key());
    gossip::stream_id const beyond = s.join(third, s.one.key());
    CHECK(s.closes == std::vector{beyond});
    REQUIRE(s.call([&](auto& engine, auto now, auto& out) { return engine.ban(s.two.id(), now, out); }));
    CHECK(s.closes.size() == 3);
}
