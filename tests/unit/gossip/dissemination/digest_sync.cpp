// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests digest-based anti-entropy: requests, responses, repairs, and the cost of a faulty partner.
#include <peerkit/gossip/dissemination/digest_sync.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <support/cluster.hpp>
#include <support/compiled_stage.hpp>

using namespace peerkit;
using namespace tests;
using wire::digest_kind;

namespace {

/// Runs anti-entropy every ten seconds.
struct often : gossip::digest_ranges {
    [[nodiscard]] duration period(duration, std::size_t) const noexcept { return 10s; }
};
/// An engine whose only periodic activity is anti-entropy.
struct comparing : basic_stage<gossip::engine<fake_policies<gossip::accept_announcements, often>>> {
    explicit comparing(gossip::tunables const& t = quiet()) : basic_stage{with_numbers(t)} { REQUIRE(start()); }

    /// Recomputes the engine's digest from its member list.
    [[nodiscard]] std::pair<std::uint32_t, std::uint64_t> counted() {
        std::pair<std::uint32_t, std::uint64_t> made{};
        machine().for_each_member([&](gossip::member_view const& m) {
            if (m.state() > member_state::suspect) return;
            ++made.first;
            made.second += membership::fingerprint(m.record());
        });
        return made;
    }
    /// Delivers an anti-entropy packet whose digest is the engine's own plus `off`.
    template <typename Fill>
    std::vector<sent_datagram> compare(puppet& p, digest_kind kind, std::uint64_t off, Fill&& fill,
                                       std::optional<ip_endpoint> source = std::nullopt) {
        auto const [members, sum] = counted();
        return deliver(
            p,
            [&, m = members, s = sum](wire::packet_writer& packet) {
                packet.digest(kind, m, s + off);
                fill(packet);
            },
            source);
    }
    /// Runs until the next digest request and returns it.
    std::optional<sent_datagram> next_ask() {
        std::size_t const before = sent.size();
        for (int i = 0; i < 130; ++i) {
            advance(100ms);
            for (std::size_t k = before; k < sent.size(); ++k) {
                heard const* const h = sent[k].find(message_type::digest);
                if (h != nullptr && h->flags == static_cast<int>(digest_kind::ask)) return sent[k];
            }
            if (!dials.empty()) return std::nullopt;
        }
        return std::nullopt;
    }
    /// Runs six rounds (about a minute) in which all digests match.
    void settle(std::vector<puppet*> const& all) {
        for (int i = 0; i < 6; ++i) {
            auto const ask = next_ask();
            REQUIRE(ask);
            for (puppet* const p : all) {
                if (p->where == ask->to) CHECK(compare(*p, digest_kind::answer, 0, nothing_more).empty());
            }
        }
        forget();
    }

private:
    static constexpr auto nothing_more = [](wire::packet_writer&) {};
    static options with_numbers(gossip::tunables const& t) {
        options o;
        o.tunables = t;
        return o;
    }
};

constexpr auto nothing_more = [](wire::packet_writer&) {};

bytes listing_of(unsigned bits, std::uint32_t range, std::vector<wire::listed> entries) {
    std::sort(entries.begin(), entries.end(), [](auto const& a, auto const& b) { return a.key < b.key; });
    bytes room(2000);
    wire::listing_writer out{room, bits};
    REQUIRE(out.add(range, entries));
    room.resize(out.size());
    return room;
}
template <typename Body>
auto with(message_type type, Body const& body) {
    return [&body, type](wire::packet_writer& packet) {
        REQUIRE(packet.composed(type, [&](byte_span room) {
            if (room.size() < body.size()) return std::size_t{0};
            copy_bytes(body, room);
            return body.size();
        }));
    };
}
/// The listing entry for a puppet's record.
wire::listed entry(puppet const& p, std::uint64_t incarnation, std::uint64_t salt = 0) {
    bytes const record = p.record(incarnation);
    return {p.key(), incarnation,
            static_cast<std::uint32_t>(membership::fingerprint(wire::record_view::trusted(record), salt))};
}
bool tells(std::vector<sent_datagram> const& sent, short_id subject, message_type how = message_type::announce) {
    return std::any_of(sent.begin(), sent.end(),
                       [&](sent_datagram const& s) { return s.find(how, subject) != nullptr; });
}

} // namespace

