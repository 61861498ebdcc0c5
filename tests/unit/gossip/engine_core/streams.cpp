// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the engine's TCP connections: protocol errors, limits and timeouts.
#include <peerkit/gossip/engine_core.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include <support/cluster.hpp>

#include "../joining.hpp"
#include "../user_data.hpp"

using namespace peerkit;
using namespace tests;
using gossip::stream_id;
using gossip::detail::stream_session;

namespace {

/// An open connection on which `p` has authenticated.
stream_id accept_member(stage& s, puppet& p) {
    auto const id = s.accept(p.where);
    REQUIRE(id.has_value());
    s.frame(*id, puppet_stream{p, puppet_stream::side::dialer}.frame([](auto& packet) { packet.exchange_begin(0); }));
    CHECK_FALSE(s.closed_by_engine(*id));
    return *id;
}

} // namespace

TEST_CASE("an out-of-place message ends the connection, and the rest of its frame is ignored") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet& fresh = s.add(2);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    s.frames.clear();
    auto const ends = [&](auto&& fill) {
        s.frame(*id, stream.frame([&](auto& packet) {
            fill(packet);
            packet.announce(fresh.record());
        }));
        CHECK(s.closed_by_engine(*id));
        CHECK(s.refused(gossip_error::stream_protocol) == 1);
        CHECK_FALSE(s.state_of(fresh).has_value());
        CHECK(s.frames.empty());
        CHECK(s->counters().exchanges == 0);
    };
    auto const ends_at_fragment = [&](bytes const& body) {
        ends([&](auto& packet) { copy_bytes(body, packet.body(wire::message_type::fragment, body.size())); });
    };
    SUBCASE("a fragment in an unknown lane") { ends_at_fragment({std::byte{4}, std::byte{0}}); }
    SUBCASE("fragments of a message that is neither a request nor a response") {
        ends_at_fragment({std::byte{0x80}, std::byte{16}, std::byte{0}, std::byte{1}, std::byte{0}});
    }
    SUBCASE("an end without a beginning") {
        ends([](auto& packet) { packet.exchange_end(0); });
    }
    SUBCASE("two beginnings") {
        ends([](auto& packet) {
            packet.exchange_begin(0);
            packet.exchange_begin(0);
        });
    }
    SUBCASE("a reply to what was not asked") {
        ends([](auto& packet) { packet.exchange_begin(wire::exchange_flags::reply); });
    }
}

TEST_CASE("a modified, replayed, skipped or transplanted frame ends the connection") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    std::uint64_t const before = s.digest();
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    bytes const first = stream.frame([](auto& packet) { packet.exchange_begin(0); });
    bytes const second = stream.frame([](auto& packet) { packet.exchange_end(0); });
    s.frames.clear();
    SUBCASE("changed") {
        bytes bad = first;
        bad.back() ^= std::byte{1};
        s.frame(*id, bad);
    }
    SUBCASE("left out") { s.frame(*id, second); }
    SUBCASE("repeated") {
        s.frame(*id, first);
        CHECK_FALSE(s.closed_by_engine(*id));
        s.frame(*id, first);
    }
    SUBCASE("moved") {
        puppet_stream another{p, puppet_stream::side::dialer};
        s.frame(*id, another.frame([](auto& packet) { packet.exchange_begin(0); }));
        CHECK_FALSE(s.closed_by_engine(*id));
        s.frame(*id, second);
    }
    CHECK(s.closed_by_engine(*id));
    CHECK(s.frames.empty());
    CHECK(s.digest() == before);
    CHECK(s->counters().malformed == 1);
}

TEST_CASE("behaviour 39: a state exchange that exceeds its size limit is aborted") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([](auto& packet) { packet.exchange_begin(0); }));
    bytes const record = p.record();
    auto const fill = [&](auto& packet) {
        while (packet.announce(record)) {}
    };
    std::size_t total = 0;
    while (total + limits::stream_frame <= limits::stream_total) {
        bytes frame = stream.frame(fill);
        total += frame.size();
        s.frame(*id, std::move(frame));
        REQUIRE_FALSE(s.closed_by_engine(*id));
    }
    for (int i = 0; i < 2000 && !s.closed_by_engine(*id); ++i) s.frame(*id, stream.frame(fill));
    CHECK(s.closed_by_engine(*id));
    CHECK(s.refused(gossip_error::stream_too_large) == 1);
}

