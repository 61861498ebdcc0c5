// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests the local node's record: refutation, earlier sessions, clones (nodes with the same key), updates, leaving.
#include <peerkit/gossip/dissemination/own_record.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// A description that exceeds the record size limit.
description too_large() {
    description d = description_of(stage::own_seed);
    for (char c = 'a'; c < 'a' + 12; ++c)
        d.labels.push_back({std::string(1, c), std::string(limits::label_value, 'x')});
    return d;
}

} // namespace

TEST_CASE("behaviour 24: an accused node refutes with its next incarnation, both in the response and by gossip") {
    stage s{quiet(), 10};
    puppet& a = s.add_member(1);
    for (auto how : {message_type::suspect, message_type::dead}) {
        std::uint64_t const accused = s->incarnation();
        auto const answer =
            s.deliver(a, [&](auto& packet) { packet.accuse(how, s->id().short_id(), accused, std::array{a.key()}); });
        CHECK(s->incarnation() == accused + 1);
        REQUIRE(answer.size() == 1);
        auto const* refutation = answer[0].find(message_type::announce, s->id().short_id());
        REQUIRE(refutation != nullptr);
        CHECK(refutation->view().incarnation() == accused + 1);
        CHECK(s.last(event_kind::self_refuted)->by == a.key());
    }
    CHECK(s->counters().refutations == 2);
    CHECK(s->queued() > 0);
    CHECK(wire::record_view::trusted(s.persisted.back()).incarnation() == 12);
    CHECK(s.fault == "");
}

TEST_CASE("an accusation against a past or future incarnation is not refuted") {
    stage s{quiet(), 10};
    puppet& a = s.add_member(1);
    auto const accuse_self = [&](std::uint64_t incarnation) {
        return s.deliver(a, [&](auto& packet) {
            packet.accuse(message_type::dead, s->id().short_id(), incarnation, std::array{a.key()});
        });
    };
    for (std::uint64_t incarnation : {std::uint64_t{1}, std::uint64_t{9}}) {
        auto const answer = accuse_self(incarnation);
        REQUIRE(answer.size() == 1);
        CHECK(answer[0].find(message_type::announce, s->id().short_id()) != nullptr);
    }
    for (std::uint64_t incarnation : {std::uint64_t{11}, limits::incarnation - 1}) {
        auto const answer = accuse_self(incarnation);
        REQUIRE(answer.size() == 1);
        CHECK(answer[0].find(message_type::want, s->id().short_id()) != nullptr);
    }
    CHECK(s->incarnation() == 10);
    CHECK(s.refused(gossip_error::stale) == 2);
    CHECK(s.refused(gossip_error::unproven) == 2);
    CHECK(s->counters().refutations == 0);
}

TEST_CASE("a departure that has outlived its record reaches the running member, which continues above it") {
    using message = wire::detail::departures_view;
    stage s{quiet(), 10};
    puppet& reporter = s.add_member(1);
    puppet& restarted = s.add_member(2);
    auto const report = [&](short_id subject, std::uint64_t incarnation) {
        std::array const departed{wire::detail::departed_member{subject, incarnation}};
        s.deliver(reporter, [&](auto& packet) { message::write(packet, message::kind::news, {}, departed); });
    };
    report(s->id().short_id(), limits::last_incarnation - 2);
    CHECK(s->incarnation() == 10);
    report(s->id().short_id(), 500);
    CHECK(s->incarnation() == 501);

    report(restarted.key(), 500);
    CHECK(s.sent_count(message_type::departures) == 1);
    CHECK(s.state_of(restarted) == membership::member_state::suspect);
    CHECK(s.fault == "");
}

TEST_CASE("refutations are rate limited during a flood of accusations, and resume afterwards") {
    stage s{quiet(), 10};
    puppet& a = s.add_member(1);
    std::uint64_t incarnation = s->incarnation();
    s.deliver(a, [&](auto& packet) {
        while (packet.accuse(message_type::suspect, s->id().short_id(), incarnation, std::array{a.key()}))
            ++incarnation;
    });
    CHECK(incarnation > 30);
    CHECK(s->incarnation() == 20);
    s.sleep(1s);
    s.deliver(a, [&](auto& packet) {
        packet.accuse(message_type::dead, s->id().short_id(), s->incarnation(), std::array{a.key()});
    });
    CHECK(s->incarnation() == 21);
    CHECK(s.fault == "");
}

