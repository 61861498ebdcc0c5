// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of incoming messages and requests: at-most-once delivery, cached responses and backpressure.
#include <peerkit/gossip/messaging/request_server.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include <unit/gossip/user_data.hpp>

using namespace peerkit;
using namespace tests;

using outcome_list = std::vector<std::pair<std::uint64_t, response_status>>;

TEST_CASE("a message for this session is delivered, and one for an earlier session is rejected") {
    stage s{quiet(), 50};
    puppet& p = s.add_member(1);
    auto const send_message = [&](puppet& by, std::uint64_t incarnation) {
        return s.deliver(by, [&](auto& packet) {
            CHECK(wire::user_message_view{incarnation, "note", as_bytes("x")}.write(packet));
        });
    };
    send_message(p, 50);
    REQUIRE(s.delivered.size() == 1);
    CHECK(s.delivered[0].what.kind == delivery_kind::message);
    CHECK(s.delivered[0].what.from == p.id());
    CHECK(s.delivered[0].what.request == request_id{});
    auto const reply = send_message(p, 49);
    CHECK(s.refused(gossip_error::stale) == 1);
    REQUIRE(reply.size() == 1);
    CHECK(reply[0].find(message_type::announce, s->id().short_id()) != nullptr);
    CHECK(s.delivered.size() == 1);
}

TEST_CASE("a request reaches the application once, and a duplicate gets the cached response") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    CHECK(request(s, p, 9, "ask", text("q")).empty());
    auto const working = request(s, p, 9, "ask", text("q"));
    REQUIRE(working.size() == 1);
    CHECK(response_view::parse(working[0].find(message_type::response)->record)->status == response_status::confirmed);
    REQUIRE(s.delivered.size() == 1);
    CHECK(s.delivered[0].what.kind == delivery_kind::request);
    request_id const handle = s.delivered[0].what.request;
    s.forget();
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.respond(handle, text("a"), now, out); }));
    REQUIRE(s.sent.size() == 1);
    CHECK(s.sent[0].to == p.where);
    CHECK(s.call([&](auto& e, auto now, auto& out) { return e.respond(handle, text("b"), now, out); }).error() ==
          gossip_error::no_such_request);
    auto const again = request(s, p, 9, "ask", text("q"));
    REQUIRE(again.size() == 1);
    CHECK(as_text(response_view::parse(again[0].find(message_type::response)->record)->payload) == "a");
    CHECK(s.delivered.size() == 1);
    CHECK(s->counters().requests_repeated == 2);
    // Another request, declined.
    s.delivered.clear();
    request(s, p, 10, "ask", text("q"));
    REQUIRE(s.call([&](auto& e, auto now, auto& out) { return e.decline(s.delivered[0].what.request, now, out); }));
    CHECK(response_view::parse(last(s, message_type::response)->record)->status == response_status::refused);
    // And one whose client has given up.
    s.delivered.clear();
    request(s, p, 11, "ask", text("q"));
    s.sleep(10s);
    CHECK(s.call([&](auto& e, auto now, auto& out) {
               return e.respond(s.delivered[0].what.request, text("late"), now, out);
           }).error() == gossip_error::no_such_request);
    CHECK(s.fault == "");
}

TEST_CASE("a large response to a UDP request makes the client ask again over TCP") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    request(s, p, 9, "ask", text("q"));
    REQUIRE(s.call([&](auto& e, auto now, auto& out) {
        return e.respond(s.delivered.at(0).what.request, bytes(5000), now, out);
    }));
    CHECK(response_view::parse(last(s, message_type::response)->record)->status == response_status::by_stream);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([&](auto& packet) {
        CHECK(request_view{1, 9, request_view::numbered, 5000, "ask", text("q")}.write(packet));
    }));
    auto const got = stream.open(s.frames.at(0).frame);
    REQUIRE(got);
    CHECK(response_view::parse(got->front().record)->payload.size() == 5000);
    CHECK_FALSE(s.closed_by_engine(*id));
    CHECK(s.delivered.size() == 1);
    CHECK(s.fault == "");
}