TEST_CASE("a node periodically sends its digest to a member in one small datagram") {
    comparing s;
    puppet& p = s.add_member(1);
    s.settle({&p}); // let the gossip about the join finish
    auto const first = s.next_ask();
    REQUIRE(first);
    CHECK(first->to == p.where);
    CHECK(first->frame.size() == 78);
    CHECK(first->messages.size() == 1);
    CHECK(first->messages[0].count == 2);
    CHECK(first->messages[0].nonce == s.counted().second);
    auto const begun = s.now();
    auto const second = s.next_ask();
    REQUIRE(second);
    CHECK(s.now() - begun >= 8s);
    CHECK(s.now() - begun <= 12s + 200ms);
    // The digests match, so nothing more is sent.
    CHECK(s.compare(p, digest_kind::answer, 0, nothing_more).empty());
    CHECK(s.fault == "");
}

TEST_CASE("anti-entropy never picks the same partner twice in a row, unless it is the only one") {
    comparing s;
    std::vector<puppet*> all{&s.add_member(1)};
    s.settle(all);
    std::vector<ip_endpoint> asked;
    auto const ask = [&] {
        auto const made = s.next_ask();
        REQUIRE(made);
        asked.push_back(made->to);
        for (puppet* const p : all) {
            if (p->where == made->to) s.compare(*p, digest_kind::answer, 0, nothing_more);
        }
    };
    ask();
    ask();
    CHECK(asked[0] == asked[1]);
    for (std::uint64_t seed : {2U, 3U}) all.push_back(&s.add_member(seed));
    ask();
    for (int i = 0; i < 30; ++i) {
        ask();
        REQUIRE(asked[asked.size() - 1] != asked[asked.size() - 2]);
    }
}

TEST_CASE("a request with a matching digest is answered with one small datagram") {
    comparing s;
    puppet& p = s.add_member(1);
    auto answer = s.compare(p, digest_kind::ask, 0, nothing_more);
    CHECK(s->counters().comparisons == 1);
    while (answer.at(0).find(message_type::listing) != nullptr)
        answer = s.compare(p, digest_kind::ask, 0, nothing_more);
    REQUIRE(answer.size() == 1);
    CHECK(answer[0].frame.size() == 78);
    CHECK(answer[0].messages[0].flags == static_cast<int>(digest_kind::answer));
}

TEST_CASE("a request with a different digest gets range digests, unless they would amplify to an unproven address") {
    comparing s;
    puppet& p = s.add_member(1);
    for (std::uint64_t i = 2; i <= 400; ++i) {
        s.add_member(i);
        if (i % 20 == 0) s.advance(100ms);
    }
    auto const answer = s.compare(p, digest_kind::ask, 1, nothing_more);
    REQUIRE(answer.size() == 1);
    heard const* const sums = answer[0].find(message_type::sums);
    REQUIRE(sums != nullptr);
    auto const view = wire::sums_view::parse(sums->record);
    REQUIRE(view);
    CHECK(view->bits() == 7);
    std::uint64_t total = 0;
    for (std::size_t i = 0; i < view->parts(); ++i) total += view->sum(0, i);
    CHECK(static_cast<std::uint32_t>(total) == static_cast<std::uint32_t>(s.counted().second));
    // An unproven address gets at most three times the request's size, so the requester must send its ranges.
    auto const elsewhere = s.compare(p, digest_kind::ask, 1, nothing_more, address_of(999));
    REQUIRE(elsewhere.size() == 1);
    CHECK(elsewhere[0].find(message_type::sums) == nullptr);
    CHECK(elsewhere[0].frame.size() <= 3 * 78);
}

