// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of connection reversal.
#include <peerkit/gossip/nat/dial_backs.hpp>

#include <doctest/doctest.h>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

template <typename Stage>
void request(Stage& s, puppet const& to, std::size_t size) {
    bytes const payload(size);
    REQUIRE(s.call(
        [&](auto& engine, auto now, auto& out) { return engine.request(to.id(), "t", payload, 10s, now, out); }));
}

template <typename Stage>
void request_large(Stage& s, puppet const& to) {
    request(s, to, 3'000);
}

/// Accepts a connection from the member, which starts with a `connect` frame.
template <typename Stage>
void dial_back(Stage& s, puppet const& member, puppet_stream& back) {
    s.frame(s.accept(member.where).value(), back.frame([&](auto& packet) { packet.connect(s->id().short_id()); }));
    s.tick();
}

} // namespace

TEST_CASE("after failing to connect for a probe period, a node asks for a dial-back and sends its request on it") {
    stage s;
    puppet& member = s.add_member(1);
    request_large(s, member);
    REQUIRE(s.advance(900ms));
    CHECK(s.sent_count(message_type::connect) == 0);
    REQUIRE(s.advance(200ms));
    CHECK(s.sent_count(message_type::connect) == 1);

    puppet_stream back{member, puppet_stream::side::dialer};
    dial_back(s, member, back);
    REQUIRE(s.frames.size() == 1);
    auto const messages = back.open(s.frames[0].frame).value();
    CHECK(first_of(messages, message_type::request) != nullptr);
    CHECK(s.closed_by_engine(s.dials.at(0).id));
}

TEST_CASE("a dial-back retransmits an overdue small request, whose response may be large") {
    relay_stage s;
    puppet& member = s.add_member(1);
    request(s, member, 10);
    s.sleep(1s);
    s.tick();
    REQUIRE(s.sent_count(message_type::request) == 2);
    request(s, member, 10); // not overdue
    s.forget();

    puppet_stream back{member, puppet_stream::side::dialer};
    dial_back(s, member, back);
    CHECK(s.sent_count(message_type::request) == 1);
}

TEST_CASE("a node whose own dial succeeds asks for no dial-back") {
    stage s;
    puppet& member = s.add_member(1);
    request_large(s, member);
    s.opened(s.dials.at(0).id);
    REQUIRE(s.advance(5s));
    CHECK(s.sent_count(message_type::connect) == 0);
}

TEST_CASE("a node dials back once, to an announced address, and confirms with a connect frame") {
    relay_stage s;
    puppet& member = s.add_member(1);
    for (int i = 0; i < 3; ++i)
        s.deliver(member, [&](auto& packet) { packet.connect(member.key()); }, public_address(9));
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == member.where);
    s.opened(s.dials[0].id);
    REQUIRE(s.frames.size() == 1);
    auto const messages = puppet_stream{member, puppet_stream::side::acceptor}.open(s.frames[0].frame).value();
    CHECK(messages.at(0).subject == member.key());
}

TEST_CASE("a connect request may name a relay, but no other member") {
    relay_stage s;
    puppet &member = s.add_member(1), &other = s.add_member(2), &relay = s.add_relay(3);
    for (short_id const target : {other.key(), short_id{77}, relay.key()})
        s.deliver(member, [&](auto& packet) { packet.connect(target); });
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == relay.where);
    CHECK(s.refused(gossip_error::not_relayed) == 2);
}

TEST_CASE("a member behind NAT is asked to dial back at once, and its private address is not dialled") {
    relay_stage s;
    puppet& relay = s.add_relay(1);
    puppet& member = s.add_behind_nat(2, relay, {{relay.key()}});
    request_large(s, member);
    s.tick();
    auto const messages = s.sent_through(relay, member);
    CHECK(first_of(messages, message_type::connect) != nullptr);
    CHECK(s.dials.empty());
}
