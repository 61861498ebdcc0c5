// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a node on a thread of its own.
#include <peerkit/net/node_thread.hpp>

#include "unit/net/threads.hpp"

#include <asio/detached.hpp>
#include <asio/post.hpp>
#include <doctest/doctest.h>

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <future>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::as_text;
using peerkit::gossip::gossip_error;
using peerkit::gossip::incoming;

TEST_CASE("blocking requests from another thread return their responses") {
    pair_of_threads s;
    s.b.call([](node& n) { REQUIRE(n.on_message("echo", [](incoming const& m) { return std::string{m.text()}; })); });
    auto const answer = s.a.request(s.b.id(), "echo", "hello");
    REQUIRE(answer);
    CHECK(as_text(*answer) == "hello");
    CHECK(s.a.request(s.b.id(), "other", "").error() == gossip_error::request_refused);
    CHECK(s.a.send_reliably(s.b.id(), "echo", "note"));
    CHECK(s.a.call([](node& n) { return n.request_all({}, "echo", "x", 20s); }).value().size() == 2);
}

TEST_CASE("event and message handlers run on the polling thread") {
    pair_of_threads s;
    std::vector<std::thread::id> threads;
    REQUIRE(s.b.on_message("work", [&](incoming const& m) {
        threads.push_back(std::this_thread::get_id());
        return "done: " + std::string{m.text()};
    }));
    unsigned up = 0;
    s.b.on_event([&](event const& e) {
        threads.push_back(std::this_thread::get_id());
        if (e.kind == event_kind::member_up) ++up;
    });
    auto answer = std::async(std::launch::async, [&] { return s.a.request(s.b.id(), "work", "x"); });
    while (answer.wait_for(0s) != std::future_status::ready) s.b.poll(5ms);
    CHECK(as_text(answer.get().value()) == "done: x");
    CHECK(up == 1);
    for (std::thread::id const id : threads) CHECK(id == std::this_thread::get_id());
}

TEST_CASE("a polled handler that throws fails only its own request") {
    pair_of_threads s;
    REQUIRE(s.b.on_message("work", [](incoming const&) -> std::string { throw std::runtime_error{"no disk"}; }));
    auto answer = std::async(std::launch::async, [&] { return s.a.request(s.b.id(), "work", "x"); });
    while (answer.wait_for(0s) != std::future_status::ready) s.b.poll(5ms);
    CHECK(answer.get().error() == gossip_error::request_failed);
}

