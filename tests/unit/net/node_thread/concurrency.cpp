// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a node that several application threads use at once.
#include <peerkit/net/node_thread.hpp>

#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_pubsub.hpp>
#include <peerkit/net/thread_replicated_map.hpp>

#include <doctest/doctest.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "unit/net/threads.hpp"

using namespace net_test;

namespace {

/// Threads that each call `step(index)` until it returns false or they are destroyed.
class workers {
public:
    workers(std::size_t count, std::function<bool(std::size_t)> const& step) {
        for (std::size_t i = 0; i < count; ++i)
            threads_.emplace_back([this, i, step] {
                while (!is_stopped_ && step(i)) {}
            });
    }
    workers(std::size_t count, node_thread& polled)
        : workers{count, [&polled](std::size_t) {
                      polled.poll(5ms);
                      return true;
                  }} {}
    workers(workers const&) = delete;
    workers& operator=(workers const&) = delete;
    ~workers() {
        is_stopped_ = true;
        join();
    }
    void join() {
        for (std::thread& thread : std::exchange(threads_, {})) thread.join();
    }

private:
    std::atomic<bool> is_stopped_{false};
    std::vector<std::thread> threads_;
};

} // namespace

TEST_CASE("handlers that were registered before the start can call each other from several threads") {
    node_thread own = node_thread::create(quick("own")).value();
    own.on_topic("inner", [](peerkit::gossip::incoming const&) { return std::string{"deep"}; });
    own.on_topic("outer", [&](peerkit::gossip::incoming const&) { return own.request(own.id(), "inner", "").value(); });
    CHECK(own.request(own.id(), "outer", "").error() == peerkit::net::net_error::not_started);
    REQUIRE(own.start());
    workers const pollers{2, own};
    CHECK(peerkit::as_text(own.request(own.id(), "outer", "").value()) == "deep");
}

TEST_CASE("replicated reads and publish_now return while the event loop is blocked") {
    node_thread own = start_thread(quick("own"));
    auto map = peerkit::net::thread_replicated_map::open(own, "m").value();
    auto topics = peerkit::net::thread_pubsub::open(own).value();
    REQUIRE(map.set("k", "v"));
    std::atomic<bool> is_blocked{false}, is_done{false};
    std::thread blocker{[&] {
        own.call([&](node&) {
            is_blocked = true;
            CHECK(becomes_true([&] { return is_done.load(); }));
        });
    }};
    CHECK(becomes_true([&] { return is_blocked.load(); }));
    CHECK(map.get("k") == "v");
    CHECK(topics.publish_now("t", "m"));
    is_done = true;
    blocker.join();
    CHECK(topics.counters().published == 1);
    CHECK_FALSE(topics.publish_now("\n", "m"));
}

TEST_CASE("threads read their own writes while a peer changes the map") {
    pair_of_threads s;
    std::array maps{peerkit::net::thread_replicated_map::open(s.a, "m").value(),
                    peerkit::net::thread_replicated_map::open(s.b, "m").value()};
    std::array<int, 4> rounds{};
    workers{rounds.size(),
            [&](std::size_t i) {
                auto& map = maps[i % 2];
                std::string const key = std::to_string(i), value = std::to_string(rounds[i]);
                CHECK((map.set(key, value, 1h) && map.get(key) == value && map.ttl(key) && !map.list("").empty()));
                return ++rounds[i] < 500;
            }}
        .join();
    CHECK(becomes_true([&] { return maps[0].get("1") == "499"; }));
}

