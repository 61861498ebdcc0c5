// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the engine's receive path: what it drops, what it answers, how much and to whom.
#include <peerkit/gossip/engine_core.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <vector>

#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

TEST_CASE("behaviour 38: an unauthenticated datagram changes nothing and gets no reply") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.advance(10s);
    s.forget();
    std::uint64_t const before = s.digest(), accepted = s->counters().datagrams_accepted;
    auto const drop = [&](bytes frame) {
        auto const answer = s.deliver_raw(std::move(frame), p.where);
        CHECK(answer.empty());
        CHECK(s.events.empty());
        CHECK(s.dials.empty());
        CHECK(s.digest() == before);
        CHECK(s->counters().datagrams_accepted == accepted);
    };
    auto const hello = [&](puppet& from, node_id const& to) {
        return from.datagram(to, [&](auto& packet) {
            packet.hello(5, 1);
            packet.announce(from.record(99));
        });
    };
    SUBCASE("every bit of a good frame flipped, one at a time") {
        bytes const good = hello(p, s->id());
        for (std::size_t bit = 0; bit < good.size() * 8; ++bit) {
            bytes bad = good;
            bad[bit / 8] ^= static_cast<std::byte>(1U << bit % 8);
            drop(bad);
        }
    }
    SUBCASE("a good frame cut at every length") {
        bytes const good = hello(p, s->id());
        for (std::size_t size = 0; size < good.size(); ++size)
            drop({good.begin(), good.begin() + static_cast<std::ptrdiff_t>(size)});
    }
    SUBCASE("sealed with another key") {
        p.keys.sealing = crypto::fake_sealing{8};
        drop(hello(p, s->id()));
    }
    SUBCASE("of another network") {
        p.keys.network.bytes[3] = std::byte{1};
        drop(hello(p, s->id()));
    }
    SUBCASE("sealed for somebody else") { drop(hello(p, puppet{77}.id())); }
    SUBCASE("a frame of a stream") {
        wire::frame_binding const binding{};
        drop(p.seal({}, &binding, limits::datagram, [&](auto& packet) { packet.hello(5, 1); }));
    }
    SUBCASE("too long") {
        bytes frame = hello(p, s->id());
        frame.resize(limits::datagram + 1);
        drop(std::move(frame));
    }
    SUBCASE("random bytes") {
        seeded_rng rng{4};
        for (int i = 0; i < 2000; ++i) {
            bytes noise(static_cast<std::size_t>(uniform(rng, std::uint64_t{1300})));
            for (std::byte& b : noise) b = static_cast<std::byte>(rng());
            if (i % 2 == 0 && noise.size() > 1) noise[0] = std::byte{wire::envelope::format_version};
            drop(noise);
        }
    }
    CHECK(s->counters().malformed > 0);
}

TEST_CASE("behaviour 35: a frame that decrypts but does not parse is dropped entirely") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet& other = s.add_member(2);
    s.advance(10s);
    std::uint64_t const before = s.digest();
    // A valid accusation, followed by a truncated message.
    bytes plain(200);
    wire::packet_writer writer{plain};
    writer.accuse(message_type::dead, other.key(), 1, std::array{p.key()});
    std::size_t const good = writer.size();
    auto const seal_raw = [&](std::size_t size) { return p.datagram_of(s->id(), byte_view{plain}.first(size)); };
    plain[good] = static_cast<std::byte>(message_type::ping);
    plain[good + 2] = std::byte{16};
    auto const answer = s.deliver_raw(seal_raw(good + 10), p.where);
    CHECK(answer.empty());
    CHECK(s.state_of(other) == member_state::alive);
    CHECK(s.digest() == before);
    CHECK(s->counters().malformed == 1);
    s.deliver_raw(seal_raw(good), p.where);
    CHECK(s.state_of(other) == member_state::dead);
}

TEST_CASE("unknown optional messages are skipped and counted") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    bytes plain(100);
    plain[0] = std::byte{200};
    plain[2] = std::byte{1};
    wire::packet_writer rest{byte_span{plain}.subspan(4)};
    rest.ping(9, 1);
    plain.resize(4 + rest.size());
    auto const answer = s.deliver_raw(p.datagram_of(s->id(), plain), p.where);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::ack)->nonce == 9);
    CHECK(s->counters().messages_skipped == 1);
}

