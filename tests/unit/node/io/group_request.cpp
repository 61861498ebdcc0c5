// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of scatter-gather requests.
#include <peerkit/node/io/group_request.hpp>

#include "unit/net/nodes.hpp"

#include <asio/awaitable.hpp>
#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;

TEST_CASE("request_all returns each member's response or error") {
    three_nodes s;
    REQUIRE(s.a.on_message("name", [](peerkit::gossip::incoming const&) { return std::string{"a"}; }));
    REQUIRE(s.b.on_message("name", [](peerkit::gossip::incoming const& m) { return "b" + std::string{m.text()}; }));
    auto const answers = result_of(s.loop, s.a.request_all({}, "name", "?", 1h));
    REQUIRE(answers);
    REQUIRE(answers->size() == 3);
    for (peerkit::net::member_answer const& response : *answers) {
        if (response.from == s.a.id()) CHECK(response.text() == "a");
        if (response.from == s.b.id()) CHECK(response.text() == "b?");
        if (response.from == s.c.id()) CHECK(response.answer.error() == peerkit::gossip::gossip_error::request_refused);
    }
    CHECK(result_of(s.loop, s.a.request_all({.name = "nobody"}, "name", "?", 1h))->empty());
}

TEST_CASE("request_all returns the responses so far when it times out") {
    three_nodes s;
    REQUIRE(s.b.on_message("name", [](peerkit::gossip::incoming const&) {})); // never answers
    REQUIRE(s.c.on_message("name", [](peerkit::gossip::incoming const&) { return std::string{"c"}; }));
    CHECK(holds_with_some_timeout(200ms, [&](auto timeout) {
        auto const answers = result_of(s.loop, s.a.request_all({.others = true}, "name", "", timeout));
        REQUIRE(answers);
        REQUIRE(answers->size() == 2);
        CHECK(answers->back().answer.error() == peerkit::gossip::gossip_error::request_timed_out);
        return answers->front().answer && answers->front().text() == "c";
    }));
}

TEST_CASE("request_each can stop at the first response") {
    three_nodes s;
    REQUIRE(s.b.on_message("name", [](peerkit::gossip::incoming const&) {})); // never answers
    REQUIRE(s.c.on_message("name", [](peerkit::gossip::incoming const&) { return std::string{"c"}; }));
    std::string found;
    CHECK(result_of(s.loop, s.a.request_each({.others = true}, "name", "", 1h, [&](peerkit::net::member_answer a) {
        found += a.text();
        return false;
    })));
    CHECK(found == "c");
}

TEST_CASE("a group request fails when its node stops") {
    three_nodes s;
    int received = 0;
    for (node* n : {&s.b, &s.c}) REQUIRE(n->on_message("name", [&](peerkit::gossip::incoming const&) { ++received; }));
    std::optional<peerkit::result<std::vector<peerkit::net::member_answer>>> got;
    spawn_on(s.loop, s.a.request_all({}, "name", "", 1min),
             [&](std::exception_ptr, auto answers) { got = std::move(answers); });
    REQUIRE(eventually(s.loop, [&] { return received == 2; }));
    s.a.stop();
    REQUIRE(eventually(s.loop, [&] { return got.has_value(); }));
    CHECK(got->error() == peerkit::net::net_error::stopped);
}

TEST_CASE("an exception in request_each's handler fails the call but not the node") {
    three_nodes s;
    auto const throws = [](peerkit::net::member_answer const&) -> bool { throw std::runtime_error{"not a number"}; };
    auto const done = result_of(s.loop, s.a.request_each({.name = "b"}, "load", "", 1h, throws));
    CHECK(done.error() == peerkit::net::net_error::handler_failed);
    CHECK(s.a.running());
}

TEST_CASE("request_each's handler is not called while its node is being destroyed") {
    three_nodes s;
    bool received = false, called = false, ended = false;
    REQUIRE(s.b.on_message("name", [&](peerkit::gossip::incoming const&) { received = true; }));
    spawn_on(s.loop, s.a.request_each({.name = "b"}, "name", "", 1min, [&](auto const&) { return called = true; }),
             [&](std::exception_ptr const&, auto const&) { ended = true; });
    REQUIRE(eventually(s.loop, [&] { return received; }));
    { node const destroyed = std::move(s.a); }
    CHECK(eventually(s.loop, [&] { return ended; }));
    CHECK_FALSE(called);
}

// g++ 12 destroys an aggregate twice if it is constructed inside co_await.
TEST_CASE("a braced query works inside co_await") {
    three_nodes s;
    REQUIRE(s.b.put("shard/with-a-key-that-is-long", "ready"));
    REQUIRE(eventually(s.loop, [&] { return s.a.get(s.b.id(), "shard/with-a-key-that-is-long").has_value(); }));
    auto const asks = [](node& a) -> asio::awaitable<std::vector<std::size_t>> {
        peerkit::label_filter const no_zone = peerkit::label_filter::parse("!zone").value();
        peerkit::gossip::member_query const kept{.others = true};
        std::string_view const name = "c";
        auto const by_name = co_await a.request_all({.name = "b,c", .labels = no_zone}, "any", "", 1h);
        auto const by_entry = co_await a.request_all({.entry = "shard/with-a-key-that-is-long"}, "any", "", 1h);
        auto const by_function = co_await a.request_all(
            {.where = [name](auto const& m) { return m.record().name() != name; }}, "any", "", 1h);
        auto const by_variable = co_await a.request_all(kept, "any", "", 1h);
        auto const all = co_await a.request_all({}, "any", "", 1h);
        co_return std::vector{by_name->size(), by_entry->size(), by_function->size(), by_variable->size(), all->size()};
    };
    CHECK(result_of(s.loop, asks(s.a)) == std::vector<std::size_t>{2, 1, 2, 2, 3});
}