TEST_CASE("a refutation increments the incarnation by one, however large it is") {
    for (std::uint64_t n :
         {std::uint64_t{1}, std::uint64_t{0xffffffff}, std::uint64_t{0x100000000}, limits::incarnation - 2}) {
        stage s{quiet(), n};
        puppet& a = s.add_member(1);
        s.deliver(
            a, [&](auto& packet) { packet.accuse(message_type::suspect, s->id().short_id(), n, std::array{a.key()}); });
        CHECK(s->incarnation() == n + 1);
    }
}

TEST_CASE("a node that receives a newer record of its own continues at a higher incarnation") {
    stage s{quiet(), 3};
    puppet& a = s.add_member(1);
    puppet former{stage::own_seed};
    auto const answer = s.deliver(a, [&](auto& packet) { packet.announce(former.record(900)); });
    CHECK(s->incarnation() == 901);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].find(message_type::announce, s->id().short_id())->view().incarnation() == 901);
    CHECK(s.count(event_kind::conflict) == 0);
    // Even if the earlier session had left.
    s.deliver(a, [&](auto& packet) { packet.announce(former.record(1000, true)); });
    CHECK(s->incarnation() == 1001);
    CHECK(s->find(s->id())->state() == member_state::alive);
    // An older record changes nothing.
    s.deliver(a, [&](auto& packet) { packet.announce(former.record(900)); });
    CHECK(s->incarnation() == 1001);
    // A forged record is rejected.
    bytes forged = former.record(5000);
    forged.back() ^= std::byte{1};
    s.deliver(a, [&](auto& packet) { packet.announce(forged); });
    CHECK(s->incarnation() == 1001);
    CHECK(s.refused(gossip_error::bad_signature) == 1);
}

TEST_CASE("a restarted node raises its session number above its earlier incarnation") {
    stage s{quiet(), 3};
    puppet& a = s.add_member(1);
    puppet former{stage::own_seed};
    s.deliver(a, [&](auto& packet) { packet.announce(former.record(900)); });
    s.forget();
    auto const answer = s.deliver(a, [&](auto& packet) { packet.ping(5, 1); });
    REQUIRE(answer.size() == 1);
    auto const head = wire::envelope::decode(answer[0].frame);
    CHECK(head->session > 900);
}

TEST_CASE("two nodes with the same key do not raise their incarnations forever, and the conflict is reported") {
    stage s{quiet(), 3};
    puppet& a = s.add_member(1);
    puppet clone{stage::own_seed};
    clone.self.version = "other";
    for (int i = 0; i < 1000; ++i) {
        s.deliver(a, [&](auto& packet) { packet.announce(clone.record(s->incarnation() + 1)); });
        s.sleep(1ms);
    }
    CHECK(s->incarnation() < 30);
    CHECK(s.count(event_kind::conflict) == 1);
}

TEST_CASE("a node stops yielding when a member can reach it but not its clone") {
    stage s{quiet(), 3};
    puppet& a = s.add_member(1);
    puppet clone{stage::own_seed};
    clone.self.addresses = {{ip_address::v4(10, 9, 9, 9), 0, address_kind::local}}; // wins the tie-break
    clone.self.gossip_port = 65535;
    std::uint64_t const taken = s->incarnation() + 1;
    s.deliver(a, [&](auto& packet) { packet.announce(clone.record(taken)); });
    REQUIRE(s->incarnation() < taken);
    s.deliver(a, [&](auto& packet) {
        packet.ping(5, 1);
        packet.observed(s->find(s->id())->endpoint());
    });
    CHECK(s.count(event_kind::unreachable_address) == 0);
    s.deliver(a, [&](auto& packet) { packet.announce(clone.record(taken)); });
    CHECK(s->incarnation() > taken);
}

TEST_CASE("an update is gossiped with the next incarnation and persisted") {
    stage s{quiet(), 7};
    puppet& p = s.add_member(1);
    s.advance(10s);
    s.forget();
    description changed = s->self();
    changed.version = "2.0";
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.update(changed, now, out); }).has_value());
    CHECK(s->incarnation() == 8);
    CHECK(s->self().version == "2.0");
    REQUIRE(s.persisted.size() == 1);
    CHECK(wire::record_view::trusted(s.persisted[0]).version() == "2.0");
    s.advance(1s);
    bool told = false;
    for (auto const& d : s.sent_to(p)) told = told || d.find(message_type::announce, s->id().short_id()) != nullptr;
    CHECK(told);
}

