// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what the engine offers its components: sending, member lookup and limits.
#include <peerkit/gossip/detail/engine_context.hpp>

#include <peerkit/gossip/messaging/sendable.hpp>

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include <support/part_stage.hpp>

using namespace peerkit;
using namespace tests;

TEST_CASE("a datagram goes to the member's announced address, sealed with its pair key") {
    part_stage<> s;
    puppet& member = s.add_member(1);
    s.forget();
    s.use([&](auto& node) {
        node.transport().send(node, node.table().find(member.key()),
                              [](wire::packet_writer& packet) { packet.nack(7); });
    });
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].to == member.where);
    CHECK(s.sent[0].find(message_type::nack) != nullptr);
}

TEST_CASE("an empty packet is not sent") {
    part_stage<> s;
    puppet& member = s.add_member(1);
    s.forget();
    s.use(
        [&](auto& node) { node.transport().send(node, node.table().find(member.key()), [](wire::packet_writer&) {}); });
    CHECK(s.sent.empty());
}

TEST_CASE("a new member gets a hello first, and an established one only when it stops responding") {
    part_stage<> s;
    puppet& carrier = s.add_member(1);
    puppet& member = s.add(2);
    s.deliver(carrier, [&](auto& packet) { packet.announce(member.record()); });
    auto const datagrams = [&](auto&& act) {
        std::uint64_t const before = s->counters().datagrams_sent;
        s.use([&](auto& node) { act(node, node.table().find(member.key())); });
        return s->counters().datagrams_sent - before;
    };
    auto const send = [](auto& node, membership::slot to) {
        node.transport().send(node, to, [](wire::packet_writer& packet) { packet.nack(7); });
    };
    CHECK(datagrams(send) == 2);
    s.sleep(quiet().exchange_period + 1s);
    s.deliver(carrier, [](auto& packet) { packet.ping(1, 1); });
    CHECK(datagrams(send) == 1);
    CHECK(datagrams([&](auto& node, membership::slot to) {
              node.transport().send_skipped_hello(node, member.where, to);
          }) == 1);
}

TEST_CASE("a random alive member is neither this node nor the excluded one") {
    part_stage<> s;
    puppet& excluded = s.add_member(1);
    puppet& other = s.add_member(2);
    for (int i = 0; i < 50; ++i) {
        auto const at = s.context().random_alive(excluded.key());
        REQUIRE(at != membership::no_slot);
        CHECK(s.context().table()[at].key == other.key());
    }
}

TEST_CASE("a random alive member is not a suspected one") {
    part_stage<> s;
    puppet& alive = s.add_member(1);
    puppet& suspected = s.add_member(2);
    s.accuse(alive, message_type::suspect, suspected, 1);
    REQUIRE(s->find(suspected.id())->state() == member_state::suspect);
    for (int i = 0; i < 50; ++i) {
        auto const at = s.context().random_alive(s->id().short_id());
        REQUIRE(at != membership::no_slot);
        CHECK(s.context().table()[at].key == alive.key());
    }
}

TEST_CASE("a suspected member's update is the accusation") {
    part_stage<> s;
    puppet& accuser = s.add_member(1);
    puppet& suspected = s.add_member(2);
    s.accuse(accuser, message_type::suspect, suspected, 1);
    s.forget();
    s.use([&](auto& node) {
        node.transport().send(node, node.table().find(accuser.key()), [&](wire::packet_writer& packet) {
            CHECK(node.updates().write_update(node, node.table().find(suspected.key()), packet));
        });
    });
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].find(message_type::suspect, suspected.key()) != nullptr);
    CHECK(s.sent[0].find(message_type::announce) == nullptr);
}

TEST_CASE("a dial beyond the connection limit is refused") {
    gossip::tunables t = quiet();
    t.max_streams = 4;
    part_stage<> s{t};
    puppet& member = s.add_member(1);
    s.use([&](auto& node) {
        auto const dial = [&] {
            return node.connections().dial(node, member.where, gossip::detail::purpose::exchange,
                                           gossip::exchange_reason::periodic);
        };
        for (int i = 0; i < 4; ++i) CHECK(dial());
        auto const refused = dial();
        REQUIRE_FALSE(refused);
        CHECK(refused.error() == gossip_error::too_many_streams);
    });
}

TEST_CASE("a payload over its limit cannot be sent") {
    std::vector<std::byte> const payload(11);
    CHECK(gossip::detail::check_sendable("topic", payload, 11));
    auto const refused = gossip::detail::check_sendable("topic", payload, 10);
    REQUIRE_FALSE(refused);
    CHECK(refused.error() == gossip_error::message_too_large);
}