TEST_CASE("a ping is acked once, to its source and with its nonce") {
    stage s{quiet(), 30};
    puppet& p = s.add_member(1);
    ip_endpoint const elsewhere{ip_address::v4(203, 0, 113, 9), 4000};
    bytes const ping = p.datagram(s->id(), [&](auto& packet) { packet.ping(77, 1); });
    auto const answer = s.deliver_raw(ping, elsewhere);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].to == elsewhere);
    REQUIRE(answer[0].find(message_type::ack) != nullptr);
    CHECK(answer[0].find(message_type::ack)->nonce == 77);
    CHECK(answer[0].find(message_type::ack)->incarnation == 30);
    CHECK(s.deliver_raw(ping, elsewhere).empty());
    CHECK(s.refused(gossip_error::replayed) == 1);
}

TEST_CASE("the hello that introduced a member cannot be replayed") {
    stage s{quiet()};
    puppet& p = s.add(1);
    bytes const first = p.call(s->id());
    CHECK(s.deliver_raw(first, p.where).size() == 1);
    REQUIRE(s.state_of(p) == member_state::alive);
    std::uint64_t const before = s.digest();
    CHECK(s.deliver_raw(first, p.where).empty());
    CHECK(s.refused(gossip_error::replayed) == 1);
    CHECK(s.digest() == before);
}

TEST_CASE("an anonymous hello gets this node's record and leaves no state") {
    stage s{quiet()};
    puppet& p = s.add(1);
    std::uint64_t const before = s.digest();
    auto const no_proof = p.call({}, 77);
    p.others_session = 2;
    auto const another_run = p.call(s->id(), 78);
    for (bytes const& call : {no_proof, another_run}) {
        auto const answer = s.deliver_raw(call, p.where);
        REQUIRE(answer.size() == 1);
        CHECK(answer[0].find(message_type::ack) != nullptr);
        CHECK(answer[0].find(message_type::announce, s->id().short_id()) != nullptr);
        CHECK(answer[0].frame.size() <= call.size());
    }
    CHECK(s.digest() == before);
}

TEST_CASE("a node that also speaks a later version of the protocol becomes a member") {
    stage s{quiet()};
    puppet& p = s.add(1);
    p.versions = {2, 3};
    s.deliver_raw(p.call(s->id()), p.where);
    CHECK(s.state_of(p) == member_state::alive);
}

TEST_CASE("a node without a common version is refused, and both sides can report why") {
    stage s{quiet()};
    puppet& p = s.add(1);
    p.versions = {3, 4};
    std::uint64_t const before = s.digest();
    auto const answer = s.deliver_raw(p.call(s->id()), p.where);
    REQUIRE(answer.size() == 1);
    heard const* const record = answer[0].find(message_type::announce, s->id().short_id());
    REQUIRE(record != nullptr);
    CHECK(record->view().versions()->highest == 2);
    CHECK(s.digest() == before);
    CHECK(s.refused(gossip_error::other_version) == 1);
    auto const* const note = s->other_networks().find(p.where, s.now());
    REQUIRE(note != nullptr);
    CHECK(note->why->message() ==
          "contact: requires an upgrade of this node, which does not support its protocol version: 3");
}

TEST_CASE("a forwarded record without a common version is refused") {
    stage s{quiet()};
    puppet &p = s.add_member(1), &other = s.add(2);
    other.versions = {1, 1};
    s.deliver(p, [&](auto& packet) { packet.announce(other.record()); });
    CHECK_FALSE(s.state_of(other));
    CHECK(s.refused(gossip_error::other_version) == 1);
    CHECK(s->counters().signatures_checked == 1); // the member's
    auto const* const note = s->other_networks().find(other.where, s.now());
    REQUIRE(note != nullptr);
    CHECK(*note->why == gossip::contact_error::older_version);
}

