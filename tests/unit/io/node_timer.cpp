// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A timer honours its handler's executor, allocator and cancellation slot. The simulator's tests cover virtual time.
#include <peerkit/io/node_timer.hpp>

#include "unit/net/counting_allocator.hpp"
#include "unit/net/support.hpp"

#include <asio/bind_allocator.hpp>
#include <asio/bind_cancellation_slot.hpp>
#include <asio/bind_executor.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/error.hpp>
#include <doctest/doctest.h>

#include <optional>

using namespace net_test;

TEST_CASE("a timer honours the characteristics associated with its handler") {
    int blocks = 0;
    asio::io_context loop;
    peerkit::net::node_timer timer{loop.get_executor(), 1h};
    std::optional<asio::error_code> outcome;
    auto const handler = [&](asio::error_code code) { outcome = code; };
    SUBCASE("none") {
        timer.async_wait(handler);
        timer.cancel();
    }
    SUBCASE("an executor") {
        asio::io_context other;
        timer.async_wait(asio::bind_executor(other, handler));
        timer.cancel();
        run_ready(loop);
        CHECK_FALSE(outcome);
        other.run();
    }
    SUBCASE("an allocator") {
        timer.async_wait(asio::bind_allocator(counting_allocator<char>{blocks}, handler));
        CHECK(blocks == 1);
        timer.cancel();
    }
    SUBCASE("a cancellation slot") {
        asio::cancellation_signal signal;
        timer.async_wait(asio::bind_cancellation_slot(signal.slot(), handler));
        signal.emit(asio::cancellation_type::total);
        run_ready(loop);
    }
    run_ready(loop);
    CHECK(outcome == asio::error_code{asio::error::operation_aborted});
}
