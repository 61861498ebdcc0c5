// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the clients that follow events.
#include <peerkit/net/detail/api/event_followers.hpp>

#include "../../http_bench.hpp"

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

TEST_CASE("an event id of an earlier run of the node counts for nothing") {
    followed f;
    f.events.publish("event", "a", event_audience::all);
    http_client one{f.bench};
    one.ask("/", "Last-Event-ID: 6-100\r\n");
    CHECK(one.sees("data: a\n\n"));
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