TEST_CASE("a handshake of a release before 0.4 removes the member, which stays out until it is upgraded") {
    stage s{quiet()};
    puppet &old = s.add_member(1), &other = s.add_member(2);
    auto const current_flags = old.proof_flags;
    auto const connect = [&] {
        auto const id = s.accept(old.where).value();
        s.frame(id, puppet_stream{old, puppet_stream::side::dialer}.frame(
                        [&](auto& packet) { packet.announce(old.record()); }));
        return id;
    };
    auto const gossip_record = [&] { s.deliver(other, [&](auto& packet) { packet.announce(old.record()); }); };
    for (auto const flags : {std::optional<std::byte>{}, {std::byte{1}}, {std::byte{3}}}) { // 0.1b, 0.1c, 0.2 and 0.3
        REQUIRE(s.state_of(old) == member_state::alive);
        std::uint64_t const refused = s.refused(gossip_error::release_too_old);
        old.proof_flags = flags;
        CHECK(s.closed_by_engine(connect()));
        CHECK_FALSE(s.state_of(old));
        auto const* const note = s->other_networks().find(old.where, s.now());
        REQUIRE(note != nullptr);
        CHECK(*note->why == gossip::contact_error::older_release);

        ++old.incarnation;
        gossip_record();
        CHECK(s.deliver_raw(old.call(s->id()), old.where).empty());
        CHECK_FALSE(s.state_of(old));
        CHECK(s.refused(gossip_error::release_too_old) == refused + 3);

        old.proof_flags = current_flags;
        if (flags) { // it restarts a few seconds later
            old.session = old.incarnation += 5'000'000;
            gossip_record();
        } else { // it has no clock
            old.session = ++old.incarnation;
            connect();
        }
        CHECK(s.state_of(old) == member_state::alive);
        CHECK(s->other_networks().find(old.where, s.now()) == nullptr);
    }
    CHECK(s.fault == "");
}

TEST_CASE("joining a node of a release before 0.4 fails with the advice to upgrade it") {
    stage s{quiet()};
    puppet& old = s.add(1);
    old.proof_flags = std::byte{3};
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.join(old.where, now, out); }));
    s.opened(s.dials.at(0).id);
    CHECK(s.frames.empty());
    gossip::event const* const failure = s.last(event_kind::join_failed);
    REQUIRE(failure != nullptr);
    CHECK(*failure->what == gossip::contact_error::older_release);
}

TEST_CASE("a member cannot impersonate another") {
    stage s{quiet()};
    puppet &p = s.add_member(1), &liar = s.add_member(2);
    std::uint64_t const before = s.digest();
    bytes frame(limits::datagram);
    wire::packet_writer packet{byte_span{frame}.subspan(wire::envelope::head, 100)};
    packet.ping(1, 1);
    wire::envelope head = liar.next_head();
    head.sender = p.key();
    crypto::pair_key const own = liar.pair_with(s->id());
    frame.resize(crypto::seal_paired(liar.keys.sealing, own, head, frame, packet.size()).size());
    CHECK(s.deliver_raw(frame, liar.where).empty());
    CHECK(s->counters().malformed == 1);
    CHECK(s.digest() == before);
}

TEST_CASE("frames of a member's earlier session no longer decrypt") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    bytes const recorded = p.datagram(s->id(), [](auto& packet) { packet.ping(1, 1); });
    p.session = p.incarnation = 2; // it has restarted
    s.announce(p);
    REQUIRE(s.state_of(p) == member_state::alive);
    CHECK(s.deliver_raw(recorded, p.where).empty());
    CHECK(s->counters().malformed == 1);
}

TEST_CASE("a member that was rolled back is accepted again once it acks a ping") {
    stage s{gossip::lan()};
    s.polite = false;
    puppet& p = s.add_member(1);
    p.counter = 100'000;
    s.deliver(p, [](auto& packet) { packet.ping(1, 1); });
    p.counter = 10; // as if restored from a snapshot
    CHECK(s.deliver(p, [](auto& packet) { packet.ping(2, 1); }).empty());
    CHECK(s.deliver(p, [](auto& packet) { packet.ack(12345, 1); }).empty());
    CHECK(s.refused(gossip_error::replayed) == 2);
    s.forget();
    while (s.sent_count(message_type::ping) == 0) REQUIRE(s.advance(50ms));
    std::uint64_t const nonce = s.sent_to(p).back().find(message_type::ping)->nonce;
    bytes const answer = p.datagram(s->id(), [&](auto& packet) { packet.ack(nonce, 1); });
    s.deliver_raw(answer, p.where);
    CHECK(s.deliver(p, [](auto& packet) { packet.ping(3, 1); }).size() == 1);
    CHECK(s.refused(gossip_error::replayed) == 2);
    s.deliver_raw(answer, p.where);
    CHECK(s.refused(gossip_error::replayed) == 3);
}

