// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what a relay forwards, to whom, and at what rate.
#include <peerkit/gossip/nat/relay_server.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <vector>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// A relay, and two members that want to reach each other.
struct relay_with_members : relay_stage {
    explicit relay_with_members(bool is_relay = true, gossip::relay_limits const& rate_limits = {})
        : relay_stage{is_relay, rate_limits} {}

    [[nodiscard]] static bytes frame_of(puppet& from, puppet const& to, std::size_t size = 10) {
        return from.datagram(to.id(), [&](auto& packet) { (void)packet.body(message_type{200}, size); });
    }
    std::vector<sent_datagram> send_to_relay(bytes const& packet) {
        return deliver_raw(alice.datagram_of(machine().id(), packet), alice.where);
    }
    /// Sends `count` datagrams of 1,000 bytes, and returns how many the relay forwards.
    std::size_t count_forwarded(int count, bool is_probe) {
        std::size_t forwarded = 0;
        for (int i = 0; i < count; ++i)
            forwarded += send_to_relay(wrapped(bob.key(), frame_of(alice, bob, 877), is_probe)).size();
        return forwarded;
    }
    /// Connects `member` to the relay and asks for `other`.
    gossip::stream_id connect(puppet& member, short_id other) {
        gossip::stream_id const id = accept(member.where).value();
        frame(id,
              puppet_stream{member, puppet_stream::side::dialer}.frame([&](auto& packet) { packet.connect(other); }));
        return id;
    }

    puppet& alice = add_member(1);
    puppet& bob = add_member(2);
};

} // namespace

TEST_CASE("a relay forwards a frame to its receiver unchanged") {
    relay_with_members s;
    bytes const packet = wrapped(s.bob.key(), s.frame_of(s.alice, s.bob));
    auto const sent = s.send_to_relay(packet);
    REQUIRE(sent.size() == 1);
    CHECK(sent[0].to == s.bob.where);
    REQUIRE(sent[0].messages.size() == 1);
    CHECK(equal(sent[0].messages[0].record, byte_view{packet}.subspan(wire::message_head)));
}

TEST_CASE("a node that is not a relay forwards nothing") {
    relay_with_members s{false};
    CHECK(s.send_to_relay(wrapped(s.bob.key(), s.frame_of(s.alice, s.bob))).empty());
    CHECK(s.closed_by_engine(s.connect(s.alice, s.bob.key())));
    CHECK(s.refused(gossip_error::not_relayed) == 2);
}

TEST_CASE("a relay forwards only to live members, and only the sender's own frames") {
    relay_with_members s;
    puppet unknown{3};
    bytes packet;
    SUBCASE("the receiver is not a member") { packet = wrapped(unknown.key(), s.frame_of(s.alice, unknown)); }
    SUBCASE("the receiver is the sender") { packet = wrapped(s.alice.key(), s.frame_of(s.alice, s.alice)); }
    SUBCASE("the frame is another node's") { packet = wrapped(s.bob.key(), s.frame_of(unknown, s.bob)); }
    SUBCASE("the receiver is dead") {
        s.accuse(s.alice, message_type::dead, s.bob, 1);
        packet = wrapped(s.bob.key(), s.frame_of(s.alice, s.bob));
    }
    CHECK(s.send_to_relay(packet).empty());
    CHECK(s.refused(gossip_error::not_relayed) == 1);
}

TEST_CASE("a relay sends only a challenge to an unproven address") {
    relay_with_members s;
    puppet& unproven = s.add(3);
    s.deliver(s.alice, [&](auto& packet) { packet.announce(unproven.record()); });
    auto const sent = s.send_to_relay(wrapped(unproven.key(), s.frame_of(s.alice, unproven, 900)));
    REQUIRE(sent.size() == 1);
    REQUIRE(sent[0].messages.size() == 1);
    CHECK(sent[0].messages[0].type == message_type::ping);
}