TEST_CASE("a ping with a digest gets its ack, an address challenge and the range digests in one datagram") {
    comparing s;
    puppet& p = s.add(1);
    s.announce(p); // its address is unproven
    auto const [members, sum] = s.counted();
    auto const ask = [&, m = members, n = sum](wire::packet_writer& packet) {
        packet.ping(7, 1);
        packet.digest(digest_kind::ask, m, n + 1);
    };
    auto const answer = s.deliver(p, ask);
    REQUIRE(answer.size() == 1);
    heard const* const ack = answer[0].find(message_type::ack);
    REQUIRE(ack != nullptr);
    CHECK(ack->nonce == 7);
    CHECK(answer[0].find(message_type::sums) != nullptr);
    heard const* const question = answer[0].find(message_type::ping);
    REQUIRE(question != nullptr);
    s.deliver(p, [&](wire::packet_writer& packet) { packet.ack(question->nonce, 1); });
    auto const proven = s.deliver(p, ask);
    REQUIRE(proven.size() == 1);
    CHECK(proven[0].find(message_type::ping) == nullptr);
}

TEST_CASE("a ping with a digest is acknowledged even if anti-entropy is rate limited") {
    auto t = quiet();
    t.comparison_packets = 1;
    comparing s{t};
    puppet& p = s.add_member(1);
    for (int i = 0; i < 3; ++i) {
        auto const answer = s.compare(p, digest_kind::ask, 1, [](auto& packet) { packet.ping(7, 1); });
        REQUIRE(answer.size() == 1);
        CHECK(answer[0].find(message_type::ack) != nullptr);
        CHECK((answer[0].find(message_type::digest) != nullptr) == (i == 0));
    }
}

TEST_CASE("the whole response to an unproven address is at most three times the size of the request") {
    comparing s;
    puppet& p = s.add_member(1);
    bytes pull;
    for (std::uint64_t i = 2; i <= 40; ++i) {
        puppet const& other = s.add_member(i);
        std::size_t const at = pull.size();
        pull.resize(at + wire::pull_view::entry_size);
        store_big(pull.data() + at, static_cast<std::uint64_t>(other.key()));
    }
    auto const fill = [&](wire::packet_writer& packet) {
        packet.ping(7, 1);
        packet.digest(digest_kind::repair, 2, 1);
        with(message_type::pull, pull)(packet);
    };
    auto const bytes_to = [&](ip_endpoint const& source) {
        std::size_t all = 0;
        for (sent_datagram const& response : s.deliver(p, fill, source)) all += response.frame.size();
        return all;
    };
    std::size_t const received = p.datagram(s->id(), fill).size();
    CHECK(bytes_to(p.where) > 3 * received);
    std::size_t const elsewhere = bytes_to(address_of(999));
    CHECK(elsewhere > received);
    CHECK(elsewhere <= 3 * received);
}

