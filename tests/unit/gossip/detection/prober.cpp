// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of direct, indirect and TCP probes, of multihomed members, and of process pauses.
#include <peerkit/gossip/detection/prober.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include <support/allocations.hpp>
#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

/// `lan()` without periodic state exchanges or contact with dead members, so that only probes are sent.
gossip::tunables probing_only() {
    auto t = gossip::lan();
    t.exchange_period = t.contact_period = 100h;
    t.tombstone_time = 1000h;
    return t;
}

/// A stage whose members ack only when the test says so.
struct probing : stage {
    explicit probing(gossip::tunables const& t = probing_only()) : stage{t} { polite = false; }
    /// Ticks until the first ping of a probe goes out, and returns its nonce.
    std::uint64_t run_until_pinged(puppet const& to) {
        for (int i = 0; i < 20000; ++i) {
            forget();
            tick_at_next_deadline();
            for (auto const& s : sent_to(to)) {
                if (auto const* ping = s.find(message_type::ping)) return ping->nonce;
            }
        }
        return 0;
    }
    /// Ticks until one of them is pinged.
    puppet const& first_pinged(std::vector<puppet*> const& among) {
        for (;;) {
            forget();
            tick_at_next_deadline();
            for (puppet const* p : among) {
                if (!sent_to(*p).empty() && sent_to(*p).front().find(message_type::ping) != nullptr) return *p;
            }
        }
    }
    void tick_at_next_deadline() {
        if ((*this)->next_deadline() > now()) sleep((*this)->next_deadline() - now());
        tick();
    }
    void ack(puppet& from, std::uint64_t nonce) {
        deliver(from, [&](auto& packet) { packet.ack(nonce, from.incarnation); });
    }
    /// `helper` forwards the ack of `subject`.
    void ack_through(puppet& helper, puppet const& subject, std::uint64_t nonce) {
        deliver(helper, [&](auto& packet) {
            packet.proof_for(subject.answer_to((*this)->id(), nonce));
            packet.ack(nonce, helper.incarnation);
        });
    }
    /// Answers every ping to `p` for a while.
    void keep_alive(puppet& p, duration time) {
        time_point const end = now() + time;
        while ((*this)->next_deadline() <= end) {
            std::size_t const before = sent.size();
            tick_at_next_deadline();
            for (std::size_t i = before; i < sent.size(); ++i) {
                if (sent[i].to != p.where) continue;
                if (auto const* ping = sent[i].find(message_type::ping)) {
                    ack(p, ping->nonce);
                    break;
                }
            }
        }
        sleep(end - now());
    }
};

/// Times of the messages of one type sent to `p`, since `start`.
std::vector<duration> send_times(stage const& s, puppet const& p, message_type type, time_point start) {
    std::vector<duration> found;
    for (auto const& d : s.sent_to(p)) {
        if (d.find(type) != nullptr) found.push_back(d.at - start);
    }
    return found;
}

} // namespace

TEST_CASE("behaviour 1: a member that acks stays alive and is not pinged again in that period") {
    probing s;
    puppet& p = s.add_member(1);
    std::uint64_t const nonce = s.run_until_pinged(p);
    REQUIRE(nonce != 0);
    s.forget();
    s.ack(p, nonce);
    s.advance(400ms);
    CHECK(s.sent_count(message_type::ping) == 0);
    CHECK(s.state_of(p) == member_state::alive);
    CHECK(s->counters().probes_failed == 0);
    CHECK(s.fault == "");
}

TEST_CASE("an ack through a helper causes no allocation") {
    probing s;
    puppet& silent = s.add_member(1);
    puppet& helper = s.add_member(2);
    std::uint64_t const nonce = s.run_until_pinged(silent);
    s.advance(500ms);
    bytes answer = helper.datagram(s->id(), [&](auto& packet) {
        packet.proof_for(silent.answer_to(s->id(), nonce));
        packet.ack(nonce, helper.incarnation);
    });
    std::uint64_t const allocated = s.call([&](auto& engine, auto now, auto& out) {
        std::uint64_t const before = allocations::count();
        engine.on_datagram(answer, helper.where, now, out);
        return allocations::count() - before;
    });
    REQUIRE(s->path_to(silent.key()).value().kind == gossip::path_kind::none);
    CHECK(allocated == 0);
}

TEST_CASE("behaviour 2: a silent member is pinged on schedule, then probed indirectly, then suspected") {
    probing s;
    puppet& silent = s.add_member(1);
    puppet& helper = s.add_member(2);
    std::uint64_t const nonce = s.run_until_pinged(silent);
    time_point const start = s.now();
    std::uint64_t helper_nonce = 0;
    for (duration at = 0ms; at < 899ms; at += 1ms) {
        s.advance(1ms);
        for (auto const& d : s.sent_to(helper)) {
            if (auto const* asked = d.find(message_type::indirect_ping)) helper_nonce = asked->nonce;
        }
    }
    using expected = std::vector<duration>;
    CHECK(send_times(s, silent, message_type::ping, start) == expected{0ms, 120ms, 240ms, 360ms});
    CHECK(send_times(s, helper, message_type::indirect_ping, start) == expected{480ms});
    CHECK(helper_nonce == nonce);
    std::set<std::uint64_t> nonces;
    for (auto const& d : s.sent_to(silent)) {
        if (auto const* ping = d.find(message_type::ping)) nonces.insert(ping->nonce);
    }
    CHECK(nonces.size() == 4);
    CHECK(nonces.count(nonce) == 1);
    CHECK(s.state_of(silent) == member_state::alive);
    s.deliver(helper, [&](auto& packet) { packet.nack(nonce); });
    s.advance(1ms);
    CHECK(s.state_of(silent) == member_state::suspect);
    auto const* suspicion = s.last(event_kind::member_suspected);
    REQUIRE(suspicion != nullptr);
    CHECK(suspicion->why == cause::probe_failed);
    CHECK(suspicion->by == s->id().short_id());
    CHECK(s->counters().probes_failed == 1);
    CHECK(s.fault == "");
}