TEST_CASE("an invalid update returns a typed error and changes nothing") {
    stage s{quiet(), 7};
    s.add_member(1);
    s.advance(10s);
    std::uint64_t const before = s.digest();
    description const held = s->self();
    auto const refused = [&](description d) {
        auto const done = s.call([&](auto& e, auto now, auto& out) { return e.update(std::move(d), now, out); });
        REQUIRE_FALSE(done.has_value());
        CHECK(s.digest() == before);
        CHECK(s->self() == held);
        CHECK(s->queued() == 0);
        return done.error();
    };
    CHECK(refused(too_large()) == wire::wire_error::record_too_large);
    description bad = held;
    bad.name = "";
    CHECK(refused(bad) == core_error::empty);
    bad = held;
    bad.addresses.clear();
    CHECK(refused(bad) == core_error::empty);
    CHECK(refused(bad).field() == "addresses");
    s.forget();
    CHECK(s.persisted.empty());
}

TEST_CASE("a leaving node gossips its leave message, raises self_left, and then sends nothing more") {
    stage s{quiet(), 7};
    puppet& p = s.add_member(1);
    puppet& other = s.add_member(2);
    s.advance(10s);
    s.forget();
    s.call([&](auto& e, auto now, auto& out) {
        e.leave(now, out);
        return 0;
    });
    CHECK(s->leaving());
    CHECK(s->running());
    CHECK(s->incarnation() == 8);
    REQUIRE(s.persisted.size() == 1);
    CHECK(wire::record_view::trusted(s.persisted[0]).left());
    s.advance(5s);
    CHECK(s.count(event_kind::self_left) == 1);
    CHECK_FALSE(s->running());
    CHECK(s->next_deadline() == never);
    std::size_t told = 0;
    for (auto const& d : s.sent) {
        auto const* m = d.find(message_type::announce, s->id().short_id());
        if (m != nullptr) {
            CHECK(m->view().left());
            ++told;
        }
    }
    CHECK(told > 3);
    s.forget();
    s.deliver(p, [&](auto& packet) { packet.ping(1, 1); });
    s.deliver(other,
              [&](auto& packet) { packet.accuse(message_type::dead, s->id().short_id(), 8, std::array{other.key()}); });
    s.tick();
    CHECK(s.sent.empty());
    CHECK(s.events.empty());
}

TEST_CASE("behaviour 27: a leaving node refutes neither accusations nor its own newer records") {
    stage s{quiet(), 7};
    puppet& p = s.add_member(1);
    puppet former{stage::own_seed};
    s.call([&](auto& e, auto now, auto& out) {
        e.leave(now, out);
        return 0;
    });
    s.deliver(p, [&](auto& packet) {
        packet.accuse(message_type::suspect, s->id().short_id(), 8, std::array{p.key()});
        packet.announce(former.record(50));
        packet.announce(former.record(8));
    });
    CHECK(s->incarnation() == 8);
    CHECK(s->find(s->id())->state() == member_state::left);
    CHECK(s->leaving());
    CHECK(s.fault == "");
}

TEST_CASE("self_left is raised once, even if the last round and the leave timeout fall in the same late tick") {
    for (int rounds = 0; rounds < 8; ++rounds) {
        stage s{quiet()};
        s.add_member(1);
        s.advance(10s);
        s.call([&](auto& e, auto now, auto& out) {
            e.leave(now, out);
            return 0;
        });
        for (int i = 0; i < rounds && s->running(); ++i) {
            s.sleep(std::max(duration::zero(), s->next_deadline() - s.now()));
            s.tick();
        }
        s.sleep(60s);
        s.tick();
        s.tick();
        CHECK(s.count(event_kind::self_left) == 1);
        CHECK_FALSE(s->running());
    }
}

TEST_CASE("a node with no other members leaves immediately") {
    stage s{quiet()};
    s.call([&](auto& e, auto now, auto& out) {
        e.leave(now, out);
        return 0;
    });
    CHECK(s.count(event_kind::self_left) == 1);
    CHECK_FALSE(s->running());
    CHECK(s.sent.empty());
}

TEST_CASE("a node whose other members are all dead leaves immediately") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.accuse(p, message_type::dead, p, 1);
    s.call([&](auto& e, auto now, auto& out) {
        e.leave(now, out);
        return 0;
    });
    CHECK(s.count(event_kind::self_left) == 1);
}

TEST_CASE("a node at the maximum incarnation can still leave") {
    stage s{quiet(), limits::incarnation - 1};
    s.add_member(1);
    s.call([&](auto& e, auto now, auto& out) {
        e.leave(now, out);
        return 0;
    });
    s.advance(10s);
    CHECK(s.count(event_kind::self_left) == 1);
    CHECK_FALSE(s->running());
}

