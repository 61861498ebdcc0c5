// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what happens to polled handlers when a node on a thread leaves.
#include <peerkit/net/node_thread.hpp>

#include "unit/net/threads.hpp"

#include <peerkit/net/thread_pubsub.hpp>

#include <doctest/doctest.h>

#include <atomic>
#include <future>
#include <thread>
#include <utility>

using namespace net_test;
using peerkit::gossip::gossip_error;
using peerkit::gossip::incoming;

namespace {

/// A leave that waits for its timeout hangs the test.
struct patient_server {
    patient_server() {
        REQUIRE(becomes_true([&] { return client.members()->size() == 2; }));
    }
    [[nodiscard]] static node_config configured() {
        node_config config = quick("server");
        config.tunables.leave_patience = 1h;
        return config;
    }
    [[nodiscard]] auto request(char const* topic) {
        return std::async(std::launch::async, [this, topic] { return client.request(server.id(), topic, "", 1min); });
    }

    node_thread server = start_thread(configured());
    node_thread client = start_thread(quick("client", {server.call([](node& n) { return n.local(); })}));
};

} // namespace

TEST_CASE("a handler that is running on a worker finishes during a leave, while new requests are refused") {
    patient_server s;
    std::atomic<bool> has_begun{false}, may_end{false};
    s.server.on_topic("work", [&](incoming const&) {
        has_begun = true;
        may_end.wait(false);
        return "done";
    });
    auto running = s.request("work");
    std::thread worker{[&] {
        while (!has_begun) s.server.poll(5ms);
    }};
    CHECK(becomes_true([&] { return has_begun.load(); }));
    std::thread leaver{[&] { s.server.leave(); }};
    CHECK(s.request("work").get().error() == gossip_error::request_refused);
    may_end = true;
    may_end.notify_all();
    leaver.join();
    worker.join();
    CHECK(running.get());
}

TEST_CASE("a leave refuses the requests that nobody has polled, and their handlers never run") {
    patient_server s;
    bool has_run = false;
    s.server.on_topic("work", [&](incoming const&) { has_run = true; });
    auto queued = s.request("work");
    REQUIRE(becomes_true([&] { return s.server.call([](node& n) { return n.counters().messages_delivered; }) != 0; }));
    s.server.leave();
    CHECK(queued.get().error() == gossip_error::request_refused);
    s.server.poll();
    CHECK_FALSE(has_run);
}

TEST_CASE("a polled handler that calls leave does not wait for its own request") {
    patient_server s;
    bool has_left = false;
    s.server.on_topic("quit", [&](incoming const&) {
        s.server.leave();
        has_left = true;
    });
    auto quit = s.request("quit");
    CHECK(polled_until({&s.server}, [&] { return has_left; }));
    CHECK(quit.get().error() == gossip_error::not_reachable);
}

TEST_CASE("a leave does not wait for the node's own subscription if nobody polls") {
    pair_of_threads s;
    bool has_timed_out = false;
    s.a.on_notice([&](peerkit::discovery::notice const& notice) {
        if (notice.what == peerkit::net::net_error::not_delivered) has_timed_out = true;
    });
    auto topics = peerkit::net::thread_pubsub::open(s.a).value();
    int received = 0;
    auto const subscribed = topics.subscribe("", [&](auto const&) { ++received; }).value();
    REQUIRE(becomes_true([&] { return !topics.subscribers("news").empty(); }));
    REQUIRE(topics.publish("news", "unread"));
    s.a.leave();
    s.a.poll();
    CHECK_FALSE(has_timed_out);
    CHECK(received == 1);
}
