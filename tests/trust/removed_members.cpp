// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Every kind of removal against every route of the engine. The removed member ignores its removal.
#include <peerkit/crypto/revocation.hpp>

#include <doctest/doctest.h>

#include <bit>
#include <cstdint>
#include <utility>

#include <support/relay_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// A relay with two members. `bystander` has already switched to the next network key.
struct removal_stage : relay_stage {
    static constexpr std::uint64_t old_key = 7, new_key = 8;

    removal_stage() : relay_stage{true} {
        (*this)->seal() = crypto::fake_sealing{old_key, new_key};
        bystander.keys.sealing = crypto::fake_sealing{new_key, old_key};
    }

    /// Makes the calling test run once for each kind of removal.
    void remove(puppet const& member) {
        auto const spread = [&](bytes const& record) {
            deliver(bystander, [&](auto& packet) { packet.announce(record); });
        };
        bytes const revocation = crypto::sign_revocation(member.identity, {}).value();
        SUBCASE("key removal") { (*this)->seal() = crypto::fake_sealing{new_key}; }
        SUBCASE("ban") {
            REQUIRE(call([&](auto& engine, auto time, auto& out) { return engine.ban(member.id(), time, out); }));
        }
        SUBCASE("allow list") {
            gossip::access_lists lists;
            lists.allow_only({bystander.id()});
            call([&](auto& engine, auto time, auto& out) {
                engine.set_access(lists, time, out);
                return true;
            });
        }
        SUBCASE("revocation by the application") {
            REQUIRE(call([&](auto& engine, auto time, auto& out) { return engine.introduce(revocation, time, out); }));
        }
        SUBCASE("revocation by gossip") { spread(revocation); }
        SUBCASE("revocation that keeps the run key and address") {
            spread(member.record(limits::last_incarnation, true));
        }
        SUBCASE("revocation that is passed off as the record of a dead member") {
            accuse(bystander, message_type::dead, member, 1);
            deliver(bystander, [&](auto& packet) {
                packet.announce(revocation);
                packet.accuse(message_type::dead, member.key(), limits::last_incarnation, ascending({bystander.key()}));
            });
        }
        frames.clear();
    }

    [[nodiscard]] auto next_request() {
        return [id = ++last_id](wire::packet_writer& packet) {
            CHECK(wire::request_view{1, id, wire::request_view::numbered, 5000, "read", {}}.write(packet));
        };
    }
    /// Returns whether a request was delivered since the last call.
    [[nodiscard]] bool served() { return !std::exchange(delivered, {}).empty(); }
    [[nodiscard]] bool serves_datagram(puppet& member) {
        deliver_raw(member.datagram(machine().id(), next_request()), member.where);
        return served();
    }

    puppet& target = add_member(1);
    puppet& bystander = add_relay(2);
    std::uint64_t last_id = 0;
};

/// A stream that a puppet opens from an address that it does not announce.
struct connection {
    connection(removal_stage& to, puppet& from)
        : node{to}, id{to.accept(public_address(1)).value()}, stream{from, puppet_stream::side::dialer} {}

    template <typename Fill>
    void send(Fill fill) {
        node.frame(id, stream.frame(fill));
    }
    [[nodiscard]] bool is_served() {
        send(node.next_request());
        return node.served();
    }

    removal_stage& node;
    gossip::stream_id id;
    puppet_stream stream;
};

} // namespace

TEST_CASE("a removed member's datagrams are not served, even after a new first contact") {
    removal_stage node;
    REQUIRE(node.serves_datagram(node.target));
    node.remove(node.target);
    CHECK_FALSE(node.serves_datagram(node.target));
    node.introduce(node.target);
    CHECK_FALSE(node.serves_datagram(node.target));
    CHECK(node.serves_datagram(node.bystander));
    CHECK(node.fault == "");
}

