// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of node::node_core: discovery scheduling, contacting candidates, startup and connectivity problems.
#include <peerkit/node/node_core.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <peerkit/crypto/revocation.hpp>
#include <peerkit/node/node_logic.hpp>
#include <support/stage.hpp>

using namespace peerkit;
using namespace tests;
using discovery::candidate;
using discovery::provenance;
using node::call_result;
using node::drop_reason;
using node::known_candidate;

namespace {

using logic = node::node_logic<fake_policies<>>;

logic::options node_options(gossip::tunables const& t, node::discovery_schedule const& d = {}) {
    logic::options o;
    o.tunables = t;
    o.discovery = d;
    return o;
}

candidate candidate_at(ip_endpoint const& where) {
    candidate c;
    c.addresses = {where};
    c.source = discovery::provenance::static_list;
    return c;
}

/// A started node whose peers are scripted.
struct node_stage : basic_stage<logic> {
    explicit node_stage(gossip::tunables const& t = quiet(), node::discovery_schedule const& d = {})
        : node_stage{node_options(t, d)} {}
    explicit node_stage(logic::options const& o) : basic_stage<logic>{o} { REQUIRE(start()); }
    void discover(std::vector<candidate> const& found) {
        call([&](auto& n, auto now, auto& out) {
            n.on_candidates(found, now, out);
            return 0;
        });
    }
    void fail_discovery() {
        call([&](auto& n, auto now, auto& out) {
            n.on_discovery_failed(error{core_error::bad_address, 1, "strategy"}, now, out);
            return 0;
        });
    }
    void contact(ip_endpoint const& where) {
        call([&](auto& n, auto now, auto& out) {
            n.contact(where, now, out);
            return 0;
        });
    }
    void hint() {
        call([&](auto& n, auto now, auto& out) {
            n.on_discovery_hint(now, out);
            return 0;
        });
    }
    void host_name(ip_address const& of, result<std::string_view> name) {
        call([&](auto& n, auto now, auto& out) {
            n.on_host_name(of, name, now, out);
            return 0;
        });
    }
    [[nodiscard]] known_candidate const* known(ip_endpoint const& where) { return (*this)->candidates().find(where); }
    /// Answers the latest hello that went to `p`.
    void answer_hello(puppet& p) {
        std::uint64_t nonce = 0;
        for (auto const& d : sent_to(p)) {
            if (auto const* m = d.find(message_type::hello)) nonce = m->nonce;
        }
        REQUIRE(nonce != 0);
        deliver(p, [&](auto& packet) {
            packet.ack(nonce, p.incarnation);
            packet.announce(p.record());
        });
    }
    /// Joins the cluster through an inbound state exchange from `p`.
    void join_with(puppet& p) {
        auto const id = accept(p.where);
        REQUIRE(id.has_value());
        puppet_stream stream{p, puppet_stream::side::dialer};
        frame(*id, stream.frame([&](auto& packet) {
            packet.exchange_begin(0);
            packet.announce(p.record());
            packet.exchange_end(1);
        }));
        REQUIRE((*this)->engine().joined());
    }
    /// Endpoints that were sent a UDP hello since `forget`.
    [[nodiscard]] std::set<ip_endpoint> hello_targets() const {
        std::set<ip_endpoint> all;
        for (auto const& d : sent) {
            if (d.find(message_type::hello) != nullptr) all.insert(d.to);
        }
        return all;
    }
    /// Endpoints contacted over TCP or UDP since `forget`.
    [[nodiscard]] std::set<ip_endpoint> contacted() const {
        std::set<ip_endpoint> all = hello_targets();
        for (dialled const& d : dials) all.insert(d.to);
        return all;
    }
};

} // namespace

TEST_CASE("starting a node runs discovery and emits an event") {
    node_stage s;
    CHECK(s.discoveries == 1);
    REQUIRE(s.count(event_kind::discovery_started) == 1);
    CHECK(s.last(event_kind::discovery_started)->why == cause::alone);
    CHECK(s->running());
    CHECK(s->alive_count() == 1);
    CHECK(s->size() == 1);
}

TEST_CASE("a node that fails to start schedules nothing") {
    auto o = node_options(quiet());
    o.tunables.fan_out = 0;
    basic_stage<logic> s{o};
    auto const started = s.call([](auto& n, auto now, auto& out) { return n.start(now, out); });
    REQUIRE_FALSE(started.has_value());
    CHECK(started.error() == gossip_error::bad_tunables);
    CHECK(s.discoveries == 0);
    CHECK(s->next_deadline() == never);
}

TEST_CASE("a node that is alone repeats discovery indefinitely with backoff, whether it succeeds or fails") {
    for (bool const fails : {false, true}) {
        node_stage s;
        std::vector<time_point> runs;
        for (int i = 0; i < 30; ++i) {
            runs.push_back(s.now());
            std::size_t const before = s.discoveries;
            if (fails)
                s.fail_discovery();
            else
                s.discover({});
            while (s.discoveries == before) REQUIRE(s.advance(100ms));
        }
        duration expected = 1s;
        for (std::size_t i = 1; i < runs.size(); ++i) {
            duration const wait = runs[i] - runs[i - 1];
            CHECK(wait >= expected * 4 / 5 - 100ms);
            CHECK(wait <= expected * 6 / 5 + 100ms);
            expected = std::min<duration>(expected * 2, 15s);
        }
        CHECK(s.count(fails ? event_kind::discovery_failed : event_kind::discovery_found) == 30);
        if (fails) CHECK(*s.last(event_kind::discovery_failed)->what == core_error::bad_address);
    }
}