TEST_CASE("differing range digests are answered with a listing, and a listing with records and pull requests") {
    comparing s;
    puppet& p = s.add_member(1);
    puppet& newer_here = s.add_member(2, 5);
    puppet& newer_there = s.add_member(3, 5);
    puppet& only_here = s.add_member(4, 5);
    puppet& only_there = s.add(5);
    bytes room(200);
    wire::sums_writer sums{room, 0, 0};
    REQUIRE(sums.add(0, std::array<std::uint32_t, 1>{1}));
    room.resize(sums.size());
    auto const listed = s.compare(p, digest_kind::repair, 1, with(message_type::sums, room));
    REQUIRE(listed.size() == 1);
    heard const* const who = listed[0].find(message_type::listing);
    REQUIRE(who != nullptr);
    auto const view = wire::listing_view::parse(who->record);
    REQUIRE(view);
    std::uint64_t const salt = listed[0].find(message_type::digest)->incarnation;
    view->for_each([&](wire::listing_view::group const& g) {
        REQUIRE(g.size() == 5); // four members and the node itself
        for (std::size_t i = 0; i < g.size(); ++i) {
            if (g[i].key == newer_here.key()) CHECK(g[i] == entry(newer_here, 5, salt));
        }
    });

    bytes const theirs = listing_of(
        0, 0,
        {entry(p, 1), entry(newer_here, 4), entry(newer_there, 6), entry(only_there, 9), {s->id().short_id(), 1, 0}});
    auto const repaired = s.compare(p, digest_kind::repair, 1, with(message_type::listing, theirs));
    CHECK(tells(repaired, newer_here.key()));
    CHECK(tells(repaired, only_here.key()));
    CHECK_FALSE(tells(repaired, newer_there.key()));
    CHECK_FALSE(tells(repaired, p.key()));
    REQUIRE(repaired.size() == 1);
    heard const* const pull = repaired[0].find(message_type::pull);
    REQUIRE(pull != nullptr);
    auto const pulled = wire::pull_view::parse(pull->record);
    REQUIRE(pulled);
    std::set<std::pair<std::uint64_t, std::uint64_t>> wanted;
    for (std::size_t i = 0; i < pulled->size(); ++i)
        wanted.emplace(static_cast<std::uint64_t>((*pulled)[i].key), (*pulled)[i].known);
    CHECK(wanted ==
          std::set<std::pair<std::uint64_t, std::uint64_t>>{{static_cast<std::uint64_t>(newer_there.key()), 5},
                                                            {static_cast<std::uint64_t>(only_there.key()), 0}});

    // A pull request is answered with the record.
    bytes body(16);
    store_big(body.data(), static_cast<std::uint64_t>(only_here.key()));
    store_big(body.data() + 8, std::uint64_t{0});
    CHECK(tells(s.compare(p, digest_kind::repair, 1, with(message_type::pull, body)), only_here.key()));
    store_big(body.data() + 8, std::uint64_t{5});
    CHECK(s.compare(p, digest_kind::repair, 1, with(message_type::pull, body)).empty());
    CHECK(s.fault == "");
}

TEST_CASE("anti-entropy reports dead members, and the receiver only suspects them") {
    comparing s;
    puppet& p = s.add_member(1);
    puppet& dead = s.add_member(2);
    puppet& other = s.add_member(3);
    s.accuse(p, message_type::dead, dead, 1);
    REQUIRE(s.state_of(dead) == member_state::dead);
    bytes const theirs = listing_of(0, 0, {entry(p, 1), entry(dead, 1), entry(other, 1), {s->id().short_id(), 1, 0}});
    auto const told = s.compare(p, digest_kind::repair, 1, with(message_type::listing, theirs));
    CHECK(tells(told, dead.key(), message_type::dead));
    // The opposite direction.
    s.compare(p, digest_kind::repair, 1, [&](wire::packet_writer& packet) {
        packet.announce(other.record());
        packet.accuse(message_type::dead, other.key(), 1, std::array{p.key()});
    });
    CHECK(s.state_of(other) == member_state::suspect);
    CHECK(s.fault == "");
}

TEST_CASE("a member learned through anti-entropy is reported with the cause state_exchange") {
    comparing s;
    puppet& p = s.add_member(1);
    puppet& beyond = s.add(2);
    s.compare(p, digest_kind::repair, 1, [&](wire::packet_writer& packet) { packet.announce(beyond.record()); });
    CHECK(s.state_of(beyond) == member_state::alive);
    CHECK(s.last(event_kind::member_up)->why == cause::state_exchange);
}

TEST_CASE("a digest request completes a pending join, unless the join's TCP connection is already open") {
    comparing s;
    puppet& p = s.add_member(1);
    REQUIRE_FALSE(s->joined());
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.join(p.where, now, out); }));
    SUBCASE("the connection attempt is still pending") {
        s.compare(p, digest_kind::ask, 0, nothing_more);
        CHECK(s->joined());
        REQUIRE(s.count(event_kind::joined) == 1);
        CHECK(s.last(event_kind::joined)->why == cause::contacted);
        CHECK(s.last(event_kind::joined)->by == p.key());
        CHECK(s.last(event_kind::joined)->where == p.where);
        // Another round follows soon, to learn what the first partner did not know.
        s.forget();
        s.advance(1s);
        CHECK(s.sent_count(message_type::digest) == 1);
    }
    SUBCASE("the connection is open") {
        s.opened(s.dials.back().id);
        s.compare(p, digest_kind::ask, 0, nothing_more);
        CHECK_FALSE(s->joined());
    }
}