TEST_CASE("a removed member's open stream is closed, and it cannot open another") {
    removal_stage node;
    node.target.session = std::uint64_t{1} << 62U; // a handshake can claim any session
    connection open{node, node.target}, unrelated{node, node.bystander};
    REQUIRE(open.is_served());
    REQUIRE(unrelated.is_served());
    node.target.session = 1;
    node.remove(node.target);
    CHECK_FALSE(open.is_served());
    CHECK(node.closed_by_engine(open.id));
    CHECK_FALSE(connection{node, node.target}.is_served());
    CHECK(unrelated.is_served());
    CHECK(node.fault == "");
}

TEST_CASE("a removed member gets no response to a pending request") {
    removal_stage node;
    connection open{node, node.target};
    open.send(node.next_request());
    gossip::delivery const pending = node.delivered.at(0).what;
    node.remove(node.target);
    (void)node.call(
        [&](auto& engine, auto now, auto& out) { return engine.respond(pending.request, bytes(2000), now, out); });
    CHECK(node.frames.empty());
}

TEST_CASE("nothing is pushed to a removed member over its open stream") {
    removal_stage node;
    connection open{node, node.target};
    REQUIRE(open.is_served());
    auto const push = [&] {
        (void)node.call([&](auto& engine, auto now, auto& out) {
            return engine.request(node.target.id(), "batch", bytes(2000), 5s, now, out);
        });
        node.tick();
        return !node.frames.empty();
    };
    REQUIRE(push());
    node.remove(node.target);
    CHECK_FALSE(push());
}

TEST_CASE("a peer that never announced itself loses its stream too") {
    removal_stage node;
    puppet& lurker = node.add(3);
    connection open{node, lurker};
    open.send([](auto& packet) { packet.exchange_begin(0); });
    REQUIRE_FALSE(node.closed_by_engine(open.id));
    node.remove(lurker);
    open.send([](auto& packet) { packet.exchange_end(0); });
    CHECK(node.frames.empty());
    CHECK(node.closed_by_engine(open.id));
}

TEST_CASE("a removed member is not served through a relay") {
    removal_stage node;
    node.deliver_through(node.bystander, node.target, node.next_request());
    REQUIRE(node.served());
    node.remove(node.target);
    node.deliver_through(node.bystander, node.target, node.next_request());
    CHECK_FALSE(node.served());
}

TEST_CASE("a relay forwards no datagram of a removed member") {
    removal_stage node;
    auto const is_relayed = [&] {
        bytes const packet =
            wrapped(node.bystander.key(), node.target.datagram(node.bystander.id(), node.next_request()));
        return !node.deliver_raw(node.target.datagram_of(node->id(), packet), node.target.where).empty();
    };
    REQUIRE(is_relayed());
    node.remove(node.target);
    CHECK_FALSE(is_relayed());
}

TEST_CASE("a relay closes the relayed streams of a removed member") {
    removal_stage node;
    connection first{node, node.target}, second{node, node.bystander};
    first.send([&](auto& packet) { packet.connect(node.bystander.key()); });
    second.send([&](auto& packet) { packet.connect(node.target.key()); });
    node.frame(first.id, bytes(100));
    REQUIRE(node.frames.size() == 1);
    node.remove(node.target);
    node.frame(second.id, bytes(100));
    node.frame(first.id, bytes(100));
    CHECK(node.frames.empty());
    CHECK(node.closed_by_engine(first.id));
}

TEST_CASE("an identity with a member's short id cannot act as that member") {
    removal_stage node;
    puppet& victim = node.add(3);
    node_id colliding = victim.id();
    colliding.bytes.back() ^= std::byte{1};
    puppet impostor{std::bit_cast<crypto::fake_identity>(colliding), 4};
    connection open{node, impostor};
    SUBCASE("if it connects after the member has joined") {}
    SUBCASE("if it connects first") {
        open.send([](auto& packet) { packet.ping(1, 1); });
    }
    node.announce(victim);
    CHECK_FALSE(open.is_served());
    CHECK(connection{node, victim}.is_served());
}