TEST_CASE("an overtaken ack is accepted without rewinding the replay window") {
    stage s{gossip::lan()};
    s.polite = false;
    puppet& p = s.add_member(1);
    s.forget();
    while (s.sent_count(message_type::ping) == 0) REQUIRE(s.advance(50ms));
    std::uint64_t const nonce = s.sent_to(p).back().find(message_type::ping)->nonce;
    bytes const overtaken = p.datagram(s->id(), [&](auto& packet) { packet.ack(nonce, 1); });
    p.counter += 100;
    bytes const ping = p.datagram(s->id(), [](auto& packet) { packet.ping(5, 1); });
    CHECK(s.deliver_raw(ping, p.where).size() == 1);
    s.deliver_raw(overtaken, p.where);
    CHECK(s.refused(gossip_error::replayed) == 0);
    for (bytes const& recorded : {ping, overtaken}) CHECK(s.deliver_raw(recorded, p.where).empty());
    CHECK(s.refused(gossip_error::replayed) == 2);
}

TEST_CASE("a prefetched datagram is attributed correctly after the table changes") {
    stage s{quiet()};
    puppet &a = s.add_member(1), &b = s.add_member(2);
    auto const ping = [&](puppet& by) {
        return by.datagram(s->id(), [&](auto& packet) { packet.ping(7, by.incarnation); });
    };
    bytes const first = ping(a), second = ping(b);
    s->expect_following(second);
    CHECK(s.deliver_raw(first, a.where).size() == 1);
    s->expect_following({});
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.ban(b.id(), now, out); }));
    puppet& c = s.add_member(3); // has the row of the banned one
    CHECK(s.deliver_raw(second, b.where).empty());
    CHECK(s.refused(gossip_error::unknown_subject) == 1);
    CHECK(s.deliver_raw(ping(c), c.where).size() == 1);
}

TEST_CASE("a frame that claims to be from this node itself is refused") {
    stage s{quiet()};
    puppet self{stage::own_seed};
    CHECK(s.deliver(self, [&](auto& packet) { packet.hello(1, 1); }).empty());
    CHECK(s.refused(gossip_error::from_self) == 1);
    CHECK(s->known_count() == 1);
}

TEST_CASE("a ping with a newer incarnation triggers a request for the record") {
    stage s{quiet()};
    puppet& p = s.add_member(1, 5);
    auto answer = s.deliver(p, [&](auto& packet) { packet.ping(1, 5); });
    CHECK(answer[0].find(message_type::want) == nullptr);
    answer = s.deliver(p, [&](auto& packet) { packet.ping(2, 6); });
    REQUIRE(answer[0].find(message_type::want, p.key()) != nullptr);
    CHECK(answer[0].find(message_type::want, p.key())->incarnation == 5);
}

TEST_CASE("a node that lost its incarnation is sent its own newer record") {
    stage s{quiet()};
    puppet& p = s.add_member(1, 50);
    auto const answer = s.deliver(p, [&](auto& packet) { packet.ping(1, 2); });
    REQUIRE(answer.size() == 1);
    REQUIRE(answer[0].find(message_type::announce, p.key()) != nullptr);
    CHECK(answer[0].find(message_type::announce, p.key())->view().incarnation() == 50);
}

