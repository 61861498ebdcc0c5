// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests push-pull exchanges: joining, what each side sends, and the resulting events.
#include <peerkit/gossip/dissemination/push_pull.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <vector>

#include <support/cluster.hpp>

#include <unit/gossip/joining.hpp>

using namespace peerkit;
using namespace tests;
using gossip::stream_id;

TEST_CASE("a joining node sends its full state, merges the reply, and raises the joined event") {
    stage s{quiet()};
    puppet& known = s.add_member(5);
    puppet& p = s.add(1);
    puppet& beyond = s.add(2);
    stream_id const id = join(s, p);
    CHECK(s.dials[0].to == p.where);
    CHECK(s.frames.empty());
    s.opened(id);
    puppet_stream stream{p, puppet_stream::side::acceptor};
    auto const said = open_all(s, id, stream);
    REQUIRE(said.size() == 4);
    CHECK(said.front().type == message_type::exchange_begin);
    CHECK(said.front().flags == wire::exchange_flags::join);
    CHECK(has(said, message_type::announce, s->id().short_id()));
    CHECK(has(said, message_type::announce, known.key()));
    CHECK(said.back().type == message_type::exchange_end);
    CHECK(said.back().count == 2);
    CHECK_FALSE(s->joined());
    s.frame(id, stream.frame([&](auto& packet) {
        packet.exchange_begin(wire::exchange_flags::reply);
        packet.announce(p.record());
        packet.announce(beyond.record());
        packet.exchange_end(2);
    }));
    CHECK(s->joined());
    CHECK(s.state_of(p) == member_state::alive);
    CHECK(s.state_of(beyond) == member_state::alive);
    CHECK(s.closed_by_engine(id));
    REQUIRE(s.count(event_kind::joined) == 1);
    CHECK(s.last(event_kind::joined)->why == cause::requested);
    CHECK(s.last(event_kind::joined)->where == p.where);
    CHECK(s.last(event_kind::joined)->by == p.key());
    CHECK(s.last(event_kind::joined)->count == 4);
    CHECK(s.last(event_kind::member_up)->why == cause::state_exchange);
    CHECK(s->counters().exchanges == 1);
    CHECK(s.fault == "");
}

TEST_CASE("a seed merges the joiner's state, then replies with all its records and accusations") {
    stage s{quiet()};
    puppet& a = s.add_member(1);
    puppet& suspected = s.add_member(2);
    puppet& dead = s.add_member(3);
    puppet& gone = s.add_member(4);
    s.accuse(a, message_type::suspect, suspected, 1);
    s.accuse(a, message_type::dead, dead, 1);
    s.deliver(gone, [&](auto& packet) { packet.announce(gone.record(2, true)); });
    puppet& joiner = s.add(9);
    auto const id = s.accept(joiner.where);
    REQUIRE(id.has_value());
    puppet_stream stream{joiner, puppet_stream::side::dialer};
    s.frames.clear();
    s.frame(*id, stream.frame([&](auto& packet) {
        packet.exchange_begin(wire::exchange_flags::join);
        packet.announce(joiner.record());
    }));
    CHECK(s.frames.empty());
    s.frame(*id, stream.frame([&](auto& packet) { packet.exchange_end(1); }));
    auto const said = open_all(s, *id, stream);
    CHECK(said.front().type == message_type::exchange_begin);
    CHECK(said.front().flags == wire::exchange_flags::reply);
    for (puppet* p : {&a, &suspected, &dead, &gone, &joiner}) CHECK(has(said, message_type::announce, p->key()));
    CHECK(has(said, message_type::announce, s->id().short_id()));
    CHECK(has(said, message_type::suspect, suspected.key()));
    CHECK(has(said, message_type::dead, dead.key()));
    CHECK(said.back().count == 6);
    CHECK(s.closed_by_engine(*id));
    CHECK(s.state_of(joiner) == member_state::alive);
    CHECK(s.last(event_kind::joined)->by == joiner.key());
}