TEST_CASE("behaviour 3: an acknowledgement through one helper keeps a member alive") {
    probing s;
    puppet& silent = s.add_member(1);
    puppet& helper = s.add_member(2);
    std::uint64_t const nonce = s.run_until_pinged(silent);
    s.advance(500ms);
    REQUIRE(s.sent_to(helper).size() > 0);
    s.ack_through(helper, silent, nonce);
    s.advance(450ms);
    CHECK(s.state_of(silent) == member_state::alive);
    CHECK(s->counters().probes_by_helper == 1);
    CHECK(s.count(event_kind::member_suspected) == 0);
}

TEST_CASE("behaviour 4: helpers are alive third parties, and the second wave uses different ones") {
    probing s;
    std::vector<puppet*> good;
    for (std::uint64_t i = 1; i <= 9; ++i) good.push_back(&s.add_member(i));
    puppet& suspect = s.add_member(20);
    puppet& dead = s.add_member(21);
    puppet& gone = s.add_member(22);
    s.accuse(*good[0], message_type::suspect, suspect, 1);
    s.accuse(*good[0], message_type::dead, dead, 1);
    s.deliver(gone, [&](auto& packet) { packet.announce(gone.record(2, true)); });
    // Whichever member is probed first does not answer.
    ip_endpoint silent;
    for (int i = 0; i < 1000 && !silent; ++i) {
        s.forget();
        s.tick_at_next_deadline();
        for (auto const& d : s.sent) {
            if (d.find(message_type::ping) != nullptr) silent = d.to;
        }
    }
    REQUIRE(silent);
    std::multiset<std::uint16_t> asked;
    s.advance(890ms);
    for (auto const& d : s.sent) {
        auto const* m = d.find(message_type::indirect_ping);
        if (m == nullptr) continue;
        CHECK(s->find(m->subject)->endpoint() == silent);
        bool const fine =
            d.to != silent && std::any_of(good.begin(), good.end(), [&](puppet* p) { return p->where == d.to; });
        CHECK(fine);
        asked.insert(std::to_integer<std::uint8_t>(d.to.address.bytes()[3]));
    }
    CHECK(asked.size() == 6); // two waves of three
    CHECK(std::set<std::uint16_t>(asked.begin(), asked.end()).size() == 6);
}

TEST_CASE("with helpers switched off a silent member is suspected after the direct pings alone") {
    auto t = probing_only();
    t.helpers = 0;
    probing s{t};
    puppet& silent = s.add_member(1);
    s.add_member(2);
    REQUIRE(s.run_until_pinged(silent) != 0);
    s.advance(900ms);
    CHECK(s.sent_count(message_type::indirect_ping) == 0);
    CHECK(s.state_of(silent) == member_state::suspect);
}

TEST_CASE("when no helper responds the node blames itself, but only for two probes") {
    probing s;
    puppet& silent = s.add_member(1);
    puppet& other = s.add_member(2);
    int failures = 0;
    while (s.state_of(silent) == member_state::alive && s.state_of(other) == member_state::alive && failures < 10) {
        s.advance(1s);
        failures = static_cast<int>(s->counters().probes_failed);
    }
    CHECK(failures == 3);
    CHECK(s->counters().probes_unsure == 2);
}

TEST_CASE("behaviour 10: unexpected acks are refused and change nothing") {
    probing s;
    puppet& p = s.add_member(1);
    std::uint64_t const nonce = s.run_until_pinged(p);
    SUBCASE("with the wrong nonce") {
        s.ack(p, nonce + 2);
        CHECK(s.refused(gossip_error::unexpected_ack) == 1);
        s.forget();
        s.advance(360ms);
        CHECK(s.sent_count(message_type::ping) == 3);
    }
    SUBCASE("a duplicate") {
        s.ack(p, nonce);
        s.ack(p, nonce);
        CHECK(s.refused(gossip_error::unexpected_ack) == 1);
    }
    SUBCASE("after the probe has failed") {
        s.advance(901ms);
        REQUIRE(s.state_of(p) == member_state::suspect);
        s.ack(p, nonce);
        CHECK(s.refused(gossip_error::unexpected_ack) == 1);
        CHECK(s.state_of(p) == member_state::suspect);
    }
    SUBCASE("a nack") {
        s.deliver(p, [&](auto& packet) { packet.nack(nonce + 1); });
        CHECK(s.refused(gossip_error::unexpected_ack) == 1);
        CHECK(s->counters().nacks_received == 0);
    }
}

