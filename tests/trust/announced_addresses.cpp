// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Where members are made to send by the addresses that others announce.
#include <peerkit/node/node_logic.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include <support/compiled_stage.hpp>
#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

using logic = node::node_logic<fake_policies<>>;
ip_endpoint const third_party{ip_address::v4(192, 0, 2, 9), 443};

/// A node that may contact 10.0.0.0/8 only, with a member there.
struct fenced : basic_stage<logic> {
    fenced() : basic_stage{only_ten()} {
        REQUIRE_MESSAGE(start(), "the node starts");
        advance(2s);
        add_member(1);
        liar.self.addresses = {{third_party.address, third_party.port, address_kind::global}};
    }
    static logic::options only_ten() {
        logic::options made;
        made.may_dial = [](ip_endpoint const& to, discovery::provenance) {
            return to.address.bytes()[0] == std::byte{10};
        };
        return made;
    }
    [[nodiscard]] std::size_t bytes_sent_there() const {
        std::size_t all = 0;
        for (sent_datagram const& one : sent) all += one.to == third_party ? one.frame.size() : 0;
        return all;
    }
    puppet& liar = add(3);
};

} // namespace

TEST_CASE("a node sends no datagram to an announced address that may_dial forbids") {
    fenced node;
    node.announce(node.liar);
    node.advance(10min);
    CHECK(node.bytes_sent_there() == 0);
}

TEST_CASE("a node opens no stream to an announced address that may_dial forbids") {
    fenced node;
    node.announce(node.liar);
    node.advance(10min);
    std::size_t dials = 0;
    for (dialled const& one : node.dials) dials += one.to == third_party ? 1 : 0;
    CHECK(dials == 0);
}

TEST_CASE("hole punching sends no ping to an address that may_dial forbids") {
    fenced node;
    puppet& member = node.add_member(4);
    puppet& relay = node.add(5);
    relay.self.capabilities = {std::string{gossip::relay_capability}};
    node.announce(relay);
    node.prove(relay);
    auto const is_pinged = [&](ip_endpoint const& target) {
        bytes const request =
            member.datagram(node->id(), [&](auto& packet) { wire::detail::ping_me{true, target}.write(packet); });
        node.deliver_raw(relay.datagram_of(node->id(), wrapped(node->id().short_id(), request)), relay.where);
        node.advance(5s);
        return std::ranges::any_of(node.sent, [&](sent_datagram const& ping) { return ping.to == target; });
    };
    CHECK_FALSE(is_pinged(third_party));
    CHECK(is_pinged({ip_address::v4(10, 9, 9, 9), 443}));
}

TEST_CASE("a member none of whose addresses may be used is a member all the same, and explained") {
    fenced node;
    node.announce(node.liar);
    REQUIRE(node.state_of(node.liar) == member_state::alive);
    auto const why = node->explain(node.liar.id(), node.now());
    REQUIRE(why);
    CHECK(why->ways.empty());
    REQUIRE(why->ruled_out.size() == 1);
    CHECK(why->ruled_out[0] == third_party);
    CHECK(gossip::to_text(*why).find("not contacted at 192.0.2.9:443") != std::string::npos);
    node.advance(10min);
    CHECK(node.state_of(node.liar) == member_state::alive);
}

TEST_CASE("a node answers where may_dial forbids to send, and sends nothing more there") {
    fenced node;
    node.announce(node.liar);
    auto const answer = node.deliver(node.liar, [](auto& packet) { packet.ping(5, 1); }, third_party);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::ack) != nullptr);
    std::size_t const answered = node.bytes_sent_there();
    CHECK(answered <= 3 * 77);
    node.advance(10min);
    CHECK(node.bytes_sent_there() == answered);
}

TEST_CASE("an address at which no member has answered gets small packets only") {
    stage node;
    for (std::uint64_t i = 1; i < 30; ++i) node.add_member(i);
    puppet& liar = node.add(100);
    liar.self.addresses = {{third_party.address, third_party.port, address_kind::global}};
    node.announce(liar);
    node.advance(1min);
    std::size_t packets = 0;
    for (sent_datagram const& one : node.sent) {
        if (one.to != third_party || one.find(message_type::hello) != nullptr) continue;
        ++packets;
        CHECK(one.frame.size() <= 334);
    }
    CHECK(packets > 0);
}

TEST_CASE("a large message waits until its receiver has answered at its address") {
    stage node;
    puppet& member = node.add(1);
    node.announce(member);
    node.forget();
    std::string const text(900, 'x');
    REQUIRE(node.call([&](auto& engine, time_point, auto& out) {
        return engine.send_message(member.id(), "news", as_bytes(text), out);
    }));
    auto const messages = [&] { return node.sent_count(message_type::user_message); };
    CHECK(messages() == 0);
    heard const* const question = node.sent.at(0).find(message_type::ping);
    REQUIRE(question != nullptr);
    std::uint64_t const nonce = question->nonce;
    node.deliver(member, [&](auto& packet) { packet.ack(nonce, 1); });
    node.advance(100ms);
    CHECK(messages() == 1);
    node.advance(10s);
    CHECK(messages() == 1);
    CHECK(node.delivered.empty());
}
