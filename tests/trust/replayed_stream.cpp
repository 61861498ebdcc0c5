// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a recorded stream does when it is replayed without the network key.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

constexpr std::uint64_t started = 5'000'000; // incarnation of the node that requests are meant for
ip_endpoint const attacker{ip_address::v4(192, 0, 2, 66), 4444};

/// The first frame of a stream over which `from` sends a request.
bytes request(puppet& from, std::uint64_t id) {
    puppet_stream stream{from, puppet_stream::side::dialer};
    return stream.frame([&](wire::packet_writer& packet) {
        wire::request_view asked;
        asked.life = started;
        asked.id = id;
        asked.flags = wire::request_view::numbered;
        asked.patience = 1000;
        asked.topic = "admin";
        asked.payload = as_bytes("drop table");
        REQUIRE_MESSAGE(asked.write(packet), "a request that fits");
    });
}
/// Sends a frame over a new stream. False if the stream is not accepted.
bool send(stage& to, bytes frame, ip_endpoint const& from, bool close) {
    auto const id = to.accept(from);
    if (!id) return false;
    to.frame(*id, std::move(frame));
    if (close) to.closed(*id);
    return true;
}

} // namespace

TEST_CASE("a request is delivered once, however much later a recording of it is replayed") {
    stage node{gossip::lan(), started};
    puppet& member = node.add_member(1);
    bytes const recorded = request(member, 77);
    send(node, recorded, member.where, true);
    for (std::uint64_t id = 1000; id < 1600; ++id) {
        node.advance(100ms);
        send(node, request(member, id), member.where, true);
    }
    REQUIRE_MESSAGE(node.delivered.size() == 601, "the requests of a member are delivered");
    send(node, recorded, attacker, true);
    CHECK(node.delivered.size() == 601);
}

TEST_CASE("a request is delivered by no other node than the one it was sent to") {
    stage node{gossip::lan(), started};
    stage other{gossip::lan(), started - 1};
    puppet& member = node.add_member(1);
    other.add_member(1);
    other.advance(1s); // it has drawn other random numbers than the first node
    bytes const recorded = request(member, 77);
    send(node, recorded, member.where, true);
    REQUIRE_MESSAGE(node.delivered.size() == 1, "the request is delivered where it was sent to");
    send(other, recorded, attacker, true);
    CHECK(other.delivered.empty());
}

TEST_CASE("a replayed ping does not take the places of members' streams") {
    stage node;
    puppet& member = node.add_member(1);
    puppet_stream stream{member, puppet_stream::side::dialer};
    bytes const ping = stream.frame([](wire::packet_writer& packet) { packet.ping(9, 1); });
    send(node, ping, member.where, true);
    REQUIRE_MESSAGE(node.frames.size() == 1, "the ping of a member is answered");
    for (int i = 0; i < 1000 && send(node, ping, attacker, false); ++i) {}
    node.forget();
    puppet_stream next{member, puppet_stream::side::dialer};
    send(node, next.frame([](wire::packet_writer& packet) { packet.ping(10, 1); }), member.where, false);
    CHECK(node.frames.size() == 1);
}

TEST_CASE("a replayed join is answered with no more than it has itself") {
    stage node;
    puppet& member = node.add_member(1);
    for (std::uint64_t i = 2; i < 100; ++i) node.add_member(i);
    puppet_stream stream{member, puppet_stream::side::dialer};
    bytes const join = stream.frame([&](wire::packet_writer& packet) {
        packet.exchange_begin(wire::exchange_flags::join);
        packet.announce(member.record());
        packet.exchange_end(1);
    });
    send(node, join, member.where, false);
    auto const answered = [&] {
        std::size_t size = 0;
        for (sent_frame const& one : node.frames) size += one.frame.size();
        return size;
    };
    REQUIRE_MESSAGE(answered() > 10'000, "a member that joins gets all records");
    node.forget();
    REQUIRE_MESSAGE(send(node, join, attacker, false), "the stream is accepted");
    CHECK(answered() > 0);
    CHECK(answered() <= join.size());
}

TEST_CASE("a node answers few repeated first messages of streams, and a member's stream all the same") {
    stage node;
    puppet& member = node.add_member(1);
    bytes const recorded = puppet_session{member, puppet_session::side::dialer}.first();
    auto const answers = [&](bytes message, ip_endpoint const& from) {
        node.forget();
        auto const id = node.accept(from);
        if (id) node.frame(*id, std::move(message));
        return node.frames.size();
    };
    std::size_t answered = 0;
    for (std::size_t i = 0; i < 20'000; ++i)
        answered += answers(recorded, {ip_address::v4(11, 0, 0, static_cast<std::uint8_t>(i % 250)), 4444});
    CHECK(answered > 0);
    CHECK(answered <= 400);
    CHECK(answers(puppet_session{member, puppet_session::side::dialer}.first(), member.where) == 1);
}

TEST_CASE("a node does not decrypt a first message that is longer than any") {
    stage node;
    node.add_member(1);
    auto const id = node.accept(attacker);
    REQUIRE_MESSAGE(id.has_value(), "the stream is accepted");
    node.frame(*id, bytes(limits::stream_frame));
    CHECK(node.refused(gossip_error::stream_protocol) == 1);
    CHECK(node.closed_by_engine(*id));
}