TEST_CASE("behaviour 11: a ping to a suspect carries the suspicion, so that the ack can refute it") {
    probing s;
    puppet& accused = s.add_member(1);
    puppet& other = s.add_member(2);
    s.accuse(other, message_type::suspect, accused, 1);
    s.run_until_pinged(accused);
    for (auto const& d : s.sent_to(accused)) {
        if (d.find(message_type::ping) == nullptr) continue;
        auto const* suspicion = d.find(message_type::suspect, accused.key());
        REQUIRE(suspicion != nullptr);
        CHECK(suspicion->incarnation == 1);
        CHECK(suspicion->accusers == std::vector{other.key()});
    }
}

TEST_CASE("behaviour 12: each round probes every member once, except dead ones, left ones and this node") {
    auto t = probing_only();
    t.helpers = 0;
    probing s{t};
    std::map<std::uint64_t, int> probes;
    for (std::uint64_t i = 1; i <= 7; ++i) s.add_member(i);
    puppet& dead = s.add_member(21);
    puppet& gone = s.add_member(22);
    puppet& first = s.add_member(8);
    s.accuse(first, message_type::dead, dead, 1);
    s.deliver(gone, [&](auto& packet) { packet.announce(gone.record(2, true)); });
    std::map<ip_endpoint, int> pinged;
    std::size_t periods = 0;
    std::vector<puppet> players;
    for (std::uint64_t i = 1; i <= 8; ++i) players.emplace_back(i).counter = 1000;
    // The very first probe starts a round.
    while (periods < 16) {
        s.forget();
        s.tick_at_next_deadline();
        for (auto const& d : s.sent) {
            auto const* ping = d.find(message_type::ping);
            if (ping == nullptr) continue;
            ++pinged[d.to];
            ++periods;
            for (puppet& p : players) {
                if (p.where == d.to) s.ack(p, ping->nonce);
            }
        }
    }
    CHECK(pinged.size() == 8);
    for (auto const& [where, n] : pinged) CHECK(n == 2);
    CHECK(pinged.count(dead.where) == 0);
    CHECK(pinged.count(gone.where) == 0);
    CHECK(pinged.count(stage::own_address()) == 0);
}

TEST_CASE("behaviour 12: with nobody to probe, nothing is sent and the timers keep running") {
    probing s;
    puppet& p = s.add_member(1);
    s.advance(10s);
    s.accuse(p, message_type::dead, p, 1);
    s.deliver(p, [&](auto& packet) { packet.announce(p.record(2, true)); });
    s.advance(2s);
    s.forget();
    CHECK(s.advance(60s));
    CHECK(s.sent_count(message_type::ping) == 0);
}

TEST_CASE("behaviour 6: a member reachable only over TCP stays alive, and is reported once a minute") {
    probing s;
    puppet& p = s.add_member(1);
    std::size_t answered = 0;
    time_point const end = s.now() + 30s;
    while (s.now() < end) {
        s.dials.clear();
        s.tick_at_next_deadline();
        for (dialled const& d : std::vector{s.dials}) {
            CHECK(d.to == p.where);
            s.frames.clear();
            s.opened(d.id);
            puppet_stream stream{p, puppet_stream::side::acceptor};
            REQUIRE(s.frames.size() == 1);
            auto const heard = stream.open(s.frames[0].frame);
            REQUIRE(heard.has_value());
            REQUIRE(heard->front().type == message_type::ping);
            s.frame(d.id, stream.frame([&](auto& packet) { packet.ack(heard->front().nonce, p.incarnation); }));
            CHECK(s.closed_by_engine(d.id));
            ++answered;
        }
    }
    CHECK(answered > 20);
    CHECK(s.state_of(p) == member_state::alive);
    CHECK(s.count(event_kind::member_suspected) == 0);
    CHECK(s.count(event_kind::datagrams_blocked) == 1);
    REQUIRE(s.last(event_kind::datagrams_blocked) != nullptr);
    CHECK(s.last(event_kind::datagrams_blocked)->subject == p.id());
    CHECK(*s.last(event_kind::datagrams_blocked)->what == gossip::contact_error::no_datagrams);
    CHECK(s->counters().probes_by_stream == answered);
}

namespace {

/// Advances time. `stranger` has taken over the address `where`, and acks TCP pings there. It cannot decrypt datagrams
/// for the previous member.
void ack_tcp_pings_as(probing& s, puppet& stranger, ip_endpoint const& where, duration time) {
    time_point const end = s.now() + time;
    while (s->next_deadline() <= end) {
        s.dials.clear();
        s.tick_at_next_deadline();
        for (dialled const& d : std::vector{s.dials}) {
            if (d.to != where) {
                s.closed(d.id);
                continue;
            }
            s.frames.clear();
            s.opened(d.id);
            if (s.frames.empty()) continue; // the probe is over
            puppet_stream stream{stranger, puppet_stream::side::acceptor};
            auto const heard = stream.open(s.frames[0].frame);
            if (!heard || heard->front().type != message_type::ping) continue;
            s.frame(d.id, stream.frame([&](auto& packet) { packet.ack(heard->front().nonce, 1); }));
        }
    }
    s.sleep(end - s.now());
}

} // namespace

