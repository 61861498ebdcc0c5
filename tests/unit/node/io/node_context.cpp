// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how a node's components call its core.
#include <peerkit/node/io/node_context.hpp>

#include "unit/net/bare_context.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <vector>

using namespace net_test;
using peerkit::net::net_error;

namespace {

struct one_context {
    asio::io_context loop;
    std::shared_ptr<bare_context> context =
        std::make_shared<bare_context>(loop, std::vector<peerkit::typed_address>{{ip_address::v4(192, 0, 2, 1)}});
};

} // namespace

TEST_CASE("the application can call the core only while the node is running") {
    one_context s;
    auto const nothing = [](auto&, auto, auto&) {};
    CHECK(s.context->call_if_running(nothing).error() == net_error::not_started);
    s.context->start();
    CHECK(s.context->call_if_running(nothing));
    s.context->stop();
    CHECK(s.context->call_if_running(nothing).error() == net_error::stopped);
    CHECK(s.context->turns == 1);
}

TEST_CASE("an exception in the core stops the node before it reaches the caller") {
    one_context s;
    auto const throws = [](auto&, auto, auto&) { throw std::runtime_error{"no memory"}; };
    CHECK_THROWS_AS(s.context->call_logic(throws), std::runtime_error);
    CHECK(s.context->stopped());
}

TEST_CASE("a pointer to a component keeps the whole node alive") {
    one_context s;
    std::weak_ptr<bare_context> const whole = s.context;
    auto const part = s.context->share(s.context->turns);
    s.context.reset();
    CHECK_FALSE(whole.expired());
}
