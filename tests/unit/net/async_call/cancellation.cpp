// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// `operation || timer` loses and duplicates nothing, even if both are ready in the same turn of a real event loop.
#include <peerkit/net/async_call.hpp>

#include "unit/net/nodes.hpp"

#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/streams.hpp>

#include <asio/bind_cancellation_slot.hpp>
#include <asio/bind_executor.hpp>
#include <asio/detached.hpp>
#include <asio/experimental/awaitable_operators.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

using namespace net_test;
namespace net = peerkit::net;

namespace {

/// Two nodes with a loop each, so that input can pile up for `near` while `far` runs.
struct two_loops {
    static node_config patient(std::string name, std::vector<ip_endpoint> where = {}) {
        node_config config = quick(std::move(name), std::move(where));
        config.tunables = peerkit::gossip::wan();
        return config;
    }
    two_loops() {
        REQUIRE((near.start() && far.start()));
        run_until([&] { return near.alive_count() + far.alive_count() == 4; });
    }
    void run_until(std::function<bool()> const& is_done) {
        REQUIRE(eventually(near_loop, [&] {
            run_ready(far_loop);
            return is_done();
        }));
    }
    void settle() {
        run_until([end = steady::now() + 50ms] { return steady::now() > end; });
    }
    template <typename T>
    T run(asio::io_context& loop, asio::awaitable<T> operation) {
        std::optional<T> outcome;
        spawn_on(loop, std::move(operation), [&](std::exception_ptr const&, T value) { outcome = std::move(value); });
        run_until([&] { return outcome.has_value(); });
        return std::move(outcome.value());
    }

    /// Races a waiting operation on `near` against a timer, which has expired by the time that `near` sees what
    /// `trigger` has caused. Returns whether the caller learns that the operation succeeded.
    bool wins_race(asio::awaitable<bool> operation, std::function<void()> const& trigger) {
        asio::steady_timer timer{near_loop, 100ms};
        std::optional<bool> has_won;
        auto const race = [&]() -> asio::awaitable<void> {
            using asio::experimental::awaitable_operators::operator||;
            auto const first = co_await (std::move(operation) || timer.async_wait(asio::use_awaitable));
            has_won = first.index() == 0 && std::get<0>(first);
        };
        spawn_on(near_loop, race());
        run_ready(near_loop);
        trigger();
        far_loop.run_for(10ms);
        std::this_thread::sleep_until(timer.expiry());
        run_until([&] { return has_won.has_value(); });
        return has_won.value_or(false);
    }

    asio::io_context near_loop, far_loop;
    node near = make(near_loop.get_executor(), patient("near"));
    node far = make(far_loop.get_executor(), patient("far", {near.local()}));
};

template <typename T>
asio::awaitable<bool> succeeds(asio::awaitable<T> operation) {
    auto const outcome = co_await std::move(operation);
    co_return outcome.has_value();
}

struct two_stream_ends : two_loops {
    static constexpr std::size_t window = std::size_t{64} << 10U;

    net::streams near_streams = net::streams::open(near).value();
    net::streams far_streams = net::streams::open(far, {.receive_window = window}).value();
    net::stream_listener listener = near_streams.listen("name").value();
    net::stream far_end = run(far_loop, far_streams.connect(near.id(), "name")).value();
    net::stream near_end = run(near_loop, listener.accept()).value();
    std::vector<std::byte> block = std::vector<std::byte>(window);
    std::function<void()> const send_byte = [this] { far_end.send("x", [](auto const&) {}); };

    /// Finishes a stream, and returns how many bytes were still unread at its other end.
    std::size_t unread(asio::io_context& writer_loop, net::stream& writer, asio::io_context& reader_loop,
                       net::stream& reader) {
        spawn_on(writer_loop, writer.finish());
        std::size_t total = 0;
        while (std::size_t const size = run(reader_loop, reader.receive_some(block)).value()) total += size;
        return total;
    }
};

} // namespace

TEST_CASE_FIXTURE(two_stream_ends, "a read that races a timer loses no bytes") {
    bool const has_read = wins_race(succeeds(near_end.receive_some(block)), send_byte);
    CHECK(unread(far_loop, far_end, near_loop, near_end) == (has_read ? 0 : 1));
}