TEST_CASE("another node that acks over TCP at a member's address does not keep the member alive") {
    probing s;
    puppet& gone = s.add_member(1);
    puppet& taker = s.add(2);
    taker.where = gone.where;
    ack_tcp_pings_as(s, taker, gone.where, 3s);
    CHECK(s->counters().probes_by_stream == 0);
    CHECK(s.count(event_kind::datagrams_blocked) == 0);
    CHECK(s->counters().probes_failed > 0);
    CHECK(s.state_of(gone) == member_state::suspect);
    // The newcomer gets a hello, so that it can join and the old member is suspected at once.
    CHECK(s.sent_count(message_type::hello) > 0);
    ack_tcp_pings_as(s, taker, gone.where, 30s);
    CHECK(s.state_of(gone) == member_state::dead);
    CHECK(s.fault == "");
}

TEST_CASE("a member is dialled at its next address when another node answers at the first") {
    probing s;
    puppet& p = s.add(1);
    p.self.addresses.push_back({ip_address::v4(192, 168, 1, 1), 0, address_kind::local});
    s.announce(p);
    puppet& other = s.add_member(2);
    for (int i = 0; i < 1000 && s.dials.empty(); ++i) {
        s.forget();
        s.tick_at_next_deadline();
        // The seed decides which member is probed first. The other one answers, so the node never connects to it.
        for (auto const& datagram : s.sent_to(other)) {
            if (auto const* ping = datagram.find(message_type::ping)) s.ack(other, ping->nonce);
        }
    }
    REQUIRE(s.dials.size() == 1);
    REQUIRE(s.dials[0].to == p.where);
    s.answerer = &other;
    s.opened(s.dials[0].id);
    CHECK(s.frames.empty()); // it is not asked anything
    REQUIRE(s.dials.size() == 2);
    CHECK(s.dials[1].to == ip_endpoint{ip_address::v4(192, 168, 1, 1), 9000});
}

TEST_CASE("an ack counts only from the subject, or from a chosen helper that has the subject's proof") {
    probing s;
    puppet& silent = s.add_member(1);
    puppet& other = s.add_member(2);
    std::uint64_t const nonce = s.run_until_pinged(silent);
    s.ack(other, nonce);
    CHECK(s.refused(gossip_error::unexpected_ack) == 1);
    s.forget();
    s.advance(130ms);
    CHECK(s.sent_count(message_type::ping) == 1); // the probe goes on
    s.advance(370ms);
    REQUIRE(s.sent_count(message_type::indirect_ping) == 1);
    s.ack(other, nonce); // its word alone proves nothing
    CHECK(s->counters().probes_by_helper == 0);
    s.ack_through(other, silent, nonce + 2);
    CHECK(s->counters().probes_by_helper == 0);
    s.ack_through(other, silent, nonce);
    CHECK(s->counters().probes_by_helper == 1);
}

TEST_CASE("the subject of an indirect ping returns a proof for the requester") {
    stage s{quiet()};
    puppet &helper = s.add_member(1), &requester = s.add_member(2);
    auto const answer = s.deliver(helper, [&](auto& packet) {
        packet.ping(5, 1);
        packet.prove_to(77, requester.key());
    });
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].to == helper.where);
    REQUIRE(answer[0].find(message_type::proof_for) != nullptr);
    CHECK(answer[0].find(message_type::proof_for)->record == requester.answer_of(s->id(), 77));
}

TEST_CASE("a helper forwards only the subject's ack") {
    stage s{quiet()};
    puppet& requester = s.add_member(1);
    puppet& subject = s.add_member(2);
    puppet& other = s.add_member(3);
    s.forget();
    auto const out = s.deliver(requester, [&](auto& packet) { packet.indirect_ping(77, subject.key()); });
    REQUIRE(out.size() == 1);
    std::uint64_t const nonce = out[0].messages.front().nonce;
    CHECK(s.deliver(other, [&](auto& packet) { packet.ack(nonce, 1); }).empty());
    CHECK(s.refused(gossip_error::unexpected_ack) == 1);
    CHECK(s.deliver(subject, [&](auto& packet) { packet.ack(nonce, 1); }).size() == 1);
}

TEST_CASE("a TCP ping carries the sender's record, and an accusation in the response is refuted") {
    probing s;
    puppet& p = s.add_member(1);
    while (s.dials.empty()) s.tick_at_next_deadline();
    auto const id = s.dials[0].id;
    s.opened(id);
    puppet_stream stream{p, puppet_stream::side::acceptor};
    auto const heard = stream.open(s.frames.at(0).frame);
    REQUIRE(heard.has_value());
    std::uint64_t const before = s->incarnation();
    REQUIRE(heard->size() > 1);
    CHECK((*heard)[1].type == message_type::announce);
    CHECK(wire::record_view::peek((*heard)[1].record)->subject == s->id().short_id());
    s.frame(id, stream.frame([&](auto& packet) {
        packet.ack(heard->front().nonce, p.incarnation);
        packet.accuse(message_type::dead, s->id().short_id(), before, std::array{p.key()});
    }));
    CHECK(s->incarnation() == before + 1);
    CHECK(s.closed_by_engine(id));
    CHECK(s.fault == "");
}