TEST_CASE("a leaving node that still has a live peer is not reported as isolated") {
    stage s{quiet()};
    puppet& a = s.add_member(1);
    puppet& b = s.add_member(2);
    auto const id = s.accept(a.where);
    puppet_stream stream{a, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([&](auto& packet) {
        packet.exchange_begin(0);
        packet.exchange_end(0);
    }));
    REQUIRE(s->joined());
    s.call([&](auto& e, auto now, auto& out) {
        e.leave(now, out);
        return 0;
    });
    s.accuse(a, message_type::dead, b, 1);
    CHECK(s.count(event_kind::isolated) == 0);
}

TEST_CASE("of two nodes with one key at different addresses, the higher-sorting one wins and a conflict is raised") {
    stage s{quiet(), 1'000'000};
    puppet& a = s.add_member(1);
    puppet clone{stage::own_seed};
    clone.self.addresses = {{ip_address::v4(10, 9, 9, 9), 0, address_kind::local}};
    auto const hear = [&](std::uint64_t incarnation) {
        s.sleep(30s);
        s.deliver(a, [&](auto& packet) { packet.announce(clone.record(incarnation)); });
    };
    SUBCASE("the node overrides a clone that sorts lower") {
        clone.self.api_port = 0;
        clone.self.gossip_port = 1;
        for (int i = 0; i < 5; ++i) {
            std::uint64_t const before = s->incarnation();
            hear(before + 1);
            CHECK(s->incarnation() == before + 2);
        }
        CHECK(s.count(event_kind::conflict) == 5);
    }
    SUBCASE("the node yields to a clone that sorts higher, and retries after ten minutes") {
        clone.self.gossip_port = 65535;
        hear(1'000'001);
        CHECK(s->incarnation() == 1'000'000);
        CHECK(s.count(event_kind::conflict) == 1);
        for (int i = 0; i < 15; ++i) hear(1'000'001);
        CHECK(s->incarnation() == 1'000'000);
        s.sleep(5min);
        hear(1'000'001);
        CHECK(s->incarnation() == 1'000'002);
        hear(1'000'003);
        CHECK(s->incarnation() == 1'000'002);
    }
    SUBCASE("the node stops yielding when the clone is declared dead") {
        clone.self.gossip_port = 65535;
        hear(1'000'001);
        CHECK(s->incarnation() == 1'000'000);
        s.deliver(a, [&](auto& packet) {
            packet.accuse(message_type::dead, s->id().short_id(), 1'000'001, std::array{a.key()});
        });
        CHECK(s->incarnation() == 1'000'000); // not proven yet
        hear(1'000'001);
        CHECK(s->incarnation() == 1'000'002);
    }
    SUBCASE("the node stops yielding when the clone's record and death arrive in one packet") {
        clone.self.gossip_port = 65535;
        hear(1'000'001);
        CHECK(s->incarnation() == 1'000'000);
        s.deliver(a, [&](auto& packet) {
            packet.announce(clone.record(1'000'001));
            packet.accuse(message_type::dead, s->id().short_id(), 1'000'001, std::array{a.key()});
        });
        CHECK(s->incarnation() == 1'000'002);
    }
    SUBCASE("a much higher incarnation at another address is an earlier session, and raises no conflict") {
        clone.self.gossip_port = 65535;
        hear(9'000'000);
        CHECK(s->incarnation() == 9'000'001);
        CHECK(s.count(event_kind::conflict) == 0);
    }
    SUBCASE("a record with the same address is never a clone, however close its incarnation") {
        clone.self = description_of(stage::own_seed);
        clone.self.version = "zzz";
        hear(1'000'001);
        CHECK(s->incarnation() == 1'000'002);
        CHECK(s.count(event_kind::conflict) == 0);
    }
    CHECK(s.fault == "");
}

TEST_CASE("a node sends no probes while it yields to its clone") {
    auto t = gossip::lan();
    t.exchange_period = t.contact_period = 100h;
    t.tombstone_time = 1000h;
    stage s{t, 1'000'000};
    REQUIRE(s.started);
    s.polite = false;
    puppet& a = s.add_member(1);
    puppet clone{stage::own_seed};
    clone.self.addresses = {{ip_address::v4(10, 9, 9, 9), 0, address_kind::local}};
    clone.self.gossip_port = 65535;
    s.deliver(a, [&](auto& packet) { packet.announce(clone.record(1'000'001)); });
    s.advance(5min);
    CHECK(s->counters().probes == 0);
    CHECK(s.state_of(a) == member_state::alive);
    SUBCASE("probing resumes after ten minutes") { s.advance(6min); }
    SUBCASE("probing resumes when a member pings this node") {
        s.deliver(a, [&](auto& packet) { packet.ping(7, 1); });
        s.advance(10s);
    }
    CHECK(s->counters().probes > 0);
}