TEST_CASE("a node that has joined keeps running discovery at the long interval") {
    node_stage s;
    puppet& p = s.add(1);
    s.join_with(p);
    s.discover({});
    s.forget();
    time_point const start = s.now();
    for (int i = 0; i < 10; ++i) {
        std::size_t const before = s.discoveries;
        while (s.discoveries == before) REQUIRE(s.advance(1s));
        s.discover({});
    }
    CHECK(s.now() - start >= 10 * 48s);
    CHECK(s.now() - start <= 10 * 73s);
    CHECK(s.last(event_kind::discovery_started)->why == cause::scheduled);
}

TEST_CASE("discovery runs never overlap") {
    node_stage s;
    s.advance(1h);
    CHECK(s.discoveries == 1);
}

TEST_CASE("a node that is alone sends every candidate a hello and joins a few over TCP") {
    node_stage s;
    std::vector<candidate> found;
    for (std::uint64_t i = 1; i <= 10; ++i) found.push_back(candidate_at(address_of(i)));
    s.forget();
    s.discover(found);
    CHECK(s.contacted().size() == 10);
    CHECK(s.dials.size() == 3);
    CHECK(s.hello_targets().size() == 10); // UDP may get through where TCP is blocked
    CHECK(s.last(event_kind::discovery_found)->count == 10);
    CHECK(s->candidate_count() == 10);
    // The node retries until somebody responds.
    for (int i = 0; i < 5; ++i) {
        s.forget();
        s.advance(18s);
        CHECK(s.contacted().size() == 10);
    }
}

TEST_CASE("the node itself and unusable addresses are not candidates") {
    node_stage s;
    candidate self = candidate_at(node_stage::own_address());
    candidate by_id = candidate_at(address_of(5));
    by_id.id = s->id();
    candidate half = candidate_at({ip_address::v4(0, 0, 0, 0), 9000});
    static_cast<void>(half.addresses.push_back({ip_address::v4(224, 0, 0, 1), 9000}));
    static_cast<void>(half.addresses.push_back({ip_address::v4(255, 255, 255, 255), 9000}));
    static_cast<void>(half.addresses.push_back({ip_address::v4(10, 0, 0, 9), 0}));
    candidate mixed = half;
    static_cast<void>(mixed.addresses.push_back(address_of(7)));
    s.forget();
    s.discover({self, by_id, half, mixed});
    CHECK(s->candidate_count() == 1);
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(7)});
    CHECK(s.last(event_kind::discovery_found)->count == 1);
}

TEST_CASE("the addresses of a candidate are tried in turn") {
    node_stage s;
    candidate c = candidate_at(address_of(1));
    static_cast<void>(c.addresses.push_back(address_of(2)));
    static_cast<void>(c.addresses.push_back(address_of(3)));
    s.forget();
    s.discover({c});
    s.advance(20s);
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(1), address_of(2), address_of(3)});
}

TEST_CASE("a node that has joined contacts non-member candidates a few at a time, and skips members") {
    node_stage s;
    puppet& p = s.add(1);
    s.join_with(p);
    s.discover({}); // this completes startup
    s.advance(1min);
    REQUIRE(s.discoveries >= 2);
    std::vector<candidate> found{candidate_at(p.where)};
    for (std::uint64_t i = 2; i <= 21; ++i) found.push_back(candidate_at(address_of(i)));
    s.forget();
    s.discover(found);
    CHECK(s.contacted().size() == 3);
    CHECK(s.dials.empty());
    s.advance(5min);
    CHECK(s.hello_targets().size() == 20);
    CHECK(s.hello_targets().count(p.where) == 0);
    CHECK(s.sent_count(message_type::hello) <= 3 * 76);
}

TEST_CASE("a node joins a candidate that responds to its hello") {
    node_stage s;
    puppet& p = s.add(1);
    s.join_with(p);
    puppet& q = s.add(2);
    s.forget();
    s.discover({candidate_at(q.where)});
    REQUIRE(s.sent_count(message_type::hello) == 1);
    std::uint64_t nonce = 0;
    for (auto const& d : s.sent_to(q)) {
        if (auto const* m = d.find(message_type::hello)) nonce = m->nonce;
    }
    s.deliver_raw(q.call_back(nonce), q.where);
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == q.where);
}

TEST_CASE("candidates survive a failed run and are replaced by a successful one, unless added manually") {
    node_stage s;
    s.contact(address_of(50));
    s.discover({candidate_at(address_of(1)), candidate_at(address_of(2))});
    CHECK(s->candidate_count() == 3);
    s.fail_discovery();
    CHECK(s->candidate_count() == 3);
    s.discover({candidate_at(address_of(3))});
    CHECK(s->candidate_count() == 2);
    s.forget();
    s.advance(12s);
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(3), address_of(50)});
}

TEST_CASE("a manual contact is dialled immediately and stored once, unless it is the node itself") {
    node_stage s;
    s.forget();
    s.contact(address_of(5));
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == address_of(5));
    s.contact(address_of(5));
    CHECK(s->candidate_count() == 1);
    s.forget();
    s.contact(node_stage::own_address());
    CHECK(s.dials.empty());
    CHECK(s->candidate_count() == 1);
    s.advance(12s);
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(5)});
}

TEST_CASE("a manual contact gets a UDP hello when no TCP connection is available") {
    auto t = quiet();
    t.max_streams = 4;
    node_stage s{t};
    for (std::uint64_t i = 1; i <= 4; ++i) s.contact(address_of(i));
    s.forget();
    s.contact(address_of(5));
    CHECK(s.dials.empty());
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(5)});
}