TEST_CASE("behaviour 6: with the TCP fallback disabled, no connection is opened") {
    auto t = probing_only();
    t.stream_fallback = false;
    probing s{t};
    puppet& p = s.add_member(1);
    s.advance(4s);
    CHECK(s.dials.empty());
    CHECK(s.state_of(p) == member_state::suspect);
}

TEST_CASE("a TCP connection that opens after its probe has ended is not used for the next probe") {
    probing s;
    puppet& slow = s.add_member(1);
    puppet& other = s.add_member(2);
    std::vector<dialled> early;
    // Run until one probe has dialled and the next one, of the other member, is in flight.
    ip_endpoint dialled_to;
    bool found = false;
    for (int i = 0; i < 5000 && !found; ++i) {
        s.sent.clear();
        s.tick_at_next_deadline();
        if (early.empty()) {
            early = s.dials;
            if (!early.empty()) dialled_to = early[0].to;
            continue;
        }
        for (auto const& d : s.sent) found = found || (d.find(message_type::ping) != nullptr && d.to != dialled_to);
    }
    REQUIRE(found);
    s.frames.clear();
    s.opened(early[0].id);
    CHECK(s.frames.empty());
    CHECK(s.closed_by_engine(early[0].id));
    (void)slow;
    (void)other;
}

TEST_CASE("a helper pings the subject and forwards the ack to the request's source address only") {
    stage s{quiet()};
    puppet& requester = s.add_member(1);
    puppet& subject = s.add_member(2);
    s.forget();
    ip_endpoint const elsewhere{requester.where.address, 4444};
    auto const out = s.deliver(requester, [&](auto& packet) { packet.indirect_ping(77, subject.key()); }, elsewhere);
    REQUIRE(out.size() == 1);
    CHECK(out[0].to == subject.where);
    auto const* ping = out[0].find(message_type::ping);
    REQUIRE(ping != nullptr);
    CHECK(ping->nonce != 77);
    REQUIRE(out[0].find(message_type::prove_to, requester.key()) != nullptr);
    CHECK(out[0].find(message_type::prove_to, requester.key())->nonce == 77);
    bytes const proof = subject.answer_to(requester.id(), 77);
    auto const answer = s.deliver(subject, [&](auto& packet) {
        packet.proof_for(proof);
        packet.ack(ping->nonce, 1);
    });
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].to == elsewhere);
    REQUIRE(answer[0].find(message_type::proof_for) != nullptr);
    CHECK(answer[0].find(message_type::proof_for)->record == proof);
    REQUIRE(answer[0].find(message_type::ack) != nullptr);
    CHECK(answer[0].find(message_type::ack)->nonce == 77);
    s.forget();
    s.advance(1s);
    CHECK(s.sent_count(message_type::nack) == 0);
}

TEST_CASE("behaviour 5: a helper retransmits its ping once and then sends a nack") {
    stage s{quiet()};
    s.polite = false;
    puppet& requester = s.add_member(1);
    puppet& subject = s.add_member(2);
    s.advance(5s);
    s.forget();
    time_point const start = s.now();
    s.deliver(requester, [&](auto& packet) { packet.indirect_ping(77, subject.key()); });
    s.advance(3s);
    CHECK(send_times(s, subject, message_type::ping, start) == std::vector<duration>{0ms, 150ms});
    CHECK(send_times(s, requester, message_type::nack, start) == std::vector<duration>{350ms});
    for (auto const& d : s.sent_to(requester)) {
        if (auto const* nack = d.find(message_type::nack)) CHECK(nack->nonce == 77);
    }
}

TEST_CASE("a ping-req is refused if it names this node or a non-member, or arrives over TCP") {
    stage s{quiet()};
    puppet& requester = s.add_member(1);
    puppet& stranger = s.add(9);
    s.forget();
    s.deliver(requester, [&](auto& packet) { packet.indirect_ping(1, stranger.key()); });
    s.deliver(requester, [&](auto& packet) { packet.indirect_ping(2, s->id().short_id()); });
    CHECK(s.refused(gossip_error::unknown_subject) == 2);
    CHECK(s.sent.empty());
    auto const id = s.accept(requester.where);
    REQUIRE(id.has_value());
    puppet_stream stream{requester, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([&](auto& packet) { packet.indirect_ping(3, requester.key()); }));
    CHECK(s.refused(gossip_error::message_out_of_place) == 1);
    CHECK(s.sent.empty());
}

TEST_CASE("concurrent indirect probes are limited by max_relays") {
    auto t = quiet();
    t.max_relays = 3;
    stage s{t};
    s.polite = false;
    puppet& requester = s.add_member(1);
    puppet& subject = s.add_member(2);
    s.advance(5s);
    s.forget();
    for (std::uint64_t n = 1; n <= 10; ++n)
        s.deliver(requester, [&](auto& packet) { packet.indirect_ping(n, subject.key()); });
    CHECK(s.sent_count(message_type::ping) == 3);
    CHECK(s.refused(gossip_error::too_many_relays) == 7);
    s.advance(1s);
    s.deliver(requester, [&](auto& packet) { packet.indirect_ping(11, subject.key()); });
    CHECK(s.refused(gossip_error::too_many_relays) == 7);
}

