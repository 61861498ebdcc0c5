// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Requests that are waiting for their handler when their sender loses access.
#include <peerkit/net/message.hpp>

#include <peerkit/crypto/revocation.hpp>

#include "unit/net/threads.hpp"

#include <asio/detached.hpp>
#include <doctest/doctest.h>

#include <future>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::gossip::incoming;

TEST_CASE("poll skips the queued requests of a removed member, and runs the others once") {
    node_thread server = start_thread(quick("server"));
    ip_endpoint const address = server.call([](node& n) { return n.local(); });
    node_config config = quick("target", {address});
    config.identity = peerkit::crypto::ed25519_identity::generate().value();
    auto const revocation = peerkit::crypto::sign_revocation(*config.identity, peerkit::crypto::network_id_of("test"));
    node_thread target = start_thread(std::move(config));
    node_thread bystander = start_thread(quick("bystander", {address}));
    for (node_thread* member : {&server, &target, &bystander})
        REQUIRE(becomes_true([&] { return member->members()->size() == 3; }));

    std::vector<std::string> handled;
    server.on_topic("work", [&](incoming const& m) { return handled.emplace_back(m.text().substr(0, 9)); });
    auto const await_queued = [&](unsigned count) {
        REQUIRE(becomes_true(
            [&] { return server.call([](node& n) { return n.counters().messages_delivered; }) == count; }));
    };
    target.call([&](node& n) { n.request(server.id(), "work", "target", 50s, asio::detached); });
    await_queued(1);
    auto by_datagram =
        std::async(std::launch::async, [&] { return bystander.send_reliably(server.id(), "work", "bystander", 50s); });
    auto by_stream = std::async(std::launch::async, [&] {
        return bystander.request(server.id(), "work", "bystander" + std::string(2000, ' '), 50s);
    });
    await_queued(3);

    SUBCASE("ban") {
        REQUIRE(server.call([&](node& n) { return n.ban(target.id()); }));
    }
    SUBCASE("allow list") {
        peerkit::gossip::access_lists lists;
        lists.allow_only({server.id(), bystander.id()});
        REQUIRE(server.call([&](node& n) { return n.set_access(lists); }));
    }
    SUBCASE("revocation") {
        REQUIRE(server.call([&](node& n) { return n.revoke(*revocation); }));
    }
    SUBCASE("key removal") {
        auto const replace_key = [](node& n) { return n.keys().replace({test_key(2), {}}); };
        REQUIRE(bystander.call(replace_key));
        // Poll before the node has had another turn in which to notice the removal.
        REQUIRE(server.call([&](node& n) {
            auto const replaced = replace_key(n);
            std::async(std::launch::async, [&] { server.poll(); }).get();
            return replaced;
        }));
    }

    auto const is_ready = [](auto const& future) { return future.wait_for(0s) == std::future_status::ready; };
    REQUIRE(polled_until({&server}, [&] { return is_ready(by_datagram) && is_ready(by_stream); }));
    CHECK(by_datagram.get());
    CHECK(by_stream.get());
    CHECK(handled == std::vector<std::string>{"bystander", "bystander"});
}

TEST_CASE("a handler that bans its sender is not called for the rest of the batch") {
    three_nodes cluster;
    unsigned calls = 0;
    auto const ban = [&] {
        ++calls;
        CHECK(cluster.a.ban(cluster.b.id()));
    };
    SUBCASE("function") {
        cluster.a.on_topic("work", [&](incoming const&) { ban(); });
    }
    SUBCASE("coroutine") {
        cluster.a.on_topic("work", [&](peerkit::net::message) -> asio::awaitable<void> { co_return ban(); });
    }
    cluster.a.on_topic("sync", [](incoming const&) { return "done"; });
    for (int i = 0; i < 10; ++i) REQUIRE(cluster.b.send_message(cluster.a.id(), "work", "x"));
    REQUIRE(eventually(cluster.loop, [&] { return calls != 0; }));
    REQUIRE(result_of(cluster.loop, cluster.c.request(cluster.a.id(), "sync", "", 20s)));
    CHECK(calls == 1);
}