TEST_CASE("the candidate limit covers discovered and manual contacts, and drops are counted") {
    node::discovery_schedule d;
    d.max_candidates = 5;
    node_stage s{quiet(), d};
    std::vector<candidate> found;
    for (std::uint64_t i = 1; i <= 50; ++i) found.push_back(candidate_at(address_of(i)));
    s.discover(found);
    CHECK(s->candidate_count() == 5);
    CHECK(s->candidates_dropped() == 45);
    s.contact(address_of(200));
    CHECK(s->candidate_count() == 5);
    CHECK(s->candidates_dropped() == 46);
    CHECK(s->check_invariants() == 0);
    CHECK(s.fault == "");
}

TEST_CASE("becoming isolated triggers discovery and contacts the candidates immediately") {
    node_stage s;
    puppet& p = s.add(1);
    s.join_with(p);
    s.discover({candidate_at(p.where), candidate_at(address_of(9))});
    s.advance(10s);
    s.forget();
    s.deliver(p, [&](auto& packet) { packet.announce(p.record(2, true)); });
    REQUIRE(s.count(event_kind::isolated) == 1);
    CHECK(s.discoveries == 1);
    CHECK(s.last(event_kind::discovery_started)->why == cause::alone);
    CHECK_FALSE(s->engine().joined());
    s.forget();
    s.advance(1ms);
    CHECK(s.contacted() == std::set<ip_endpoint>{p.where, address_of(9)});
    // After rejoining, discovery returns to its long interval.
    p.incarnation = 3;
    s.join_with(p);
    s.discover({});
    s.forget();
    s.advance(45s);
    CHECK(s.discoveries == 0);
    CHECK(s.fault == "");
}

TEST_CASE("a leaving node neither runs discovery nor contacts candidates") {
    node_stage s;
    puppet& p = s.add(1);
    s.join_with(p);
    s.discover({candidate_at(address_of(9))});
    s.call([](auto& n, auto now, auto& out) {
        n.leave(now, out);
        return 0;
    });
    s.forget();
    s.contact(address_of(10));
    s.discover({candidate_at(address_of(11))});
    s.advance(1h);
    CHECK(s.contacted().empty());
    CHECK(s.discoveries == 0);
    CHECK(s.count(event_kind::self_left) == 1);
    CHECK_FALSE(s->running());
    CHECK(s->next_deadline() == never);
}

TEST_CASE("an update is forwarded to the engine, and its errors are returned") {
    node_stage s;
    description d = description_of(node_stage::own_seed);
    d.version = "5";
    CHECK(s.call([&](auto& n, auto now, auto& out) { return n.update(d, now, out); }).has_value());
    CHECK(s->incarnation() == 2);
    CHECK(s->find(s->id())->record().version() == "5");
    d.name = "";
    auto const refused = s.call([&](auto& n, auto now, auto& out) { return n.update(d, now, out); });
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error() == core_error::empty);
    CHECK(s->incarnation() == 2);
}

TEST_CASE("an invalid discovery schedule prevents the node from starting") {
    node::discovery_schedule d;
    d.contact_period = 0s;
    basic_stage<logic> s{node_options(quiet(), d)};
    auto const started = s.call([](auto& n, auto now, auto& out) { return n.start(now, out); });
    REQUIRE_FALSE(started.has_value());
    CHECK(started.error() == gossip_error::bad_tunables);
    CHECK_FALSE(s->running());
}

TEST_CASE("concurrent joins are limited, and a failed join frees its slot") {
    node_stage s;
    std::vector<candidate> found;
    for (std::uint64_t i = 1; i <= 6; ++i) found.push_back(candidate_at(address_of(i)));
    s.discover(found);
    REQUIRE(s.dials.size() == 3);
    s.advance(8s);
    CHECK(s.dials.size() == 3);
    s.closed(s.dials[0].id, error{gossip_error::stream_refused});
    s.closed(s.dials[1].id, error{gossip_error::stream_refused});
    s.advance(18s);
    CHECK(s.dials.size() == 5);
}

TEST_CASE("a candidate shows whether its last attempt is pending, failed or answered") {
    node_stage s;
    puppet& p = s.add(1);
    s.discover({candidate_at(p.where)});
    REQUIRE(s.dials.size() == 1);
    REQUIRE(s.known(p.where) != nullptr);
    CHECK(s.known(p.where)->last.what == call_result::called);
    s.closed(s.dials[0].id, error{gossip_error::stream_timed_out});
    CHECK(s.known(p.where)->last.what == call_result::refused);
    REQUIRE(s.known(p.where)->last.why.has_value());
    CHECK(*s.known(p.where)->last.why == gossip_error::stream_timed_out);

    puppet& q = s.add(2);
    s.join_with(q);
    s.forget();
    s.advance(20s);
    s.answer_hello(p);
    CHECK(s.known(p.where)->last.what == call_result::answered);
    CHECK(s.known(p.where)->last.by == p.key());
    CHECK(s.known(p.where)->last.where == p.where);
    CHECK(s.known(p.where)->unanswered == 0);
}

TEST_CASE("a successful join marks the candidate as having responded") {
    node_stage s;
    puppet& p = s.add(1);
    s.discover({candidate_at(p.where)});
    REQUIRE(s.dials.size() == 1);
    s.opened(s.dials[0].id);
    REQUIRE(s.frames.size() == 1);
    puppet_stream stream{p, puppet_stream::side::acceptor};
    REQUIRE(stream.open(s.frames[0].frame));
    s.frame(s.dials[0].id, stream.frame([&](auto& packet) {
        packet.exchange_begin(peerkit::wire::exchange_flags::reply);
        packet.announce(p.record());
        packet.exchange_end(1);
    }));
    REQUIRE(s.count(event_kind::joined) == 1);
    CHECK(s.known(p.where)->last.what == call_result::answered);
    CHECK(s.known(p.where)->last.by == p.key());
    CHECK(s.count(event_kind::peer_found) == 0); // discovery had already found it
}

