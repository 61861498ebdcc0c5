// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of topics on real nodes.
#include <peerkit/net/pubsub.hpp>

#include <asio/detached.hpp>
#include <asio/post.hpp>
#include <doctest/doctest.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "unit/net/nodes.hpp"

using namespace net_test;
using peerkit::data::topic_message;
using peerkit::net::pubsub;
using peerkit::net::subscription;

namespace {

/// Node a publishes, and node b subscribes to "t/".
struct publisher_and_subscriber : three_nodes {
    publisher_and_subscriber() {
        b.on_notice([this](peerkit::discovery::notice const& n) { notices.push_back(n.what); });
        REQUIRE(eventually(loop, [&] { return !of_a.subscribers("t/a").empty(); }));
    }
    /// Ten times what the queue holds, with numbers as their beginning.
    void publish_much() {
        for (int i = 0; i < 1'280; ++i) {
            published.push_back(std::to_string(i) + std::string(1'000, '.'));
            of_a.publish("t/a", published.back(), 1min, [this](auto const& how) { accepted += how ? 1U : 0U; });
        }
    }

    std::vector<std::string> published, received;
    std::vector<peerkit::error> notices;
    std::size_t accepted = 0;
    pubsub of_a = pubsub::open(a, {.queue_bytes = std::size_t{128} << 10U, .stall_timeout = 1h}).value();
    std::optional<pubsub> of_b = pubsub::open(b).value();
    std::function<void(topic_message const&)> on_message = [this](topic_message const& m) {
        received.emplace_back(m.text());
    };
    subscription subscribed = of_b->subscribe("t/", [this](topic_message const& m) { on_message(m); }).value();
};

} // namespace

TEST_CASE("a subscriber gets all messages of a publisher that waits, in their order") {
    publisher_and_subscriber s;
    s.publish_much();
    REQUIRE(eventually(s.loop, [&] { return s.received.size() == s.published.size(); }));
    CHECK(s.received == s.published);
}

TEST_CASE("the event loop keeps running while a blocking handler works through a batch") {
    publisher_and_subscriber s;
    int handled = 0, handled_at_next_turn = 0;
    auto const block = [&](topic_message const&) {
        if (++handled == 1) asio::post(s.loop, [&] { handled_at_next_turn = handled; });
        std::this_thread::sleep_for(5ms);
    };
    auto const block_in_coroutine = [&](topic_message const& m) -> asio::awaitable<void> { co_return block(m); };
    SUBCASE("a function") { s.on_message = block; }
    SUBCASE("a coroutine") { s.subscribed = s.of_b->subscribe("t/", block_in_coroutine).value(); }
    for (int i = 0; i < 100; ++i) REQUIRE(s.of_a.publish_now("t/a", "x"));
    REQUIRE(eventually(s.loop, [&] { return handled == 100 && handled_at_next_turn != 0; }));
    CHECK(handled_at_next_turn <= 6);
}

TEST_CASE("a message names its topic and its publisher") {
    publisher_and_subscriber s;
    s.on_message = [&](topic_message const& m) { s.received = {std::string{m.topic}, m.from.to_string()}; };
    REQUIRE(s.of_a.publish_now("t/eu", ""));
    REQUIRE(eventually(s.loop, [&] { return !s.received.empty(); }));
    CHECK(s.received == std::vector<std::string>{"t/eu", s.a.id().to_string()});
}

TEST_CASE("a node delivers what it has published before it leaves") {
    publisher_and_subscriber s;
    for (int i = 0; i < 100; ++i) REQUIRE(s.of_a.publish_now("t/a", std::string(1'000, '.')));
    s.a.leave(asio::detached);
    REQUIRE(eventually(s.loop, [&] { return !s.a.running(); }));
    CHECK(s.received.size() == 100);
}

TEST_CASE("a gap without a handler causes a notice") {
    publisher_and_subscriber s;
    for (int i = 0; i < 1'280; ++i) REQUIRE(s.of_a.publish_now("t/a", std::string(1'000, '.')));
    REQUIRE(eventually(s.loop, [&] { return !s.notices.empty() && s.of_a.counters().queued_bytes == 0; }));
    CHECK(s.notices[0] == peerkit::data::data_error::messages_lost);
    CHECK(s.notices[0].position() + s.received.size() == 1'280);
}

TEST_CASE("an exception of a subscriber's handler becomes a notice") {
    publisher_and_subscriber s;
    s.on_message = [](topic_message const&) { throw std::runtime_error{"no"}; };
    REQUIRE(s.of_a.publish_now("t/a", ""));
    REQUIRE(eventually(s.loop, [&] { return !s.notices.empty(); }));
    CHECK(s.notices[0] == peerkit::net::net_error::handler_failed);
    CHECK(s.b.running());
}

TEST_CASE("a handler may destroy its topics, and gets nothing after that") {
    publisher_and_subscriber s;
    int calls = 0;
    s.on_message = [&](topic_message const&) {
        ++calls;
        s.of_b.reset();
    };
    for (int i = 0; i < 3; ++i) REQUIRE(s.of_a.publish_now("t/a", ""));
    REQUIRE(eventually(s.loop, [&] { return s.of_a.subscribers("t/a").empty(); }));
    CHECK(calls == 1);
}

TEST_CASE("a subscriber that keeps a batch sets the pace") {
    publisher_and_subscriber s;
    std::optional<peerkit::net::topic_batch> kept;
    auto holding = s.of_b->subscribe_batches("t/", [&](auto const& batch) { kept = batch; }).value();
    s.publish_much();
    REQUIRE(eventually(s.loop, [&] { return kept.has_value(); }));
    s.loop.run_for(50ms);
    CHECK(s.accepted < 200);
    holding.reset();
    kept.reset();
    CHECK(eventually(s.loop, [&] { return s.received.size() == 1'280; }));
}

TEST_CASE("a text that is not a topic and a message that is too large are refused") {
    publisher_and_subscriber s;
    CHECK(s.of_a.publish_now("orders *", "").error() == peerkit::core_error::bad_character);
    CHECK(s.of_a.subscribe("orders/*", s.on_message).error() == peerkit::core_error::bad_character);
    CHECK(result_of(s.loop, s.of_a.publish("t/a", std::string(peerkit::data::most_message + 1, '.'))).error() ==
          peerkit::data::data_error::value_too_large);
}
