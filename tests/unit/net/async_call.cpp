// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of adapting callback-based functions to completion tokens.
#include <peerkit/net/async_call.hpp>

#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <vector>

using peerkit::result;
using peerkit::net::async_call;
using peerkit::net::completer;
using peerkit::net::net_error;

TEST_CASE("an operation completes with the first value passed to its completer") {
    asio::io_context loop;
    std::vector<result<int>> got;
    auto const begin = [](completer<int> const& done) {
        done(7);
        done(8);
    };
    async_call<int>(loop.get_executor(), begin, [&](result<int> value) { got.push_back(value); });
    loop.run();
    CHECK(got == std::vector<result<int>>{7});
}

TEST_CASE("dropping the completer fails the operation with net_error::stopped") {
    asio::io_context loop;
    result<void> got;
    async_call<void>(loop.get_executor(), [](completer<void> const&) {}, [&](result<void> outcome) { got = outcome; });
    loop.run();
    CHECK(got.error() == net_error::stopped);
}

TEST_CASE("a completer knows that its operation was cancelled") {
    asio::io_context loop;
    asio::cancellation_signal signal;
    std::optional<completer<void>> kept;
    result<void> got;
    async_call<void>(
        loop.get_executor(), [&](completer<void> const& done) { kept = done; },
        asio::bind_cancellation_slot(signal.slot(), [&](result<void> outcome) { got = outcome; }));
    loop.run();
    REQUIRE(kept->interest()());
    signal.emit(asio::cancellation_type::terminal);
    loop.restart();
    loop.run();
    CHECK(got.error() == net_error::cancelled);
    CHECK_FALSE(kept->interest()());
}