TEST_CASE("the descriptor is readable while there is work to poll") {
    node_thread host = start_thread(quick("one"));
    ::pollfd waits{host.descriptor(), POLLIN, 0};
    CHECK(::poll(&waits, 1, 30'000) == 1); // the events of the start
    // Discovery can add an event at any time.
    CHECK(polled_until({&host}, [&] { return ::poll(&waits, 1, 0) == 0 && host.poll() == 0; }));
}

TEST_CASE("on inbox overflow, messages fail at their sender or are counted in a lagged event") {
    node_thread host = start_thread(quick("one"));
    std::size_t handled = 0, dropped = 0;
    REQUIRE(host.on_message("work", [&](incoming const&) { ++handled; }));
    host.on_event([&](event const& e) {
        if (e.kind == event_kind::lagged && e.what && *e.what == peerkit::net::net_error::inbox_full)
            dropped += e.count;
    });
    host.call([](node& n) {
        for (int i = 0; i < 2000; ++i) (void)n.send_message(n.id(), "work", "");
    });
    CHECK(host.send_reliably(host.id(), "work", "").error() == gossip_error::request_failed);
    while (host.poll() != 0) {}
    CHECK(handled == peerkit::net::detail::inbox::capacity);
    CHECK(handled + dropped == 2000);
}

TEST_CASE("a reliable message succeeds or fails with its polled handler") {
    pair_of_threads s;
    REQUIRE(s.b.on_message("save", [](incoming const& m) {
        if (m.text() == "large") throw std::runtime_error{"no disk"};
    }));
    auto const send = [&](std::string_view text) {
        auto sent = std::async(std::launch::async, [&] { return s.a.send_reliably(s.b.id(), "save", text, 60s); });
        while (sent.wait_for(50ms) != std::future_status::ready) s.b.poll();
        return sent.get();
    };
    CHECK(send("small"));
    auto const failed = send("large");
    REQUIRE_FALSE(failed);
    CHECK(failed.error() == gossip_error::request_failed);
}

TEST_CASE("the destructor destroys an application coroutine that never ends") {
    auto const held = std::make_shared<int>();
    start_thread(quick("one")).call([&](node& n) {
        auto const periodic = [](std::shared_ptr<int>) -> asio::awaitable<void> {
            for (asio::steady_timer timer{co_await asio::this_coro::executor};;) {
                timer.expires_after(100ms);
                co_await timer.async_wait(asio::use_awaitable);
            }
        };
        asio::co_spawn(n.executor(), periodic(held), asio::detached);
    });
    CHECK(held.use_count() == 1);
}

TEST_CASE("an exception on the node's thread is rethrown by poll") {
    node_thread host = start_thread(quick("one"));
    host.call([](node& n) { asio::post(n.executor(), [] { throw std::runtime_error{"no disk"}; }); });
    CHECK_THROWS_WITH(polled_until({&host}, [] { return false; }), "no disk");
}

TEST_CASE("call rethrows its function's exception, even if the function returns an awaitable") {
    node_thread host = start_thread(quick("one"));
    CHECK_THROWS_WITH(host.call([](node&) -> int { throw std::runtime_error{"no disk"}; }), "no disk");
    CHECK_THROWS_WITH(host.call([](node&) -> asio::awaitable<void> { throw std::runtime_error{"no disk"}; }),
                      "no disk");
}

TEST_CASE("a failure to create or start a node is returned and leaves no thread behind") {
    auto config = quick("one");
    config.key.reset();
    CHECK(node_thread::start(std::move(config)).error() == peerkit::net::net_error::no_key);
    config = quick("one");
    config.tunables.max_members = 0;
    CHECK_FALSE(node_thread::start(std::move(config)));
}

TEST_CASE("leave announces the departure and stops the node") {
    pair_of_threads s;
    s.a.leave();
    CHECK(becomes_true([&] {
        return s.b.members()->at(0).state == member_state::left || s.b.members()->at(1).state == member_state::left;
    }));
    CHECK(s.a.request(s.b.id(), "echo", "").error() == peerkit::net::net_error::stopped);
}

TEST_CASE("wait_joined returns when the node has joined") {
    pair_of_threads s;
    node_thread c = s.start_next("c");
    CHECK(c.wait_joined(1min));
    CHECK(c.call([](node& n) { return n.alive_count(); }) > 1);
}

TEST_CASE("wait_joined fails if the node finds no member in time") {
    CHECK(start_thread(quick("alone")).wait_joined(10ms).error() == peerkit::net::net_error::not_joined);
}

TEST_CASE("flush blocks until the entries have arrived") {
    pair_of_threads s;
    REQUIRE(s.a.put("key", "value"));
    CHECK(s.a.flush(1min));
    CHECK(s.b.call([&](node& n) { return n.get(s.a.id(), "key"); }));
}

TEST_CASE("poll skips a request whose sender has timed out") {
    pair_of_threads s;
    std::vector<std::string> started;
    s.a.on_topic("job", [&](incoming const& m) { started.emplace_back(m.text()); });
    REQUIRE(s.a.request(s.a.id(), "job", "late", 10ms).error() == gossip_error::request_timed_out);
    REQUIRE(s.b.broadcast("job", "last"));
    REQUIRE(polled_until({&s.a}, [&] { return !started.empty(); }));
    CHECK(started.front() == "last");
}

TEST_CASE("ranges of uint8_t and char work as payloads and responses") {
    auto host = peerkit::net::node_thread::start(quick("a"), [](node& n) {
                    n.on_topic("echo", [](peerkit::gossip::incoming const& m) {
                        return std::vector<std::uint8_t>(m.text().begin(), m.text().end());
                    });
                }).value();
    std::string_view const expected{"a\0b", 3};
    CHECK(peerkit::as_text(host.request(host.id(), "echo", std::vector<std::uint8_t>{'a', 0, 'b'}).value()) ==
          expected);
    CHECK(peerkit::as_text(host.request(host.id(), "echo", std::array{'a', '\0', 'b'}).value()) == expected);
}

TEST_CASE("a node_thread takes an announcement handler with constructor arguments") {
    using peerkit::gossip::allow_list;
    using closed_node = peerkit::net::basic_node<node::policies::with_announcements<allow_list>>;
    node_thread allowed = start_thread(quick("allowed"));
    ip_endpoint const seed = allowed.call([](node& n) { return n.local(); });
    auto closed =
        peerkit::net::basic_node_thread<closed_node>::start(quick("closed", {seed}), allow_list{{allowed.id()}})
            .value();
    CHECK(closed.wait_joined(patience));
    CHECK(closed.call([&](closed_node& n) { return n.find(allowed.id()).has_value(); }));
}

TEST_CASE("poll delivers the latest members of a watch, until it ends") {
    pair_of_threads s;
    REQUIRE(s.a.wait_settled(patience));
    std::vector<std::size_t> sizes;
    auto watch = s.a.watch({.entry = "ready"}, [&](auto const& members) { sizes.push_back(members.size()); });
    CHECK(polled_until({&s.a}, [&] { return sizes == std::vector<std::size_t>{0}; }));
    CHECK(s.b.put_for_session("ready", ""));
    CHECK(polled_until({&s.a}, [&] { return sizes.back() == 1; }));
    CHECK(s.a.put("ready", ""));
    std::this_thread::sleep_for(100ms);
    watch.reset();
    s.a.poll(100ms);
    CHECK(sizes.size() == 2);
}

TEST_CASE("in a forked child, calls fail instead of waiting for the missing thread") {
    std::optional node_before = peerkit::net::or_throw(node_thread::create(quick("a")));
    pid_t const child = ::fork();
    if (child == 0) {
        ::alarm(20);
        auto const forked = peerkit::net::net_error::forked;
        bool const has_failed =
            node_before->start().error() == forked && node_before->wait_joined(1s).error() == forked;
        node_before.reset();
        ::_exit(has_failed ? 0 : 1);
    }
    int status = -1;
    CHECK(::waitpid(child, &status, 0) == child);
    CHECK(status == 0);
    CHECK(node_before->start());
}