TEST_CASE("about one in four rounds with equal digests spot-checks a few members under a fresh salt") {
    comparing s;
    puppet& p = s.add_member(1);
    s.settle({&p});
    std::set<std::uint64_t> salts;
    for (int i = 0; i < 100; ++i) {
        auto const answer = s.compare(p, digest_kind::ask, 0, nothing_more);
        REQUIRE(answer.size() == 1);
        heard const* const listed = answer[0].find(message_type::listing);
        if (listed == nullptr) continue;
        std::uint64_t const salt = answer[0].find(message_type::digest)->incarnation;
        salts.insert(salt);
        auto const view = wire::listing_view::parse(listed->record);
        REQUIRE(view);
        view->for_each([&](wire::listing_view::group const& group) {
            for (std::size_t k = 0; k < group.size(); ++k) {
                auto const held = s->find(group[k].key);
                REQUIRE(held);
                CHECK(group[k].mark == static_cast<std::uint32_t>(membership::fingerprint(held->record(), salt)));
            }
        });
    }
    CHECK(salts.size() > 10);
    CHECK(salts.size() < 50);
}

TEST_CASE("a salted hash distinguishes two records of one incarnation whose digests collide") {
    comparing s;
    puppet& p = s.add_member(1);
    puppet& twofold = s.add_member(2);
    s.settle({&p, &twofold});
    bytes const held = twofold.record();
    twofold.self.version = "another";
    bytes const other = twofold.record();
    auto ask = s.next_ask();
    while (ask && ask->to != p.where) {
        s.compare(twofold, digest_kind::answer, 0, nothing_more);
        ask = s.next_ask();
    }
    REQUIRE(ask);
    // Simulate a collision: the partner reports an equal digest, but holds the other record.
    std::uint64_t const salt = 12345;
    auto const mark = static_cast<std::uint32_t>(membership::fingerprint(wire::record_view::trusted(other), salt));
    bytes const listing = listing_of(0, 0, {{twofold.key(), 1, mark}});
    auto const [members, sum] = s.counted();
    auto const answer = s.deliver(p, [&, m = members, n = sum](wire::packet_writer& packet) {
        packet.digest(digest_kind::answer, m, n, salt);
        with(message_type::listing, listing)(packet);
    });
    REQUIRE(answer.size() == 1);
    heard const* const marks = answer[0].find(message_type::entry_marks);
    REQUIRE(marks != nullptr);
    CHECK(wire::entry_marks_view::parse(marks->record)->owner() == twofold.key());
    s.compare(p, digest_kind::repair, 0, [&](wire::packet_writer& packet) { packet.announce(other); });
    CHECK(s.count(event_kind::conflict) == 1);
    bytes const& winner = std::max(held, other);
    CHECK(equal(s->find(twofold.id())->record().bytes(), winner));
}

TEST_CASE("unsolicited responses, repair messages without a digest and malformed ones are rejected and counted") {
    comparing s;
    puppet& p = s.add_member(1);
    CHECK(s.compare(p, digest_kind::answer, 1, nothing_more).empty());
    CHECK(s.refused(gossip_error::unexpected_ack) == 1);
    bytes const damaged(7, std::byte{0xff});
    for (auto const type : {message_type::sums, message_type::listing, message_type::pull}) {
        CHECK(s.deliver(p, with(type, damaged)).empty());
        CHECK(s.compare(p, digest_kind::repair, 1, with(type, damaged)).empty());
    }
    CHECK(s.refused(gossip_error::message_out_of_place) == 3);
    CHECK(s->counters().malformed == 3);
    CHECK(s.fault == "");
}