TEST_CASE("a node that was paused during a probe resumes it, and extends its suspicion timeouts") {
    probing s;
    puppet& probed = s.add_member(1);
    puppet& accused = s.add_member(2);
    puppet& other = s.add_member(3);
    s.accuse(other, message_type::suspect, accused, 1);
    REQUIRE(s.run_until_pinged(probed) != 0);
    s.sleep(1h);
    s.tick();
    CHECK(s->counters().pauses == 1);
    CHECK(s.state_of(probed) == member_state::alive);
    CHECK(s.state_of(accused) == member_state::suspect);
    s.forget();
    s.advance(900ms);
    CHECK(s.sent_count(message_type::indirect_ping) != 0);
    CHECK(s.state_of(probed) == member_state::alive);
    CHECK(s.state_of(accused) == member_state::suspect);
}

TEST_CASE("datagrams that queued up during a pause do not count as further pauses") {
    auto t = probing_only();
    t.contact_period = 10s; // something is due before the timer is served again
    probing s{t};
    puppet& accused = s.add_member(1);
    puppet& other = s.add_member(2);
    s.accuse(other, message_type::suspect, accused, 1);
    s.sleep(60s);
    for (int i = 0; i < 20; ++i) s.deliver(other, [&](auto& packet) { packet.ack(1, 1); });
    s.tick();
    CHECK(s->counters().pauses == 1);
    // The suspicion lasts at most 24 s more, not 20 times the pause.
    s.keep_alive(other, 30s);
    CHECK(s.state_of(accused) == member_state::dead);
}

TEST_CASE("a late timer does not fail a probe before its indirect pings have had time") {
    auto t = gossip::local();
    t.exchange_period = t.contact_period = 100h;
    t.tombstone_time = 1000h;
    probing s{t};
    puppet& p = s.add_member(1);
    puppet& helper = s.add_member(2);
    s.keep_alive(helper, 1ms);
    REQUIRE(s.run_until_pinged(p) != 0);
    s.forget();
    s.sleep(480ms); // past the probe's timeout, but too short to count as a pause
    s.tick();
    CHECK(s->counters().pauses == 0);
    CHECK(s.state_of(p) == member_state::alive);
}

TEST_CASE("a probe whose subject is removed does not contact the member that reuses its slot") {
    auto t = probing_only();
    t.max_members = 3;
    t.direct_tries = 1; // so that the indirect pings are the next step
    probing s{t};
    puppet& p = s.add_member(1);
    puppet& other = s.add_member(2);
    REQUIRE(s.run_until_pinged(p) != 0);
    s.accuse(other, message_type::dead, p, 1);
    puppet& heir = s.add_member(3); // evicts the tombstone and takes its row
    REQUIRE(s.state_of(heir) == member_state::alive);
    s.forget();
    s.advance(890ms);
    CHECK(s.dials.empty());
    CHECK(s.count(event_kind::member_suspected) == 0);
}

TEST_CASE("nobody is suspected without packet loss, and nobody is declared dead at 50% loss") {
    cluster c{5};
    c.join_all();
    REQUIRE(c.run_until([&] { return c.all_see_all(); }, 30s));
    c.run_for(60s);
    CHECK(c.count(event_kind::member_suspected) == 0);
    seeded_rng loss{3};
    c.drops = [&](std::size_t, std::size_t) { return happens(loss, 500'000); };
    c.run_for(120s);
    CHECK(c.count(event_kind::member_dead) == 0);
    CHECK(c.fault == "");
}

TEST_CASE("TCP pings keep every member alive when all datagrams are lost") {
    cluster c{3};
    c.drops = [](std::size_t, std::size_t) { return true; };
    c.join_all();
    REQUIRE(c.run_until([&] { return c.all_see_all(); }, 120s));
    c.run_for(120s);
    CHECK(c.count(event_kind::member_dead) == 0);
    CHECK(c.count(event_kind::datagrams_blocked) > 0);
    CHECK(c.fault == "");
}

namespace {

/// The second and third address of a puppet, on other subnets than the first.
ip_endpoint second_address(puppet const& p) {
    return {ip_address::v4(100, 64, 0, static_cast<std::uint8_t>(p.seed)), 9000};
}
ip_endpoint third_address(puppet const& p) {
    return {ip_address::v4(192, 168, 1, static_cast<std::uint8_t>(p.seed)), 9000};
}
/// A member that announces three addresses, its first being `where`.
puppet& add_multihomed(stage& s, std::uint64_t seed) {
    puppet& p = s.add(seed);
    p.self.addresses.push_back({second_address(p).address, 0, address_kind::overlay});
    p.self.addresses.push_back({third_address(p).address, 0, address_kind::local});
    s.announce(p);
    s.prove(p);
    return p;
}
/// The nonces of the pings sent, by destination.
std::map<ip_endpoint, std::set<std::uint64_t>> pings_by_address(stage const& s) {
    std::map<ip_endpoint, std::set<std::uint64_t>> found;
    for (auto const& d : s.sent) {
        if (auto const* ping = d.find(message_type::ping)) found[d.to].insert(ping->nonce);
    }
    return found;
}
/// Lets probes run for `time`; the member hears and answers only what is sent to `reachable`.
void ack_only_at(probing& s, puppet& p, ip_endpoint const& reachable, duration time) {
    time_point const end = s.now() + time;
    while (s->next_deadline() <= end) {
        std::size_t const before = s.sent.size();
        s.tick_at_next_deadline();
        for (std::size_t i = before; i < s.sent.size(); ++i) {
            auto const* ping = s.sent[i].find(message_type::ping);
            if (ping == nullptr || s.sent[i].to != reachable) continue;
            std::uint64_t const nonce = ping->nonce;
            s.deliver(p, [&](auto& packet) { packet.ack(nonce, p.incarnation); }, reachable);
        }
    }
    s.sleep(end - s.now());
}

} // namespace

TEST_CASE("a member's other addresses are pinged before helpers are asked, each with its own nonce") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    REQUIRE(s.run_until_pinged(p) != 0);
    CHECK(pings_by_address(s).size() == 1);
    s.advance(110ms);
    CHECK(pings_by_address(s).size() == 1);
    s.advance(360ms);
    auto const pings = pings_by_address(s);
    REQUIRE(pings.size() == 3);
    std::set<std::uint64_t> all;
    std::size_t sum = 0;
    for (auto const& [where, nonces] : pings) {
        sum += nonces.size();
        all.insert(nonces.begin(), nonces.end());
    }
    CHECK(sum == 7); // the address in use four times, and the others in turn from the second time on
    CHECK(all.size() == sum);
    CHECK(s.fault == "");
}

TEST_CASE("a member that acks only at its last address is never suspected, and is then pinged there first") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    ack_only_at(s, p, third_address(p), 10s);
    CHECK(s.count(event_kind::member_suspected) == 0);
    CHECK(s->counters().probes_failed == 0);
    CHECK(s->counters().probes > 5);
    CHECK(s->find(p.id())->endpoint() == third_address(p));
    std::uint64_t const before = s->counters().probes;
    s.forget();
    ack_only_at(s, p, third_address(p), 40s);
    std::uint64_t const probes = s->counters().probes - before;
    // The working address is pinged first, and another only occasionally, in case it has recovered.
    std::size_t at_others = 0;
    for (auto const& d : s.sent)
        at_others += d.find(message_type::ping) != nullptr && d.to != third_address(p) ? 1U : 0U;
    CHECK(at_others < probes / 2);
    CHECK(at_others > 0);
    CHECK(s.fault == "");
}