TEST_CASE("a frame carries at most 12 records, each together with its accusation") {
    auto t = quiet();
    t.max_members = 500;
    stage s{t};
    puppet& accuser = s.add(1);
    s.announce(accuser);
    for (std::uint64_t i = 2; i <= 150; ++i) {
        puppet& p = s.add(i);
        for (char c = 'a'; c < 'h'; ++c) p.self.labels.push_back({std::string(1, c), std::string(110, 'x')});
        s.announce(p);
        if (i % 2 == 0) s.accuse(accuser, message_type::suspect, p, 1);
    }
    REQUIRE(s->known_count() == 151);
    puppet& joiner = s.add(400);
    auto const id = s.accept(joiner.where);
    puppet_stream stream{joiner, puppet_stream::side::dialer};
    s.frames.clear();
    s.frame(*id, stream.frame([&](auto& packet) {
        packet.exchange_begin(0);
        packet.exchange_end(0);
    }));
    CHECK(s.frames.size() >= 2);
    std::size_t announced = 0, accused = 0;
    for (sent_frame const& f : s.frames) {
        CHECK(f.frame.size() <= limits::stream_frame);
        auto const said = stream.open(f.frame);
        REQUIRE(said.has_value());
        CHECK(std::count_if(said->begin(), said->end(),
                            [](heard const& h) { return h.type == message_type::announce; }) <= 12);
        for (heard const& h : *said) {
            if (h.type == message_type::announce) ++announced;
            if (h.type != message_type::suspect) continue;
            ++accused;
            CHECK(has(*said, message_type::announce, h.subject));
        }
    }
    CHECK(announced == 151);
    CHECK(accused == 75);
}

TEST_CASE("entries count towards a frame's limit of 12 signatures, and continue in the next frame") {
    stage s{quiet()};
    for (int i = 0; i < 40; ++i) {
        std::string const key = std::to_string(i);
        REQUIRE(s.call([&](auto& e, time_point now, gossip::outbox&) { return e.put(key, as_bytes("x"), now); }));
    }
    puppet& joiner = s.add(1);
    auto const id = s.accept(joiner.where);
    puppet_stream stream{joiner, puppet_stream::side::dialer};
    s.frames.clear();
    s.frame(*id, stream.frame([&](auto& packet) {
        packet.exchange_begin(0);
        packet.exchange_end(0);
    }));
    std::vector<std::ptrdiff_t> entries;
    for (sent_frame const& f : s.frames) {
        auto const said = stream.open(f.frame);
        REQUIRE(said.has_value());
        entries.push_back(
            std::count_if(said->begin(), said->end(), [](heard const& h) { return h.type == message_type::entry; }));
    }
    CHECK(entries == std::vector<std::ptrdiff_t>{11, 12, 12, 5}); // the first frame has the member's record too
}

TEST_CASE("behaviour 29: an exchange turns a death into a suspicion, applies a leave, and ignores stale updates") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet& dead = s.add_member(2, 5);
    puppet& gone = s.add_member(3, 5);
    puppet& newer = s.add_member(4, 5);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([&](auto& packet) {
        packet.exchange_begin(0);
        packet.announce(dead.record(5));
        packet.accuse(message_type::dead, dead.key(), 5, std::array{p.key()});
        packet.announce(gone.record(6, true));
        packet.announce(newer.record(4));
        packet.accuse(message_type::dead, newer.key(), 4, std::array{p.key()});
        packet.exchange_end(3);
    }));
    CHECK(s.state_of(dead) == member_state::suspect);
    CHECK(s.state_of(gone) == member_state::left);
    CHECK(s.state_of(newer) == member_state::alive);
    CHECK(s.incarnation_of(newer) == 5);
    CHECK(s.count(event_kind::member_dead) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("a tombstone for an unknown member does not bring that member up") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet& dead = s.add(2);
    auto const exchange = [&](auto&& fill) {
        auto const id = s.accept(p.where);
        puppet_stream stream{p, puppet_stream::side::dialer};
        s.frames.clear();
        s.frame(*id, stream.frame([&](auto& packet) {
            packet.exchange_begin(0);
            fill(packet);
            packet.exchange_end(1);
        }));
        return open_all(s, *id, stream);
    };
    s.forget();
    auto const answer = exchange([&](auto& packet) {
        packet.announce(dead.record(5));
        packet.accuse(message_type::dead, dead.key(), 5, std::array{p.key()});
    });
    CHECK(s.count(event_kind::member_up) == 0);
    CHECK(s.state_of(dead) == member_state::dead);
    // Second-hand tombstones are not forwarded, so they eventually expire everywhere.
    CHECK_FALSE(has(answer, message_type::announce, dead.key()));
    s.forget();
    s.polite = false; // it does not answer
    s.advance(10s);
    REQUIRE_FALSE(s.sent.empty());
    for (auto const& d : s.sent) {
        CHECK(d.find(message_type::announce, dead.key()) == nullptr);
        CHECK(d.find(message_type::dead, dead.key()) == nullptr);
    }
    // If the member is alive after all, it refutes.
    dead.incarnation = 6;
    s.announce(dead);
    CHECK(s.state_of(dead) == member_state::alive);
    CHECK(s.count(event_kind::member_up) == 1);
    CHECK(s.fault == "");
}