TEST_CASE("connections are limited, and inbound ones leave room for outbound ones") {
    auto t = quiet();
    t.max_streams = 8;
    stage s{t};
    puppet& p = s.add_member(1);
    puppet& other = s.add_member(2);
    auto const refuses = [&](puppet& from) {
        auto const id = s.accept(from.where);
        REQUIRE(id.has_value());
        puppet_stream stream{from, puppet_stream::side::dialer};
        s.frame(*id, stream.frame([](auto& packet) { packet.exchange_begin(0); }));
        return s.closed_by_engine(*id);
    };
    for (int i = 0; i < 3; ++i) accept_member(s, p);
    CHECK(refuses(p)); // one member gets half of the slots
    for (int i = 0; i < 3; ++i) accept_member(s, other);
    CHECK(refuses(s.add_member(3)));
    join(s, p);
    join(s, p);
    auto const dialled = s.call([&](auto& e, auto now, auto& out) { return e.join(p.where, now, out); });
    REQUIRE_FALSE(dialled.has_value());
    CHECK(dialled.error() == gossip_error::too_many_streams);
    CHECK(s.refused(gossip_error::too_many_streams) == 3);
    s.advance(20h); // the silent ones time out
    CHECK(s.refused(gossip_error::stream_timed_out) == 8);
    CHECK(s.accept(p.where).has_value());
}

TEST_CASE("unauthenticated connections evict the oldest from their address, never a member's") {
    auto t = quiet();
    t.max_streams = 8;
    stage s{t};
    puppet& p = s.add_member(1);
    stream_id const member = accept_member(s, p);
    std::vector<stream_id> strangers;
    for (int i = 0; i < 8; ++i) strangers.push_back(s.accept(address_of(66)).value());
    for (int i = 0; i < 20; ++i) {
        strangers.push_back(s.accept(address_of(66)).value());
        CHECK(s.closed_by_engine(strangers[static_cast<std::size_t>(i)]));
        CHECK_FALSE(s.closed_by_engine(strangers[static_cast<std::size_t>(i) + 1]));
    }
    CHECK_FALSE(s.closed_by_engine(member));
    CHECK(s.refused(gossip_error::too_many_streams) == 20);
    accept_member(s, p);
    CHECK(s.fault == "");
}

TEST_CASE("unauthenticated peers share 64 connections of three seconds each") {
    stage s{quiet()};
    std::vector<stream_id> all;
    for (std::uint64_t i = 0; i < 64; ++i) all.push_back(s.accept(address_of(100 + i)).value());
    CHECK(s.closes.empty());
    all.push_back(s.accept(address_of(500)).value());
    REQUIRE(s.closes.size() == 1);
    CHECK(s.closes[0] == all[0]);
    s.advance(2900ms);
    CHECK(s.closes.size() == 1);
    s.advance(100ms);
    CHECK(s.closes.size() == 65);
    CHECK(s.refused(gossip_error::stream_timed_out) == 64);
    CHECK(s.fault == "");
}

TEST_CASE("an IPv6 /64 shares the connection limit of one address") {
    stage s{quiet()};
    auto const at = [](int network, int host) {
        std::string const text = "2001:db8:0:" + std::to_string(network) + "::" + std::to_string(host);
        return ip_endpoint{ip_address::parse(text).value(), 9000};
    };
    for (int host = 1; host <= 8; ++host) REQUIRE(s.accept(at(1, host)).has_value());
    CHECK(s.accept(at(2, 9)).has_value());
    CHECK(s.closes.empty());
    CHECK(s.accept(at(1, 9)).has_value());
    CHECK(s.closes.size() == 1);
}

TEST_CASE("a first handshake message shorter than its response is ignored") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    bytes opening(stream_session::first_message_size);
    opening[0] = stream_session::mark;
    wire::frame_binding const binding{};
    auto const long_enough = s.accept(p.where), shorter = s.accept(p.where);
    s.frame(*long_enough, p.seal_plain({}, &binding, opening));
    CHECK(s.frames.size() == 1);
    opening.pop_back();
    s.frame(*shorter, p.seal_plain({}, &binding, opening));
    CHECK(s.frames.size() == 1);
    CHECK(s.closed_by_engine(*shorter));
}