TEST_CASE("a dead member that sends a packet is told so, and can refute at once") {
    stage s{quiet()};
    puppet& other = s.add_member(1);
    puppet& p = s.add_member(2, 5);
    s.accuse(other, message_type::dead, p, 5);
    auto const answer = s.deliver(p, [&](auto& packet) { packet.ping(1, 5); });
    REQUIRE(answer.size() == 1);
    REQUIRE(answer[0].find(message_type::dead, p.key()) != nullptr);
    CHECK(answer[0].find(message_type::dead, p.key())->incarnation == 5);
    CHECK(s.state_of(p) == member_state::dead);
}

TEST_CASE("a hello gets this node's record, and a record request gets only a newer one") {
    stage s{quiet(), 12};
    puppet& p = s.add_member(1, 5);
    auto answer = s.deliver(p, [&](auto& packet) { packet.hello(8, 5); });
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::ack)->nonce == 8);
    CHECK(answer[0].find(message_type::announce, s->id().short_id())->view().incarnation() == 12);
    s.advance(10s);
    s.forget();
    CHECK(s.deliver(p, [&](auto& packet) { packet.want(s->id().short_id(), 12); }).empty());
    answer = s.deliver(p, [&](auto& packet) { packet.want(s->id().short_id(), 11); });
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::announce, s->id().short_id()) != nullptr);
    CHECK(s.deliver(p, [&](auto& packet) { packet.want(puppet{90}.key(), 0); }).empty());
    CHECK(s.refused(gossip_error::unknown_subject) == 1);
}

TEST_CASE("state exchange messages are refused in a datagram") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.forget();
    s.deliver(p, [&](auto& packet) {
        packet.exchange_begin(0);
        packet.exchange_end(0);
    });
    CHECK(s.refused(gossip_error::message_out_of_place) == 2);
    CHECK(s.sent.empty());
    CHECK(s.frames.empty());
}

TEST_CASE("an acked hello starts one state exchange with the responder") {
    stage s{quiet()};
    puppet& p = s.add(1);
    ip_endpoint const where{ip_address::v4(203, 0, 113, 1), 9000};
    s.call([&](auto& e, auto now, auto& out) {
        e.hello(where, now, out);
        return 0;
    });
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].to == where);
    auto const* hello = s.sent[0].find(message_type::hello);
    REQUIRE(hello != nullptr);
    CHECK(s.sent[0].find(message_type::announce, s->id().short_id()) != nullptr);
    s.deliver_raw(p.call_back(hello->nonce + 2), where);
    CHECK(s.dials.empty());
    CHECK_FALSE(s.state_of(p));
    s.deliver_raw(p.call_back(hello->nonce), where);
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == where);
    s.deliver_raw(p.call_back(hello->nonce), where);
    CHECK(s.dials.size() == 1);
}

TEST_CASE("a hello acked during a join to the same address opens no second connection") {
    stage s{quiet()};
    puppet& p = s.add(1);
    s.call([&](auto& e, auto now, auto& out) {
        e.hello(p.where, now, out);
        return e.join(p.where, now, out);
    });
    REQUIRE(s.dials.size() == 1);
    std::uint64_t const nonce = s.sent.at(0).find(message_type::hello)->nonce;
    s.deliver_raw(p.call_back(nonce), p.where);
    CHECK(s.state_of(p) == member_state::alive);
    CHECK(s.dials.size() == 1);
}