TEST_CASE("a request over TCP is answered on the same connection, even after a delay") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    s.frame(*id, stream.frame([&](auto& packet) {
        CHECK(request_view{1, 9, request_view::numbered, 5000, "ask", bytes(40'000)}.write(packet));
    }));
    REQUIRE(s.delivered.size() == 1);
    CHECK(s.delivered[0].payload.size() == 40'000);
    CHECK_FALSE(s.closed_by_engine(*id));
    s.forget();
    REQUIRE(s.call(
        [&](auto& e, auto now, auto& out) { return e.respond(s.delivered[0].what.request, text("a"), now, out); }));
    CHECK(s.sent.empty());
    REQUIRE(s.frames.size() == 1);
    CHECK(as_text(response_view::parse(stream.open(s.frames[0].frame)->front().record)->payload) == "a");
    CHECK_FALSE(s.closed_by_engine(*id));
    CHECK(s.fault == "");
}

TEST_CASE("a reliable message is delivered once and confirmed without the application's response") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    for (int i = 0; i < 3; ++i) {
        s.forget();
        request(s, p, 9, "note", text("x"), request_view::confirm_only);
        s.advance(0s);
        CHECK(outcomes(s.sent) == outcome_list{{9, response_status::confirmed}});
    }
    REQUIRE(s.delivered.size() == 1);
    CHECK(s.delivered[0].what.kind == delivery_kind::message);
    CHECK(s.delivered[0].what.request == request_id{});

    s.delivered.clear();
    auto const id =
        s.call([&](auto& e, auto now, auto& out) { return e.send_reliably(p.id(), "note", text("y"), 5s, now, out); });
    REQUIRE(id);
    answer(s, p, *id, response_status::confirmed);
    REQUIRE(s.delivered.size() == 1);
    CHECK(s.delivered[0].what.kind == delivery_kind::confirmed);
    CHECK(s.delivered[0].what.from == p.id());
}

TEST_CASE("the application can decline a reliable message until the next tick") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.forget();
    numbered(s, p, 100, 100, text("x"), request_view::confirm_only);
    REQUIRE(s.delivered.size() == 1);
    request_id const handle = s.delivered[0].what.confirms;
    auto const decline = [&] {
        return s.call([&](auto& e, auto now, auto& out) { return e.decline(handle, now, out); });
    };
    SUBCASE("in time") {
        CHECK(decline());
        s.advance(0s);
        CHECK(outcomes(s.sent) == outcome_list{{100, response_status::refused}});
    }
    SUBCASE("too late") {
        s.advance(0s);
        CHECK(decline().error() == gossip_error::no_such_request);
        CHECK(outcomes(s.sent) == outcome_list{{100, response_status::confirmed}});
    }
}

TEST_CASE("a duplicate does not confirm a reliable message that the application may still decline") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    numbered(s, p, 100, 100, text("x"), request_view::confirm_only);
    s.advance(0s);
    s.forget();
    numbered(s, p, 100, 101, text("x"), request_view::confirm_only);
    request_id const handle = s.delivered.back().what.confirms;

    outcome_list expected{{101, response_status::refused}};
    SUBCASE("of the same message") { numbered(s, p, 100, 101, text("x"), request_view::confirm_only); }
    SUBCASE("of an earlier message") {
        numbered(s, p, 100, 100, text("x"), request_view::confirm_only);
        expected.emplace_back(100, response_status::confirmed);
    }
    CHECK(s.call([&](auto& e, auto now, auto& out) { return e.decline(handle, now, out); }));
    s.advance(0s);
    CHECK(outcomes(s.sent) == expected);
}

TEST_CASE("a handler's failure is reported as such") {
    stage s{quiet()};
    numbered(s, s.add_member(1), 100, 100, text("x"));
    request_id const handle = s.delivered.at(0).what.request;
    s.forget();
    CHECK(s.call([&](auto& e, auto now, auto& out) { return e.report_failure(handle, now, out); }));
    CHECK(outcomes(s.sent) == outcome_list{{100, response_status::failed}});
}

TEST_CASE("a request that is not numbered is neither handled nor answered") {
    stage s{quiet()};
    auto const reply =
        s.deliver(s.add_member(1), [](auto& packet) { CHECK(request_view{1, 9, 0, 5000, "ask", {}}.write(packet)); });
    CHECK(reply.empty());
    CHECK(s.delivered.empty());
    CHECK(s.refused(gossip_error::release_too_old) == 1);
}

TEST_CASE("a numbered request is not handled again after its client has the response") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    numbered(s, p, 100, 100, text("q"));
    REQUIRE(respond(s, s.delivered.at(0).what.request, text("a")));
    CHECK(outcomes(numbered(s, p, 100, 100, text("q"))) == outcome_list{{100, response_status::answered}});
    numbered(s, p, 101, 101, text("q"));
    CHECK(s.delivered.size() == 2);
    CHECK(outcomes(numbered(s, p, 100, 100, text("q"))) == outcome_list{{100, response_status::not_kept}});
    CHECK(s.delivered.size() == 2);
    CHECK(s.fault == "");
}

TEST_CASE("a client's sequential requests are not limited by the server's capacity") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    for (std::uint64_t id = 1; id <= 5000; ++id) {
        numbered(s, p, id, id, text("q"));
        REQUIRE(s.delivered.size() == 1);
        REQUIRE(respond(s, s.delivered[0].what.request, bytes(800)));
        s.delivered.clear();
        s.forget();
    }
    CHECK(s.fault == "");
}

