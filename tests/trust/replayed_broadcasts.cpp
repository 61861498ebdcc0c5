// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A member forwards another member's old broadcast to a restarted node, and lies about its age.
#include <peerkit/wire/detail/broadcast_timestamp.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>

#include <unit/gossip/user_data.hpp>

using namespace peerkit;
using namespace tests;
using wire::detail::broadcast_timestamp;

namespace {

constexpr std::uint64_t restart_time = 5'000'000;

struct restarted_node : stage {
    restarted_node() : stage{quiet(), restart_time} {
        author.more_blocks.assign(broadcast_timestamp::block.begin(), broadcast_timestamp::block.end());
        announce(author);
        prove(author);
        advance(1s);
        forget();
    }

    [[nodiscard]] bytes command(std::uint64_t sequence, std::uint64_t session = 1) const {
        return spoken(author, sequence, text("restart now"), session);
    }
    [[nodiscard]] static broadcast_timestamp stamp(puppet const& signer, bytes const& broadcast, std::uint64_t time) {
        broadcast_timestamp signed_time{.time = time};
        crypto::signing_room room;
        auto const covered = signed_time.signed_part(broadcast);
        signed_time.signature =
            signer.identity.sign(crypto::detail::bytes_to_sign(broadcast_timestamp::domain, {}, covered, room));
        return signed_time;
    }
    /// Forwards a broadcast with age 0, and returns whether it was delivered.
    bool forward(bytes const& broadcast, std::optional<broadcast_timestamp> const& timestamp = {}) {
        delivered.clear();
        deliver(forwarder, [&](wire::packet_writer& packet) {
            if (timestamp) timestamp->write(packet);
            tests::write(packet, broadcast, restart_time);
        });
        return !delivered.empty();
    }

    puppet& author = add(1);
    puppet& forwarder = add_member(2);
};

} // namespace

TEST_CASE("a broadcast from before the restart is neither delivered nor forwarded") {
    restarted_node node;
    bytes const old = node.command(1);
    bytes const recent = node.command(2);
    std::optional timestamp = node.stamp(node.author, old, restart_time - 1);
    SUBCASE("with its own timestamp") {}
    SUBCASE("without a timestamp") { timestamp.reset(); }
    SUBCASE("with a changed time") { timestamp->time = restart_time; }
    SUBCASE("with a timestamp that the forwarder signed") { timestamp = node.stamp(node.forwarder, old, restart_time); }
    SUBCASE("with the timestamp of a later broadcast") { timestamp = node.stamp(node.author, recent, restart_time); }
    SUBCASE("with the timestamp of a later session") {
        timestamp = node.stamp(node.author, node.command(1, 2), restart_time);
    }
    SUBCASE("after a later broadcast was delivered") {
        REQUIRE(node.forward(recent, node.stamp(node.author, recent, restart_time)));
        node.advance(10s);
        node.forget();
    }
    SUBCASE("after its origin has left") {
        node.deliver(node.forwarder, [&](auto& packet) { packet.announce(node.author.record(2, true)); });
    }
    SUBCASE("after the origin's record was replaced by a registry's copy") {
        bytes buffer(limits::record);
        auto const record = crypto::sign_record(node.author.identity, {}, node.author.self, 2, false, buffer);
        node.deliver(node.forwarder, [&](auto& packet) { packet.announce(record.value().bytes()); });
        REQUIRE(node.incarnation_of(node.author) == 2);
    }
    CHECK_FALSE(node.forward(old, timestamp));
    node.advance(1s);
    CHECK(told(node).empty());
    CHECK(node.refused(gossip_error::bad_signature) == 0);
}

TEST_CASE("a fresh broadcast is delivered and forwarded with its timestamp, even if its origin is dead") {
    restarted_node node;
    node.accuse(node.forwarder, message_type::dead, node.author, 1);
    REQUIRE(node.forward(node.command(7), node.stamp(node.author, node.command(7), restart_time)));
    node.tick();
    heard const* const forwarded = last(node, message_type::timestamp);
    REQUIRE(forwarded != nullptr);
    CHECK(broadcast_timestamp::parse(forwarded->record)->time == restart_time);

    std::uint64_t const checked = node->counters().signatures_checked;
    CHECK(node.forward(node.command(8), node.stamp(node.author, node.command(8), restart_time)));
    CHECK(node->counters().signatures_checked == checked + 1); // only the first timestamp is verified
}

TEST_CASE("a broadcast without proof of its age is fetched from its origin, once") {
    restarted_node node;
    CHECK_FALSE(node.forward(node.command(1)));
    CHECK_FALSE(node.forward(node.command(1)));
    REQUIRE(node.sent_to(node.author).size() == 1);
    CHECK(node.sent_to(node.author)[0].find(message_type::fetch) != nullptr);
    tell(node, node.author, node.command(1), restart_time, 10);
    CHECK(node.delivered.size() == 1);
}

TEST_CASE("no timestamp is needed from an origin that started later, or that signs none") {
    restarted_node node;
    CHECK(node.forward(node.command(1, restart_time + 1)));
    CHECK(node.forward(spoken(node.add_member(3), 1, text("hello"))));
}

TEST_CASE("a node declares that it timestamps its broadcasts, and signs its session plus its uptime") {
    restarted_node node;
    CHECK(wire::find_block(node->find(node->id())->record().blocks(), broadcast_timestamp::block_type));
    REQUIRE(node->broadcast("chat", text("hello"), node.now()));
    node.tick();
    heard const* const sent = last(node, message_type::timestamp);
    REQUIRE(sent != nullptr);
    puppet const self{stage::own_seed};
    auto const expected = node.stamp(self, spoken(self, 1, text("hello"), restart_time), restart_time + 1'000'000);
    CHECK(equal(broadcast_timestamp::parse(sent->record)->signature, expected.signature));
}