TEST_CASE("incoming anti-entropy is rate limited, and a flood does not starve the node's own rounds") {
    auto t = quiet();
    t.comparison_packets = 10;
    comparing s{t};
    puppet& p = s.add_member(1);
    puppet& q = s.add_member(2);
    s.settle({&p, &q});
    auto const ask = s.next_ask();
    REQUIRE(ask);
    puppet& asked = ask->to == p.where ? p : q;
    puppet& flooding = ask->to == p.where ? q : p;
    std::size_t answered = 0;
    for (int i = 0; i < 100; ++i) answered += s.compare(flooding, digest_kind::ask, 0, nothing_more).size();
    CHECK(answered == 10);
    CHECK(s.refused(gossip_error::comparison_over_budget) == 90);
    bytes const theirs = listing_of(0, 0, {entry(p, 1)});
    CHECK(tells(s.compare(asked, digest_kind::repair, 1, with(message_type::listing, theirs)), q.key()));
    CHECK(s.compare(flooding, digest_kind::repair, 1, with(message_type::listing, theirs)).empty());
}

TEST_CASE("a partner that never converges costs four rounds and one push-pull exchange, then is skipped for a while") {
    comparing s;
    puppet& liar = s.add_member(1);
    s.settle({&liar});
    std::size_t asks = 0;
    for (; s.dials.empty() && asks < 20; ++asks) {
        if (!s.next_ask()) break;
        s.compare(liar, digest_kind::answer, 1, nothing_more);
    }
    CHECK(asks == 4);
    CHECK(s.dials.size() == 1);
    CHECK(s.refused(gossip_error::never_agrees) == 1);
    s.closed(s.dials[0].id);
    s.forget();
    s.advance(2min);
    CHECK(s.sent_count(message_type::digest) == 0);
    CHECK(s.dials.empty());
    s.advance(2min);
    CHECK(s.sent_count(message_type::digest) > 0);
    CHECK(s.fault == "");
}

TEST_CASE("anti-entropy falls back to push-pull over TCP after three unanswered requests") {
    comparing s;
    puppet& p = s.add_member(1);
    s.settle({&p});
    for (int i = 0; i < 3; ++i) s.next_ask();
    s.advance(13s);
    REQUIRE_FALSE(s.dials.empty());
    CHECK(s.dials[0].to == p.where);
}

TEST_CASE("with UDP blocked, anti-entropy runs over TCP probes and delivers records and entries") {
    tests::cluster c{5};
    c.join_all();
    REQUIRE(c.run_until([&] { return c.all_see_all(); }, 30s));
    c.drops = [](std::size_t, std::size_t) { return true; };
    c.run_for(1min);
    for (int i = 1; i <= 20; ++i) {
        std::string const value = std::to_string(i);
        c.call(2, [&](fake_engine& e, time_point now, gossip::outbox& out) {
            description changed = e.self();
            changed.version = value;
            REQUIRE(e.update(changed, now, out));
            REQUIRE(e.put("key", as_bytes(value), now));
        });
        auto const known = [&] {
            for (std::size_t at = 0; at < c.size(); ++at) {
                auto const held = c[at].get(c[2].id(), "key");
                if (c[at].find(c[2].id())->record().version() != value || !held || as_text(held->value()) != value)
                    return false;
            }
            return true;
        };
        CHECK(c.run_until(known, 8s));
    }
    CHECK(c.fault == "");
}

TEST_CASE("a TCP connection is closed once its anti-entropy requests exceed the rate limit") {
    auto t = quiet();
    t.comparison_packets = 10;
    comparing s{t};
    puppet& p = s.add_member(1);
    auto const id = s.accept(p.where);
    REQUIRE(id);
    puppet_stream stream{p, puppet_stream::side::dialer};
    int asked = 0;
    while (asked < 100 && !s.closed_by_engine(*id)) {
        s.frame(*id, stream.frame([](wire::packet_writer& packet) { packet.digest(digest_kind::ask, 2, 1); }));
        ++asked;
    }
    CHECK(asked > 5);
    CHECK(asked < 20);
    CHECK(s.refused(gossip_error::comparison_over_budget) == 1);
}

TEST_CASE("a node starts a push-pull exchange with a partner that knows far more members") {
    comparing s;
    puppet& p = s.add_member(1);
    s.settle({&p});
    REQUIRE(s.next_ask());
    s.deliver(p, [&](wire::packet_writer& packet) { packet.digest(digest_kind::answer, 500, 1); });
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == p.where);
    // One such exchange at a time.
    s.deliver(p, [&](wire::packet_writer& packet) { packet.digest(digest_kind::answer, 500, 1); });
    CHECK(s.dials.size() == 1);
}