TEST_CASE("a client that exceeds its share is told that its request was not handled") {
    auto t = quiet();
    t.max_served_requests = 16;
    stage s{t};
    puppet& p = s.add_member(1);
    for (std::uint64_t id = 1; id <= 8; ++id) numbered(s, p, 1, id, text("q"));
    CHECK(outcomes(numbered(s, p, 1, 9, text("q"))) == outcome_list{{9, response_status::overloaded}});
    CHECK(s.delivered.size() == 8);
    CHECK(s.refused(gossip_error::too_many_requests) == 1);
}

TEST_CASE("unacknowledged responses are cached up to eight times the limit on open requests") {
    auto t = quiet();
    t.max_served_requests = 16;
    stage s{t};
    puppet &first = s.add_member(1), &second = s.add_member(2);
    auto const ask = [&](puppet& by, std::uint64_t id) {
        numbered(s, by, 1, id, text("q"));
        REQUIRE(respond(s, s.delivered.back().what.request, text("a")));
    };
    auto const kept_of_first = [&] {
        std::size_t kept = 0;
        for (std::uint64_t id = 1; id <= 64; ++id)
            kept += outcomes(numbered(s, first, 1, id, text("q"))).at(0).second == response_status::answered ? 1U : 0U;
        return kept;
    };
    for (std::uint64_t id = 1; id <= 64; ++id) ask(first, id);
    for (std::uint64_t id = 1; id <= 64; ++id) ask(second, id);
    CHECK(kept_of_first() == 64);
    ask(second, 65);
    CHECK(kept_of_first() == 63);
    CHECK(s.fault == "");
}

TEST_CASE("10,000 unanswered requests from one member do not lock out another") {
    stage s{quiet()};
    puppet &greedy = s.add_member(1), &other = s.add_member(2);
    for (std::uint64_t id = 1; id <= 10'000; ++id) {
        numbered(s, greedy, id > 4000 ? id - 4000 : 1, id, text("q"));
        s.forget();
    }
    CHECK(s.delivered.size() == quiet().max_served_requests / 2);
    s.delivered.clear();
    numbered(s, other, 1, 1, text("q"));
    REQUIRE(s.delivered.size() == 1);
    CHECK(respond(s, s.delivered[0].what.request, text("a")));
    CHECK(s.fault == "");
}

TEST_CASE("responses to requests that arrived together share a datagram") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.deliver(p, [&](auto& packet) {
        CHECK(wire::arrived_view{1, {}}.write(packet));
        for (std::uint64_t id = 1; id <= 8; ++id)
            CHECK(request_view{1, id, request_view::numbered, 5000, "ask", text("q")}.write(packet));
    });
    REQUIRE(s.delivered.size() == 8);
    s.forget();
    for (auto const& d : s.delivered) REQUIRE(respond(s, d.what.request, bytes(50)));
    s.advance(0s);
    CHECK(datagrams_with(s, message_type::response) == 1);
    CHECK(outcomes(s.sent).size() == 8);
}

TEST_CASE("a response to a client's earlier session does not reach its later one") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    numbered(s, p, 100, 100, text("q"));
    request_id const before = s.delivered.at(0).what.request;
    p.session = 9;
    p.incarnation = 9;
    s.announce(p);
    numbered(s, p, 100, 100, text("q"));
    CHECK(s.delivered.size() == 2);
    CHECK(respond(s, before, text("a")).error() == gossip_error::no_such_request);
}

TEST_CASE("an accepted connection carries requests both ways, and small responses overtake large ones") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    auto const id = s.accept(p.where);
    puppet_stream stream{p, puppet_stream::side::dialer};
    auto const ask_for = [&](std::uint64_t number) {
        s.frame(*id, stream.frame([&](auto& packet) {
            CHECK(wire::arrived_view{1, {}}.write(packet));
            CHECK(request_view{1, number, request_view::numbered, 5000, "ask", {}}.write(packet));
        }));
        return s.delivered.back().what.request;
    };
    REQUIRE(respond(s, ask_for(1), bytes(50'000)));
    CHECK_FALSE(s.closed_by_engine(*id));
    s.forget();
    REQUIRE(ask(s, p, bytes(5000)));
    CHECK(s.dials.empty());
    CHECK(s.frames.size() == 1);
    REQUIRE(respond(s, ask_for(2), bytes(50'000)));
    s.forget();
    REQUIRE(respond(s, ask_for(3), text("small")));
    CHECK(s.frames.empty());
    CHECK(outcomes(s.sent) == outcome_list{{3, response_status::answered}});
    CHECK(s.fault == "");
}
