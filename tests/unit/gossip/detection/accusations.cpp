// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of witnesses, from both sides, and of the final probes before a member is declared dead.
#include <peerkit/gossip/detection/accusations.hpp>

#include <doctest/doctest.h>

#include <peerkit/gossip/corroborated.hpp>
#include <peerkit/gossip/engine.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

using corroborated_engine =
    gossip::engine<fake_policies<gossip::accept_announcements, gossip::full_state, gossip::corroborated>>;

gossip::tunables accusing_only() {
    auto t = gossip::lan();
    t.exchange_period = t.contact_period = 100h;
    t.tombstone_time = 1000h;
    t.stream_fallback = false;
    return t;
}

/// A node with `count` scripted members. By default they ack every ping and respond to every check with `unheard`.
struct scripted_cluster : basic_stage<corroborated_engine> {
    explicit scripted_cluster(std::uint64_t count) : basic_stage{options_of()} {
        polite = false;
        started = start();
        for (std::uint64_t i = 1; i <= count; ++i) members.push_back(&add_member(i));
    }
    static corroborated_engine::options options_of() {
        corroborated_engine::options o;
        o.tunables = accusing_only();
        return o;
    }
    /// Advances time, with the members responding at once.
    void run_for(duration time) {
        time_point const end = now() + time;
        while ((*this)->next_deadline() <= end) {
            std::size_t const before = sent.size();
            if ((*this)->next_deadline() > now()) sleep((*this)->next_deadline() - now());
            tick();
            for (std::size_t i = before; i < sent.size(); ++i) answer(sent[i]);
        }
        sleep(end - now());
    }
    void answer(sent_datagram d) { // a copy, because responding appends to `sent`
        for (puppet* p : members) {
            if (p->where != d.to) continue;
            for (heard const& m : d.messages) {
                if (m.type == message_type::ping && ignores_pings.count(p) == 0) {
                    std::uint64_t const nonce = m.nonce;
                    acks.push_back(p->datagram((*this)->id(), [&](auto& packet) {
                        packet.ack(nonce, p->incarnation);
                        if (refutes.count(p) != 0) packet.announce(p->record(p->incarnation + 1));
                    }));
                    deliver_raw(acks.back(), p->where);
                }
                if (m.type == message_type::check) {
                    ++checks[p];
                    std::uint64_t const nonce = m.nonce;
                    bool const reached = reports_heard.count(p) != 0;
                    if (ignores_checks.count(p) != 0) continue;
                    auto const subject = std::find_if(members.begin(), members.end(),
                                                      [&](puppet* candidate) { return candidate->key() == m.subject; });
                    deliver(*p, [&](auto& packet) {
                        if (subject != members.end() && omits_proof.count(p) == 0)
                            packet.proof_for((*subject)->answer_to((*this)->id(), nonce));
                        (void)(reached ? packet.heard(nonce) : packet.unheard(nonce));
                    });
                }
            }
        }
    }
    std::size_t witnesses_asked() const { return checks.size(); }
    /// The node's current probe target.
    puppet& probe_target() {
        forget();
        run_for(1100ms);
        for (auto const& d : sent) {
            if (d.find(message_type::ping) == nullptr) continue;
            for (puppet* p : members) {
                if (p->where == d.to) return *p;
            }
        }
        return *members[0];
    }

    bool started = false;
    std::vector<puppet*> members;
    std::set<puppet*> ignores_pings;
    std::set<puppet*> ignores_checks;
    std::set<puppet*> reports_heard;
    std::set<puppet*> omits_proof;
    std::set<puppet*> refutes; ///< send a new record with each ack
    std::map<puppet*, int> checks;
    std::vector<bytes> acks; ///< as sent, for replaying
};

} // namespace