TEST_CASE("a better address is used again once it recovers") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    ack_only_at(s, p, second_address(p), 5s);
    REQUIRE(s->find(p.id())->endpoint() == second_address(p));
    ack_only_at(s, p, p.where, 3s);
    CHECK(s->find(p.id())->endpoint() == p.where);
    CHECK(s.count(event_kind::member_suspected) == 0);
}

TEST_CASE("a better address is retried occasionally even while the current one works") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    ack_only_at(s, p, second_address(p), 5s);
    REQUIRE(s->find(p.id())->endpoint() == second_address(p));
    // From now on it answers everywhere.
    time_point const end = s.now() + 60s;
    while (s.now() < end && s->find(p.id())->endpoint() != p.where) {
        std::size_t const before = s.sent.size();
        s.tick_at_next_deadline();
        for (std::size_t i = before; i < s.sent.size(); ++i) {
            if (auto const* ping = s.sent[i].find(message_type::ping)) s.ack(p, ping->nonce);
        }
    }
    CHECK(s->find(p.id())->endpoint() == p.where);
}

TEST_CASE("a member that answers at none of its addresses is suspected in the usual time") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    puppet& helper = s.add_member(2);
    std::uint64_t nonce = 0;
    while (nonce == 0) nonce = s.run_until_pinged(p);
    s.advance(890ms);
    CHECK(s.state_of(p) == member_state::alive);
    s.deliver(helper, [&](auto& packet) { packet.nack(nonce); });
    s.advance(10ms);
    CHECK(s.state_of(p) == member_state::suspect);
}

TEST_CASE("an ack whose nonce encodes an address that the member lacks is refused") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    std::uint64_t const nonce = s.run_until_pinged(p);
    s.ack(p, nonce ^ 6U);
    CHECK(s.refused(gossip_error::unexpected_ack) == 1);
    s.ack(p, nonce ^ 4U);
    CHECK(s.refused(gossip_error::unexpected_ack) == 1);
    CHECK(s->find(p.id())->endpoint() == third_address(p));
}

TEST_CASE("an ack through a helper does not change the member's address") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    puppet& helper = s.add_member(2);
    ack_only_at(s, p, second_address(p), 3s);
    REQUIRE(s->find(p.id())->endpoint() == second_address(p));
    // A probe that begins with the better address, which a helper reaches and this node does not.
    std::uint64_t nonce = 0;
    for (int i = 0; i < 2000 && nonce == 0; ++i) {
        std::size_t const before = s.sent.size();
        s.tick_at_next_deadline();
        for (std::size_t k = before, end = s.sent.size(); k < end; ++k) {
            auto const* ping = s.sent[k].find(message_type::ping);
            if (ping == nullptr) continue;
            std::uint64_t const asked = ping->nonce;
            if (s.sent[k].to == p.where)
                nonce = asked;
            else
                s.ack(s.sent[k].to == helper.where ? helper : p, asked);
        }
    }
    REQUIRE(nonce != 0);
    s.forget();
    while (s.sent_count(message_type::indirect_ping) == 0) s.tick_at_next_deadline();
    s.ack_through(helper, p, nonce);
    CHECK(s->counters().probes_by_helper == 1);
    CHECK(s->find(p.id())->endpoint() == second_address(p));
}

