// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the paths to a hidden member: through its relays, and directly.
#include <peerkit/gossip/detail/nat/member_paths.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;
using gossip::path_kind;

namespace {

struct hidden_member : relay_stage {
    hidden_member() { forget(); }

    /// The member asks to be pinged at an address. Returns the pings that go there.
    std::vector<sent_datagram> invites_to(ip_endpoint const& where) {
        auto answers =
            deliver_through(first, member, [&](auto& packet) { wire::detail::ping_me{true, where}.write(packet); });
        std::erase_if(answers, [&](sent_datagram const& one) { return one.to != where; });
        return answers;
    }
    void opens_direct_path() {
        auto const pings = invites_to(outer_address(3));
        REQUIRE(pings.size() == 1);
        deliver(
            member, [&](auto& packet) { packet.ack(pings[0].find(message_type::ping)->nonce, 1); }, outer_address(3));
    }

    puppet& first = add_relay(1);
    puppet& second = add_relay(2);
    puppet& member = add_hidden(3, first, {{first.key(), second.key()}});
};

} // namespace

TEST_CASE("a message for a hidden member goes to its first relay, sealed for the member alone") {
    hidden_member s;
    s.tell(s.member);
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].find(message_type::user_message) == nullptr);
    auto const inside = s.sent_through(s.first, s.member);
    CHECK(first_of(inside, message_type::user_message) != nullptr);
    CHECK(s.sent_through(s.first, s.first).empty());
    CHECK(s.path(s.member).relay == s.first.key());
}

TEST_CASE("a node answers through the relay that a ping has come through, and does not call that an address") {
    hidden_member s;
    s.deliver_through(s.second, s.member, [](auto& packet) { packet.ping(5, 1); });
    auto const answer = s.sent_through(s.second, s.member);
    CHECK(first_of(answer, message_type::ack) != nullptr);
    CHECK(first_of(answer, message_type::observed) == nullptr);
    CHECK(s->find(s.member.id())->endpoint() == s.member.where);
}

TEST_CASE("a relay can neither forge, change nor repeat a message") {
    hidden_member s;
    auto const message = [](auto& packet) { (void)wire::user_message_view{1, "t", as_bytes("x")}.write(packet); };
    auto const passes_on = [&](bytes const& frame) {
        s.deliver_raw(s.first.datagram_of(s->id(), wrapped(s->id().short_id(), frame)), s.first.where);
    };
    bytes forged = s.first.datagram(s->id(), message);
    store_big(forged.data() + 6, static_cast<std::uint64_t>(s.member.key()));
    bytes const genuine = s.member.datagram(s->id(), message);
    bytes changed = genuine;
    changed[wire::envelope::head + 5] ^= std::byte{1};
    for (bytes const& frame : {forged, changed}) passes_on(frame);
    CHECK(s.delivered.empty());
    for (int i = 0; i < 2; ++i) passes_on(genuine);
    CHECK(s.delivered.size() == 1);
}

TEST_CASE("a frame that has passed two relays is refused") {
    hidden_member s;
    short_id const self = s->id().short_id();
    bytes const ping = s.member.datagram(s->id(), [](auto& packet) { packet.ping(5, 1); });
    bytes const twice = wrapped(self, s.second.datagram_of(s->id(), wrapped(self, ping)));
    CHECK(s.deliver_raw(s.first.datagram_of(s->id(), twice), s.first.where).empty());
    CHECK(s.refused(gossip_error::message_out_of_place) == 1);
}

TEST_CASE("a node asks the relay for the record of a sender that it does not know") {
    hidden_member s;
    puppet& unknown = s.add(4);
    auto const answers = s.deliver_through(s.first, unknown, [](auto& packet) { packet.ping(5, 1); });
    REQUIRE(answers.size() == 1);
    CHECK(answers[0].find(message_type::want, unknown.key()) != nullptr);
}

TEST_CASE("a node changes to the relay that answers when the one in use does not") {
    hidden_member s;
    s.tell(s.member);
    REQUIRE(s.advance(300ms));
    auto const asked = s.sent_through(s.second, s.member);
    heard const* const ping = first_of(asked, message_type::ping);
    REQUIRE(ping != nullptr);
    s.deliver_through(s.second, s.member, [&](auto& packet) { packet.ack(ping->nonce, 1); });
    CHECK(s.path(s.member).relay == s.second.key());
}

TEST_CASE("members keep their paths while others begin and cease to be hidden") {
    hidden_member s;
    auto const relay_of = [&](std::size_t i) { return i % 2 == 0 ? s.first.key() : s.second.key(); };
    auto const announce_again = [&](puppet& p) {
        ++p.incarnation;
        s.deliver(s.first, [&](auto& packet) { packet.announce(p.record()); });
    };
    std::vector<puppet*> members(20);
    for (std::size_t i = 0; i < members.size(); ++i) members[i] = &s.add_member(10 + i);
    for (std::size_t i = members.size(); i-- > 0;) {
        hide(*members[i], {{relay_of(i)}});
        announce_again(*members[i]);
    }
    for (std::size_t i = 0; i < members.size(); i += 3) {
        members[i]->more_blocks.clear();
        announce_again(*members[i]);
    }
    for (std::size_t i = 0; i < members.size(); ++i)
        CHECK(s.path(*members[i]).relay == (i % 3 == 0 ? short_id{} : relay_of(i)));
}

TEST_CASE("a member to which no path answers has none, and is not accused for that") {
    hidden_member s;
    s.tell(s.member);
    REQUIRE(s.advance(2s));
    CHECK(s.path(s.member).kind == path_kind::none);
    CHECK(s.state_of(s.member) == member_state::alive);
}

TEST_CASE("a direct path is used from its first answer on, until a router may have closed it") {
    hidden_member s;
    (void)s.invites_to(outer_address(3));
    CHECK(s.path(s.member).kind == path_kind::relayed);
    s.opens_direct_path();
    CHECK(s.path(s.member).where == outer_address(3));
    s.sleep(gossip::detail::member_paths::open_for);
    s.tick();
    CHECK(s.path(s.member).kind == path_kind::relayed);
}

TEST_CASE("a report that a router has closed a direct path ends the path, and no request") {
    hidden_member s;
    s.opens_direct_path();
    REQUIRE(s.call(
        [&](auto& engine, auto now, auto& out) { return engine.request(s.member.id(), "t", {}, 5s, now, out); }));
    s.call([](auto& engine, auto now, auto& out) {
        engine.on_unreachable(outer_address(3), now, out);
        return 0;
    });
    REQUIRE(s.advance(200ms));
    CHECK(s.delivered.empty());
    auto const repeated = s.sent_through(s.first, s.member);
    CHECK(first_of(repeated, message_type::request) != nullptr);
}

TEST_CASE("a member cannot have a node ping its own machine or link") {
    hidden_member s;
    for (char const* const text : {"127.0.0.1", "169.254.1.1", "224.0.0.1"})
        CHECK(s.invites_to({ip_address::parse(text).value(), 4000}).empty());
    CHECK(s.refused(gossip_error::implausible_address) == 3);
}