TEST_CASE("a silent member is suspected only after witnesses confirm, and the suspicion names them") {
    scripted_cluster s{12};
    puppet& subject = s.probe_target();
    s.ignores_pings.insert(&subject);
    for (int i = 0; i < 200 && s->counters().accusations == 0; ++i) {
        s.run_for(100ms);
        if (s->counters().accusations == 0) CHECK(s.state_of(subject) == member_state::alive);
    }
    s.run_for(50ms);
    CHECK(s.witnesses_asked() >= 3);
    CHECK(s.witnesses_asked() <= 6);
    CHECK(s.state_of(subject) == member_state::suspect);
    REQUIRE(s.count(event_kind::member_suspected) == 1);
    std::size_t accusers = 0;
    s.run_for(300ms);
    for (auto const& d : s.sent) {
        if (auto const* suspicion = d.find(message_type::suspect, subject.key()))
            accusers = std::max(accusers, suspicion->accusers.size());
    }
    CHECK(accusers >= 4);
    s.run_for(1600ms);
    CHECK(s.state_of(subject) == member_state::dead);
    CHECK(s->counters().looks == 2);
    CHECK(s.fault == "");
}

TEST_CASE("if most of the first six witnesses are down, those of the second group are named") {
    scripted_cluster s{14};
    puppet& subject = s.probe_target();
    s.ignores_pings.insert(&subject);
    s.ignores_checks.insert(s.members.begin(), s.members.end());
    while (s.witnesses_asked() == 0) s.run_for(10ms);
    for (puppet* const p : s.members) {
        if (s.checks.count(p) == 0) s.ignores_checks.erase(p);
    }
    s.ignores_checks.erase(s.checks.begin()->first);
    std::size_t accusers = 0;
    s.run_for(1500ms);
    for (auto const& d : s.sent) {
        if (auto const* suspicion = d.find(message_type::suspect, subject.key()))
            accusers = std::max(accusers, suspicion->accusers.size());
    }
    CHECK(accusers >= 4);
    CHECK(s.fault == "");
}

