// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Type-erased tasks behave like Asio's post, dispatch and co_spawn.
#include <peerkit/io/detail/tasks.hpp>

#include "unit/net/support.hpp"

#include <peerkit/io/node_timer.hpp>

#include <asio/cancellation_signal.hpp>
#include <asio/io_context.hpp>
#include <asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include <array>
#include <exception>
#include <memory>
#include <string>
#include <system_error>

using namespace net_test;
using peerkit::net::detail::dispatch_task;
using peerkit::net::detail::post_task;
using peerkit::net::detail::spawn_task;

TEST_CASE("dispatched tasks run inline and posted ones later, whatever their size") {
    asio::io_context loop;
    asio::any_io_executor const executor = loop.get_executor();
    std::string order;
    std::array<char, 2'000> const large{'P', 'D'};
    post_task(executor, [&] {
        post_task(executor, [&] { order += 'p'; });
        post_task(executor, [&order, large] { order += large[0]; });
        dispatch_task(executor, [&] { order += 'd'; });
        dispatch_task(executor, [&order, large] { order += large[1]; });
        order += '.';
    });
    loop.run();
    CHECK(order == "dD.pP");
}

TEST_CASE("an event loop that is destroyed destroys its tasks") {
    auto const captured = std::make_shared<int>();
    {
        asio::io_context loop;
        post_task(loop.get_executor(), [captured] { ++*captured; });
        CHECK(captured.use_count() == 2);
    }
    CHECK(captured.use_count() == 1);
    CHECK(*captured == 0);
}

TEST_CASE("a spawned task is cancelled through its slot, and its handler gets the exception") {
    asio::io_context loop;
    peerkit::net::node_timer timer{loop.get_executor(), 1h};
    asio::cancellation_signal signal;
    std::exception_ptr thrown;
    spawn_task(
        loop.get_executor(), timer.async_wait(asio::use_awaitable),
        [&](std::exception_ptr const& failure) { thrown = failure; }, signal.slot());
    run_ready(loop);
    CHECK_FALSE(thrown);
    signal.emit(asio::cancellation_type::terminal);
    REQUIRE(runs_out(loop));
    REQUIRE(thrown);
    CHECK_THROWS_AS(std::rethrow_exception(thrown), std::system_error);
}
