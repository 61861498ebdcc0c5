// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of outgoing messages and requests: retransmission, TCP fallback, limits and failures.
#include <peerkit/gossip/messaging/request_client.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include <unit/gossip/user_data.hpp>

using namespace peerkit;
using namespace tests;

TEST_CASE("a message is sent as one sealed datagram, or fails with a typed error") {
    stage s{quiet()};
    puppet& p = s.add_member(1, 3);
    puppet& gone = s.add_member(2);
    s.forget();
    auto const send = [&](node_id const& to, std::size_t size) {
        return s.call([&](auto& e, auto, auto& out) { return e.send_message(to, "note", bytes(size), out); });
    };
    REQUIRE(send(p.id(), limits::datagram_payload));
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].to == p.where);
    CHECK(s.sent[0].opened);
    auto const view = wire::user_message_view::parse(s.sent[0].messages[0].record);
    REQUIRE(view);
    CHECK(view->life == 3);
    CHECK(view->topic == "note");
    CHECK(view->payload.size() == limits::datagram_payload);
    CHECK(send(p.id(), limits::datagram_payload + 1).error() == gossip_error::message_too_large);
    CHECK(send(puppet{9}.id(), 1).error() == gossip_error::unknown_subject);
    s.deliver(gone, [&](auto& packet) { packet.announce(gone.record(2, true)); });
    CHECK(send(gone.id(), 1).error() == gossip_error::not_reachable);
}

TEST_CASE("a request is not retransmitted to a restarted member, which may have handled it already") {
    stage s{quiet()};
    puppet& p = s.add_member(1, 3);
    s.forget();
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.request(p.id(), "pay", text("5"), 20s, now, out); }));
    s.deliver(p, [&](auto& packet) { packet.announce(p.record(9)); });
    s.advance(200ms);
    std::size_t asked = 0;
    for (sent_datagram const& d : s.sent) {
        if (heard const* const h = d.find(message_type::request)) {
            CHECK(request_view::parse(h->record)->life == 3);
            ++asked;
        }
    }
    CHECK(asked == 2);
}

TEST_CASE("an unanswered request is retransmitted, then falls back to TCP, then times out") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.forget();
    auto const id = ask(s, p, text("question"));
    REQUIRE(id);
    s.advance(700ms);
    CHECK(s.sent_count(message_type::request) == 3);
    s.advance(200ms);
    CHECK(s.sent_count(message_type::request) == 3);
    REQUIRE(s.dials.size() == 1);
    SUBCASE("the response arrives over UDP") {
        answer(s, p, *id, response_status::answered, text("answer"));
        REQUIRE(s.delivered.size() == 1);
        CHECK(s.delivered[0].what.kind == delivery_kind::response);
        CHECK(s.delivered[0].what.request == *id);
        CHECK(s.delivered[0].what.topic.view() == "ask");
        CHECK(s.delivered[0].payload == text("answer"));
        CHECK(s.closed_by_engine(s.dials[0].id));
        answer(s, p, *id, response_status::answered, text("again"));
        CHECK(s.refused(gossip_error::unexpected_ack) == 1);
    }
    SUBCASE("the response arrives over TCP") {
        s.opened(s.dials[0].id);
        puppet_stream stream{p, puppet_stream::side::acceptor};
        auto const question = stream.open(s.frames.at(0).frame);
        REQUIRE(question);
        CHECK(request_view::parse(find(*question, message_type::request)->record)->id ==
              static_cast<std::uint64_t>(*id));
        s.frame(s.dials[0].id, stream.frame([&](auto& packet) {
            CHECK(
                response_view{static_cast<std::uint64_t>(*id), response_status::answered, bytes(50'000)}.write(packet));
        }));
        REQUIRE(s.delivered.size() == 1);
        CHECK(s.delivered[0].payload.size() == 50'000);
        CHECK_FALSE(s.closed_by_engine(s.dials[0].id));
    }
    SUBCASE("no response arrives") {
        s.closed(s.dials[0].id);
        s.advance(5s);
        REQUIRE(s.delivered.size() == 1);
        CHECK(s.delivered[0].what.kind == delivery_kind::failed);
        CHECK(*s.delivered[0].what.why == gossip_error::request_timed_out);
        CHECK(s.refused(gossip_error::request_timed_out) == 1);
    }
    SUBCASE("it is cancelled") {
        s.call([&](auto& e, auto, auto& out) {
            e.cancel_request(*id, out);
            return 0;
        });
        CHECK(s.closed_by_engine(s.dials[0].id));
        s.advance(10s);
        CHECK(s.delivered.empty());
    }
    SUBCASE("another member responds") {
        puppet& other = s.add_member(2);
        answer(s, other, *id, response_status::answered, text("lie"));
        CHECK(s.delivered.empty());
    }
    CHECK(s.fault == "");
}

TEST_CASE("an acknowledged request stays on UDP, and the server's failure status is reported faithfully") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const id = ask(s, p, text("q"), 20s);
    REQUIRE(id);
    for (int i = 0; i < 8; ++i) {
        s.advance(1s);
        answer(s, p, *id, response_status::confirmed);
    }
    CHECK(s.dials.size() <= 1);
    std::pair<response_status, gossip_error> outcome;
    SUBCASE("refused") { outcome = {response_status::refused, gossip_error::request_refused}; }
    SUBCASE("failed") { outcome = {response_status::failed, gossip_error::request_failed}; }
    SUBCASE("the response was discarded") { outcome = {response_status::not_kept, gossip_error::request_answer_lost}; }
    answer(s, p, *id, outcome.first);
    REQUIRE(s.delivered.size() == 1);
    CHECK(s.delivered[0].what.kind == delivery_kind::failed);
    CHECK(*s.delivered[0].what.why == outcome.second);
    CHECK(s.fault == "");
}

TEST_CASE("a reliable message whose handler is still busy is polled until it is confirmed") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const id =
        s.call([&](auto& e, auto now, auto& out) { return e.send_reliably(p.id(), "note", text("x"), 20s, now, out); });
    s.forget();
    answer(s, p, *id, response_status::busy);
    CHECK(s.delivered.empty());
    s.advance(300ms);
    REQUIRE(s.sent_count(message_type::request) == 1);
    answer(s, p, *id, response_status::confirmed);
    CHECK(delivered(s, delivery_kind::confirmed) == 1);
}

TEST_CASE("a request to an overloaded member is retried a few times, then fails as not handled") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const id = ask(s, p, text("q"), 20s);
    s.forget();
    for (int i = 0; i < 4; ++i) {
        answer(s, p, *id, response_status::overloaded);
        CHECK(s.delivered.empty());
        s.advance(50ms);
    }
    CHECK(s.sent_count(message_type::request) == 4);
    answer(s, p, *id, response_status::overloaded);
    REQUIRE(s.delivered.size() == 1);
    CHECK(*s.delivered[0].what.why == gossip_error::request_busy);
}