TEST_CASE("an unauthenticated packet does not count as a candidate's response") {
    node_stage s;
    s.discover({candidate_at(address_of(5))});
    s.deliver_raw(bytes(100, std::byte{1}), address_of(5));
    CHECK(s.known(address_of(5))->last.what == call_result::called);
}

TEST_CASE("a candidate that responds from behind NAT counts as a member until the response expires") {
    node_stage s;
    puppet& p = s.add(1);
    puppet& q = s.add(2);
    s.join_with(p);
    ip_endpoint const mapped{ip_address::v4(192, 0, 2, 9), 4000};
    s.discover({candidate_at(mapped)});
    std::uint64_t nonce = 0;
    for (auto const& d : s.sent) {
        if (auto const* m = d.find(message_type::hello); m != nullptr && d.to == mapped) nonce = m->nonce;
    }
    REQUIRE(nonce != 0);
    s.deliver(
        q,
        [&](auto& packet) {
            packet.ack(nonce, 1);
            packet.announce(q.record());
        },
        mapped);
    CHECK(s.known(mapped)->last.by == q.key());
    s.forget();
    s.advance(80s);
    CHECK(s.hello_targets().count(mapped) == 0);
    s.advance(90s); // the member may have moved, and nobody else would contact a new node there
    CHECK(s.hello_targets().count(mapped) == 1);
}

TEST_CASE("an unlisted peer becomes a candidate, and an event says how it was found") {
    node_stage s;
    puppet& p = s.add(1);
    s.announce(p);
    REQUIRE(s.count(event_kind::peer_found) == 1);
    gossip::event const found = *s.last(event_kind::peer_found);
    CHECK(found.subject == p.id());
    CHECK(found.where == p.where);
    CHECK(found.why == cause::contacted);
    REQUIRE(s.known(p.where) != nullptr);
    CHECK(s.known(p.where)->sources == node::provenance_set{provenance::inbound});
    CHECK(s.known(p.where)->display_name() == p.where.address.to_string());

    puppet const gossiped{77};
    s.deliver(p, [&](auto& packet) { packet.announce(gossiped.record()); });
    REQUIRE(s.count(event_kind::peer_found) == 2);
    CHECK(s.last(event_kind::peer_found)->why == cause::announced);
    CHECK(s.last(event_kind::peer_found)->by == p.key());
    CHECK(s.known(gossiped.where)->sources == node::provenance_set{provenance::gossip});
    CHECK(s->candidate_count() == 2);
    // Each peer is reported only once.
    p.incarnation = 2;
    s.announce(p);
    CHECK(s.count(event_kind::peer_found) == 2);
    CHECK(s.fault == "");
}

TEST_CASE("a discovered or manually added peer raises no peer_found event") {
    node_stage s;
    puppet& p = s.add(1);
    puppet& q = s.add(2);
    s.discover({candidate_at(p.where)});
    s.contact(q.where);
    s.announce(p);
    s.announce(q);
    CHECK(s.count(event_kind::member_up) == 2);
    CHECK(s.count(event_kind::peer_found) == 0);
    CHECK(s->candidate_count() == 2);
    CHECK(s.lookups.empty());
}

TEST_CASE("a new peer's host name is resolved in the background and reported") {
    node_stage s;
    puppet& p = s.add(1);
    s.announce(p);
    REQUIRE(s.lookups == std::vector{p.where.address});
    SUBCASE("the lookup succeeds") {
        s.host_name(p.where.address, "db1.example.org.");
        REQUIRE(s.count(event_kind::peer_named) == 1);
        CHECK(s.last(event_kind::peer_named)->subject == p.id());
        CHECK(s.last(event_kind::peer_named)->where == p.where);
        CHECK(s.known(p.where)->display_name() == "db1.example.org");
        s.host_name(p.where.address, "other.example.org"); // not asked for
        CHECK(s.known(p.where)->display_name() == "db1.example.org");
    }
    SUBCASE("an address without a name is not looked up again") {
        s.host_name(p.where.address, fail(discovery::discovery_error::unresolved));
        s.advance(1h);
        CHECK(s.lookups.size() == 1);
        CHECK(s.known(p.where)->display_name() == p.where.address.to_string());
    }
    SUBCASE("a lookup that timed out is retried") {
        s.host_name(p.where.address, fail(discovery::discovery_error::timed_out));
        s.advance(9min);
        CHECK(s.lookups.size() == 1);
        s.advance(1min);
        CHECK(s.lookups.size() == 2);
    }
    SUBCASE("an invalid host name is ignored") {
        s.host_name(p.where.address, "\x1b[31mred");
        CHECK(s.count(event_kind::peer_named) == 0);
        CHECK(s.known(p.where)->display_name() == p.where.address.to_string());
    }
    SUBCASE("a late result is ignored") {
        s.advance(35s);
        s.host_name(p.where.address, "late.example.org");
        CHECK(s.count(event_kind::peer_named) == 0);
    }
    CHECK(s.fault == "");
}

TEST_CASE("reverse lookups for a burst of new peers run one at a time") {
    node_stage s;
    puppet& p = s.add(1);
    s.announce(p);
    for (std::uint64_t i = 100; i < 400; ++i) {
        puppet const gossiped{i};
        s.deliver(p, [&](auto& packet) { packet.announce(gossiped.record()); });
    }
    CHECK(s->alive_count() == 302);
    CHECK(s.lookups.size() == 1);
    CHECK(s->candidates().strangers() == 256);
    CHECK(s->candidates().dropped(drop_reason::no_room) == 45);
    for (int i = 0; i < 200; ++i) {
        s.host_name(s.lookups.back(), fail(discovery::discovery_error::unresolved));
        s.advance(1s);
    }
    CHECK(s.lookups.size() == node::host_name_queue::most_waiting);
    CHECK(s->check_invariants() == 0);
}

