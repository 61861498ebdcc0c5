// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Braced arguments inside co_await expressions, which g++ 12 destroys twice if they own anything.
#include <peerkit/io/detail/braced.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/http/any_http_client.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/detail/system_resolver.hpp>
#include <peerkit/net/cares_resolver.hpp>
#include <peerkit/net/http_client.hpp>
#include <peerkit/net/key_change.hpp>
#include <peerkit/net/partitioned_map.hpp>

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;
namespace net = peerkit::net;
namespace discovery = peerkit::discovery;

namespace {

struct awaiting : three_nodes {
    template <typename Coroutine>
    void check_true(Coroutine const& coroutine) {
        CHECK(result_of(loop, coroutine()));
    }

    std::shared_ptr<net::stop_state> stop = std::make_shared<net::stop_state>();
    std::string text = std::string(100, 'k'); // on the heap
};

struct echo_client {
    static net::http_answer request(std::shared_ptr<net::stop_state> /*stop*/, discovery::http_request sent) {
        discovery::http_reply reply;
        reply.status = 200;
        reply.body = sent.url + sent.body;
        co_return reply;
    }
};

} // namespace

TEST_CASE_FIXTURE(awaiting, "braces in co_await: a request") {
    b.on_topic("echo", [](peerkit::gossip::incoming const& m) { return std::string{m.text()}; });
    check_true([&]() -> asio::awaitable<bool> {
        auto const bytes = peerkit::as_bytes(text);
        auto const answer = co_await a.request(
            {.to = b.id(), .topic = "echo", .payload = {bytes.begin(), bytes.end()}, .timeout = 1min});
        auto const positional = co_await a.request({b.id(), "echo", {}, 1min}, asio::use_awaitable);
        co_return peerkit::as_text(answer.value()) == text&& positional.value().empty();
    });
}

TEST_CASE_FIXTURE(awaiting, "braces in co_await: a page of a map") {
    auto map = net::partitioned_map::open(a, "m", {.allow_fewer = true}).value();
    for (char const* key : {"a", "x", "y"}) REQUIRE(result_of(loop, map.set(key, "")));
    check_true([&]() -> asio::awaitable<bool> {
        auto const page = co_await map.list("", {.most = 1, .after = text});
        auto const rest = co_await map.list("", {.after = "a"});
        auto const all = co_await map.list("", {});
        co_return page.value().size() == 1 && page->front().first == "x" && rest.value().size() == 2 &&
            all.value().size() == 3;
    });
}

TEST_CASE_FIXTURE(awaiting, "braces in co_await: a key change") {
    for (node* member : {&b, &c}) member->set_key_operators({a.id()});
    auto const calls = std::make_shared<int>();
    auto const count = [calls](peerkit::node::key_rotation const&) { ++*calls; };
    check_true([&]() -> asio::awaitable<bool> {
        auto const change = co_await net::change_network_key(a, {test_key(2), test_key(1)}, {.on_progress = count});
        co_return change.has_value();
    });
    CHECK(b.key_ids() == std::vector{test_key(2).id()});
    CHECK(*calls > 0);
    CHECK(calls.use_count() == 2);
}

TEST_CASE_FIXTURE(awaiting, "braces in co_await: an HTTP request") {
    net::any_http_client client{echo_client{}};
    check_true([&]() -> asio::awaitable<bool> {
        auto const reply = co_await client.request(stop, {.url = "u", .body = text});
        co_return reply.value().body == 'u' + text;
    });
}

TEST_CASE_FIXTURE(awaiting, "braces in co_await: a name lookup") {
    net::any_resolver resolver{net::system_resolver{a.executor()}};
    check_true([&]() -> asio::awaitable<bool> {
        auto const found = co_await resolver.resolve(stop, {.host = "127.0.0.1"});
        co_return found.has_value();
    });
}

TEST_CASE_FIXTURE(awaiting, "braces in co_await: a whole request or page") {
    b.on_topic("echo", [](peerkit::gossip::incoming const& m) { return std::string{m.text()}; });
    auto map = net::partitioned_map::open(a, "m", {.allow_fewer = true}).value();
    for (char const* key : {"a", "x", "y"}) REQUIRE(result_of(loop, map.set(key, "")));
    auto const bytes = peerkit::as_bytes(text);
    net::outgoing_request request{
        .to = b.id(), .topic = "echo", .payload = {bytes.begin(), bytes.end()}, .timeout = 1min};
    peerkit::data::list_options const page{.most = 1, .after = text};
    check_true([&]() -> asio::awaitable<bool> {
        auto const copied = co_await a.request({request});
        auto const moved = co_await a.request({std::move(request)}, asio::use_awaitable);
        auto const listed = co_await map.list("", {page});
        bool const echoed = peerkit::as_text(copied.value()) == text && copied == moved;
        co_return echoed&& listed.value().size() == 1 && listed->front().first == "x";
    });
}

TEST_CASE_FIXTURE(awaiting, "braces in co_await: a whole HTTP request, lookup or key change") {
    for (node* member : {&b, &c}) member->set_key_operators({a.id()});
    net::any_http_client client{echo_client{}};
    net::any_resolver resolver{net::system_resolver{a.executor()}};
    discovery::http_request const request{.url = "u", .body = text};
    discovery::resolve_name const lookup{.host = "127.0.0.1"};
    bool has_progressed = false;
    net::key_change_options const options{.on_progress = [&](auto const& /*progress*/) { has_progressed = true; }};
    check_true([&]() -> asio::awaitable<bool> {
        auto const reply = co_await client.request(stop, {request});
        auto const found = co_await resolver.resolve(stop, {lookup});
        auto const change = co_await net::change_network_key(a, {test_key(2), test_key(1)}, {options});
        co_return reply.value().body.ends_with(text) && found.has_value() && change.has_value();
    });
    CHECK(has_progressed);
}

static_assert(requires(net::http_client client, discovery::http_request request) { client.request({}, {request}); });
static_assert(requires(net::system_resolver system, net::cares_resolver cares, discovery::resolve_name lookup) {
    system.resolve({}, {lookup});
    cares.resolve({}, {lookup});
});