TEST_CASE("an unknown member that an exchange reports as suspect is added as suspect") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet& accused = s.add(2);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([&](auto& packet) {
        packet.exchange_begin(0);
        packet.announce(accused.record(5));
        packet.accuse(message_type::suspect, accused.key(), 5, std::array{p.key()});
        packet.exchange_end(1);
    }));
    CHECK(s.state_of(accused) == member_state::suspect);
    CHECK(s.fault == "");
}

TEST_CASE("behaviour 37: a failed join reports the address and the reason") {
    stage s{quiet()};
    puppet& p = s.add(1);
    stream_id const id = join(s, p);
    puppet_stream stream{p, puppet_stream::side::acceptor};
    auto const fails_with = [&](auto expected) {
        REQUIRE(s.count(event_kind::join_failed) == 1);
        auto const* told = s.last(event_kind::join_failed);
        CHECK(told->where == p.where);
        CHECK(told->why == cause::requested);
        REQUIRE(told->what.has_value());
        CHECK(*told->what == expected);
        CHECK(s.count(event_kind::joined) == 0);
        CHECK_FALSE(s->joined());
    };
    SUBCASE("the connection is refused") {
        s.closed(id);
        fails_with(gossip_error::stream_refused);
        CHECK(s.refused(gossip_error::stream_refused) == 1);
    }
    SUBCASE("the I/O layer reports its own error") {
        s.closed(id, error{core_error::bad_address, 3, "dial"});
        fails_with(core_error::bad_address);
    }
    SUBCASE("the connection closes before the reply") {
        s.opened(id);
        s.closed(id);
        fails_with(gossip_error::stream_refused);
    }
    SUBCASE("the connection closes in the middle of the reply") {
        s.opened(id);
        (void)open_all(s, id, stream);
        s.frame(id, stream.frame([&](auto& packet) {
            packet.exchange_begin(wire::exchange_flags::reply);
            packet.announce(p.record());
        }));
        s.closed(id);
        fails_with(gossip_error::stream_refused);
    }
    SUBCASE("the peer never replies") {
        s.opened(id);
        s.advance(20h);
        fails_with(gossip_error::stream_timed_out);
        CHECK(s.refused(gossip_error::stream_timed_out) >= 1);
        CHECK(s.closed_by_engine(id));
    }
    SUBCASE("the peer has a different network key") {
        p.keys.sealing = crypto::fake_sealing{8};
        s.opened(id);
        fails_with(gossip_error::stream_refused);
    }
    SUBCASE("the peer violates the protocol") {
        s.opened(id);
        (void)open_all(s, id, stream);
        s.frame(id, stream.frame([&](auto& packet) { packet.exchange_end(0); }));
        fails_with(gossip_error::stream_protocol);
    }
    SUBCASE("the peer is this node itself") {
        puppet self{stage::own_seed};
        s.answerer = &self;
        s.opened(id);
        fails_with(gossip::contact_error::is_this_node);
    }
    SUBCASE("the peer is another node with the same identity") {
        puppet copy{stage::own_seed};
        copy.session = 2;
        s.answerer = &copy;
        s.opened(id);
        fails_with(gossip::contact_error::identity_in_use);
    }
    SUBCASE("the peer's record has a bad signature") {
        s.opened(id);
        (void)open_all(s, id, stream);
        bytes forged = p.record();
        forged.back() ^= std::byte{1};
        s.frame(id, stream.frame([&](auto& packet) {
            packet.exchange_begin(wire::exchange_flags::reply);
            packet.announce(forged);
            packet.exchange_end(1);
        }));
        fails_with(gossip_error::bad_signature);
    }
    CHECK(s.fault == "");
}