TEST_CASE("an unproven address gets at most three times what it sent") {
    stage s{quiet()};
    std::vector<puppet*> members;
    for (std::uint64_t i = 1; i <= 20; ++i) {
        puppet& p = s.add(i);
        p.self.version = std::string(31, 'v');
        for (char c = 'a'; c < 'e'; ++c) p.self.labels.push_back({std::string(1, c), std::string(100, 'x')});
        s.announce(p);
        members.push_back(&p);
    }
    REQUIRE(s->queued() > 10); // plenty to say
    ip_endpoint const victim{ip_address::v4(203, 0, 113, 66), 53};
    auto const ratio = [&](puppet& from, auto&& fill) {
        bytes const frame = from.datagram(s->id(), fill);
        std::size_t out = 0;
        for (auto const& d : s.deliver_raw(frame, victim)) {
            if (d.to == victim) out += d.frame.size();
        }
        CHECK(out > 0);
        CHECK(out <= 3 * frame.size());
    };
    ratio(*members[0], [](auto& packet) { packet.ping(1, 1); });
    ratio(*members[0], [&](auto& packet) {
        for (puppet* p : members) packet.want(p->key(), 0);
    });
    ratio(*members[0], [&](auto& packet) {
        packet.ping(1, 1);
        packet.announce(members[1]->record());
    });
    // With a digest, and with something else that needs a reply.
    ratio(*members[0], [&](auto& packet) {
        packet.ping(1, 1);
        packet.want(members[2]->key(), 0);
        packet.digest(wire::digest_kind::ask, 20, 1);
    });
    // As a helper, the node returns the target's ack to the source of the request.
    {
        s.forget();
        bytes const frame =
            members[0]->datagram(s->id(), [&](auto& packet) { packet.indirect_ping(1, members[3]->key()); });
        auto const pings = s.deliver_raw(frame, victim);
        REQUIRE(pings.size() == 1);
        std::uint64_t const nonce = pings[0].find(message_type::ping)->nonce;
        auto const passed = s.deliver(*members[3], [&](auto& packet) { packet.ack(nonce, 1); });
        std::size_t out = 0;
        for (auto const& d : passed) out += d.to == victim ? d.frame.size() : 0;
        CHECK(out > 0);
        CHECK(out <= 3 * frame.size());
    }
    // A proven address also gets piggybacked updates.
    s.prove(*members[0]);
    s.forget();
    auto const full = s.deliver(*members[0], [](auto& packet) { packet.ping(1, 1); });
    REQUIRE(full.size() == 1);
    CHECK(full[0].frame.size() > 600);
}

TEST_CASE("a source over its rate limit is dropped, and junk and replays do not count towards it") {
    auto t = quiet();
    t.packets_per_source = 50;
    stage s{t};
    puppet& p = s.add_member(1);
    s.sleep(3s);
    bytes const recorded = p.datagram(s->id(), [&](auto& packet) { packet.ping(1, 1); });
    for (int i = 0; i < 200; ++i) {
        s.deliver_raw(recorded, p.where);
        s.deliver_raw(bytes(77), p.where);
    }
    CHECK(s.refused(gossip_error::source_over_budget) == 0);
    for (int i = 0; i < 200; ++i) s.deliver(p, [&](auto& packet) { packet.ping(1, 1); });
    CHECK(s.refused(gossip_error::source_over_budget) == 151);
    s.sleep(3s);
    CHECK(s.deliver(p, [&](auto& packet) { packet.ping(1, 1); }).size() == 1);
}

TEST_CASE("record requests are rate-limited") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    std::size_t wants = 0;
    for (std::uint64_t i = 1; i <= 500; ++i) {
        auto const answer = s.deliver(p, [&](auto& packet) {
            packet.accuse(message_type::suspect, static_cast<short_id>(i), 1, std::array{p.key()});
        });
        for (auto const& d : answer) wants += d.find(message_type::want) != nullptr ? 1U : 0U;
    }
    CHECK(wants == 100);
}

TEST_CASE("replaying all datagrams in random order changes no state and raises no event") {
    cluster c{4};
    std::vector<cluster::recorded> tape;
    c.tape = &tape;
    c.join_all();
    REQUIRE(c.run_until([&] { return c.all_see_all(); }, 30s));
    c.run_for(20s);
    description d = c[1].self();
    d.version = "2";
    c.call(1, [&](auto& e, auto now, auto& out) { REQUIRE(e.update(d, now, out).has_value()); });
    c.drops = [](std::size_t from, std::size_t to) { return from == 2 || to == 2; };
    c.blocks_stream = c.drops;
    REQUIRE(c.run_until([&] { return c.all_see(2, member_state::dead); }, 120s));
    c.drops = {};
    c.blocks_stream = {};
    REQUIRE(c.run_until([&] { return c.all_see_all(); }, 120s));
    c.call(3, [](auto& e, auto now, auto& out) { e.leave(now, out); });
    REQUIRE(c.run_until([&] { return c.all_see(3, member_state::left); }, 30s));
    c.run_for(20s);
    c.tape = nullptr;
    REQUIRE(tape.size() > 200);

    c.drops = [](std::size_t, std::size_t) { return true; };
    std::vector<std::uint64_t> before;
    std::vector<std::size_t> told;
    for (std::size_t i = 0; i < 4; ++i) {
        before.push_back(c.digest(i));
        told.push_back(c.at(i).events.size());
    }
    seeded_rng rng{9};
    shuffle(std::span{tape}, rng);
    for (auto const& r : tape) c.deliver(r.to, r.frame, r.from);
    for (std::size_t i = 0; i < 4; ++i) {
        CHECK(c.digest(i) == before[i]);
        CHECK(c.at(i).events.size() == told[i]);
    }
    CHECK(c[0].counters().refused(gossip_error::replayed) > 50);
    CHECK(c.fault == "");
}