TEST_CASE("a probe dials each address once, moving on after a refusal and with the second wave") {
    probing s;
    puppet& p = add_multihomed(s, 1);
    REQUIRE(s.run_until_pinged(p) != 0);
    s.advance(490ms);
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == p.where);
    s.closed(s.dials[0].id, error{gossip_error::stream_refused});
    REQUIRE(s.dials.size() == 2);
    CHECK(s.dials[1].to == second_address(p));
    s.advance(200ms);
    REQUIRE(s.dials.size() == 3);
    CHECK(s.dials[2].to == third_address(p));
    s.closed(s.dials[2].id, error{gossip_error::stream_refused});
    s.advance(100ms);
    CHECK(s.dials.size() == 3);
}

TEST_CASE("a helper's retransmission also goes to the subject's second address") {
    stage s{quiet()};
    s.polite = false;
    puppet& requester = s.add_member(1);
    puppet& subject = add_multihomed(s, 2);
    s.forget();
    s.deliver(requester, [&](auto& packet) { packet.indirect_ping(77, subject.key()); });
    CHECK(pings_by_address(s).size() == 1);
    s.advance(200ms);
    auto const pings = pings_by_address(s);
    CHECK(pings.size() == 2);
    CHECK(pings.count(subject.where) == 1);
    CHECK(pings.count(second_address(subject)) == 1);
}

TEST_CASE("an address on one of this host's subnets is pinged first") {
    auto options = with(probing_only());
    options.subnets = {{ip_address::v4(192, 168, 1, 200), 24}};
    basic_stage<fake_engine> s{options};
    s.polite = false;
    REQUIRE(s.start());
    puppet& p = s.add(1);
    p.self.addresses.push_back({second_address(p).address, 0, address_kind::overlay});
    p.self.addresses.push_back({third_address(p).address, 0, address_kind::local});
    auto const record = p.record(); // from a third party, because an address where it was heard would come first
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.introduce(record, now, out); }));
    CHECK(s->find(p.id())->endpoint() == third_address(p));
    CHECK(s.last(event_kind::member_up)->where == third_address(p));
    s.forget();
    s.advance(1s);
    auto const first =
        std::find_if(s.sent.begin(), s.sent.end(), [](auto const& d) { return d.find(message_type::ping) != nullptr; });
    REQUIRE(first != s.sent.end());
    CHECK(first->to == third_address(p));
    // The interface is gone: the overlay, of which this host has an address now, is next.
    s->set_subnets({{ip_address::v4(100, 64, 0, 200), 32}});
    CHECK(s->find(p.id())->endpoint() == second_address(p));
    CHECK(s->subnets().size() == 1);
}

TEST_CASE("a dead member is contacted at each of its addresses in turn") {
    auto t = gossip::lan();
    t.exchange_period = 100h;
    t.probe_period = 50h;
    t.contact_period = 60h;
    t.tombstone_time = 10000h;
    t.stream_timeout = 60h;
    stage s{t};
    s.polite = false;
    puppet& p = add_multihomed(s, 1);
    puppet& other = s.add_member(2);
    s.accuse(other, message_type::dead, p, 1);
    s.advance(1h);
    s.forget();
    s.advance(500h);
    std::map<ip_endpoint, int> hellos;
    for (auto const& d : s.sent) hellos[d.to] += d.find(message_type::hello) != nullptr ? 1 : 0;
    CHECK(hellos[p.where] >= 2);
    CHECK(hellos[second_address(p)] >= 2);
    CHECK(hellos[third_address(p)] >= 2);
}

TEST_CASE("an RTT measurement pings once, and a timeout has no consequences") {
    stage s{quiet()};
    puppet &near = s.add_member(1), &silent = s.add_member(2);
    s.forget();
    auto const measure = [&](node_id const& id) {
        return s.call([&](auto& engine, time_point now, auto& out) { return engine.measure(id, now, out); });
    };
    REQUIRE(measure(near.id()));
    REQUIRE(measure(silent.id()));
    auto const pings = [&](puppet const& to) {
        std::vector<std::uint64_t> nonces;
        for (auto const& d : s.sent_to(to)) {
            if (auto const* ping = d.find(message_type::ping)) nonces.push_back(ping->nonce);
        }
        return nonces;
    };
    s.tick();
    REQUIRE(pings(near).size() == 1);
    s.sleep(20ms);
    s.deliver(near, [&](auto& packet) { packet.ack(pings(near)[0], 1); });
    s.advance(1min);
    CHECK(s->find(near.id())->round_trip()->smoothed > 19ms);
    CHECK_FALSE(s->find(silent.id())->round_trip());
    CHECK(s.state_of(silent) == member_state::alive);
    CHECK(pings(silent).size() == 1);
    CHECK(measure(s->id()).error() == gossip::contact_error::is_this_node);
    CHECK(measure(puppet{7}.id()).error() == gossip::gossip_error::unknown_subject);
}