TEST_CASE("reverse lookups can be disabled") {
    node::discovery_schedule d;
    d.find_names = false;
    node_stage s{quiet(), d};
    s.announce(s.add(1));
    CHECK(s.count(event_kind::peer_found) == 1);
    CHECK(s.lookups.empty());
}

TEST_CASE("a dead peer known only through gossip is left to the engine until its tombstone expires") {
    auto t = quiet();
    t.tombstone_time = 100h;
    node_stage s{t};
    puppet& p = s.add(1);
    puppet& q = s.add(2);
    puppet& r = s.add(3);
    s.join_with(p);
    s.discover({});
    s.announce(q);
    s.announce(r);
    s.accuse(p, message_type::dead, r, 1);
    s.accuse(p, message_type::dead, q, 1);
    REQUIRE(s.state_of(q) == member_state::dead);
    CHECK(s.known(q.where) != nullptr);
    s.forget();
    s.advance(10min);
    for (auto const& d : s.sent_to(q)) {
        // The engine's packets tell the peer that it was declared dead, so that it can refute.
        CHECK(d.find(message_type::dead, q.key()) != nullptr);
    }
    // A peer that discovery lists is contacted even while it is considered dead.
    s.discover({candidate_at(q.where)});
    s.forget();
    s.advance(3min);
    CHECK(s.hello_targets().count(q.where) == 1);
    // The other peer is contacted only after its tombstone has expired.
    CHECK(s.hello_targets().count(r.where) == 0);
    s.advance(110h);
    REQUIRE(s.state_of(r) == std::nullopt);
    s.forget();
    s.advance(10min);
    std::size_t calls = 0;
    for (auto const& d : s.sent_to(r)) calls += d.find(message_type::hello) != nullptr ? 1U : 0U;
    CHECK(calls >= 3);
    CHECK(calls <= 7);
}

TEST_CASE("a peer known only through gossip stops being a candidate when it leaves") {
    node_stage s;
    puppet& p = s.add(1);
    puppet& q = s.add(2);
    s.join_with(p);
    s.announce(q);
    CHECK(s->candidate_count() == 2);
    s.deliver(q, [&](auto& packet) { packet.announce(q.record(2, true)); });
    CHECK(s->candidate_count() == 1);
    CHECK(s.known(q.where) == nullptr);
}

TEST_CASE("a candidate follows its peer's new addresses") {
    node_stage s;
    puppet& p = s.add(1);
    s.announce(p);
    ip_endpoint const before = p.where, now{ip_address::v4(10, 7, 7, 7), 9000};
    p.self.addresses[0].address = now.address;
    p.incarnation = 2;
    s.announce(p);
    CHECK(s.known(before) == nullptr);
    REQUIRE(s.known(now) != nullptr);
    CHECK(s.known(now)->id == p.id());
    CHECK(s.count(event_kind::peer_found) == 1);
}

TEST_CASE("another node's claim to an address of this machine, and what the dial rule forbids, are not candidates") {
    auto o = node_options(quiet());
    o.own.addresses = {ip_address::v4(192, 168, 1, 7)};
    o.may_dial = [](ip_endpoint const& endpoint, provenance) { return endpoint.address != address_of(8).address; };
    node_stage s{o};
    candidate named = candidate_at(address_of(5));
    named.name = named.name.cut("me.example.org");
    candidate on_same_bridge = candidate_at({ip_address::v4(192, 168, 1, 7), 9000});
    on_same_bridge.id.bytes[0] = std::byte{7};
    s.discover({on_same_bridge, named, candidate_at(address_of(8)), candidate_at(address_of(9))});
    CHECK(s->candidate_count() == 2);
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(5), address_of(9)}); // a name proves nothing
    CHECK(s->candidates().dropped(drop_reason::own_address) == 1);
    CHECK(s->candidates().dropped(drop_reason::ruled_out) == 1);
    s.forget();
    s.contact(address_of(8));
    CHECK(s.contacted().empty());
}

TEST_CASE("an address that the node starts to announce first is not a candidate") {
    node_stage s;
    description d = description_of(node_stage::own_seed);
    d.addresses.insert(d.addresses.begin(), {address_of(60).address, 0, address_kind::global});
    REQUIRE(s.call([&](auto& n, auto now, auto& out) { return n.update(d, now, out); }).has_value());
    s.discover({candidate_at(address_of(60))});
    CHECK(s->candidate_count() == 0);
}

TEST_CASE("a hint triggers discovery, at most once per second") {
    node_stage s;
    puppet& p = s.add(1);
    s.join_with(p);
    s.discover({});
    s.advance(10s);
    s.forget();
    s.hint();
    CHECK(s.discoveries == 1);
    s.hint(); // during a run, so it schedules another
    s.discover({});
    CHECK(s.discoveries == 1);
    for (int i = 0; i < 100; ++i) {
        s.hint();
        std::size_t const before = s.discoveries;
        s.advance(100ms);
        if (s.discoveries != before) s.discover({});
    }
    CHECK(s.discoveries <= 12);
    CHECK(s.discoveries >= 9);
    s.forget();
    s.advance(40s);
    CHECK(s.discoveries <= 1);
}

TEST_CASE("a short TTL brings the next discovery run forward") {
    node_stage s;
    puppet& p = s.add(1);
    s.join_with(p);
    candidate c = candidate_at(p.where);
    c.time_to_live = 10s;
    s.discover({c});
    s.forget();
    s.advance(13s);
    CHECK(s.discoveries == 1);
}

