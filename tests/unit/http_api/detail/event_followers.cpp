// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the clients that follow events.
#include <peerkit/http_api/detail/event_followers.hpp>

#include <unit/net/http_bench.hpp>

#include <doctest/doctest.h>

#include <string>

using namespace net_test;
using peerkit::net::event_audience;
using peerkit::net::event_followers;

namespace {

struct followed {
    explicit followed(std::size_t most = 10) : events{most, 7} {
        auto made = http_server::listen(bench.loop.get_executor(), local_options());
        made->serve([this](http_request const& request, ip_endpoint const&, http_responder to) {
            events.add(std::move(to), request.header("last-event-id"), request.target == "/hidden" ? "why" : "");
        });
        bench.server = std::move(*made);
    }
    /// Returns what a client gets on connecting.
    std::string replay(std::string const& target, std::string const& last_id) {
        http_client client{bench};
        client.ask(target, last_id.empty() ? "" : "Last-Event-ID: " + last_id + "\r\n");
        REQUIRE(client.sees("retry: "));
        events.publish_now("sample", "end");
        REQUIRE(client.sees("data: end\n"));
        return client.got;
    }
    http_bench bench;
    event_followers events;
};

} // namespace

TEST_CASE("a client gets what is kept, and then each event as it happens") {
    followed f;
    f.events.publish("event", "1", event_audience::all);
    f.events.publish_now("sample", "2");
    http_client one{f.bench};
    one.ask("/");
    REQUIRE(one.sees("id: 7-1\nevent: event\ndata: 1\n\n"));
    f.events.publish_now("sample", "3");
    CHECK(one.sees("event: sample\ndata: 3\n\n"));
    CHECK(one.got.find("data: 2") == std::string::npos);
}

TEST_CASE("a client gets all kept events and the next one, also if they are larger than the limit for a slow client") {
    followed f;
    std::string const large(60'000, 'x');
    for (std::size_t i = 0; i < event_followers::most_kept; ++i)
        f.events.publish("message", large, event_audience::all);
    http_client one{f.bench};
    one.ask("/");
    REQUIRE(eventually(f.bench.loop, [&] { return f.events.size() == 1; }));
    f.events.publish("event", "next", event_audience::all);
    CHECK(eventually(f.bench.loop, [&] { return one.take() || one.got.ends_with("data: next\n\n\r\n"); }));
    CHECK(one.got.size() > event_followers::most_kept * large.size());
    CHECK(one.got.ends_with("data: next\n\n\r\n"));
}

TEST_CASE("a client that comes back gets only what it has missed") {
    followed f;
    for (std::string const text : {"a", "b", "c"}) f.events.publish("event", text, event_audience::all);
    http_client one{f.bench};
    one.ask("/", "Last-Event-ID: 7-2\r\n");
    REQUIRE(one.sees("data: c\n\n"));
    CHECK(one.got.find("data: b") == std::string::npos);
}

TEST_CASE("a client with an id that this run did not send is told of a gap, and gets all that is kept") {
    followed f;
    f.events.publish("event", "a", event_audience::all);
    for (std::string const id : {"6-100", "6-1", "7-2", "7-", "7-1x", "nonsense"}) {
        CAPTURE(id);
        std::string const replay = f.replay("/", id);
        CHECK(replay.find("\"event\":\"lagged\"") < replay.find("data: a\n\n"));
        CHECK(replay.find("data: a\n\n") != std::string::npos);
        CHECK(replay.find("count") == std::string::npos);
    }
}

TEST_CASE("a client that comes back too late is told once how many events it has missed") {
    followed f;
    for (std::size_t i = 0; i < event_followers::most_kept + 10; ++i)
        f.events.publish("event", "a", event_audience::all);
    std::string const replay = f.replay("/", "7-3");
    CHECK(replay.find("id: 7-10\nevent: event\n") < replay.find("\"event\":\"lagged\",\"count\":7,"));
    CHECK(replay.find("lagged") < replay.find("id: 7-11\n"));
    CHECK(f.replay("/", "7-9").find("\"count\":1,") != std::string::npos);
    CHECK(f.replay("/", "7-10").find("lagged") == std::string::npos);
    CHECK(f.replay("/", "").find("\"count\":10,") != std::string::npos);
}

TEST_CASE("messages do not push membership changes out of the history") {
    followed f;
    f.events.publish("event", "dead", event_audience::all, true);
    for (std::size_t i = 0; i < event_followers::most_kept + 10; ++i)
        f.events.publish("message", "noise", event_audience::readers);
    f.events.publish("event", "up", event_audience::all, true);
    std::string const replay = f.replay("/", "");
    CHECK(replay.find("id: 7-0\nevent: event\n") < replay.find("\"event\":\"lagged\",\"count\":10,"));
    CHECK(replay.find("lagged") < replay.find("id: 7-1\nevent: event\ndata: dead\n"));
    CHECK(replay.find("data: dead") < replay.find("data: noise"));
    CHECK(replay.rfind("data: noise") < replay.find("data: up\n"));
    CHECK(replay.find("data: up\n") != std::string::npos);
}

TEST_CASE("dropped events that a client may not read are no gap for it") {
    followed f;
    f.events.publish("event", "a", event_audience::all);
    f.events.publish("event", "b", event_audience::all);
    for (std::size_t i = 0; i < event_followers::most_kept + 10; ++i)
        f.events.publish("message", "secret", event_audience::readers);
    CHECK(f.replay("/hidden", "7-2").find("lagged") == std::string::npos);
    CHECK(f.replay("/hidden", "7-1").find("lagged") != std::string::npos);
    CHECK(f.replay("/", "7-2").find("lagged") != std::string::npos);
}

TEST_CASE("one client too many is refused, until another one goes") {
    followed f{1};
    http_client one{f.bench}, two{f.bench}, three{f.bench};
    one.ask("/");
    REQUIRE(one.sees("retry: "));
    two.ask("/");
    CHECK(two.sees("HTTP/1.1 503 "));
    CHECK(two.sees("too many event streams (the limit is 1)"));
    one.close();
    one.settle(50ms);
    three.ask("/");
    CHECK(three.sees("HTTP/1.1 200 "));
}

TEST_CASE("a client that may not read messages is told why, and gets the other events, kept and new ones") {
    followed f;
    f.events.publish("message", "old secret", event_audience::readers);
    f.events.publish("event", "old", event_audience::all);
    http_client stranger{f.bench}, reader{f.bench};
    stranger.ask("/hidden");
    reader.ask("/");
    REQUIRE(stranger.sees("event: hidden\ndata: why\n\n"));
    REQUIRE(reader.sees("data: old secret\n"));
    f.events.publish("message", "new secret", event_audience::readers);
    f.events.publish("event", "new", event_audience::all);
    CHECK(reader.sees("data: new secret\n"));
    CHECK(stranger.sees("data: new\n"));
    CHECK(stranger.got.find("data: old\n") != std::string::npos);
    CHECK(stranger.got.find("secret") == std::string::npos);
}
