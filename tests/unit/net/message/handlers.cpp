// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the type-erased message handlers, without a node.
#include <peerkit/net/message.hpp>

#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit::net;
using peerkit::as_bytes;
using peerkit::as_text;
using peerkit::gossip::delivery;
using peerkit::gossip::delivery_kind;
using peerkit::gossip::incoming;
using peerkit::gossip::request_id;
using peerkit::net::detail::handler_host;
using peerkit::net::detail::handler_of;
using peerkit::net::detail::message_handler;

namespace {

struct recording_host final : handler_host {
    void answer(request_id to, peerkit::byte_view with) override {
        answers.push_back(std::to_string(static_cast<unsigned>(to)) + " " + std::string{as_text(with)});
    }
    void spawn(asio::awaitable<void> what) override { net_test::spawn_on(loop, std::move(what)); }

    void handler_failed(delivery const& what, std::string_view why) override {
        failures.push_back(std::to_string(static_cast<unsigned>(what.request)) + " " + std::string{why});
    }

    asio::io_context loop;
    std::vector<std::string> answers, failures;
};

delivery const request_delivery{.kind = delivery_kind::request, .request = request_id{7}};
delivery const message_only{.kind = delivery_kind::message};

} // namespace

TEST_CASE("a handler's return value is sent only in response to a request") {
    auto const host = std::make_shared<recording_host>();
    message_handler const echo = handler_of([](incoming const& m) { return std::string{m.text()}; });
    echo(host, {request_delivery, as_bytes("a")});
    echo(host, {message_only, as_bytes("b")});
    CHECK(host->answers == std::vector<std::string>{"7 a"});
}

TEST_CASE("a handler's exception is caught and reported to its host") {
    auto const host = std::make_shared<recording_host>();
    handler_of([](incoming const&) { throw std::runtime_error{"why"}; })(host, {request_delivery, {}});
    handler_of([](incoming const&) -> std::string { throw 5; })(host, {message_only, {}});
    CHECK(host->answers.empty());
    CHECK(host->failures == std::vector<std::string>{"7 why", "0 an exception of unknown type"});
}

TEST_CASE("a successful result is the response, which is empty for result<void>") {
    auto const host = std::make_shared<recording_host>();
    handler_of([](incoming const&) -> peerkit::result<std::string> { return "a"; })(host, {request_delivery, {}});
    handler_of([](incoming const&) -> peerkit::result<void> { return {}; })(host, {request_delivery, {}});
    CHECK(host->answers == std::vector<std::string>{"7 a", "7 "});
    CHECK(host->failures.empty());
}

TEST_CASE("a coroutine gets its own copy of the message, and its result is the response") {
    auto const host = std::make_shared<recording_host>();
    message_handler const echo =
        handler_of([](message m) -> asio::awaitable<std::string> { co_return std::string{m.text()}; });
    {
        std::string const gone = "early";
        echo(host, {request_delivery, as_bytes(gone)});
    }
    CHECK(host->answers.empty());
    host->loop.run();
    CHECK(host->answers == std::vector<std::string>{"7 early"});
}
