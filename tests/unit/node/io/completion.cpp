// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of completion tokens and cancellation: where handlers run, when they run, and what ends an operation early.
#include <peerkit/node/io/completion.hpp>

#include <peerkit/io/error.hpp>

#include "support/allocations.hpp"
#include "unit/net/deferred.hpp"
#include "unit/net/support.hpp"

#include <asio/bind_cancellation_slot.hpp>
#include <asio/bind_executor.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/detached.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/use_future.hpp>
#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <future>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::result;
using peerkit::net::net_error;
using peerkit::net::pending_operation;
using peerkit::net::start_operation;
using blob = std::vector<std::byte>;

namespace {

/// Starts an operation that immediately finishes with a three-byte response.
template <typename Token>
auto start_immediate(asio::io_context& loop, Token&& token) {
    return start_operation<result<blob>>(
        loop.get_executor(), [](auto caller) { caller->finish({blob(3)}); }, std::forward<Token>(token));
}

/// Starts an operation that only cancellation ends, and counts how often its work is abandoned.
template <typename Token>
auto start_blocked(asio::io_context& loop, int& abandoned, Token&& token) {
    return start_operation<result<void>>(
        loop.get_executor(),
        [&abandoned](std::shared_ptr<pending_operation> const& caller) {
            // Holds the operation, as a node does.
            caller->on_cancel([&abandoned, caller] { ++abandoned; });
        },
        std::forward<Token>(token));
}

} // namespace

TEST_CASE("an operation takes callbacks, futures, coroutines, deferred and detached tokens") {
    asio::io_context loop;
    std::size_t size = 0;
    auto const handler = [&](result<blob> answer) { size += answer->size(); };
    start_immediate(loop, handler);
    CHECK(runs_out(loop));
    CHECK(size == 3);

    std::future<result<blob>> later = start_immediate(loop, asio::use_future);
    CHECK(runs_out(loop));
    CHECK(later.get()->size() == 3);

    asio::awaitable<result<blob>> lazy = start_immediate(loop, asio::use_awaitable);
    CHECK(finish(loop, std::move(lazy))->size() == 3);

    auto pending = start_immediate(loop, deferred);
    std::move(pending)(handler);
    start_immediate(loop, asio::detached);
    CHECK(runs_out(loop));
    CHECK(size == 6);
}

TEST_CASE("a completion handler is not called within the initiating function") {
    asio::io_context loop;
    bool called = false;
    post_to(loop, [&] {
        start_immediate(loop, [&](result<blob> const&) { called = true; });
        CHECK_FALSE(called);
    });
    CHECK(runs_out(loop));
    CHECK(called);
}

TEST_CASE("a completion handler runs on its associated executor, and keeps it running meanwhile") {
    asio::io_context loop, other;
    std::thread::id where;
    std::shared_ptr<pending_operation> held;
    auto const start = [&](auto const& executor) {
        start_operation<result<void>>(
            loop.get_executor(), [&](auto caller) { held = std::move(caller); },
            asio::bind_executor(executor, [&](result<void>) { where = std::this_thread::get_id(); }));
    };
    SUBCASE("a concrete executor") { start(other.get_executor()); }
    SUBCASE("a polymorphic executor, whose handler is type-erased") {
        start(asio::any_io_executor{other.get_executor()});
    }
    std::thread thread{[&] { other.run(); }};
    auto const expected = thread.get_id();
    REQUIRE(eventually(loop, [&] { return held != nullptr; }));
    loop.run_for(20ms); // time for `other` to run out of work, which it must not
    std::exchange(held, nullptr)->finish({});
    CHECK(runs_out(loop));
    thread.join();
    CHECK(where == expected);
}

TEST_CASE("a cancelled operation fails with net_error::cancelled and abandons its work once") {
    asio::io_context loop;
    asio::cancellation_signal signal;
    int abandoned = 0;
    std::vector<result<void>> ended;
    start_blocked(loop, abandoned,
                  asio::bind_cancellation_slot(signal.slot(), [&](result<void> outcome) { ended.push_back(outcome); }));
    run_ready(loop);
    CHECK(ended.empty());
    signal.emit(asio::cancellation_type::terminal);
    signal.emit(asio::cancellation_type::terminal);
    CHECK(runs_out(loop));
    REQUIRE(ended.size() == 1);
    CHECK(ended[0].error() == net_error::cancelled);
    CHECK(abandoned == 1);
    signal.emit(asio::cancellation_type::terminal); // the operation has left the slot
    CHECK(runs_out(loop));
    CHECK(abandoned == 1);
}

TEST_CASE("cancelling a finished operation has no effect") {
    asio::io_context loop;
    asio::cancellation_signal signal;
    int abandoned = 0;
    std::vector<result<void>> ended;
    start_operation<result<void>>(
        loop.get_executor(),
        [&](std::shared_ptr<pending_operation> const& caller) {
            caller->on_cancel([&] { ++abandoned; });
            caller->finish({});
            caller->finish({peerkit::fail(net_error::stopped)});
        },
        asio::bind_cancellation_slot(signal.slot(), [&](result<void> outcome) { ended.push_back(outcome); }));
    signal.emit(asio::cancellation_type::terminal);
    CHECK(runs_out(loop));
    REQUIRE(ended.size() == 1);
    CHECK(ended[0].has_value());
    CHECK(abandoned == 0);
}

TEST_CASE("a handler that is too large to be type-erased is called and can be cancelled") {
    asio::io_context loop;
    asio::cancellation_signal signal;
    int abandoned = 0;
    int seen = 0;
    auto const handler = [&seen, large = std::array<int, 100>{7}](result<void> const& outcome) {
        seen = outcome ? 0 : large[0];
    };
    start_blocked(loop, abandoned, asio::bind_cancellation_slot(signal.slot(), handler));
    signal.emit(asio::cancellation_type::terminal);
    CHECK(runs_out(loop));
    CHECK(seen == 7);
    CHECK_FALSE(signal.slot().has_handler());
}

TEST_CASE("an operation with a callback allocates once, whatever the size of the callback") {
    asio::io_context loop;
    auto const allocations_for = [&](auto handler) {
        std::uint64_t count = 0;
        auto const before = tests::allocations::count();
        start_operation<result<void>>(
            loop.get_executor(), [&](auto const&) { count = tests::allocations::count() - before; }, handler);
        return count;
    };
    CHECK(allocations_for([](result<void> const&) {}) == 1);
    CHECK(allocations_for([large = std::array<int, 100>{}](result<void> const&) { CHECK(large[0] == 0); }) == 1);
}
