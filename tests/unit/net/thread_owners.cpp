// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the owners of keys on a node's own thread.
#include <peerkit/net/thread_owners.hpp>

#include "unit/net/threads.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace net_test;
using peerkit::net::moved_keys;
using peerkit::net::thread_owners;

TEST_CASE("a program on another thread asks the owner of a key") {
    pair_of_threads s;
    s.b.call([](node& n) { n.on_topic("name", [](peerkit::gossip::incoming const&) { return "b"; }); });
    thread_owners owners{s.a, {.name = "b"}};
    CHECK(peerkit::as_text(owners.request("key", "name", "", 1min).value()) == "b");
    CHECK(owners.of("key") == std::vector{s.b.id()});
    CHECK(owners.ready());
    CHECK_FALSE(owners.has("key"));
}

TEST_CASE("poll reports all moves of keys since the last poll as one") {
    pair_of_threads s;
    thread_owners owners{s.a};
    std::vector<moved_keys> told;
    owners.on_moved([&](moved_keys const& moved) { told.push_back(moved); });
    REQUIRE(polled_until({&s.a}, [&] { return !told.empty(); })); // the first owners
    told.clear();
    node_thread const c = s.start_next("c");
    REQUIRE(becomes_true([&] { return owners.of("key", 9).size() == 3; }));
    s.b.leave();
    REQUIRE(becomes_true([&] { return owners.of("key", 9).size() == 2; }));
    s.a.call([](node&) {}); // the report of the latest change has run
    s.a.poll();
    REQUIRE(told.size() == 1);
    CHECK(told[0].came("key", 9) == std::vector{c.id()});
    CHECK(told[0].went("key", 9) == std::vector{s.b.id()});
}

TEST_CASE("a member that went and came between two reports counts as returned") {
    peerkit::node_id const id = start_thread(quick("a")).id();
    peerkit::rendezvous with;
    with.add(id);
    CHECK(moved_keys{with, {}}.followed_by({{}, with}).came("key") == std::vector{id});
    CHECK(moved_keys{with, with, {id}}.followed_by({with, {}}).returned().empty());
}

TEST_CASE("thread_owners places keys by weight") {
    node_config config = quick("a");
    REQUIRE(peerkit::set_label(config.self, "weight", "0"));
    node_thread host = start_thread(std::move(config));
    CHECK(peerkit::net::thread_owners{host}.of("k").size() == 1);
    CHECK(peerkit::net::thread_owners{host, {}, {.weight_label = "weight"}}.of("k").empty());
}
