// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a recorded call does when it is replayed without the network key, and what junk from a member's address does.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

ip_endpoint const attacker{ip_address::v4(192, 0, 2, 66), 53};

} // namespace

TEST_CASE("a replayed call is answered with no more than it has itself") {
    stage node;
    puppet recorded{5};
    recorded.others_session = 2; // the node ran before with other keys
    bytes const replayed = recorded.call(node->id());
    std::size_t answered = 0;
    for (sent_datagram const& one : node.deliver_raw(replayed, attacker)) {
        if (one.to == attacker) answered += one.frame.size();
    }
    CHECK(answered <= replayed.size());
}

TEST_CASE("a replayed call does not bring back a member that has left") {
    auto numbers = gossip::lan();
    numbers.tombstone_time = 20min;
    stage node{numbers};
    node.add_member(1);
    puppet& member = node.add(5);
    bytes const heard = member.call(node->id()), recorded = member.call(node->id());
    node.deliver_raw(heard, member.where);
    node.deliver(member, [&](wire::packet_writer& packet) { packet.announce(member.record(2, true)); });
    REQUIRE_MESSAGE(node.count(event_kind::member_left) == 1, "the member leaves");
    node.advance(30min);
    node.forget();
    node.deliver_raw(recorded, attacker);
    CHECK(node.count(event_kind::member_up) == 0);
}

TEST_CASE("a member's ping is answered, whatever others send from its address") {
    stage node;
    puppet& member = node.add_member(4);
    node.advance(1500ms);
    auto const answered = [&](std::uint64_t nonce) {
        return !node.deliver(member, [&](wire::packet_writer& packet) { packet.ping(nonce, 1); }).empty();
    };
    REQUIRE_MESSAGE(answered(8), "a ping is answered");
    for (int i = 0; i < 20'001; ++i) (void)node.deliver_raw(bytes(57), member.where);
    CHECK(answered(9));
}

TEST_CASE("a member's ping is answered, however often others repeat a first contact from its address") {
    stage node;
    puppet& member = node.add_member(4);
    bytes const recorded = puppet{5}.call({});
    node.advance(1500ms);
    for (int i = 0; i < 20'001; ++i) (void)node.deliver_raw(recorded, member.where);
    CHECK_FALSE(node.deliver(member, [&](wire::packet_writer& packet) { packet.ping(9, 1); }).empty());
}

namespace {

/// Calls of 100 nodes to another one, repeated as from 10,000 addresses.
std::size_t answers_to_flood(stage& node, std::vector<bytes> const& recorded) {
    std::size_t answered = 0;
    for (std::size_t i = 0; i < 40'000; ++i) {
        ip_address const source =
            ip_address::v4(11, 0, static_cast<std::uint8_t>(i / 200 % 50), static_cast<std::uint8_t>(i % 200));
        node.sent.clear();
        answered += node.deliver_raw(recorded[i % recorded.size()], {source, 9000}).size();
    }
    return answered;
}
std::vector<bytes> recorded_calls() {
    std::vector<bytes> made;
    for (std::uint64_t i = 0; i < 100; ++i) made.push_back(puppet{2000 + i}.call(puppet{3000}.id()));
    return made;
}

} // namespace

TEST_CASE("a node makes few key agreements for repeated first contacts, from however many addresses they come") {
    stage node;
    auto const recorded = recorded_calls();
    (void)answers_to_flood(node, recorded);
    node.advance(1s);
    CHECK(answers_to_flood(node, recorded) <= 1100);
}

TEST_CASE("a new node becomes a member with its first call, while others repeat first contacts") {
    stage node;
    auto const recorded = recorded_calls();
    for (std::uint64_t i = 0; i < 3; ++i) {
        (void)answers_to_flood(node, recorded);
        puppet& comer = node.add(10 + i);
        for (int k = 0; k < 20'001; ++k) (void)node.deliver_raw(recorded[0], comer.where);
        node.deliver_raw(comer.call(node->id()), comer.where);
        CHECK(node.state_of(comer) == member_state::alive);
        node.advance(1s);
    }
}