TEST_CASE("every message that threads published before a leave arrives in order, whichever thread polls") {
    pair_of_threads s;
    auto publisher = peerkit::net::thread_pubsub::open(s.a).value();
    auto subscriber = peerkit::net::thread_pubsub::open(s.b).value();
    std::array<int, 3> sent{}, received{};
    std::atomic<int> total{0};
    auto subscribed = subscriber
                          .subscribe("",
                                     [&](auto const& message) {
                                         CHECK(message.text() ==
                                               std::to_string(received.at(std::stoul(std::string{message.topic}))++));
                                         ++total;
                                     })
                          .value();
    REQUIRE(becomes_true([&] { return !publisher.subscribers("0").empty(); }));
    workers const pollers{3, s.b};
    workers publishers{sent.size(), [&](std::size_t i) {
                           if (sent[i] % 10 == 0) std::this_thread::sleep_for(1ms);
                           return publisher.publish_now(std::to_string(i), std::to_string(sent[i])) && ++sent[i] != 0;
                       }};
    CHECK(becomes_true([&] { return total > 3'000; }));
    s.a.leave();
    publishers.join();
    subscribed.reset();
    CHECK(received == sent);
}

TEST_CASE("a watcher runs on one thread at a time, and ending it waits for that call") {
    node_thread own = start_thread(quick("own"));
    auto map = peerkit::net::thread_replicated_map::open(own, "m").value();
    std::atomic<int> running{0};
    auto watcher = map.watch("", [&](auto const&) {
        CHECK(++running == 1);
        CHECK(map.set("k", "again"));
        std::this_thread::sleep_for(100ms);
        --running;
    });
    workers const pollers{3, own};
    REQUIRE(map.set("k", "first"));
    CHECK(becomes_true([&] { return map.get("k") == "again"; }));
    std::this_thread::sleep_for(20ms);
    watcher.reset();
    CHECK(running == 0);
}

TEST_CASE("a batch of partitioned calls has one result per key, in order") {
    node_thread own = start_thread(quick("own"));
    auto map = peerkit::net::thread_partitioned_map::open(own, "m", {.copies = 1, .confirmations = 1}).value();
    std::string const too_long(peerkit::data::most_key + 1, 'k');
    auto const writes =
        map.set_many(peerkit::net::partitioned_map::values{{"a", "1"}, {too_long, ""}, {"b", "2"}}).value();
    CHECK((writes.at(0) && !writes.at(1) && writes.at(2)));
    auto const reads = map.get_many(std::vector<std::string>{"b", "missing", too_long, "a"}).value();
    CHECK(reads.at(0).value() == "2");
    CHECK_FALSE(reads.at(1).value());
    CHECK(reads.at(2).error() == peerkit::data::data_error::key_too_long);
    CHECK(reads.at(3).value() == "1");
    CHECK(map.get_many({}).value().empty());
}

TEST_CASE("the member snapshot includes a peer as soon as wait_joined returns") {
    pair_of_threads s;
    for (char const* name : {"c", "d", "e"}) {
        node_thread newcomer = s.start_next(name);
        REQUIRE(newcomer.wait_joined(1min));
        CHECK(newcomer.members()->size() > 1);
    }
}

TEST_CASE("any thread reads consistent snapshots and member lists while the node changes") {
    node_thread own = start_thread(quick("own"));
    peerkit::net::node const& plain = *own.call([](peerkit::net::node& self) { return &self; });
    std::atomic<std::size_t> reads{0}, inconsistencies{0};
    workers const readers{3, [&](std::size_t) {
                              auto const snapshot = plain.snapshot();
                              auto const self = snapshot.self().value();
                              // `first` is written before `second`, so it is never behind.
                              auto const first = self.entry("first"), second = self.entry("second");
                              if (second && (!first || first->size() < second->size())) ++inconsistencies;
                              if (own.members()->front().incarnation < self.incarnation()) ++inconsistencies;
                              ++reads;
                              return true;
                          }};
    for (std::string value = "x"; value.size() < 100; value += 'x') {
        REQUIRE(own.put("first", value));
        REQUIRE(own.put("second", value));
        REQUIRE(own.edit([&](peerkit::description& self) { self.version = std::to_string(value.size()); }));
        REQUIRE(own.snapshot().ids({.entry = "second=" + value}).size() == 1);
    }
    REQUIRE(becomes_true([&] { return reads > 100; }));
    CHECK(inconsistencies == 0);
}

TEST_CASE("snapshots catch up with RTTs, which change without an event, and outlive their node") {
    peerkit::gossip::member_snapshot last;
    {
        pair_of_threads nodes;
        REQUIRE(becomes_true([&] {
            last = nodes.a.snapshot();
            return last.find(nodes.b.id()).value().round_trip().has_value();
        }));
    }
    CHECK(last.members({.others = true}).at(0).record().name() == "b");
}