TEST_CASE("requests to a member have sequential ids and report which earlier ones have completed") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const first = ask(s, p, text("1")), second = ask(s, p, text("2"));
    CHECK(static_cast<std::uint64_t>(*second) == static_cast<std::uint64_t>(*first) + 1);
    answer(s, p, *first, response_status::answered);
    s.forget();
    (void)ask(s, p, text("3"));
    heard const* const completed = last(s, message_type::arrived);
    REQUIRE(completed != nullptr);
    CHECK(wire::arrived_view::parse(completed->record)->low == static_cast<std::uint64_t>(*second));
}

TEST_CASE("requests are batched into datagrams while others are in flight") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.forget();
    for (int i = 0; i < 14; ++i) REQUIRE(ask(s, p, bytes(60)));
    CHECK(s.sent_count(message_type::request) == 4);
    s.advance(0s);
    CHECK(s.sent_count(message_type::request) == 14);
    CHECK(datagrams_with(s, message_type::request) == 5);
}

TEST_CASE("a request is retransmitted at once when later datagrams are answered first") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const lost = ask(s, p, text("lost"));
    for (int i = 0; i < 3; ++i) {
        auto const next = ask(s, p, text("next"));
        s.forget();
        answer(s, p, *next, response_status::answered);
    }
    s.advance(0s);
    heard const* const again = last(s, message_type::request);
    REQUIRE(again != nullptr);
    CHECK(request_view::parse(again->record)->id == static_cast<std::uint64_t>(*lost));
}