TEST_CASE("a datagram from any proven address gets a full reply") {
    auto const answer_from = [](ip_endpoint const& source, std::optional<ip_endpoint> proven) {
        stage s{quiet()};
        puppet& p = s.add(1);
        p.self.addresses.push_back({ip_address::v4(100, 64, 0, 1), 0, address_kind::overlay});
        s.announce(p);
        if (proven) s.prove(p, proven);
        for (std::uint64_t i = 10; i < 20; ++i) s.add_member(i); // news
        auto const sent = s.deliver(p, [&](auto& packet) { packet.ping(5, 1); }, source);
        std::size_t records = 0;
        for (auto const& d : sent) {
            CHECK(d.to == source);
            for (heard const& h : d.messages) records += h.type == message_type::announce ? 1U : 0U;
        }
        return records;
    };
    ip_endpoint const overlay{ip_address::v4(100, 64, 0, 1), 9000};
    CHECK(answer_from(address_of(1), std::nullopt) <= 1); // three times the request
    CHECK(answer_from(address_of(1), address_of(1)) >= 4);
    CHECK(answer_from(overlay, overlay) >= 4);
    CHECK(answer_from(overlay, address_of(1)) <= 1);
    CHECK(answer_from({overlay.address, 4444}, overlay) >= 4); // another socket of that machine
    CHECK(answer_from({ip_address::v4(100, 64, 0, 2), 9000}, address_of(1)) <= 1);
}

TEST_CASE("the ack of a ping from an unannounced address reports that address") {
    stage s{quiet()};
    puppet& p = s.add(1);
    p.self.addresses.push_back({ip_address::v4(198, 51, 100, 9), 4009, address_kind::observed});
    s.announce(p);
    auto const told = [&](ip_endpoint const& source) {
        auto const sent = s.deliver(p, [&](auto& packet) { packet.ping(5, 1); }, source);
        REQUIRE(sent.size() == 1);
        CHECK(sent[0].to == source);
        CHECK(sent[0].find(message_type::ack) != nullptr);
        auto const* seen = sent[0].find(message_type::observed);
        return seen == nullptr ? ip_endpoint{} : seen->where;
    };
    ip_endpoint const outside{ip_address::v4(198, 51, 100, 7), 4001};
    CHECK(told(p.where) == ip_endpoint{});
    CHECK(told(outside) == outside);
    CHECK(told({p.where.address, 4444}) == ip_endpoint{p.where.address, 4444});
    // An observed address is reported too, so that the member notices when it changes.
    CHECK(told({ip_address::v4(198, 51, 100, 9), 4009}) == ip_endpoint{ip_address::v4(198, 51, 100, 9), 4009});
    // A packet that asks nothing gets no reply.
    CHECK(s.deliver(p, [&](auto& packet) { packet.want(p.key(), 99); }, outside).empty());
    CHECK(s.fault == "");
}

TEST_CASE("a new node behind NAT is told its observed address") {
    stage s{quiet()};
    puppet& p = s.add(1);
    ip_endpoint const outside{ip_address::v4(198, 51, 100, 7), 4001};
    auto const sent = s.deliver(
        p,
        [&](auto& packet) {
            packet.hello(5, 1);
            packet.announce(p.record());
        },
        outside);
    REQUIRE(sent.size() == 1);
    REQUIRE(sent[0].find(message_type::observed) != nullptr);
    CHECK(sent[0].find(message_type::observed)->where == outside);
}