TEST_CASE("a dialled node that speaks first is disconnected") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    stream_id const id = join(s, p);
    wire::frame_binding const binding{};
    bytes opening(stream_session::first_message_size);
    opening[0] = stream_session::mark;
    s.frame(id, p.seal_plain({}, &binding, opening));
    CHECK(s.frames.empty());
    CHECK(s.closed_by_engine(id));
    CHECK(s.refused(gossip_error::stream_protocol) == 1);
}

TEST_CASE("nothing is sent if another node answers at the dialled address") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    puppet& other = s.add(2);
    s.answerer = &other;
    auto const asked = ask(s, p, bytes(limits::datagram_payload + 1));
    REQUIRE(asked);
    REQUIRE(s.dials.size() == 1);
    s.opened(s.dials[0].id);
    CHECK(s.frames.empty());
    CHECK(s.closed_by_engine(s.dials[0].id));
    CHECK(s.refused(gossip_error::other_node_answers) == 1);
    CHECK(s.sent_count(message_type::hello) == 1); // it may be new there
}

TEST_CASE("the rest of a frame is handled after a message opens or closes other connections") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const exchange_behind = [&](stream_id id, auto&& fill) {
        puppet_stream stream{p, puppet_stream::side::dialer};
        s.frame(id, stream.frame([&](auto& packet) {
            fill(packet);
            packet.exchange_begin(0);
            packet.exchange_end(0);
        }));
        auto const said = open_all(s, id, stream);
        CHECK(has(said, message_type::announce, s->id().short_id()));
        CHECK(s->counters().exchanges == 1);
        CHECK(s.closed_by_engine(id));
        CHECK(s.fault == "");
    };
    SUBCASE("an offer that is fetched over one stream more than there ever were") {
        std::vector<stream_id> all;
        for (auto id = s.accept(p.where); id; id = s.accept(p.where)) {
            all.push_back(*id);
            if (all.size() == 32) break;
        }
        REQUIRE(all.size() == 32);
        bytes const body = range_body({{p.key(), 1, 1, 1, true}});
        exchange_behind(all.back(),
                        [&](auto& packet) { copy_bytes(body, packet.body(message_type::offer, body.size())); });
        CHECK(s.dials.size() == 1);
    }
    SUBCASE("the answer to a request that waits on another stream") {
        auto const asked = ask(s, p, bytes(limits::datagram_payload + 1));
        REQUIRE(asked);
        REQUIRE(s.dials.size() == 1);
        auto const id = s.accept(p.where);
        REQUIRE(id);
        exchange_behind(*id, [&](auto& packet) {
            CHECK(response_view{static_cast<std::uint64_t>(*asked), response_status::answered, {}}.write(packet));
        });
        CHECK(delivered(s, delivery_kind::response) == 1);
        CHECK(s.closed_by_engine(s.dials[0].id));
    }
}

TEST_CASE("a trickling connection still times out") {
    stage s{};
    puppet& p = s.add_member(1);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    for (int i = 0; i < 9; ++i) {
        s.frame(*id, stream.frame([](auto& packet) { packet.ping(1, 1); }));
        s.advance(1s);
    }
    CHECK_FALSE(s.closed_by_engine(*id));
    s.advance(1s);
    CHECK(s.closed_by_engine(*id));
    CHECK(s.refused(gossip_error::stream_timed_out) >= 1);
}

TEST_CASE("a ping over TCP is acked on the same connection") {
    stage s{quiet(), 9};
    puppet& p = s.add(1);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([](auto& packet) { packet.ping(321, 1); }));
    REQUIRE(s.frames.size() == 1);
    auto const said = stream.open(s.frames[0].frame);
    REQUIRE(said.has_value());
    CHECK(said->front().type == message_type::ack);
    CHECK(said->front().nonce == 321);
    CHECK(said->front().incarnation == 9);
    CHECK(s.sent.empty());
}

