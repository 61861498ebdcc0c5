// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of queries, notices, stopping and interrupting, on a node with a thread of its own.
#include <peerkit/net/node_thread.hpp>

#include "unit/net/threads.hpp"

#include <doctest/doctest.h>

#include <poll.h>

#include <chrono>
#include <cstddef>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::discovery::notice;
using peerkit::gossip::incoming;
using peerkit::net::net_error;

namespace {

/// Produces no events or notices of its own.
node_thread idle_thread() { return peerkit::net::or_throw(node_thread::create(quick("idle"))); }

void emit_notices(node_thread& host, std::size_t count) {
    host.call([count](node& n) {
        for (std::size_t i = 0; i < count; ++i)
            n.notify({notice::severity::warning, peerkit::error{net_error::send_failed}, std::to_string(i)});
    });
}

bool is_readable(node_thread const& host) {
    ::pollfd waits{host.descriptor(), POLLIN, 0};
    return ::poll(&waits, 1, 0) == 1;
}

} // namespace

TEST_CASE("a node_thread finds members, and reads and erases entries") {
    pair_of_threads s;
    CHECK(std::as_const(s.a).find(s.b.id()).value().name == "b");
    CHECK_FALSE(s.a.find(peerkit::node_id{}));
    REQUIRE(s.a.put("key", "value"));
    REQUIRE(becomes_true([&] { return s.b.get(s.a.id(), "key").has_value(); }));
    CHECK(peerkit::as_text(s.b.get(s.a.id(), "key").value()) == "value");
    CHECK(s.a.erase("key"));
    CHECK(s.a.erase("key").error() == peerkit::core_error::not_found);
    CHECK(becomes_true([&] { return !s.b.get(s.a.id(), "key"); }));
}

TEST_CASE("a node_thread edits its description") {
    node_thread host = start_thread(quick("before"));
    REQUIRE(host.edit([](peerkit::description& self) { self.name = "after"; }));
    CHECK(host.find(host.id()).value().name == "after");
}

TEST_CASE("a node_thread sends a datagram") {
    pair_of_threads s;
    std::string received;
    s.b.on_topic("note", [&](incoming const& m) { received = m.text(); });
    REQUIRE(s.a.send_message(s.b.id(), "note", "hello"));
    CHECK(polled_until({&s.b}, [&] { return received == "hello"; }));
}

TEST_CASE("a node_thread is unready while it has a lasting problem") {
    node_thread first = start_thread(quick("first"));
    CHECK(first.ready());
    auto config = quick("stranger", {first.call([](node& n) { return n.local(); })});
    config.key = test_key(2);
    node_thread const stranger = start_thread(std::move(config));
    CHECK(becomes_true([&] { return !stranger.ready(); }));
}

TEST_CASE("stopping a node_thread fails blocked and later calls") {
    node_thread host = start_thread(quick("host"));
    std::promise<void> arrived;
    host.call([&](node& n) { n.on_topic("never", [&](incoming const&) { arrived.set_value(); }); });
    auto blocked = std::async(std::launch::async, [&] { return host.request(host.id(), "never", "", 1min); });
    arrived.get_future().wait();
    host.stop();
    CHECK(blocked.get().error() == net_error::stopped);
    CHECK(host.put("key", "value").error() == net_error::stopped);
}

TEST_CASE("an exception in a polled message handler becomes a notice on the polling thread") {
    node_thread host = start_thread(quick("host"));
    host.on_topic("save", [](incoming const&) { throw std::runtime_error{"no disk"}; });
    std::string text;
    host.on_notice([&, poller = std::this_thread::get_id()](notice const& n) {
        CHECK(std::this_thread::get_id() == poller);
        if (n.what == net_error::handler_failed) text = n.text;
    });
    REQUIRE(host.send_message(host.id(), "save", ""));
    REQUIRE(polled_until({&host}, [&] { return !text.empty(); }));
    CHECK(text.find("no disk") != std::string::npos);
}