TEST_CASE("a node does not start a push-pull exchange with a partner that knows far fewer members") {
    comparing s;
    std::vector<puppet*> members;
    for (std::uint64_t i = 1; i <= 80; ++i) members.push_back(&s.add_member(i));
    auto const ask = s.next_ask();
    REQUIRE(ask);
    auto const partner = std::find_if(members.begin(), members.end(), [&](puppet* p) { return p->where == ask->to; });
    REQUIRE(partner != members.end());
    s.deliver(**partner, [&](wire::packet_writer& packet) { packet.digest(digest_kind::answer, 2, 1); });
    CHECK(s.refused(gossip_error::unexpected_ack) == 0);
    CHECK(s.dials.empty());
}

TEST_CASE("a request from a node that knows far more members brings the next round forward") {
    comparing s;
    puppet& p = s.add_member(1);
    s.settle({&p});
    REQUIRE(s.next_ask());
    s.deliver(p, [&](wire::packet_writer& packet) { packet.digest(digest_kind::ask, 500, 1); });
    s.forget();
    s.advance(600ms);
    CHECK(s.sent_count(message_type::digest) == 1);
}

TEST_CASE("no exchange or anti-entropy round starts while a push-pull reply is being read") {
    comparing s;
    puppet& p = s.add_member(1);
    s.settle({&p});
    REQUIRE(s.next_ask());
    puppet& seed = s.add(2);
    REQUIRE(s.call([&](auto& e, time_point now, gossip::outbox& out) { return e.join(seed.where, now, out); }));
    REQUIRE(s.dials.size() == 1);
    gossip::stream_id const id = s.dials[0].id;
    s.opened(id);
    puppet_stream stream{seed, puppet_stream::side::acceptor};
    for (sent_frame const& f : s.frames) REQUIRE(stream.open(f.frame));
    s.frame(id, stream.frame([](wire::packet_writer& packet) { packet.exchange_begin(wire::exchange_flags::reply); }));
    s.dials.clear();
    s.deliver(p, [&](wire::packet_writer& packet) { packet.digest(digest_kind::answer, 500, 1); });
    CHECK(s.dials.empty());
    CHECK_FALSE(s.next_ask());
    s.closed(id);
    CHECK(s.next_ask());
}

TEST_CASE("a round that discovers new members brings the next one forward, and one that finds none does not") {
    for (bool const learns : {true, false}) {
        comparing s;
        puppet& p = s.add_member(1);
        s.settle({&p});
        REQUIRE(s.next_ask());
        puppet& beyond = s.add(100);
        puppet& further = s.add(101);
        s.compare(p, digest_kind::repair, 1, [&](wire::packet_writer& packet) {
            packet.announce(learns ? beyond.record() : p.record());
            packet.announce(learns ? further.record() : p.record());
        });
        s.forget();
        s.advance(600ms); // twice the gossip interval, and jitter
        CHECK(s.sent_count(message_type::digest) == (learns ? 1 : 0));
    }
}

TEST_CASE("a node that yields to its clone polls members over TCP, including dead ones, instead of sending digests") {
    comparing s;
    puppet& a = s.add_member(1);
    puppet& b = s.add_member(2);
    s.accuse(a, message_type::dead, b, 1);
    puppet clone{comparing::own_seed};
    clone.self.addresses = {{ip_address::v4(10, 9, 9, 9), 0, address_kind::local}};
    clone.self.gossip_port = 65535;
    s.deliver(a, [&](auto& packet) { packet.announce(clone.record(s->incarnation() + 1)); });
    REQUIRE(s.count(event_kind::conflict) == 1);
    s.forget();
    s.advance(2min);
    CHECK(s.sent_count(message_type::digest) == 0);
    auto const asked = [&](puppet const& p) {
        return std::any_of(s.dials.begin(), s.dials.end(), [&](auto const& d) { return d.to == p.where; });
    };
    CHECK(asked(a));
    CHECK(asked(b));
    CHECK(s.fault == "");
}