TEST_CASE("large requests share one TCP connection, which stays open until it is idle") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.forget();
    auto const first = ask(s, p, bytes(5000)), second = ask(s, p, bytes(5000));
    s.advance(0s);
    REQUIRE(s.dials.size() == 1);
    stream_id const connection = s.dials[0].id;
    s.opened(connection);
    puppet_stream stream{p, puppet_stream::side::acceptor};
    REQUIRE(s.frames.size() == 1);
    CHECK(stream.open(s.frames[0].frame)->size() == 3);
    s.frame(connection, stream.frame([&](auto& packet) {
        for (auto const id : {*first, *second})
            CHECK(response_view{static_cast<std::uint64_t>(id), response_status::answered, {}}.write(packet));
    }));
    CHECK(delivered(s, delivery_kind::response) == 2);
    CHECK_FALSE(s.closed_by_engine(connection));
    s.forget();
    REQUIRE(ask(s, p, bytes(5000)));
    CHECK(s.dials.empty());
    REQUIRE(s.frames.size() == 1);
    SUBCASE("unanswered requests move to a new connection when it breaks") {
        s.closed(connection);
        s.advance(0s);
        REQUIRE(s.dials.size() == 1);
        s.opened(s.dials[0].id);
        CHECK(s.frames.size() == 2);
    }
    SUBCASE("an idle connection is closed") {
        (void)stream.open(s.frames[0].frame);
        s.frame(connection, stream.frame([&](auto& packet) {
            CHECK(response_view{static_cast<std::uint64_t>(*second) + 1, response_status::answered, {}}.write(packet));
        }));
        s.advance(quiet().stream_timeout - 1s);
        CHECK_FALSE(s.closed_by_engine(connection));
        s.advance(2s);
        CHECK(s.closed_by_engine(connection));
        CHECK(s.refused(gossip_error::stream_timed_out) == 0);
    }
    CHECK(s.fault == "");
}

TEST_CASE("a large request that an overloaded member rejected is retried on the same connection") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.forget();
    auto const id = ask(s, p, bytes(5000), 20s);
    s.advance(0s);
    REQUIRE(s.dials.size() == 1);
    stream_id const connection = s.dials[0].id;
    s.opened(connection);
    puppet_stream stream{p, puppet_stream::side::acceptor};
    REQUIRE(s.frames.size() == 1);
    (void)stream.open(s.frames[0].frame);
    s.frame(connection, stream.frame([&](auto& packet) {
        CHECK(response_view{static_cast<std::uint64_t>(*id), response_status::overloaded, {}}.write(packet));
    }));
    s.advance(50ms);
    CHECK(s.delivered.empty());
    CHECK(s.dials.size() == 1);
    CHECK(s.frames.size() == 2);
}

TEST_CASE("sustained load moves requests to TCP, and they return to UDP when it stalls") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    std::vector<request_id> open;
    auto const go_on = [&] {
        for (request_id const id : std::exchange(open, {})) answer(s, p, id, response_status::answered);
        for (int i = 0; i < 40; ++i) open.push_back(*ask(s, p, text("q")));
        s.advance(0s);
    };
    s.forget();
    for (int i = 0; i < 100 && s.dials.empty(); ++i) go_on();
    REQUIRE(s.dials.size() == 1);
    s.opened(s.dials[0].id);
    s.forget();
    go_on();
    CHECK(s.sent_count(message_type::request) == 0);
    CHECK_FALSE(s.frames.empty());
    s.advance(300ms);
    CHECK(s.sent_count(message_type::request) != 0);
}

TEST_CASE("requests move to TCP before they exceed the member's datagram rate limit") {
    auto t = quiet();
    t.packets_per_source = 100;
    stage s{t};
    puppet& p = s.add_member(1);
    for (int i = 0; i < 60; ++i) {
        CHECK(s.dials.empty() == (i < 52));
        answer(s, p, *ask(s, p, text("q")), response_status::answered);
    }
    REQUIRE(s.dials.size() == 1);
    s.opened(s.dials[0].id);
    s.forget();
    REQUIRE(ask(s, p, text("q")));
    CHECK(s.sent_count(message_type::request) == 0);
    CHECK(s.frames.size() == 1);
}

TEST_CASE("requests fail at once if their member restarts, and after one last try if it leaves") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    REQUIRE(ask(s, p, text("q"), 60s));
    SUBCASE("it leaves") {
        s.forget();
        s.deliver(p, [&](auto& packet) { packet.announce(p.record(2, true)); });
        s.advance(0s);
        CHECK(s.sent_count(message_type::request) == 1);
        CHECK(s.delivered.empty());
        s.advance(1s);
    }
    SUBCASE("it restarts") {
        p.session = 9;
        p.incarnation = 9;
        s.announce(p);
    }
    s.advance(0s);
    REQUIRE(delivered(s, delivery_kind::failed) == 1);
    CHECK(*s.delivered.back().what.why == gossip_error::not_reachable);
}