TEST_CASE("no suspicion is gossiped if a witness reaches the member") {
    scripted_cluster s{12};
    puppet& subject = s.probe_target();
    s.ignores_pings.insert(&subject);
    for (puppet* p : s.members) s.reports_heard.insert(p);
    for (int i = 0; i < 200 && s->counters().accusations == 0; ++i) s.run_for(100ms);
    s.run_for(400ms);
    CHECK(s->counters().accusations == 1);
    CHECK(s->counters().accusations_let_go == 1);
    CHECK(s.count(event_kind::member_suspected) == 0);
    CHECK(s.sent_count(message_type::suspect) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("a witness that claims an ack without proof does not protect a silent member") {
    scripted_cluster s{4};
    puppet& subject = s.probe_target();
    s.ignores_pings.insert(&subject);
    for (puppet* p : s.members) {
        if (p == &subject || !s.reports_heard.empty()) continue;
        s.reports_heard.insert(p);
        s.omits_proof.insert(p);
    }
    for (int i = 0; i < 300 && s.count(event_kind::member_suspected) == 0; ++i) s.run_for(100ms);
    CHECK(s.state_of(subject) == member_state::suspect);
    CHECK(s->counters().accusations_let_go == 0);
    CHECK(s.fault == "");
}

TEST_CASE("if neither group of witnesses responds, the node blames itself") {
    scripted_cluster s{20};
    puppet& subject = s.probe_target();
    s.ignores_pings.insert(&subject);
    for (puppet* p : s.members) s.ignores_checks.insert(p);
    for (int i = 0; i < 300 && s->counters().accusations == 0; ++i) s.run_for(100ms);
    s.run_for(1900ms);
    CHECK(s.witnesses_asked() >= 12);
    CHECK(s->counters().accusations >= 1);
    s.run_for(200ms);
    CHECK(s->counters().probes_unsure >= 1);
    CHECK(s.count(event_kind::member_suspected) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("a member that another declares dead gets a final probe, and can refute") {
    scripted_cluster s{6};
    s.refutes.insert(s.members[2]);
    s.accuse(*s.members[0], message_type::dead, *s.members[2], 1);
    CHECK(s.state_of(*s.members[2]) == member_state::suspect);
    s.run_for(3s);
    CHECK(s.state_of(*s.members[2]) == member_state::alive);
    CHECK(s.count(event_kind::member_dead) == 0);
    CHECK(s.count(event_kind::member_refuted) == 1);
    CHECK(s.fault == "");
}

TEST_CASE("an accusation with the maximum number of forged accusers still leads to a final probe") {
    scripted_cluster s{6};
    s.refutes.insert(s.members[2]);
    std::vector<short_id> accusers;
    for (std::size_t i = 0; i < 6; ++i) accusers.push_back(short_id{1000 + i});
    s.accuse(*s.members[0], message_type::suspect, *s.members[2], 1, accusers);
    s.run_for(4s);
    CHECK(s.state_of(*s.members[2]) == member_state::alive);
    CHECK(s.count(event_kind::member_dead) == 0);
}

TEST_CASE("a member restored from a snapshot survives by acking the final probe") {
    for (std::size_t victim = 0; victim < 6; ++victim) { // one of them is the probe target
        scripted_cluster s{6};
        puppet& p = *s.members[victim];
        s.refutes.insert(&p);
        p.counter = 100'000;
        s.deliver(p, [](auto& packet) { packet.ping(1, 1); });
        p.counter = 10;
        std::vector<short_id> accusers;
        for (std::size_t i = 0; i < 6; ++i) accusers.push_back(short_id{1000 + i});
        s.accuse(*s.members[(victim + 1) % 6], message_type::dead, p, 1, accusers);
        s.run_for(4s);
        CHECK(s.state_of(p) == member_state::alive);
        CHECK(s.count(event_kind::member_dead) == 0);
    }
}

TEST_CASE("an overtaken ack of a final probe does not rewind the replay window") {
    scripted_cluster s{6};
    puppet& p = *s.members[2];
    s.ignores_pings.insert(&p);
    s.accuse(*s.members[4], message_type::dead, p, 1);
    while (s->counters().looks == 0) s.run_for(1ms);
    std::uint64_t const nonce = s.sent_to(p).back().find(message_type::ping)->nonce;
    bytes const overtaken = p.datagram(s->id(), [&](auto& packet) { packet.ack(nonce, 1); });
    p.counter += 10'000;
    bytes const later = p.datagram(s->id(), [](auto& packet) { packet.ping(5, 1); });
    s.deliver_raw(later, p.where);
    s.deliver_raw(overtaken, p.where);
    s.deliver_raw(later, p.where);
    CHECK(s.refused(gossip_error::replayed) == 1);
}

TEST_CASE("an ack from an earlier suspicion is refused as a replay") {
    scripted_cluster s{6};
    puppet& p = *s.members[2];
    s.refutes.insert(&p);
    s.accuse(*s.members[4], message_type::dead, p, 1);
    s.run_for(4s);
    REQUIRE(s.incarnation_of(p) == 2);
    std::vector<bytes> const recorded = s.acks;
    s.ignores_pings.insert(&p);
    s.accuse(*s.members[4], message_type::dead, p, 2);
    REQUIRE(s.state_of(p) == member_state::suspect);
    std::uint64_t const accepted = s->counters().datagrams_accepted;
    for (bytes const& frame : recorded) s.deliver_raw(frame, p.where);
    CHECK(s.refused(gossip_error::replayed) == recorded.size());
    CHECK(s->counters().datagrams_accepted == accepted);
}

TEST_CASE("a member that another declares dead dies only after the timeout and two final probes") {
    scripted_cluster s{6};
    s.ignores_pings.insert(s.members[2]);
    s.accuse(*s.members[0], message_type::dead, *s.members[2], 1);
    s.run_for(1590ms);
    CHECK(s.state_of(*s.members[2]) == member_state::suspect);
    s.run_for(20ms);
    CHECK(s.state_of(*s.members[2]) == member_state::dead);
    CHECK(s->counters().looks == 2);
}

TEST_CASE("a witness probes the subject and reports the result to the requester once") {
    scripted_cluster s{6};
    puppet& requester = *s.members[0];
    puppet& subject = *s.members[1];
    auto const ask = [&](std::uint64_t nonce) {
        s.deliver(requester, [&](auto& packet) { packet.check(nonce, subject.key(), 1); });
    };
    s.forget();
    ask(501);
    auto const tried = s.sent_to(subject);
    REQUIRE(tried.size() == 1);
    std::uint64_t const nonce = tried[0].find(message_type::ping)->nonce;
    s.forget();
    bytes const proof = subject.answer_to(requester.id(), 501);
    s.deliver(subject, [&](auto& packet) {
        packet.proof_for(proof);
        packet.ack(nonce, 1);
    });
    REQUIRE(s.sent_to(requester).size() == 1);
    CHECK(s.sent_to(requester)[0].find(message_type::heard)->nonce == 501);
    REQUIRE(s.sent_to(requester)[0].find(message_type::proof_for) != nullptr);
    CHECK(s.sent_to(requester)[0].find(message_type::proof_for)->record == proof);

    s.ignores_pings.insert(&subject);
    s.forget();
    ask(502);
    ask(502);
    s.run_for(700ms);
    CHECK(s.sent_count(message_type::unheard) == 0);
    s.run_for(100ms);
    CHECK(s.sent_count(message_type::unheard) == 1);
    CHECK(s.sent_count(message_type::heard) == 0);
    CHECK(s.count(event_kind::member_suspected) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("a check pings its subject at once, without running other overdue probe steps") {
    scripted_cluster s{6};
    s.ignores_pings.insert(s.members.begin(), s.members.end());
    puppet& requester = *s.members[0];
    s.deliver(requester, [&](auto& packet) { packet.check(1, s.members[1]->key(), 1); });
    s.sleep(250ms);
    s.forget();
    s.deliver(requester, [&](auto& packet) { packet.check(2, s.members[2]->key(), 1); });
    CHECK(s.sent_to(*s.members[2]).size() == 1);
    CHECK(s.sent_to(*s.members[1]).empty());
    s.tick();
    CHECK_FALSE(s.sent_to(*s.members[1]).empty());
    CHECK(s.fault == "");
}

TEST_CASE("checks about non-members or this node, or beyond the limit, are refused and counted") {
    scripted_cluster s{3};
    puppet& requester = *s.members[0];
    s.ignores_pings.insert(s.members.begin(), s.members.end());
    s.deliver(requester, [&](auto& packet) { packet.check(1, short_id{4711}, 1); });
    s.deliver(requester, [&](auto& packet) { packet.check(2, s->id().short_id(), 1); });
    CHECK(s.refused(gossip_error::unknown_subject) == 2);
    scripted_cluster crowd{80};
    crowd.ignores_pings.insert(crowd.members.begin(), crowd.members.end());
    for (std::size_t i = 1; i < 80; ++i) {
        crowd.deliver(*crowd.members[0], [&](auto& packet) { packet.check(i, crowd.members[i]->key(), 1); });
    }
    CHECK(crowd.refused(gossip_error::too_many_relays) == 79 - gossip::detail::probe_list::max_per_requester);
}

TEST_CASE("unsolicited witness reports change nothing") {
    scripted_cluster s{6};
    std::uint64_t const before = s.digest();
    s.deliver(*s.members[0], [&](auto& packet) {
        packet.heard(1);
        packet.unheard(2);
    });
    CHECK(s.refused(gossip_error::unexpected_ack) == 2);
    CHECK(s.digest() == before);
}

TEST_CASE("a node that is isolated for three periods accuses without witnesses") {
    scripted_cluster s{4};
    s.ignores_pings.insert(s.members.begin(), s.members.end());
    for (puppet* p : s.members) s.ignores_checks.insert(p);
    s.run_for(30s);
    CHECK(s.count(event_kind::member_dead) == 4);
    CHECK(s.count(event_kind::isolated) <= 1);
    CHECK(s.fault == "");
}

TEST_CASE("the ring successors of a silent member are probed at once") {
    scripted_cluster s{30};
    s.ignores_pings.insert(s.members.begin(), s.members.end());
    for (puppet* p : s.members) s.ignores_checks.insert(p);
    s.run_for(2900ms);
    CHECK(s->counters().inquiries >= 4);
    CHECK(s->counters().inquiries <= 3 * gossip::detail::probe_list::max_extra_probes);
}

TEST_CASE("a node probes one member per period, changes target every four, and follows the cluster's epoch") {
    scripted_cluster s{9};
    s.run_for(20s);
    s.forget();
    s.run_for(10s);
    std::set<std::uint16_t> pinged;
    for (auto const& d : s.sent) {
        if (d.find(message_type::ping) != nullptr)
            pinged.insert(std::to_integer<std::uint8_t>(d.to.address.bytes()[3]));
    }
    CHECK(pinged.size() >= 2);
    CHECK(pinged.size() <= 4);
    CHECK(s.sent_count(message_type::ping) == 10);
    auto const reply = s.deliver(*s.members[0], [&](auto& packet) { packet.ping(7, 1, 40); });
    REQUIRE(reply.size() == 1);
    CHECK(reply[0].find(message_type::ack)->epoch == 39);
}

TEST_CASE("a locally unhealthy node ignores checks and accuses nobody") {
    scripted_cluster s{30};
    s.run_for(10s); // until silent members no longer suggest an overloaded mass join
    s.ignores_pings.insert(s.members.begin(), s.members.end());
    s.reports_heard.insert(s.members.begin(), s.members.end());
    s.run_for(11s);
    CHECK_FALSE(s->watch().sound());
    std::uint64_t const before = s->counters().inquiries;
    s.deliver(*s.members[0], [&](auto& packet) { packet.check(900, s.members[1]->key(), 1); });
    CHECK(s->counters().inquiries == before);
    CHECK(s.count(event_kind::member_suspected) == 0);
}

TEST_CASE("a suspect that acks its final probes is not declared dead, even if it does not refute") {
    scripted_cluster s{6};
    puppet& p = *s.members[2];
    s.accuse(*s.members[0], message_type::dead, p, 1);
    s.run_for(30s);
    CHECK(s.state_of(p) == member_state::suspect);
    CHECK(s.count(event_kind::member_dead) == 0);
    CHECK(s->counters().looks > 10);
    SUBCASE("it dies once it stops, even if its old acks are replayed") {
        std::vector<bytes> const recorded = s.acks;
        s.ignores_pings.insert(&p);
        for (int i = 0; i < 40; ++i) {
            for (bytes const& frame : recorded) s.deliver_raw(frame, p.where);
            s.run_for(100ms);
        }
        CHECK(s.state_of(p) == member_state::dead);
    }
    SUBCASE("it is alive again once it refutes") {
        s.refutes.insert(&p);
        s.run_for(3s);
        CHECK(s.state_of(p) == member_state::alive);
    }
    CHECK(s.fault == "");
}

TEST_CASE("a refutation with a final ack is accepted during a flood of forged records from its address") {
    scripted_cluster s{6};
    puppet &liar = *s.members[0], &p = *s.members[2];
    s.refutes.insert(&p);
    bytes forged = p.record(9);
    forged.back() ^= std::byte{1};
    auto const flood = [&] {
        for (int i = 0; i < 400; ++i) s.deliver(liar, [&](auto& packet) { packet.announce(forged); }, p.where);
    };
    flood();
    s.accuse(liar, message_type::dead, p, 1);
    for (int i = 0; i < 30; ++i) {
        flood();
        s.run_for(100ms);
    }
    CHECK(s.refused(gossip_error::verify_over_budget) > 1000);
    CHECK(s.state_of(p) == member_state::alive);
    CHECK(s.count(event_kind::member_dead) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("an ack of a final probe pays for exactly one signature check") {
    scripted_cluster s{6};
    puppet& p = *s.members[2];
    for (int i = 0; i < 2 && s.sent_count(message_type::ping) == 0; ++i) s.run_for(1100ms);
    std::uint64_t before = 0;
    s.ignores_pings.insert(&p);
    s.accuse(*s.members[0], message_type::dead, p, 1);
    s.forget();
    s.run_for(1500ms);
    auto const final_probes = s.sent_to(p);
    REQUIRE_FALSE(final_probes.empty());
    REQUIRE(final_probes.back().find(message_type::ping) != nullptr);
    std::uint64_t const nonce = final_probes.back().find(message_type::ping)->nonce;
    bytes forged = p.record(9);
    forged.back() ^= std::byte{1};
    for (int i = 0; i < 1000; ++i) s.deliver(p, [&](auto& packet) { packet.announce(forged); });
    before = s->counters().signatures_checked;
    for (int i = 0; i < 10; ++i) {
        s.deliver(p, [&](auto& packet) {
            packet.ack(nonce, 1);
            packet.announce(forged);
            packet.announce(forged);
        });
    }
    CHECK(s->counters().signatures_checked == before + 1);
}

TEST_CASE("verdicts reached alone are never sent, and a packet withdraws them") {
    scripted_cluster s{4};
    s.ignores_pings.insert(s.members.begin(), s.members.end());
    s.ignores_checks.insert(s.members.begin(), s.members.end());
    auto const hear_from_first = [&] { s.deliver(*s.members[0], [](auto& packet) { packet.ping(7, 1); }); };
    SUBCASE("all suspicions") {
        while (s->count(member_state::suspect) < 2) s.run_for(100ms);
        hear_from_first();
        CHECK(s->count(member_state::alive) == 5);
        CHECK(s.last(event_kind::member_refuted)->why == gossip::cause::withdrawn);
    }
    SUBCASE("only the sender's death") {
        s.run_for(30s);
        hear_from_first();
        CHECK(s.state_of(*s.members[0]) == member_state::alive);
        CHECK(s->count(member_state::dead) == 3);
        CHECK(s.last(event_kind::member_up)->why == gossip::cause::withdrawn);
    }
    CHECK(s.sent_count(message_type::suspect) + s.sent_count(message_type::dead) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("a member gets longer to refute only if it has announced an outage of its own") {
    scripted_cluster s{6};
    puppet& flaky = *s.members[2];
    std::vector const accusers{short_id{1000}, short_id{1001}, short_id{1002}, short_id{1003}};
    s.accuse(*s.members[0], message_type::suspect, flaky, 1, accusers);
    bool is_damped = false;
    SUBCASE("it was only accused") {}
    SUBCASE("it announces the outage") {
        auto const block =
            gossip::detail::health_block{.outages = 1, .last_outage_ms = 2000, .penalty_ms = 4000}.encode();
        flaky.more_blocks.assign(block.begin(), block.end());
        is_damped = true;
    }
    s.deliver(flaky, [&](auto& packet) { packet.announce(flaky.record(2)); });
    s.ignores_pings.insert(&flaky);
    s.accuse(*s.members[0], message_type::dead, flaky, 2);
    s.run_for(3900ms);
    CHECK(s.state_of(flaky) == (is_damped ? member_state::suspect : member_state::dead));
    s.run_for(200ms);
    CHECK(s.state_of(flaky) == member_state::dead);
}

TEST_CASE("repeatedly late timers lengthen the suspicion timeout") {
    scripted_cluster s{6};
    for (int i = 0; i < 2; ++i) {
        s.sleep(s->next_deadline() - s.now() + 600ms);
        s.tick();
    }
    REQUIRE(s->load_factor() == 2);
    s.ignores_pings.insert(s.members[2]);
    s.accuse(*s.members[0], message_type::dead, *s.members[2], 1);
    s.run_for(3190ms);
    CHECK(s.state_of(*s.members[2]) == member_state::suspect);
    s.run_for(20ms);
    CHECK(s.state_of(*s.members[2]) == member_state::dead);
}

TEST_CASE("one member cannot take all indirect probes") {
    scripted_cluster s{3};
    s.ignores_pings.insert(s.members.begin(), s.members.end());
    auto const ask = [&](puppet& requester, std::uint64_t nonce) {
        s.deliver(requester, [&](auto& packet) { packet.indirect_ping(nonce, s.members[2]->key()); });
    };
    for (std::uint64_t nonce = 1; nonce <= 128; ++nonce) ask(*s.members[0], nonce);
    ask(*s.members[1], 1);
    CHECK(s.refused(gossip_error::too_many_relays) == 64);
}