namespace {

/// A node, and a clone of it at another address.
struct cloned_node {
    stage s{quiet(), 1'000'000};
    puppet clone = [] {
        puppet p{stage::own_seed};
        p.where = {ip_address::v4(10, 9, 9, 9), 9000};
        p.self.addresses = {{p.where.address, 0, address_kind::local}};
        p.session = 2'000'000;
        return p;
    }();

    /// Sends under the network key alone, since two nodes with one identity have no pair key.
    template <typename Fill>
    void send_from_clone(Fill&& fill) {
        s.deliver_raw(clone.datagram({}, fill), clone.where);
    }
    /// Pings the node from the clone, and optionally acknowledges the ping that comes back.
    void ping_from_clone(bool answers) {
        send_from_clone([](auto& packet) { packet.ping(7, 1); });
        s.tick();
        ack_pings(answers);
    }
    void ack_pings(bool answers) {
        for (auto const& sent : s.sent_to(clone)) {
            if (auto const* ping = sent.find(message_type::ping); ping != nullptr && answers)
                send_from_clone([&](auto& packet) { packet.ack(ping->nonce, 1); });
        }
        s.forget();
    }
};

} // namespace

TEST_CASE("a node reports its clone's address once the clone has answered a ping") {
    cloned_node c;
    c.send_from_clone([](auto& packet) { packet.ping(7, 1); });
    c.s.tick();
    auto const sent = c.s.sent_to(c.clone);
    REQUIRE(sent.size() == 2);
    CHECK(sent[0].find(message_type::ack) != nullptr); // lets the clone detect the conflict too
    auto const* const ping = sent[1].find(message_type::ping);
    REQUIRE(ping != nullptr);
    CHECK(c.s.count(event_kind::conflict) == 0); // the ping could be a replay
    c.send_from_clone([&](auto& packet) { packet.ack(ping->nonce, 1); });
    REQUIRE(c.s.last(event_kind::conflict) != nullptr);
    CHECK(c.s.last(event_kind::conflict)->where == c.clone.where);
    CHECK(*c.s.last(event_kind::conflict)->what == gossip::contact_error::identity_in_use);
    CHECK(c.s->rival().proven());
}

TEST_CASE("a replayed packet from an earlier session is not mistaken for a clone") {
    cloned_node c;
    c.ping_from_clone(false);
    c.s.advance(10s);
    CHECK(c.s.count(event_kind::conflict) == 0);
    CHECK_FALSE(c.s->rival().proven());
}

TEST_CASE("a node ignores its own packet when it loops back") {
    cloned_node c;
    puppet& a = c.s.add_member(1);
    auto const answer = c.s.deliver(a, [](auto& packet) { packet.ping(5, 1); });
    REQUIRE(answer.size() == 1);
    CHECK(c.s.deliver_raw(answer[0].frame, c.s.own_address()).empty());
    CHECK(c.s->rival().next() == never);
}

TEST_CASE("a yielding node takes over within seconds after its clone stops responding") {
    cloned_node c;
    puppet& a = c.s.add_member(1);
    c.clone.self.gossip_port = 65535; // sorts higher
    c.clone.where.port = 65535;
    c.s.sleep(30s);
    c.s.deliver(a, [&](auto& packet) { packet.announce(c.clone.record(1'000'001)); });
    REQUIRE(c.s->incarnation() == 1'000'000);
    c.s.tick();
    c.ack_pings(true);
    REQUIRE(c.s->rival().proven());
    c.s.advance(15s);
    CHECK(c.s->incarnation() == 1'000'002);
    CHECK_FALSE(c.s->rival().proven());
}

TEST_CASE("a yielding node takes over when it learns that its clone has left") {
    cloned_node c;
    puppet& a = c.s.add_member(1);
    c.clone.self.gossip_port = 65535;
    c.s.sleep(30s);
    c.s.deliver(a, [&](auto& packet) { packet.announce(c.clone.record(1'000'001)); });
    REQUIRE(c.s->incarnation() == 1'000'000);
    c.s.deliver(a, [&](auto& packet) { packet.announce(c.clone.record(1'000'002, true)); });
    CHECK(c.s->incarnation() == 1'000'003);
}