TEST_CASE("for_each_candidate visits every candidate") {
    node_stage s;
    s.discover({candidate_at(address_of(1)), candidate_at(address_of(2))});
    std::set<std::string> names;
    s->for_each_candidate([&](known_candidate const& c) { names.insert(c.display_name()); });
    CHECK(names == std::set<std::string>{"10.0.0.1", "10.0.0.2"});
}

TEST_CASE("a dead peer that discovery no longer lists is left to the engine") {
    node_stage s;
    puppet& p = s.add(1);
    puppet& q = s.add(2);
    s.join_with(p);
    s.discover({candidate_at(q.where)});
    s.announce(q);
    s.accuse(p, message_type::dead, q, 1);
    s.forget();
    s.advance(5min);
    CHECK(s.hello_targets().count(q.where) == 1);
    s.discover({});
    REQUIRE(s.known(q.where) != nullptr);
    CHECK_FALSE(s.known(q.where)->sought());
    s.forget();
    s.advance(10min);
    CHECK(s.hello_targets().count(q.where) == 0);
}

// ---- Startup. See also the tests of start_order, fallback_order and recollection.

namespace {

node::remembered_peer remembered(puppet const& p) { return {p.record(), provenance::dns, p.where, 1'000}; }
logic::options options_with(std::vector<node::remembered_peer> peers, bool has_store = false) {
    logic::options o = node_options(quiet());
    o.remembered = std::move(peers);
    o.has_store = has_store;
    return o;
}
/// The startup events so far, in order.
std::vector<event_kind> startup_events(node_stage const& s) {
    std::vector<event_kind> all;
    for (auto const& e : s.events) {
        if (e.kind == event_kind::discovery_started || e.kind == event_kind::discovery_found ||
            e.kind == event_kind::discovery_failed || e.kind >= event_kind::peers_recalled)
            all.push_back(e.kind);
    }
    return all;
}
void finish_persist(node_stage& s) {
    s.call([](auto& n, auto now, auto& out) {
        n.on_kept(now, out);
        return 0;
    });
}

} // namespace

TEST_CASE("startup runs discovery, loads remembered peers, listens and then contacts every known peer") {
    puppet const old{1}, found{2};
    node_stage s{options_with({remembered(old)})};
    CHECK(s.discoveries == 1);
    CHECK(s.listens == 0);
    s.advance(500ms);
    CHECK(s.contacted().empty());
    CHECK_FALSE(s->listening());
    s.discover({candidate_at(found.where)});
    CHECK(s.listens == 1);
    CHECK(s->listening());
    CHECK(s.contacted() == std::set<ip_endpoint>{old.where, found.where});
    CHECK(s->starting() == node::start_step::done);
    CHECK(startup_events(s) == std::vector{event_kind::discovery_started, event_kind::discovery_found,
                                           event_kind::peers_recalled, event_kind::listening, event_kind::announced});
    CHECK(s.events.back().count == 2);
    known_candidate const* const entry = s.known(old.where);
    REQUIRE(entry != nullptr);
    CHECK(entry->id == old.id());
    CHECK(entry->sources == node::provenance_set{provenance::stored});
    CHECK(entry->name == "n1");
}

TEST_CASE("startup falls back on remembered peers if discovery fails or takes over a second") {
    puppet const old{1};
    bool fails = false;
    SUBCASE("fails") { fails = true; }
    SUBCASE("times out") {}
    node_stage s{options_with({remembered(old)})};
    if (fails)
        s.fail_discovery();
    else
        s.advance(1s);
    CHECK(s.listens == 1);
    CHECK(s.contacted() == std::set<ip_endpoint>{old.where});
    auto const listening =
        std::find_if(s.events.begin(), s.events.end(), [](auto const& e) { return e.kind == event_kind::listening; });
    REQUIRE(listening != s.events.end());
    CHECK(listening->what.has_value() == !fails);
    if (!fails) CHECK(*listening->what == discovery::discovery_error::timed_out);
}

TEST_CASE("a node with a store neither sends nor listens until its incarnation is persisted") {
    puppet const old{1};
    node_stage s{options_with({remembered(old)}, true)};
    CHECK(s.persisted.size() == 1);
    s.discover({candidate_at(address_of(2))});
    s.contact(address_of(3));
    s.advance(2s);
    CHECK(s.contacted().empty());
    CHECK(s.sent.empty());
    CHECK(s.listens == 0);
    finish_persist(s);
    CHECK(s.listens == 1);
    CHECK(s.contacted() == std::set<ip_endpoint>{old.where, address_of(2), address_of(3)});
}

TEST_CASE("a store that hangs delays the start by five seconds and no more") {
    node_stage s{options_with({}, true)};
    s.discover({candidate_at(address_of(2))});
    s.advance(node::start_order::store_patience - 1ms);
    CHECK(s.contacted().empty());
    s.advance(1ms);
    CHECK(s.listens == 1);
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(2)});
    finish_persist(s); // too late to matter
    CHECK(s.listens == 1);
}

TEST_CASE("startup contacts every remembered peer, even after the node has joined") {
    std::vector<puppet> old;
    std::vector<node::remembered_peer> peers;
    for (std::uint64_t i = 1; i <= 60; ++i) {
        old.emplace_back(i);
        peers.push_back(remembered(old.back()));
    }
    node_stage s{options_with(peers)};
    s.discover({});
    CHECK(s->starting() == node::start_step::announcing); // the rate limit defers some of them
    puppet& first = s.add(1);
    s.join_with(first);
    s.advance(3s);
    CHECK(s->starting() == node::start_step::done);
    CHECK(s.contacted().size() >= 59);
}

