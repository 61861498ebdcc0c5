// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Batches of broadcasts: when they are signed, what a receiver accepts, and members that cannot read them.
#include <peerkit/gossip/messaging/broadcasts.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <vector>

#include <unit/gossip/user_data.hpp>

using namespace peerkit;
using namespace tests;
using wire::detail::batch_layout;
using wire::detail::signed_broadcasts;

namespace {

constexpr std::uint64_t start_time = 5'000'000;
using sequences = std::vector<std::uint64_t>;

struct upgraded_cluster : stage {
    upgraded_cluster() : stage{quiet(), start_time} {
        advance(10s);
        forget();
    }

    puppet& add_upgraded(std::uint64_t seed, bool is_proven = true) {
        puppet& member = add(seed);
        member.more_blocks.assign(batch_layout::block.begin(), batch_layout::block.end());
        announce(member);
        if (is_proven) prove(member);
        return member;
    }
    void broadcast(std::size_t count, std::size_t size = 100) {
        for (std::size_t i = 0; i < count; ++i) REQUIRE((*this)->broadcast("chat", bytes(size), now()));
    }
    /// The first sequence number of each message of this type that `to` was sent.
    [[nodiscard]] sequences sent_as(message_type type, puppet const& to) const {
        sequences found;
        for (sent_datagram const& datagram : sent) {
            for (heard const& message : datagram.messages) {
                if (datagram.to == to.where && message.type == type)
                    found.push_back(load_big<std::uint64_t>(&message.record[wire::hop_size + 16]));
            }
        }
        return found;
    }
    /// Forwards a batch with age 0, and returns what was delivered.
    sequences forward(bytes const& batch) {
        delivered.clear();
        deliver(forwarder, [&](wire::packet_writer& packet) {
            byte_writer out{packet.body(message_type::batch, wire::hop_size + batch.size())};
            out.u64(start_time);
            out.u32(0);
            out.bytes(batch);
        });
        sequences found;
        for (handed_over const& message : delivered) found.push_back(message.what.sequence);
        return found;
    }

    puppet& author = add_upgraded(1);
    puppet& forwarder = add_upgraded(2);
};

bytes batch_of(puppet const& signer, std::uint64_t first, std::size_t count, std::uint64_t time = start_time) {
    wire::detail::batch_writer writer;
    writer.begin(signer.key(), 1, first, time);
    for (std::size_t i = 0; i < count; ++i) writer.add("chat", text("hi"));
    crypto::signing_room room;
    auto const batch = writer.finish([&](byte_view part) {
        return signer.identity.sign(crypto::detail::bytes_to_sign(batch_layout::domain, {}, part, room));
    });
    return {batch.value().bytes().begin(), batch.value().bytes().end()};
}

} // namespace

TEST_CASE("a lone broadcast is signed once, with its time, and sent at the tick that is due at once") {
    upgraded_cluster node;
    node.broadcast(1);
    CHECK(node->next_deadline() == node.now());
    node.tick();
    heard const* const sent = last(node, message_type::batch);
    REQUIRE(sent != nullptr);
    CHECK(node.sent_count(message_type::timestamp) == 0);
    auto const batch = signed_broadcasts::parse_batch(byte_view{sent->record}.subspan(wire::hop_size));
    REQUIRE(batch);
    CHECK(batch->sent_at() == start_time + 10'000'000);
    crypto::signing_room room;
    byte_view const covered = crypto::detail::bytes_to_sign(batch_layout::domain, {}, batch->signed_part(), room);
    CHECK(crypto::fake_identity::verify(node->id(), covered, batch->signature()));
    CHECK(node.fault == "");
}

TEST_CASE("a burst needs one signature per datagram") {
    upgraded_cluster node;
    node.broadcast(20);
    node.advance(1s);
    sequences all = node.sent_as(message_type::batch, node.author);
    for (std::uint64_t const first : node.sent_as(message_type::batch, node.forwarder)) all.push_back(first);
    CHECK(std::set(all.begin(), all.end()) == std::set<std::uint64_t>{1, 9, 17});
    CHECK(node.sent_count(message_type::broadcast) == 0);
    CHECK(node.fault == "");
}

TEST_CASE("a flush and a leave cover broadcasts that are not signed yet") {
    upgraded_cluster node;
    node.broadcast(10);
    sequences listed;
    node->for_each_own_broadcast(
        [&](std::uint64_t, std::uint64_t sequence, time_point) { listed.push_back(sequence); });
    CHECK(listed == sequences{1, 2, 3, 4, 5, 6, 7, 8, 9, 10});

    // Under load, a batch stays open for a while.
    for (std::uint64_t i = 1; i <= 200; ++i) REQUIRE(node.forward(batch_of(node.author, i, 1)).size() == 1);
    node.tick();
    auto const has_sent_last = [&] {
        for (sent_datagram const& datagram : node.sent) {
            for (heard const& message : datagram.messages) {
                if (message.type != message_type::batch) continue;
                auto const batch = signed_broadcasts::parse_batch(byte_view{message.record}.subspan(wire::hop_size));
                if (batch.value().origin() == node->id().short_id() && batch.value().first() == 9) return true;
            }
        }
        return false;
    };
    REQUIRE_FALSE(has_sent_last());
    (void)node.call([](auto& engine, auto now, auto& out) {
        engine.leave(now, out);
        return true;
    });
    node.tick();
    CHECK(has_sent_last());
}