TEST_CASE("requests to a host whose process has exited fail before their timeout") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.forget();
    REQUIRE(ask(s, p, text("q"), 60s));
    auto const report = [&] {
        s.call([&](auto& e, auto now, auto& out) { return e.on_unreachable(p.where, now, out), 0; });
        s.advance(0s);
    };
    report();
    CHECK(s.delivered.empty());
    REQUIRE_FALSE(s.dials.empty()); // perhaps only its UDP port is closed
    std::vector<dialled> const dials = s.dials;
    SUBCASE("TCP is refused too") {
        for (dialled const& d : dials) s.closed(d.id, error{gossip_error::stream_refused});
        s.advance(0s);
        REQUIRE(delivered(s, delivery_kind::failed) == 1);
        CHECK(*s.delivered.back().what.why == gossip_error::not_reachable);
        s.forget();
        REQUIRE(ask(s, p, text("next"), 60s)); // this one fails without another ICMP error
        REQUIRE(s.dials.size() == 1);
        s.closed(s.dials[0].id, error{gossip_error::stream_refused});
        s.advance(0s);
        CHECK(delivered(s, delivery_kind::failed) == 2);
    }
    SUBCASE("a connection is accepted") {
        for (dialled const& d : dials) s.opened(d.id);
        CHECK_FALSE(s.frames.empty());
        CHECK(s.delivered.empty());
    }
}

TEST_CASE("a node can send messages and requests to itself") {
    stage s{quiet()};
    SUBCASE("a message") {
        REQUIRE(s.call([&](auto& e, auto, auto& out) { return e.send_message(e.id(), "note", text("x"), out); }));
        REQUIRE(s.delivered.size() == 1);
        CHECK(s.delivered[0].what.kind == delivery_kind::message);
        CHECK(s.delivered[0].what.from == s->id());
    }
    SUBCASE("a request") {
        auto const id =
            s.call([&](auto& e, auto now, auto& out) { return e.request(e.id(), "ask", text("q"), 5s, now, out); });
        REQUIRE(id);
        REQUIRE(s.delivered.size() == 1);
        CHECK(s.delivered[0].what.kind == delivery_kind::request);
        REQUIRE(respond(s, s.delivered[0].what.request, text("a")));
        REQUIRE(s.delivered.size() == 2);
        CHECK(s.delivered[1].what.kind == delivery_kind::response);
        CHECK(s.delivered[1].what.request == *id);
        CHECK(s.delivered[1].payload == text("a"));
    }
    SUBCASE("a request that is not answered") {
        REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.request(e.id(), "ask", {}, 5s, now, out); }));
        s.advance(6s);
        CHECK(*s.delivered.back().what.why == gossip_error::request_timed_out);
    }
    SUBCASE("a reliable message") {
        REQUIRE(
            s.call([&](auto& e, auto now, auto& out) { return e.send_reliably(e.id(), "note", {}, 5s, now, out); }));
        s.advance(0s);
        REQUIRE(s.delivered.size() == 2);
        CHECK(s.delivered[1].what.kind == delivery_kind::confirmed);
    }
    CHECK(s.sent.empty());
    CHECK(s.fault == "");
}

TEST_CASE("exceeding the request limit is a typed error, and leaving fails the requests in flight") {
    auto t = quiet();
    t.max_requests = 2;
    stage s{t};
    puppet& p = s.add_member(1);
    REQUIRE(ask(s, p, {}, 60s));
    REQUIRE(ask(s, p, {}, 60s));
    CHECK(ask(s, p, {}, 60s).error() == gossip_error::too_many_requests);
    s.call([&](auto& e, auto now, auto& out) {
        e.leave(now, out);
        return 0;
    });
    s.advance(10s);
    CHECK(delivered(s, delivery_kind::failed) == 2);
    CHECK(*s.delivered.back().what.why == gossip_error::not_running);
    CHECK(ask(s, p, {}).error() == gossip_error::not_running);
}

TEST_CASE("messages on a connection that was dialled for requests do not start a state exchange") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const id = ask(s, p, bytes(5000));
    REQUIRE(id);
    REQUIRE(s.dials.size() == 1);
    s.opened(s.dials[0].id);
    puppet_stream stream{p, puppet_stream::side::acceptor};
    REQUIRE(stream.open(s.frames.at(0).frame));
    s.frame(s.dials[0].id, stream.frame([&](auto& packet) { packet.exchange_begin(0); }));
    CHECK(s.refused(gossip_error::stream_protocol) == 1);
    CHECK(s.closed_by_engine(s.dials[0].id));
    // The request is not lost: another connection is dialled.
    s.advance(500ms);
    CHECK(s.dials.size() == 2);
    CHECK(s.fault == "");
}
