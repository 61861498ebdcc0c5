// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the relayed and direct paths to a member behind NAT.
#include <peerkit/gossip/nat/member_paths.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;
using gossip::path_kind;

namespace {

struct nat_stage : relay_stage {
    nat_stage() { forget(); }

    /// Delivers the member's `ping_me` for `where`, and returns the datagrams that the node sends there.
    std::vector<sent_datagram> send_ping_me(ip_endpoint const& where) {
        auto responses =
            deliver_through(first, member, [&](auto& packet) { wire::detail::ping_me{true, where}.write(packet); });
        std::erase_if(responses, [&](sent_datagram const& datagram) { return datagram.to != where; });
        return responses;
    }
    void punch_hole() {
        auto const pings = send_ping_me(public_address(3));
        REQUIRE(pings.size() == 1);
        deliver(
            member, [&](auto& packet) { packet.ack(pings[0].find(message_type::ping)->nonce, 1); }, public_address(3));
    }

    puppet& first = add_relay(1);
    puppet& second = add_relay(2);
    puppet& member = add_behind_nat(3, first, {{first.key(), second.key()}});
};

} // namespace

TEST_CASE("a message for a member behind NAT goes through its first relay, encrypted end to end") {
    nat_stage s;
    s.send_message_to(s.member);
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].find(message_type::user_message) == nullptr);
    auto const inside = s.sent_through(s.first, s.member);
    CHECK(first_of(inside, message_type::user_message) != nullptr);
    CHECK(s.sent_through(s.first, s.first).empty());
    CHECK(s.path(s.member).relay == s.first.key());
}

TEST_CASE("a relayed ping is acknowledged through the same relay, without an observed address") {
    nat_stage s;
    s.deliver_through(s.second, s.member, [](auto& packet) { packet.ping(5, 1); });
    auto const response = s.sent_through(s.second, s.member);
    CHECK(first_of(response, message_type::ack) != nullptr);
    CHECK(first_of(response, message_type::observed) == nullptr);
    CHECK(s->find(s.member.id())->endpoint() == s.member.where);
}

TEST_CASE("a relay cannot forge, modify or replay a message") {
    nat_stage s;
    auto const message = [](auto& packet) { (void)wire::user_message_view{1, "t", as_bytes("x")}.write(packet); };
    auto const forward = [&](bytes const& frame) {
        s.deliver_raw(s.first.datagram_of(s->id(), wrapped(s->id().short_id(), frame)), s.first.where);
    };
    bytes forged = s.first.datagram(s->id(), message);
    store_big(forged.data() + 6, static_cast<std::uint64_t>(s.member.key()));
    bytes const genuine = s.member.datagram(s->id(), message);
    bytes changed = genuine;
    changed[wire::envelope::head + 5] ^= std::byte{1};
    for (bytes const& frame : {forged, changed}) forward(frame);
    CHECK(s.delivered.empty());
    for (int i = 0; i < 2; ++i) forward(genuine);
    CHECK(s.delivered.size() == 1);
}

TEST_CASE("a frame that has passed through two relays is rejected") {
    nat_stage s;
    short_id const self = s->id().short_id();
    bytes const ping = s.member.datagram(s->id(), [](auto& packet) { packet.ping(5, 1); });
    bytes const twice = wrapped(self, s.second.datagram_of(s->id(), wrapped(self, ping)));
    CHECK(s.deliver_raw(s.first.datagram_of(s->id(), twice), s.first.where).empty());
    CHECK(s.refused(gossip_error::message_out_of_place) == 1);
}

TEST_CASE("a node asks the relay for an unknown sender's record") {
    nat_stage s;
    puppet& unknown = s.add(4);
    auto const responses = s.deliver_through(s.first, unknown, [](auto& packet) { packet.ping(5, 1); });
    REQUIRE(responses.size() == 1);
    CHECK(responses[0].find(message_type::want, unknown.key()) != nullptr);
}

TEST_CASE("a node fails over to the second relay when the first does not respond") {
    nat_stage s;
    s.send_message_to(s.member);
    REQUIRE(s.advance(300ms));
    auto const relayed = s.sent_through(s.second, s.member);
    heard const* const ping = first_of(relayed, message_type::ping);
    REQUIRE(ping != nullptr);
    s.deliver_through(s.second, s.member, [&](auto& packet) { packet.ack(ping->nonce, 1); });
    CHECK(s.path(s.member).relay == s.second.key());
}

TEST_CASE("members keep their paths while others move behind NAT and back") {
    nat_stage s;
    auto const relay_of = [&](std::size_t i) { return i % 2 == 0 ? s.first.key() : s.second.key(); };
    auto const announce_again = [&](puppet& p) {
        ++p.incarnation;
        s.deliver(s.first, [&](auto& packet) { packet.announce(p.record()); });
    };
    std::vector<puppet*> members(20);
    for (std::size_t i = 0; i < members.size(); ++i) members[i] = &s.add_member(10 + i);
    for (std::size_t i = members.size(); i-- > 0;) {
        put_behind_nat(*members[i], {{relay_of(i)}});
        announce_again(*members[i]);
    }
    for (std::size_t i = 0; i < members.size(); i += 3) {
        members[i]->more_blocks.clear();
        announce_again(*members[i]);
    }
    for (std::size_t i = 0; i < members.size(); ++i)
        CHECK(s.path(*members[i]).relay == (i % 3 == 0 ? short_id{} : relay_of(i)));
}

TEST_CASE("a member that responds on no path is reported as having none, but is not suspected") {
    nat_stage s;
    s.send_message_to(s.member);
    REQUIRE(s.advance(2s));
    CHECK(s.path(s.member).kind == path_kind::none);
    CHECK(s.state_of(s.member) == member_state::alive);
}

TEST_CASE("a direct path is used from its first ack until the NAT mapping may have expired") {
    nat_stage s;
    (void)s.send_ping_me(public_address(3));
    CHECK(s.path(s.member).kind == path_kind::relayed);
    s.punch_hole();
    CHECK(s.path(s.member).where == public_address(3));
    s.sleep(gossip::detail::member_paths::mapping_ttl);
    s.tick();
    CHECK(s.path(s.member).kind == path_kind::relayed);
}

TEST_CASE("ICMP port unreachable closes a direct path, and the pending request moves to a relay") {
    nat_stage s;
    s.punch_hole();
    REQUIRE(s.call(
        [&](auto& engine, auto now, auto& out) { return engine.request(s.member.id(), "t", {}, 5s, now, out); }));
    s.call([](auto& engine, auto now, auto& out) {
        engine.on_unreachable(public_address(3), now, out);
        return 0;
    });
    REQUIRE(s.advance(200ms));
    CHECK(s.delivered.empty());
    auto const retransmitted = s.sent_through(s.first, s.member);
    CHECK(first_of(retransmitted, message_type::request) != nullptr);
}

TEST_CASE("ping_me cannot target a loopback, link-local or multicast address") {
    nat_stage s;
    for (char const* const text : {"127.0.0.1", "169.254.1.1", "224.0.0.1"})
        CHECK(s.send_ping_me({ip_address::parse(text).value(), 4000}).empty());
    CHECK(s.refused(gossip_error::implausible_address) == 3);
}