TEST_CASE_FIXTURE(two_stream_ends, "a read with a callback reports its bytes before a timer can cancel it") {
    // The timer's handler runs one turn later in each round, so one round falls between the read and its callback.
    for (int turns = 0; turns < 4; ++turns) {
        asio::cancellation_signal signal;
        bool has_timed_out = false;
        std::optional<std::size_t> received;
        auto const on_read = [&](asio::error_code, std::size_t size) {
            CHECK_FALSE((has_timed_out && size != 0));
            received = size;
        };
        near_end.async_read_some(
            asio::buffer(block),
            asio::bind_cancellation_slot(signal.slot(), asio::bind_executor(near_loop.get_executor(), on_read)));
        run_ready(near_loop);
        send_byte();
        far_loop.run_for(10ms);
        std::function<void(int)> expire = [&](int remaining) {
            if (remaining != 0) return post_to(near_loop, [&, remaining] { expire(remaining - 1); });
            has_timed_out = true;
            signal.emit(asio::cancellation_type::total);
        };
        asio::steady_timer timer{near_loop, 0s};
        timer.async_wait([&](asio::error_code) { expire(turns); });
        run_until([&] { return received && has_timed_out; });
        if (received == 0U) CHECK(run(near_loop, near_end.receive_some(block)) == 1U);
    }
}

TEST_CASE_FIXTURE(two_stream_ends, "a write that races a timer is sent only if it is reported") {
    REQUIRE(run(near_loop, near_end.send(block)));
    settle();
    std::size_t received = 0;
    auto const read = [&] { far_end.receive_some(block, [&](auto const& size) { received = size.value(); }); };
    bool const has_written = wins_race(succeeds(near_end.send_some(peerkit::as_bytes("x"))), read);
    CHECK(unread(near_loop, near_end, far_loop, far_end) + received == window + (has_written ? 1 : 0));
}

TEST_CASE_FIXTURE(two_stream_ends, "an accept that races a timer drops no stream") {
    auto const connect = [&] {
        far_streams.connect(near.id(), "name", [&](auto opened) { far_end = std::move(opened.value()); });
    };
    if (!wins_race(succeeds(listener.accept()), connect)) CHECK(run(near_loop, listener.accept()));
}

TEST_CASE_FIXTURE(two_loops, "a publish that races a timer is published only if it is reported") {
    auto publisher = net::pubsub::open(near, {.queue_bytes = std::size_t{128} << 10U}).value();
    auto subscriber = net::pubsub::open(far).value();
    std::optional<std::vector<net::topic_batch>> held{std::in_place};
    std::vector<std::size_t> sizes;
    auto const on_batch = [&](net::topic_batch const& batch) {
        batch.for_each([&](peerkit::data::topic_message const& message) { sizes.push_back(message.payload.size()); });
        if (held) held->push_back(batch);
    };
    auto const subscribed = subscriber.subscribe_batches("t", on_batch).value();
    run_until([&] { return publisher.subscribers("t").size() == 1; });
    std::string const large(60'000, 'x');
    for (int i = 0; i < 2; ++i) REQUIRE(publisher.publish_now("t", large));
    run_until([&] { return !sizes.empty(); });
    settle();

    bool const has_published = wins_race(succeeds(publisher.publish("t", large)), [&] { held.reset(); });
    REQUIRE(run(near_loop, publisher.publish("t", "last")));
    run_until([&] { return sizes.back() == 4; });
    CHECK(sizes.size() == (has_published ? 4 : 3));
}

TEST_CASE_FIXTURE(two_loops, "a wait for an event that races a timer loses no event") {
    settle();
    auto events = near.events();
    std::size_t raised = 0;
    near.on_event([&](event const&) { ++raised; });
    asio::steady_timer trigger{near_loop};
    bool const has_event = wins_race(succeeds(events.next()), [&] {
        trigger.expires_after(0s);
        trigger.async_wait([&](asio::error_code) { (void)near.contact({ip_address::v4(127, 0, 0, 1), 9}); });
    });
    run_until([&] { return raised != 0; });
    near.stop();
    std::size_t read = has_event ? 1 : 0;
    while (run(near_loop, events.next())) ++read;
    CHECK(read == raised);
}

TEST_CASE_FIXTURE(two_loops, "a cancelled flush leaves the failures that it found to the next one") {
    for (int turns = 0; turns < 8; ++turns) {
        auto const failures = near.sockets().detached_failures;
        near.send_reliably(far.id(), "unhandled", "x", 5s, asio::detached);
        run_until([&] { return near.sockets().detached_failures != failures; });
        auto const wait_turns = [&]() -> asio::awaitable<void> {
            for (int i = 0; i < turns; ++i) co_await asio::post(near_loop, asio::use_awaitable);
        };
        auto const race = [&]() -> asio::awaitable<bool> {
            using asio::experimental::awaitable_operators::operator||;
            auto const first = co_await (succeeds(near.flush(5s)) || wait_turns());
            co_return first.index() == 0;
        };
        bool const has_reported = run(near_loop, race());
        CHECK(run(near_loop, near.flush(5s)).has_value() == has_reported);
    }
}
