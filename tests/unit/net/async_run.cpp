// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of adapting coroutines to completion tokens.
#include <peerkit/net/async_run.hpp>

#include "unit/net/support.hpp"

#include <asio/awaitable.hpp>
#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include <chrono>

using namespace net_test;
using peerkit::result;
using peerkit::net::async_run;

namespace {

asio::awaitable<result<int>> seven_after(std::chrono::milliseconds time) {
    asio::steady_timer timer{co_await asio::this_coro::executor, time};
    co_await timer.async_wait(asio::use_awaitable);
    co_return 7;
}

} // namespace

TEST_CASE("a coroutine's result reaches the completion token") {
    asio::io_context loop;
    result<int> got = 0;
    async_run(loop.get_executor(), [] { return seven_after(1ms); }, [&](result<int> value) { got = value; });
    REQUIRE(runs_out(loop));
    CHECK(got == 7);
}

TEST_CASE("cancelling the operation ends the coroutine and yields net_error::cancelled") {
    asio::io_context loop;
    asio::cancellation_signal cancel;
    result<int> got = 0;
    async_run(
        loop.get_executor(), [] { return seven_after(1h); },
        asio::bind_cancellation_slot(cancel.slot(), [&](result<int> value) { got = value; }));
    run_ready(loop);
    cancel.emit(asio::cancellation_type::terminal);
    REQUIRE(runs_out(loop));
    REQUIRE_FALSE(got);
    CHECK(got.error() == peerkit::net::net_error::cancelled);
}
