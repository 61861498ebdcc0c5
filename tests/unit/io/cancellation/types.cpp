// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An operation honours only the cancellation types whose guarantee it can give.
#include <peerkit/io/cancellation.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <utility>

using namespace net_test;
namespace net = peerkit::net;
using asio::cancellation_type;

namespace {

struct cancelling : three_nodes {
    cancelling() {
        b.on_topic("t", [](peerkit::gossip::incoming const&) { return "answer"; });
    }

    /// Starts an operation, requests its cancellation, and returns whether that ended it.
    template <typename Start>
    bool is_cancelled(cancellation_type type, Start start) {
        std::optional<bool> cancelled;
        start(asio::bind_cancellation_slot(signal.slot(), record_outcome{&cancelled}));
        signal.emit(type);
        REQUIRE(eventually(loop, [&] { return cancelled.has_value(); }));
        return cancelled == true;
    }
    template <typename Start>
    void check_terminal_only(Start start) {
        CHECK(is_cancelled(cancellation_type::terminal, start));
        CHECK_FALSE(is_cancelled(cancellation_type::total, start));
        CHECK_FALSE(is_cancelled(cancellation_type::partial, start));
    }

    struct record_outcome {
        template <typename T>
        void operator()(peerkit::result<T> const& outcome) const {
            *cancelled = !outcome && outcome.error() == net::net_error::cancelled;
        }
        std::optional<bool>* cancelled;
    };
    asio::cancellation_signal signal;
};

} // namespace

TEST_CASE_FIXTURE(cancelling, "requests support only terminal cancellation") {
    net::key_owners owners{a, {.name = "b"}};
    check_terminal_only([&](auto token) { a.request(b.id(), "t", "", token); });
    check_terminal_only([&](auto token) { a.send_reliably(b.id(), "t", "", token); });
    check_terminal_only([&](auto token) { a.request_all({}, "t", "", 1min, token); });
    check_terminal_only(
        [&](auto token) { a.request_each({}, "t", "", 1min, [](auto const&) { return true; }, token); });
    check_terminal_only([&](auto token) { owners.request("k", "t", "", 1min, token); });
}

TEST_CASE_FIXTURE(cancelling, "writes to a map support only terminal cancellation, reads and waits every type") {
    auto const owner = net::partitioned_map::open(b, "m", {.allow_fewer = true}).value();
    auto map = net::partitioned_map::open(a, "m", {.allow_fewer = true, .weight = 0}).value();
    auto replica = net::replicated_map::open(a, "r").value();
    REQUIRE(eventually(loop, [&] { return !map.owners("k").empty(); }));
    check_terminal_only([&](auto token) { map.set("k", "v", token); });
    check_terminal_only([&](auto token) { map.erase("k", token); });
    check_terminal_only([&](auto token) { map.add("k", 1, token); });
    CHECK(is_cancelled(cancellation_type::total, [&](auto token) { map.get("k", token); }));
    CHECK(is_cancelled(cancellation_type::total, [&](auto token) { replica.confirm(5, 1min, token); }));
}

TEST_CASE_FIXTURE(cancelling, "an awaited request_all ignores total cancellation") {
    std::optional<peerkit::gossip::request_id> received;
    b.on_topic("slow", [&](peerkit::gossip::incoming const& m) { received = m.what.request; });
    std::optional<bool> succeeded;
    auto const ask = [&]() -> asio::awaitable<void> {
        co_await asio::this_coro::reset_cancellation_state(asio::enable_total_cancellation{});
        auto const answers = co_await a.request_all({.name = "b"}, "slow", "", 1min);
        succeeded = answers.has_value();
    };
    asio::co_spawn(loop, ask(), asio::bind_cancellation_slot(signal.slot(), [](std::exception_ptr const&) {}));
    REQUIRE(eventually(loop, [&] { return received.has_value(); }));
    signal.emit(cancellation_type::total);
    run_ready(loop);
    CHECK(b.respond(received.value(), ""));
    REQUIRE(eventually(loop, [&] { return succeeded.has_value(); }));
    CHECK(succeeded == true);
}