TEST_CASE("notices are kept until there is a handler, and only then count as work") {
    node_thread host = idle_thread();
    emit_notices(host, 2);
    CHECK_FALSE(is_readable(host));
    CHECK(host.poll() == 0);
    std::string texts;
    host.on_notice([&](notice const& n) { texts += n.text; });
    CHECK(is_readable(host));
    CHECK(host.poll() == 2);
    CHECK(texts == "01");
    CHECK_FALSE(is_readable(host));
    emit_notices(host, 1);
    CHECK(is_readable(host));
    host.on_notice(nullptr);
    CHECK_FALSE(is_readable(host));
}

TEST_CASE("on overflow, one notice replaces the oldest notices and counts them") {
    node_thread host = idle_thread();
    std::vector<notice> notices;
    host.on_notice([&](notice const& n) { notices.push_back(n); });
    emit_notices(host, 1'030);
    REQUIRE(host.poll() == 1'025);
    CHECK(notices.front().what == net_error::handler_lagged);
    CHECK(notices.front().what.position() == 6);
    CHECK(notices[1].text == "6");
    CHECK(notices.back().text == "1029");
}

TEST_CASE("a notice handler on the node's thread is kept until on_notice replaces it") {
    node_thread host = idle_thread();
    int direct = 0, polled = 0;
    host.call([&](node& n) { n.on_notice([&](notice const&) { ++direct; }); });
    emit_notices(host, 1);
    host.on_notice([&](notice const&) { ++polled; });
    emit_notices(host, 2);
    host.poll();
    CHECK(direct == 1);
    CHECK(polled == 2);
}

TEST_CASE("interrupt wakes one blocking poll, whether or not it has started") {
    node_thread host = idle_thread();
    auto waiting = std::async(std::launch::async, [&] { return host.poll(2 * patience); });
    CHECK(waiting.wait_for(20ms) == std::future_status::timeout);
    host.interrupt();
    REQUIRE(waiting.wait_for(patience) == std::future_status::ready);
    CHECK(waiting.get() == 0);

    host.interrupt();
    host.poll(); // does not wait, so it leaves the interruption to the next call
    waiting = std::async(std::launch::async, [&] { return host.poll(2 * patience); });
    REQUIRE(waiting.wait_for(patience) == std::future_status::ready);

    auto const before = steady::now();
    host.poll(20ms);
    CHECK(steady::now() - before >= 20ms);
}

TEST_CASE("call returns move-only values, and on the node's thread refuses to wait") {
    node_thread host = idle_thread();
    CHECK(*host.call([](node&) { return std::make_unique<int>(7); }) == 7);
    auto const coroutine = [](node&) -> asio::awaitable<std::unique_ptr<int>> { co_return std::make_unique<int>(8); };
    CHECK(*host.call(coroutine) == 8);
    CHECK(host.call([&](node&) { return host.call([](node&) { return 9; }); }) == 9);
    CHECK_THROWS_AS(host.call([&](node&) { return host.call(coroutine); }), std::system_error);
}

TEST_CASE("every form of start runs the node, and calls the set-up function if there is one") {
    using peerkit::gossip::accept_announcements;
    int set_ups = 0;
    auto const set_up = [&](node&) { ++set_ups; };
    auto const is_running = [](peerkit::result<node_thread> host) {
        return host && host->call([](node& n) { return n.running(); });
    };
    CHECK(is_running(node_thread::start(quick("a"), {})));
    CHECK(is_running(node_thread::start(quick("a"), nullptr)));
    CHECK(is_running(node_thread::start(quick("a"), set_up)));
    CHECK(is_running(node_thread::start(quick("a"), accept_announcements{})));
    CHECK(is_running(node_thread::start(quick("a"), accept_announcements{}, set_up)));
    CHECK(set_ups == 2);
    CHECK(node_thread::start({}).error() == net_error::no_key);
    CHECK(node_thread::start({}, set_up).error() == net_error::no_key);
    CHECK(node_thread::create({}).error() == net_error::no_key);
}
