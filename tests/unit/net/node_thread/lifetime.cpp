// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node_thread and the objects attached to it can be moved and destroyed in any order.
#include <peerkit/net/node_thread.hpp>

#include "unit/net/threads.hpp"

#include <peerkit/net/thread_map.hpp>
#include <peerkit/net/thread_owners.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_pubsub.hpp>
#include <peerkit/net/thread_replicated_map.hpp>

#include <doctest/doctest.h>

#include <atomic>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

using namespace net_test;
namespace net = peerkit::net;
using net::net_error;

TEST_CASE("attached objects fail cleanly after their node_thread is destroyed") {
    std::optional<node_thread> host = start_thread(quick("a"));
    auto replicated = net::thread_replicated_map::open(*host, "r").value();
    auto partitioned = net::thread_partitioned_map::open(*host, "p").value();
    auto topics = net::thread_pubsub::open(*host).value();
    net::thread_map shared{*host, "s"};
    net::thread_owners owners{*host};
    auto const watcher = replicated.watch("", [](net::map_change const&) {});
    auto const subscriber = topics.subscribe("", [](peerkit::data::topic_message const&) {});
    REQUIRE(replicated.set("k", "v"));
    host.reset();
    CHECK(replicated.get("k") == "v");
    CHECK(replicated.set("k", "w").error() == net_error::stopped);
    CHECK(partitioned.get("k").error() == net_error::stopped);
    CHECK(topics.publish("t", "v").error() == net_error::stopped);
    CHECK(shared.set("k", "v").error() == net_error::stopped);
    CHECK(owners.request("k", "t", "", 1s).error() == net_error::stopped);
}

TEST_CASE("a node_thread can be destroyed while another thread uses its topics") {
    std::optional<node_thread> host = start_thread(quick("a"));
    auto topics = net::thread_pubsub::open(*host).value();
    std::atomic<int> calls = 0;
    peerkit::result<void> outcome;
    std::thread publisher{[&] {
        for (; outcome; ++calls) outcome = topics.publish("t", "v");
    }};
    CHECK(becomes_true([&] { return calls > 10; }));
    host.reset();
    publisher.join();
    CHECK(outcome.error() == net_error::stopped);
}

TEST_CASE("a polled handler can destroy its node_thread") {
    std::optional<node_thread> host = start_thread(quick("a"));
    auto const calls = std::make_shared<int>();
    host->on_event([&host, calls](event const&) {
        host.reset();
        CHECK(calls.use_count() == 2);
        ++*calls;
    });
    host->poll(patience);
    CHECK(*calls == 1);
}

TEST_CASE("move assignment replaces a node_thread, its shared map and its owners") {
    node_thread host = start_thread(quick("a"));
    net::thread_map shared{host, "s"};
    net::thread_owners owners{host};
    host = start_thread(quick("b"));
    CHECK_FALSE(shared.set("k", "v"));
    shared = net::thread_map{host, "s"};
    owners = net::thread_owners{host};
    CHECK(shared.set("k", "v"));
    CHECK(owners.of("k").at(0) == host.id());
}