TEST_CASE("a broadcast to a member that has just joined shares no batch with one from before") {
    upgraded_cluster node;
    node.broadcast(1, 1);
    puppet const& newcomer = node.add_upgraded(3);
    node.broadcast(1, 1);
    node.advance(1s);
    node.forget();
    send_ranges(node, node.author, message_type::fetch, {{node->id().short_id(), start_time, 2, 1, false}});
    CHECK(node.sent_as(message_type::batch, node.author) == sequences{2});
    CHECK(node->find(newcomer.id()));
}

TEST_CASE("a batch costs one verification, and each of its broadcasts is delivered once") {
    upgraded_cluster node;
    tell(node, node.author, spoken(node.author, 3, text("hi")), start_time);
    std::uint64_t const checked = node->counters().signatures_checked;
    bytes const batch = batch_of(node.author, 1, 5);
    CHECK(node.forward(batch) == sequences{1, 2, 4, 5});
    CHECK(node.forward(batch).empty());
    CHECK(node->counters().signatures_checked == checked + 1);
    node.tick();
    heard const* const forwarded = last(node, message_type::batch);
    REQUIRE(forwarded != nullptr);
    CHECK(equal(byte_view{forwarded->record}.subspan(wire::hop_size), batch));
    CHECK(node.fault == "");
}

TEST_CASE("a forwarder cannot change any byte of a batch") {
    upgraded_cluster node;
    bytes const batch = batch_of(node.author, 1, 3);
    for (std::size_t i = 0; i < batch.size(); ++i) {
        bytes changed = batch;
        changed[i] ^= std::byte{2};
        REQUIRE(node.forward(changed).empty());
        node.advance(200ms); // stays below the limit on forgeries
    }
    CHECK(node.refused(gossip_error::verify_over_budget) == 0);
    CHECK(node.forward(batch).size() == 3);
}

TEST_CASE("a forwarder cannot replay a batch from before this node started") {
    upgraded_cluster node;
    CHECK(node.forward(batch_of(node.author, 1, 3, start_time - 1)).empty());
    CHECK(node.refused(gossip_error::stale) == 1);
    CHECK(node.forward(batch_of(node.author, 4, 1)) == sequences{4});
    CHECK(node.forward(batch_of(node.author, 1, 3, start_time - 1)).empty());
}

TEST_CASE("the rate limit of an origin counts the broadcasts in its batches") {
    upgraded_cluster node;
    std::size_t accepted = 0;
    for (std::uint64_t first = 64; first < 640; first += 64)
        accepted += node.forward(batch_of(node.author, first, 50)).size();
    CHECK(accepted == node->numbers().broadcasts_per_second * 2);
}

TEST_CASE("broadcasts are signed singly while a member cannot read batches") {
    upgraded_cluster node;
    puppet& old = node.add_member(3);
    auto const uses_batches = [&] {
        node.advance(1s);
        node.forget();
        node.broadcast(2);
        node.tick();
        return node.sent_count(message_type::batch) != 0;
    };
    CHECK_FALSE(uses_batches());
    SUBCASE("until it has left") {
        node.deliver(old, [&](auto& packet) { packet.announce(old.record(2, true)); });
    }
    SUBCASE("until it is upgraded") {
        old.more_blocks = node.author.more_blocks;
        node.deliver(old, [&](auto& packet) { packet.announce(old.record(2)); });
    }
    CHECK(uses_batches());
}

TEST_CASE("only the origin offers a batch to a member that cannot read it, and signs what that member fetches") {
    upgraded_cluster node;
    node.broadcast(5);
    REQUIRE(node.forward(batch_of(node.author, 1, 3)).size() == 3);
    node.tick();
    puppet& old = node.add_member(3);
    node.forget();
    node.advance(10s);
    broadcast_range const own{node->id().short_id(), start_time, 5, 0b11111, false};
    std::size_t offers = 0;
    for (sent_datagram const& datagram : node.sent_to(old)) {
        heard const* const offer = datagram.find(message_type::offer);
        if (offer == nullptr) continue;
        ++offers;
        CHECK(offer->record == range_body({own}));
    }
    CHECK(offers > 0);
    send_ranges(node, old, message_type::fetch,
                {{own.origin, start_time, 4, 0b101, false}, {node.author.key(), 1, 3, 0b111, false}});
    CHECK(node.sent_as(message_type::broadcast, old) == sequences{2, 4});
    CHECK(node.sent_as(message_type::batch, old).empty());
    CHECK(node.sent_count(message_type::timestamp) == 2);
    CHECK(node.fault == "");
}

TEST_CASE("a batch that is too large for unproven addresses challenges few members, and goes to those that answer") {
    upgraded_cluster node;
    std::vector<puppet*> members;
    for (std::uint64_t seed = 3; seed < 200; ++seed) members.push_back(&node.add_upgraded(seed, false));
    node.advance(60s);
    node.forget();
    node.broadcast(8);
    node.tick();
    CHECK(node.sent.size() <= 12);
    auto const challenged =
        std::ranges::find_if(members, [&](puppet const* member) { return member->where == node.sent[1].to; });
    REQUIRE(challenged != members.end());
    node.prove(**challenged);
    node.advance(node->numbers().message_interval);
    CHECK(node.sent_as(message_type::batch, **challenged) == sequences{1});
}

TEST_CASE("the larger the cluster, the fewer signatures a node may send at once") {
    upgraded_cluster node;
    for (std::uint64_t seed = 3; seed < 200; ++seed) (void)node.add_upgraded(seed, false);
    std::size_t accepted = 0;
    while (node->broadcast("chat", bytes(limits::datagram_payload), node.now())) ++accepted;
    CHECK(accepted == 8 * 1000 / 200 + 1); // the last one waits in the open batch
    node.advance(1s);
    node.broadcast(100);
}
