// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The promises about requests hold on real sockets too: with write queues, waiting sends, coroutines and threads.
#include <peerkit/net/detail/node/open_requests.hpp>

#include "unit/net/threads.hpp"

#include <asio/awaitable.hpp>
#include <asio/steady_timer.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <support/namespaces.hpp>
#include <support/promises.hpp>

using namespace net_test;
using peerkit::result;
using peerkit::gossip::incoming;
using tests::call_kind;
using tests::handler_end;

namespace {

/// Node 0 calls node 1, whose handler is a coroutine, and node 2, whose handler `poll` calls. All record on one thread.
struct recorded_nodes {
    recorded_nodes() {
        history.timer_lateness = patience; // the machine may be busy
        history.lasting = {{0, 0}};
        served.on_topic("call", [this](peerkit::net::message m) { return work(std::move(m)); });
        polled.on_topic("call", [this](incoming const& m) { return end_handler(begin_handler(m.text(), 2)); });
        REQUIRE(served.start());
        REQUIRE(caller.start());
        REQUIRE(eventually(loop, [&] { return caller.alive_count() == 3; }));
    }
    [[nodiscard]] node_config waiting() const {
        node_config config = quick("caller", {served.local()});
        config.wait_for_room = true;
        return config;
    }
    [[nodiscard]] peerkit::duration elapsed() const { return steady::now() - began; }

    /// Ten times as many calls as may be under way, of all sizes and with all ends.
    void call_many() {
        for (std::size_t i = 0; i < 2'560; ++i) {
            call(1 + i % 2, {.kind = i % 3 == 0 ? call_kind::reliable_message : call_kind::request,
                             .size = i % 37 == 0 ? peerkit::limits::payload : 100,
                             .answer_size = i % 41 == 0 ? peerkit::limits::payload : 100,
                             .timeout = i % 7 == 0 ? 50ms : 5s,
                             .work = i % 5 == 0 ? 20ms : 0ms,
                             .end = i % 11 == 0 ? handler_end::fails : handler_end::completes});
        }
    }
    void call(std::size_t to, tests::call_shape const& shape) {
        std::size_t const serial = history.calls.size();
        history.calls.push_back({{0, 0}, static_cast<std::uint32_t>(to), shape, elapsed()});
        peerkit::node_id const id = to == 1 ? served.id() : polled.id();
        std::string const payload = tests::payload_of(serial, shape.size);
        auto const ends = [this, serial](auto const& how) {
            tests::recorded_call& made = history.calls[serial];
            ++made.results;
            ++ended;
            made.ended = elapsed();
            if (!how) made.error = how.error();
        };
        if (shape.kind != call_kind::request) return caller.send_reliably(id, "call", payload, shape.timeout, ends);
        caller.request(id, "call", payload, shape.timeout, [=, this](result<std::vector<std::byte>> const& answer) {
            history.calls[serial].answer_changed =
                answer && peerkit::as_text(*answer) != tests::payload_of(serial, shape.answer_size);
            ends(answer);
        });
    }
    void run_until_ended(std::size_t calls) {
        REQUIRE(eventually(loop, [&] {
            polled.poll();
            return ended >= calls;
        }));
    }

    std::size_t begin_handler(std::string_view payload, std::uint32_t at) {
        std::size_t const serial = tests::serial_of(payload);
        tests::recorded_call& made = history.calls.at(serial);
        ++made.handler_runs;
        made.arrived_changed = at != made.to || payload != tests::payload_of(serial, made.shape.size);
        return serial;
    }
    std::string end_handler(std::size_t serial) {
        tests::recorded_call& made = history.calls[serial];
        made.handler_ended = elapsed();
        if (made.shape.end == handler_end::fails) throw std::runtime_error{"the handler fails"};
        return tests::payload_of(serial, made.shape.answer_size);
    }
    asio::awaitable<std::string> work(peerkit::net::message m) {
        std::size_t const serial = begin_handler(m.text(), 1);
        asio::steady_timer timer{co_await asio::this_coro::executor, history.calls[serial].shape.work};
        co_await timer.async_wait(asio::use_awaitable);
        co_return end_handler(serial);
    }

    steady::time_point began = steady::now();
    tests::history history;
    std::size_t ended = 0;
    asio::io_context loop;
    node served = make(loop.get_executor(), quick("served"));
    node_thread polled = start_thread(quick("polled", {served.local()}));
    node caller = make(loop.get_executor(), waiting());
};

} // namespace

TEST_CASE("all promises about requests hold on real sockets beyond the limits") {
    recorded_nodes s;
    s.call_many();
    s.run_until_ended(500);
    SUBCASE("without a fault") {}
    SUBCASE("while a receiver bans the caller for a moment") {
        REQUIRE(s.served.ban(s.caller.id()));
        run_ready(s.loop);
        REQUIRE(s.served.unban(s.caller.id()));
    }
    SUBCASE("while a receiver stops") { s.served.stop(); }
    SUBCASE("while a receiver leaves") {
        s.served.leave([](std::exception_ptr const&) {});
    }
    SUBCASE("while the caller leaves") {
        s.caller.leave([](std::exception_ptr const&) {});
    }
    s.run_until_ended(s.history.calls.size());
    CHECK(tests::describe_broken_promises(s.history) == "");
    CHECK(std::ranges::any_of(s.history.calls, &tests::recorded_call::succeeded));
}

#if defined(__linux__)
TEST_CASE("all promises about requests hold on real sockets while the network is down for a while") {
    tests::in_own_network([] {
        REQUIRE(tests::set_loopback(true));
        recorded_nodes s;
        s.call_many();
        s.run_until_ended(500);
        REQUIRE(tests::set_loopback(false));
        s.call(1, {.timeout = 300ms});
        REQUIRE(eventually(s.loop, [&] { return s.history.calls.back().results != 0; }));
        REQUIRE(tests::set_loopback(true));
        s.run_until_ended(s.history.calls.size());
        REQUIRE(tests::describe_broken_promises(s.history) == "");
    });
}
#endif