TEST_CASE("a peer's new announcement or graceful leave supersedes its remembered record") {
    node_stage s{options_with({remembered(puppet{1}), remembered(puppet{2})})};
    s.discover({});
    puppet& p = s.add_member(1, 7);
    known_candidate const* entry = (*s).candidates().find(p.id());
    REQUIRE(entry != nullptr);
    CHECK_FALSE(entry->sources.contains(provenance::stored));
    puppet& q = s.add_member(2, 7);
    s.deliver(q, [&](auto& packet) { packet.announce(q.record(8, true)); });
    CHECK((*s).candidates().find(q.id()) == nullptr);
    // Both are still remembered for the next restart.
    CHECK(s->recollect(s.now(), 5'000).size() == 2);
}

TEST_CASE("by default, a node that is alone contacts only announced gossip ports") {
    puppet old{1};
    old.self.api_port = 8080;
    old.self.services = {{"sql", 5432, ""}};
    node_stage s{options_with({remembered(old)})};
    s.discover({});
    s.advance(1h);
    CHECK(s.contacted() == std::set<ip_endpoint>{old.where});
}

TEST_CASE("with search_ports, a node tries a silent peer's service ports and neighbouring ports") {
    puppet old{1};
    old.self.api_port = 8080;
    logic::options o = options_with({remembered(old)});
    o.discovery.search_ports = true;
    node_stage s{o};
    s.discover({});
    s.advance(5min);
    auto const called = s.contacted();
    for (std::uint16_t const port : std::initializer_list<std::uint16_t>{9000, 8080, 9001, 8999, 9002, 8998})
        CHECK(called.count({old.where.address, port}) == 1);
    CHECK(called.size() == 6);
}

TEST_CASE("the dial rule also applies to guessed ports") {
    puppet const old{1};
    logic::options o = options_with({remembered(old)});
    o.discovery.search_ports = true;
    o.may_dial = [&](ip_endpoint const& endpoint, provenance) { return endpoint == old.where; };
    node_stage s{o};
    s.discover({});
    s.advance(5min);
    CHECK(s.contacted() == std::set<ip_endpoint>{old.where});
}

TEST_CASE("corrupt remembered records and the node's own record are skipped") {
    node::remembered_peer broken = remembered(puppet{1});
    broken.record.resize(10);
    node::remembered_peer const self = remembered(puppet{node_stage::own_seed});
    node_stage s{options_with({broken, self, remembered(puppet{2})})};
    s.discover({});
    CHECK(s->candidate_count() == 1);
    CHECK(s.contacted() == std::set<ip_endpoint>{address_of(2)});
}

namespace {

std::vector<node::trouble> problems_of(node_stage& s) {
    std::vector<node::trouble> all;
    s->for_each_trouble(s.now(), [&](node::trouble const& t) { all.push_back(t); });
    return all;
}

} // namespace

TEST_CASE("a listed peer that rejects the first frame is a persistent problem until it is reached") {
    node_stage s;
    puppet& p = s.add(1);
    s.discover({candidate_at(p.where)});
    REQUIRE(s.dials.size() == 1);
    CHECK(problems_of(s).empty());
    s.closed(s.dials[0].id, error{gossip::contact_error::closed_unanswered});
    auto const found = problems_of(s);
    REQUIRE(found.size() == 1);
    CHECK(found[0].where == p.where);
    CHECK(found[0].why == gossip::contact_error::closed_unanswered);
    CHECK(found[0].lasting);
    CHECK(s->last_trouble() == s.now());
    s.answer_hello(p);
    CHECK(problems_of(s).empty());
}

TEST_CASE("a peer that has not started yet is a transient problem") {
    node_stage s;
    s.discover({candidate_at(address_of(1))});
    REQUIRE(s.dials.size() == 1);
    s.closed(s.dials[0].id, error{gossip_error::stream_refused});
    REQUIRE(problems_of(s).size() == 1);
    CHECK_FALSE(problems_of(s)[0].lasting);
    CHECK(s->last_trouble() == time_point{}); // not worth a warning yet
}

TEST_CASE("an unreachable peer stops being a problem once it is removed from the list") {
    node_stage s;
    s.discover({candidate_at(address_of(1)), candidate_at(address_of(2))});
    REQUIRE(s.dials.size() == 2);
    s.closed(s.dials[0].id, error{gossip_error::stream_timed_out});
    s.closed(s.dials[1].id, error{gossip_error::stream_timed_out});
    REQUIRE(problems_of(s).size() == 2);
    s.advance(1s);
    s.discover({candidate_at(address_of(2))});
    REQUIRE(problems_of(s).size() == 1);
    CHECK(problems_of(s)[0].where == address_of(2));
}

TEST_CASE("a tailnet machine on another network is not a problem") {
    node_stage s;
    candidate c = candidate_at(address_of(1));
    c.source = provenance::tailscale;
    s.discover({c});
    REQUIRE(s.dials.size() == 1);
    s.closed(s.dials[0].id, error{gossip::contact_error::closed_unanswered});
    CHECK(problems_of(s).empty());
}

TEST_CASE("a listed peer's packets reveal that it closed the connection over a different network key") {
    node_stage s;
    puppet& p = s.add(1);
    p.keys.sealing = crypto::fake_sealing{8};
    s.discover({candidate_at(p.where)});
    REQUIRE(s.dials.size() == 1);
    s.deliver(p, [](auto& packet) { packet.ping(1, 1); });
    s.closed(s.dials[0].id, error{gossip::contact_error::closed_unanswered});
    REQUIRE(problems_of(s).size() == 1);
    CHECK(problems_of(s)[0].why == gossip::contact_error::other_network_key);
    CHECK(problems_of(s)[0].lasting);
    REQUIRE(s.known(p.where)->last.why);
    CHECK(*s.known(p.where)->last.why == gossip::contact_error::other_network_key);
}

TEST_CASE("packets from another network never cause a persistent problem, even from a listed address") {
    node_stage s;
    puppet& p = s.add(1);
    p.keys.sealing = crypto::fake_sealing{8};
    s.discover({candidate_at(p.where)});
    s.deliver(p, [](auto& packet) { packet.ping(1, 1); });
    REQUIRE(problems_of(s).size() == 1);
    CHECK(problems_of(s)[0].why == gossip::contact_error::other_network_key);
    CHECK_FALSE(problems_of(s)[0].lasting);
}

TEST_CASE("a network key problem clears when a member comes up at that address") {
    node_stage s;
    puppet& p = s.add(1);
    auto const right = std::exchange(p.keys.sealing, crypto::fake_sealing{8});
    s.deliver(p, [](auto& packet) { packet.ping(1, 1); });
    REQUIRE(problems_of(s).size() == 1);
    p.keys.sealing = right;
    s.announce(p);
    CHECK(problems_of(s).empty());
}

TEST_CASE("an address that leads back to the node is not a problem, and is retried in case it moves") {
    node_stage s;
    ip_endpoint const alias{ip_address::v4(10, 77, 0, 1), 9000};
    s.discover({candidate_at(alias)});
    REQUIRE(s.dials.size() == 1);
    s.opened(s.dials[0].id);
    REQUIRE(s.frames.size() == 1);
    auto const accepted = s.accept({alias.address, 41234});
    REQUIRE(accepted);
    s.frame(*accepted, s.frames[0].frame); // the network brings it back, and the answer as well
    REQUIRE(s.frames.size() == 2);
    s.frame(s.dials[0].id, s.frames[1].frame);
    REQUIRE(s.count(event_kind::join_failed) == 1);
    CHECK(*s.last(event_kind::join_failed)->what == gossip::contact_error::is_this_node);
    CHECK(problems_of(s).empty());
    CHECK(s->explain_discovery(s.now()).candidates.at(0).why == gossip::contact_error::is_this_node);
    s.forget();
    s.advance(2s);
    CHECK(s.contacted() == std::set<ip_endpoint>{alias});
}

TEST_CASE("a banned member is not contacted, even if a strategy names it, until it is unbanned") {
    node_stage s;
    puppet &p = s.add(1), &q = s.add(2), &r = s.add(3);
    s.join_with(p);
    s.discover({candidate_at(q.where)});
    s.announce(q);
    s.announce(r);
    REQUIRE(s->candidate_count() == 3);
    for (puppet const* peer : {&q, &r})
        REQUIRE(s.call([&](auto& n, auto now, auto& out) { return n.ban(peer->id(), now, out); }));
    CHECK(s.known(r.where) == nullptr); // it was known only through gossip
    s.forget();
    s.advance(10min);
    CHECK(s.sent_to(q).empty());
    CHECK(s.sent_to(r).empty());
    REQUIRE(s.call([&](auto& n, auto now, auto& out) { return n.unban(q.id(), now, out); }));
    s.advance(1min);
    CHECK(s.hello_targets().count(q.where) == 1);
}

TEST_CASE("a remembered peer that is not admitted is not contacted after a restart") {
    auto o = node_options(quiet());
    o.has_store = true;
    for (std::uint64_t const i : {1U, 2U}) o.remembered.push_back({puppet{i}.record(), provenance::gossip, {}, 1});
    node_stage s{o};
    gossip::access_lists lists;
    lists.ban(puppet{1}.id());
    s.call([&](auto& n, auto now, auto& out) {
        n.set_access(lists, now, out);
        n.on_kept(now, out);
        return 0;
    });
    s.discover({});
    s.advance(1min);
    auto const hello_targets = s.hello_targets(); // nearby ports as well
    CHECK(hello_targets.contains(address_of(2)));
    CHECK(std::none_of(hello_targets.begin(), hello_targets.end(),
                       [](ip_endpoint const& endpoint) { return endpoint.address == address_of(1).address; }));
}

TEST_CASE("revocations survive a restart") {
    puppet stolen{1};
    auto const revocation = crypto::sign_revocation(stolen.identity, stolen.keys.network);
    REQUIRE(revocation.has_value());
    node_stage s{options_with({{*revocation, provenance::gossip, {}, 1}})};
    stolen.incarnation = 99;
    s.introduce(stolen);
    CHECK(s.state_of(stolen) == member_state::left);
}

TEST_CASE("two machines sharing an address are reported by name, but a replaced node is not") {
    node_stage s;
    puppet& first = s.add_member(1);
    puppet& second = s.add(2);
    second.where = first.where;
    second.self.addresses = first.self.addresses;
    bool replaced = false;
    SUBCASE("both are there") {}
    SUBCASE("replaced") { replaced = true; }
    for (int i = 0; i < 4; ++i) {
        s.deliver_raw(second.call({}), second.where); // the reply goes to the first machine
        s.sleep(2s);
        if (!replaced) s.deliver(first, [&](auto& packet) { packet.ping(1, first.incarnation); });
        s.sleep(2s);
    }
    auto const found = problems_of(s);
    REQUIRE(found.size() == (replaced ? 0 : 1));
    if (replaced) return;
    CHECK(found[0].where == first.where);
    CHECK(found[0].why == gossip::contact_error::double_address);
    CHECK_FALSE(found[0].lasting);
    CHECK(found[0].nodes == "n1 (" + to_string(first.key()) + ") and n2 (" + to_string(second.key()) + ")");
    CHECK(s->last_trouble() != time_point{});
}