TEST_CASE("a repair policy selects the records that an exchange sends") {
    struct only_itself {
        [[nodiscard]] duration period(duration base, std::size_t) const noexcept { return base * 2; }
        [[nodiscard]] bool offers(membership::member const& row, gossip::exchange_reason why) const noexcept {
            return row.record().name() == "n1000" || why == gossip::exchange_reason::join;
        }
        [[nodiscard]] gossip::exchange_opening opening(gossip::exchange_reason) const noexcept {
            return gossip::exchange_opening::whole;
        }
    };
    using chosen = basic_stage<gossip::engine<fake_policies<gossip::accept_announcements, only_itself>>>;
    chosen::options o;
    o.tunables = quiet();
    chosen s{o};
    REQUIRE(s.start());
    puppet& p = s.add_member(1);
    for (std::uint8_t flags : {std::uint8_t{0}, wire::exchange_flags::join}) {
        auto const id = s.accept(p.where);
        puppet_stream stream{p, puppet_stream::side::dialer};
        s.frames.clear();
        s.frame(*id, stream.frame([&](auto& packet) {
            packet.exchange_begin(flags);
            packet.exchange_end(0);
        }));
        REQUIRE(s.frames.size() == 1);
        auto const said = stream.open(s.frames[0].frame);
        CHECK(said->back().count == (flags == 0 ? 1 : 2));
    }
}

TEST_CASE("behaviour 37: a join whose TCP connection is refused fails and adds no member on either side") {
    cluster c{2};
    c.blocks_stream = [](std::size_t, std::size_t) { return true; };
    c.join(1, 0);
    c.run_for(5s);
    REQUIRE(c.count(event_kind::join_failed) == 1);
    CHECK(c[0].known_count() == 1);
    CHECK(c[1].known_count() == 1);
    CHECK(c.fault == "");
}

TEST_CASE("a single join merges two clusters") {
    cluster c{6};
    for (std::size_t i = 1; i < 3; ++i) c.join(i, 0);
    for (std::size_t i = 4; i < 6; ++i) c.join(i, 3);
    c.run_for(10s);
    CHECK(c[0].alive_count() == 3);
    c.join(5, 1);
    CHECK(c.run_until([&] { return c.all_see_all(); }, 30s));
    CHECK(c.fault == "");
}

TEST_CASE("a merge raises cluster_merged with the member count on both nodes of the join; a lone joiner does not") {
    tests::cluster c{7};
    auto const merged = [&](std::size_t i) {
        std::vector<gossip::event> found;
        for (auto const& e : c.at(i).events) {
            if (e.kind == event_kind::cluster_merged) found.push_back(e);
        }
        return found;
    };
    c.join(1, 0);
    c.join(2, 0);
    c.join(4, 3);
    c.join(5, 3);
    c.run_for(60s);
    c.join(6, 0);
    c.run_for(60s);
    for (std::size_t i = 0; i < c.size(); ++i) CHECK(merged(i).empty());
    c.join(5, 1);
    c.run_for(60s);
    CHECK(c[0].alive_count() == 7);
    REQUIRE(merged(1).size() == 1);
    CHECK(merged(1)[0].count == 3);
    CHECK(merged(1)[0].by == c[5].id().short_id());
    REQUIRE(merged(5).size() == 1);
    CHECK(merged(5)[0].count == 4);
    CHECK(merged(5)[0].by == c[1].id().short_id());
}