TEST_CASE("a relay ignores a sender without the network key") {
    relay_with_members s;
    bytes const packet = wrapped(s.bob.key(), s.frame_of(s.alice, s.bob));
    s.alice.keys.sealing = crypto::fake_sealing{8};
    CHECK(s.send_to_relay(packet).empty());
}

TEST_CASE("a relay drops datagrams above a member's rate limit, but not its probes or other members' traffic") {
    relay_with_members s{true, {.bytes_per_second = 100'000}};
    CHECK(s.count_forwarded(150, false) == 100);
    CHECK(s.refused(gossip_error::relay_over_budget) == 50);
    CHECK(s.count_forwarded(50, true) == 32);
    bytes const back = wrapped(s.alice.key(), s.frame_of(s.bob, s.alice));
    CHECK(s.deliver_raw(s.bob.datagram_of(s->id(), back), s.bob.where).size() == 1);
    s.sleep(100ms);
    CHECK(s.count_forwarded(150, false) == 10);
}

TEST_CASE("a relay splices two connections whose members ask for each other, and closes them together") {
    relay_with_members s;
    gossip::stream_id const first = s.connect(s.alice, s.bob.key());
    bytes const early(200, std::byte{1}), later(60'000, std::byte{2});
    s.frame(first, early);
    CHECK(s.frames.empty());
    gossip::stream_id const second = s.connect(s.bob, s.alice.key());
    s.tick();
    s.frame(second, later);
    REQUIRE(s.frames.size() == 2);
    CHECK((s.frames[0].id == second && s.frames[0].frame == early));
    CHECK((s.frames[1].id == first && s.frames[1].frame == later));
    s.closed(first);
    CHECK(s.closes == std::vector{second});
    CHECK(s.dials.empty());
}

TEST_CASE("a relay does not splice a member to one that has asked for a third") {
    relay_with_members s;
    puppet& third = s.add_member(3);
    (void)s.connect(s.bob, third.key());
    s.frame(s.connect(s.alice, s.bob.key()), bytes(200));
    s.tick();
    CHECK(s.frames.empty());
}

TEST_CASE("a relay queues frames above the rate limit and forwards them in order") {
    relay_with_members s{true, {.bytes_per_second = 100'000}};
    gossip::stream_id const first = s.connect(s.alice, s.bob.key());
    (void)s.connect(s.bob, s.alice.key());
    for (int i = 0; i < 6; ++i) s.frame(first, bytes(50'000, static_cast<std::byte>(i)));
    CHECK(s.frames.size() == 2);
    REQUIRE(s.advance(1'010ms));
    CHECK(s.frames.size() == 4);
    REQUIRE(s.advance(1s));
    REQUIRE(s.frames.size() == 6);
    for (std::size_t i = 0; i < 6; ++i) CHECK(s.frames[i].frame == bytes(50'000, static_cast<std::byte>(i)));
}

TEST_CASE("a relay disconnects a member that far exceeds its rate limit") {
    relay_with_members s{true, {.bytes_per_second = 100'000}};
    gossip::stream_id const first = s.connect(s.alice, s.bob.key());
    (void)s.connect(s.bob, s.alice.key());
    for (int i = 0; i < 600; ++i) s.frame(first, bytes(60'000));
    CHECK(s.closes.size() == 2);
}

TEST_CASE("a relay closes connections above its limit, and those of a banned member") {
    relay_with_members s{true, {.streams = 2}};
    puppet& third = s.add_member(3);
    (void)s.connect(s.alice, s.bob.key());
    (void)s.connect(s.bob, s.alice.key());
    gossip::stream_id const excess = s.connect(third, s.alice.key());
    CHECK(s.closes == std::vector{excess});
    REQUIRE(s.call([&](auto& engine, auto now, auto& out) { return engine.ban(s.bob.id(), now, out); }));
    CHECK(s.closes.size() == 3);
}
