// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of requests and reliable messages that wait for a free request slot.
#include <peerkit/node/io/request_tracker.hpp>

#include <peerkit/net/key_owners.hpp>

#include "unit/net/nodes.hpp"

#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/detached.hpp>
#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

using namespace net_test;
using peerkit::result;
using peerkit::gossip::gossip_error;
using peerkit::gossip::incoming;
using peerkit::net::net_error;

namespace {

using outcome = std::optional<result<void>>;

node_config with_slots(std::size_t slots, bool waits = true) {
    node_config config = quick("a");
    config.tunables.max_requests = slots;
    config.wait_for_room = waits;
    return config;
}

/// `a` sends to `b`, which keeps messages with the topic "keep", and never answers requests with the topic "hang".
struct pair_of_nodes {
    asio::io_context loop;
    node a;
    node b = make(loop.get_executor(), quick("b", {a.local()}));
    std::multiset<std::string> kept;

    explicit pair_of_nodes(node_config config) : a{make(loop.get_executor(), std::move(config))} {
        REQUIRE(b.on_message("keep", [this](incoming const& m) { return *kept.emplace(m.text()); }));
        REQUIRE(b.on_message("hang", [](incoming const&) {}));
        for (node* n : {&a, &b}) REQUIRE(n->start());
        REQUIRE(eventually(loop, [&] { return a.alive_count() + b.alive_count() == 4; }));
    }
    void occupy_a_slot() {
        a.request(b.id(), "hang", "", 60s, [](auto const&) {});
    }
    void send(outcome& sent, peerkit::duration timeout = 60s) {
        a.send_reliably(b.id(), "keep", "x", timeout, [&sent](result<void> r) { sent = r; });
    }
    peerkit::error error_of(outcome const& sent) {
        REQUIRE(eventually(loop, [&] { return sent.has_value(); }));
        REQUIRE_FALSE(*sent);
        return sent->error();
    }
};

} // namespace

TEST_CASE("ten times more sends than there are slots all arrive exactly once") {
    pair_of_nodes s{with_slots(256)};
    std::size_t confirmed = 0;
    for (int i = 0; i < 2'560; ++i)
        s.a.send_reliably(s.b.id(), "keep", std::to_string(i), 60s, [&](result<void> r) { confirmed += r ? 1U : 0U; });
    CHECK(eventually(s.loop, [&] { return confirmed == 2'560; }));
    CHECK(s.kept.size() == 2'560);
    CHECK(std::set<std::string>{s.kept.begin(), s.kept.end()}.size() == 2'560);
}

TEST_CASE("a send that gets no slot fails as unhandled") {
    node_config config = with_slots(1);
    peerkit::duration timeout = 60s;
    SUBCASE("because it times out") { timeout = 20ms; }
    SUBCASE("because the queue is full") {
        config.max_waiting_bytes = peerkit::net::detail::request_tracker::queue_overhead;
    }
    SUBCASE("because queueing is off") { config.wait_for_room = false; }
    pair_of_nodes s{std::move(config)};
    s.occupy_a_slot();
    outcome sent;
    s.send(sent, timeout);
    CHECK(s.error_of(sent) == gossip_error::too_many_requests);
    CHECK(s.kept.empty());
}

TEST_CASE("a queued send fails when its node stops") {
    pair_of_nodes s{with_slots(1)};
    s.occupy_a_slot();
    outcome sent;
    s.send(sent);
    run_ready(s.loop);
    s.a.stop();
    CHECK(s.error_of(sent) == net_error::stopped);
}

TEST_CASE("a cancelled send leaves the queue, and a cancelled request frees its slot") {
    pair_of_nodes s{with_slots(1)};
    asio::cancellation_signal of_request, of_send;
    outcome cancelled, next;
    s.a.request(s.b.id(), "hang", "", 60s, asio::bind_cancellation_slot(of_request.slot(), [](auto const&) {}));
    s.a.send_reliably(s.b.id(), "keep", "cancelled", 60s,
                      asio::bind_cancellation_slot(of_send.slot(), [&](result<void> r) { cancelled = r; }));
    s.send(next);
    run_ready(s.loop);
    of_send.emit(asio::cancellation_type::terminal);
    CHECK(s.error_of(cancelled) == net_error::cancelled);
    of_request.emit(asio::cancellation_type::terminal);
    REQUIRE(eventually(s.loop, [&] { return next.has_value(); }));
    CHECK(s.kept == std::multiset<std::string>{"x"});
}

TEST_CASE("group and owner requests are always queued, even if many run at once") {
    pair_of_nodes s{with_slots(4, false)};
    peerkit::net::key_owners owners{s.a, {.name = "b"}};
    int answered = 0;
    for (int i = 0; i < 40; ++i) {
        spawn_on(s.loop, owners.request("key", "keep", "x", 60s),
                 [&](std::exception_ptr const&, auto const& answer) { answered += answer ? 1 : 0; });
        spawn_on(s.loop, s.a.request_all({.name = "b"}, "keep", "x", 60s),
                 [&](std::exception_ptr const&, auto const& all) { answered += all->at(0).answer ? 1 : 0; });
    }
    CHECK(eventually(s.loop, [&] { return answered == 80; }));
}

TEST_CASE("failed detached sends are counted, and the first is logged") {
    pair_of_nodes s{with_slots(256)};
    std::vector<std::string> notices;
    s.a.on_notice([&](peerkit::discovery::notice const& n) {
        if (n.what == net_error::send_failed) notices.push_back(to_string(n));
    });
    s.a.send_reliably(s.b.id(), "keep", "x", 60s, asio::detached);
    s.a.send_reliably(s.b.id(), "unknown", "x", 60s, asio::detached);
    s.a.request(s.b.id(), "unknown", "x", 60s, asio::detached);
    CHECK(eventually(s.loop, [&] { return s.a.sockets().detached_failures == 2 && !s.kept.empty(); }));
    REQUIRE(eventually(s.loop, [&] { return !notices.empty(); }));
    CHECK(notices.front().find("\"unknown\" failed: gossip: the other member has no handler") != std::string::npos);
}