TEST_CASE("inputs for closed connections are ignored") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    std::uint64_t const before = s.digest();
    s.opened(stream_id{77});
    s.frame(stream_id{77}, bytes(100, std::byte{1}));
    s.closed(stream_id{77});
    CHECK(s.digest() == before);
    CHECK(s.events.size() == 1); // the member
    CHECK(s.state_of(p) == member_state::alive);
}

TEST_CASE("the next state exchange comes within its period, with an alive member") {
    auto t = quiet();
    t.probe_period = 1s;
    t.exchange_period = 30s;
    stage s{t};
    puppet& p = s.add_member(1);
    puppet& dead = s.add_member(2);
    s.accuse(p, message_type::dead, dead, 1);
    s.advance(5min); // the first ones come sooner, until nothing new is learnt
    std::vector<time_point> at;
    for (int i = 0; i < 600; ++i) {
        std::size_t const before = s.dials.size();
        s.advance(1s);
        if (s.dials.size() != before) at.push_back(s.now());
    }
    REQUIRE(at.size() >= 16);
    CHECK(at.size() <= 26);
    for (std::size_t i = 1; i < at.size(); ++i) {
        CHECK(at[i] - at[i - 1] >= 23s);
        CHECK(at[i] - at[i - 1] <= 37s);
    }
    for (dialled const& d : s.dials) CHECK(d.to == p.where);
}

TEST_CASE("a state exchange tries the member's other addresses after a refusal or timeout") {
    auto t = quiet();
    t.stream_fallback = false; // probes dial, too
    stage s{t};
    puppet& p = s.add(1);
    ip_endpoint const second{ip_address::v4(100, 64, 0, 1), 9000}, third{ip_address::v4(192, 168, 1, 1), 9000};
    p.self.addresses.push_back({second.address, 0, address_kind::overlay});
    p.self.addresses.push_back({third.address, 0, address_kind::local});
    s.announce(p);
    for (int i = 0; i < 1000 && s.dials.empty(); ++i) {
        s.sleep(std::max(duration::zero(), s->next_deadline() - s.now()));
        std::size_t const before = s.sent.size();
        s.tick();
        for (std::size_t k = before, end = s.sent.size(); k < end; ++k) {
            auto const* ping = s.sent[k].find(message_type::ping);
            if (ping == nullptr) continue;
            std::uint64_t const nonce = ping->nonce;
            s.deliver(p, [&](auto& packet) { packet.ack(nonce, p.incarnation); });
        }
    }
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == p.where);
    SUBCASE("refused") {
        s.closed(s.dials[0].id, error{gossip_error::stream_refused});
        REQUIRE(s.dials.size() == 2);
        CHECK(s.dials[1].to == second);
        s.closed(s.dials[1].id, error{gossip_error::stream_refused});
        REQUIRE(s.dials.size() == 3);
        CHECK(s.dials[2].to == third);
        s.closed(s.dials[2].id, error{gossip_error::stream_refused});
        CHECK(s.dials.size() == 3);
        CHECK(s.count(event_kind::join_failed) == 0);
    }
    SUBCASE("nothing comes of it in time") {
        s.advance(t.stream_timeout);
        REQUIRE(s.dials.size() >= 2);
        CHECK(s.closed_by_engine(s.dials[0].id));
        CHECK(std::any_of(s.dials.begin() + 1, s.dials.end(), [&](dialled const& d) { return d.to == second; }));
    }
    SUBCASE("opened and then closed: it is there") {
        s.opened(s.dials[0].id);
        s.closed(s.dials[0].id);
        CHECK(s.dials.size() == 1);
    }
    SUBCASE("the member has died meanwhile") {
        puppet& other = s.add_member(2);
        s.accuse(other, message_type::dead, p, 1);
        REQUIRE(s.state_of(p) == member_state::dead);
        s.closed(s.dials[0].id, error{gossip_error::stream_refused});
        REQUIRE(s.dials.size() == 1);
    }
    SUBCASE("the node is leaving") {
        s.call([](auto& e, auto now, auto& out) {
            e.leave(now, out);
            return 0;
        });
        s.closed(s.dials[0].id, error{gossip_error::stream_refused});
        CHECK(s.dials.size() == 1);
    }
}
