// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of sharding keys across a cluster's members.
#include <peerkit/net/key_owners.hpp>

#include "unit/net/nodes.hpp"

#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

using namespace net_test;
using peerkit::node_id;
using peerkit::gossip::gossip_error;
using peerkit::gossip::incoming;
using peerkit::net::handled;
using peerkit::net::key_owners;

namespace {

using answer = peerkit::result<std::vector<std::byte>>;

/// Three caches and a node with another role, which know each other.
struct cluster {
    asio::io_context loop;
    std::vector<node> nodes;
    std::vector<std::unique_ptr<key_owners>> owners;

    cluster() {
        for (std::string const name : {"a", "b", "c", "other"}) {
            node_config config =
                quick(name, nodes.empty() ? std::vector<ip_endpoint>{} : std::vector{nodes[0].local()});
            config.self.roles = {name == "other" ? "web" : "cache"};
            nodes.push_back(make(loop.get_executor(), std::move(config)));
        }
        for (node& n : nodes) {
            owners.push_back(std::make_unique<key_owners>(n, peerkit::gossip::member_query{.role = "cache"}));
            REQUIRE(n.start());
        }
        REQUIRE(eventually(loop, [&] {
            return std::all_of(nodes.begin(), nodes.end(), [](node const& n) { return n.alive_count() == 4; });
        }));
    }
    node& with(node_id const& id) {
        return *std::find_if(nodes.begin(), nodes.end(), [&](node const& n) { return n.id() == id; });
    }
    answer ask(std::string_view key, peerkit::duration timeout, handled guarantee = handled::at_most_once) {
        std::optional<answer> got;
        spawn_on(loop, owners[3]->request(key, "who", key, timeout, guarantee),
                 [&](std::exception_ptr, answer a) { got = std::move(a); });
        REQUIRE(eventually(loop, [&] { return got.has_value(); }));
        return *got;
    }
    /// Every cache answers with its name.
    void answer_with_names() {
        for (node& n : nodes) REQUIRE(n.on_message("who", [&n](incoming const&) { return n.self().name; }));
    }
};

} // namespace

TEST_CASE("all members agree on a key's owner, which handles its requests") {
    cluster c;
    c.answer_with_names();
    for (std::string const key : {"a", "b", "c", "d"}) {
        auto const owner = c.owners[0]->of(key);
        for (auto const& others : c.owners) CHECK(others->of(key) == owner);
        CHECK(c.owners[0]->has(key) == (owner.front() == c.nodes[0].id()));
        CHECK_FALSE(c.owners[3]->has(key, 4));
        auto const got = c.ask(key, 1h);
        REQUIRE(got);
        CHECK(peerkit::as_text(*got) == c.with(owner.front()).self().name);
    }
}

TEST_CASE("a request fails over to the next owner if the first declines") {
    cluster c;
    c.answer_with_names();
    auto const owners = c.owners[3]->of("key", 2);
    REQUIRE(c.with(owners[0]).on_message("who", [](incoming const&) { return peerkit::error{gossip_error::stale}; }));
    CHECK(c.ask("key", 1h).error() == gossip_error::request_failed);
    node& first = c.with(owners[0]);
    REQUIRE(first.on_message("who", [&first](incoming const& m) { (void)first.decline(m.what.request); }));
    auto const got = c.ask("key", 1h);
    REQUIRE(got);
    CHECK(peerkit::as_text(*got) == c.with(owners[1]).self().name);
}

TEST_CASE("a request fails over from a silent owner only with at_least_once") {
    cluster c;
    c.answer_with_names();
    auto const owners = c.owners[3]->of("key", 2);
    REQUIRE(c.with(owners[0]).on_message("who", [](incoming const&) {}));
    CHECK(c.ask("key", 300ms).error() == gossip_error::request_timed_out);
    CHECK(holds_with_some_timeout(300ms, [&](auto timeout) {
        auto const got = c.ask("key", timeout, handled::at_least_once);
        return got && peerkit::as_text(*got) == c.with(owners[1]).self().name;
    }));
}

TEST_CASE("later refusals do not hide that an owner may have handled the request") {
    cluster c;
    c.with(c.owners[3]->of("key")[0]).on_topic("who", [](incoming const&) {});
    CHECK(c.ask("key", 600ms, handled::at_least_once).error() == gossip_error::request_timed_out);
}

TEST_CASE("on_moved reports a key's new owners after a member dies") {
    cluster c;
    auto const owners = c.owners[3]->of("key", 3);
    std::vector<node_id> came, went;
    unsigned calls = 0;
    c.owners[3]->on_moved([&](peerkit::net::moved_keys const& moved) {
        ++calls;
        came = moved.came("key", 2);
        went = moved.went("key", 2);
    });
    REQUIRE(eventually(c.loop, [&] { return calls != 0; }));
    calls = 0;
    CHECK(came == std::vector{owners[0], owners[1]});
    CHECK(went.empty());
    c.with(owners[0]).stop();
    REQUIRE(eventually(c.loop, [&] { return calls != 0; }));
    CHECK(came == std::vector{owners[2]});
    CHECK(went == std::vector{owners[0]});
    CHECK(c.owners[3]->of("key") == std::vector{owners[1]});
    CHECK(calls == 1);
}

TEST_CASE("a suspected member ranks last, but its keys do not move") {
    cluster c;
    auto const owners = c.owners[3]->of("key", 3);
    std::vector<node_id> then;
    unsigned moved = 0;
    c.nodes[3].on_event([&](event const& e) {
        if (e.kind == event_kind::member_suspected) then = c.owners[3]->of("key", 3);
    });
    c.owners[3]->on_moved([&](auto const&) { ++moved; });
    REQUIRE(eventually(c.loop, [&] { return moved != 0; })); // the first owners
    moved = 0;
    c.with(owners[0]).stop();
    REQUIRE(eventually(c.loop, [&] { return !then.empty(); }));
    CHECK(then == std::vector{owners[1], owners[2], owners[0]});
    CHECK(moved == 0);
}

TEST_CASE("a request for a key without owners fails immediately") {
    asio::io_context loop;
    node alone = make(loop.get_executor(), quick("alone"));
    REQUIRE(alone.start());
    key_owners owners{alone, {.role = "cache"}};
    CHECK(owners.of("key").empty());
    std::optional<answer> got;
    spawn_on(loop, owners.request("key", "who", "", 1min), [&](std::exception_ptr, answer a) { got = std::move(a); });
    run_ready(loop);
    REQUIRE(got);
    CHECK(got->error() == gossip_error::unknown_subject);
}

TEST_CASE("a node that drops its role loses its keys and is told that they moved") {
    cluster s;
    bool moved = false;
    s.owners[0]->on_moved([&](peerkit::net::moved_keys const&) { moved = true; });
    REQUIRE(s.owners[0]->has("key", 3));
    REQUIRE(s.nodes[0].edit([](peerkit::description& self) { self.roles.clear(); }));
    CHECK_FALSE(s.owners[0]->has("key", 3));
    CHECK(eventually(s.loop, [&] { return moved; }));
}

TEST_CASE("owners selected by an entry track entry changes, including their own node's") {
    cluster s;
    key_owners const ready{s.nodes[0], {.entry = "ready"}};
    REQUIRE(ready.of("key").empty());
    REQUIRE(s.nodes[0].put("ready", ""));
    CHECK(ready.has("key"));
    REQUIRE(s.nodes[1].put("ready", ""));
    CHECK(eventually(s.loop, [&] { return ready.of("key", 3).size() == 2; }));
    REQUIRE(s.nodes[0].erase("ready"));
    CHECK(ready.of("key", 3) == std::vector{s.nodes[1].id()});
}

TEST_CASE("a request can fail over to an owner that joined while it was in flight") {
    cluster s;
    key_owners ready{s.nodes[3], {.entry = "ready"}};
    std::optional<peerkit::gossip::request_id> waiting;
    REQUIRE(s.nodes[0].on_message("who", [&](incoming const& m) { waiting = m.what.request; }));
    REQUIRE(s.nodes[1].on_message("who", [](incoming const&) { return "second"; }));
    REQUIRE(s.nodes[0].put("ready", ""));
    REQUIRE(eventually(s.loop, [&] { return !ready.of("key").empty(); }));
    std::optional<answer> got;
    spawn_on(s.loop, ready.request("key", "who", "", 60s), [&](std::exception_ptr, answer a) { got = a; });
    REQUIRE(eventually(s.loop, [&] { return waiting.has_value(); }));
    REQUIRE(s.nodes[1].put("ready", ""));
    REQUIRE(eventually(s.loop, [&] { return ready.of("key", 2).size() == 2; }));
    REQUIRE(s.nodes[0].decline(*waiting));
    REQUIRE(eventually(s.loop, [&] { return got.has_value(); }));
    REQUIRE(*got);
    CHECK(peerkit::as_text(**got) == "second");
}

TEST_CASE("a starting node owns no keys, and holds its requests, until it has joined") {
    cluster s;
    s.answer_with_names();
    node_config config = quick("new", {s.nodes[0].local()});
    config.tunables = peerkit::gossip::wan(); // it waits longer for its peers
    node starting = make(s.loop.get_executor(), std::move(config));
    key_owners all{starting}, caches{starting, {.role = "cache"}};
    REQUIRE(starting.start());
    CHECK_FALSE(all.ready());
    CHECK_FALSE(all.has("cron"));
    std::optional<answer> got;
    spawn_on(s.loop, caches.request("key", "who", "", 60s), [&](std::exception_ptr, answer a) { got = a; });
    REQUIRE(eventually(s.loop, [&] { return got.has_value(); }));
    REQUIRE(*got);
    CHECK(peerkit::as_text(**got) == s.with(s.owners[0]->of("key").front()).self().name);
}

TEST_CASE("a node whose peers never respond eventually owns all keys") {
    asio::io_context loop;
    node const silent = make(loop.get_executor(), quick("silent"));
    node alone = make(loop.get_executor(), quick("alone", {silent.local()}));
    key_owners owners{alone};
    REQUIRE(alone.start());
    std::optional<answer> got;
    spawn_on(loop, owners.request("key", "who", "", 0s), [&](std::exception_ptr, answer a) { got = a; });
    REQUIRE(eventually(loop, [&] { return got && owners.has("cron"); }));
    CHECK(got->error() == peerkit::net::net_error::not_joined);
}

TEST_CASE("a member that restarts before it is declared dead gets its keys again") {
    asio::io_context loop;
    scratch_directory const folder;
    node_config tolerant = quick("a");
    tolerant.tunables.suspicion_min = 1min;
    node a = make(loop.get_executor(), std::move(tolerant));
    auto const start_b = [&] {
        node_config config = quick("b", {a.local()});
        config.identity_file = folder.file("identity");
        node b = make(loop.get_executor(), std::move(config));
        REQUIRE(b.start());
        return b;
    };
    REQUIRE(a.start());
    node b = start_b();
    REQUIRE(eventually(loop, [&] { return a.alive_count() == 2; }));
    key_owners owners{a};
    std::vector<node_id> came;
    owners.on_moved([&](peerkit::net::moved_keys const& moved) { came = moved.came("key", 2); });
    REQUIRE(eventually(loop, [&] { return came.size() == 2; }));
    came.clear();
    b.stop();
    b = start_b();
    REQUIRE(eventually(loop, [&] { return !came.empty(); }));
    CHECK(came == std::vector{b.id()});
    CHECK(a.count(event_kind::member_restarted) == 1);
}

TEST_CASE("a member that leaves and rejoins while this node is busy gets its keys again") {
    asio::io_context busy_loop, loop;
    scratch_directory const folder;
    node a = make(busy_loop.get_executor(), quick("a"));
    node witness = make(loop.get_executor(), quick("witness", {a.local()}));
    auto const start_b = [&] {
        node_config config = quick("b", {witness.local()});
        config.identity_file = folder.file("identity");
        config.tunables.leave_patience = 10ms;
        node b = make(loop.get_executor(), std::move(config));
        REQUIRE(b.start());
        return b;
    };
    auto const run_both_until = [&](auto done) {
        return eventually(loop, [&] {
            run_ready(busy_loop);
            return done();
        });
    };
    REQUIRE(a.start());
    REQUIRE(witness.start());
    node b = start_b();
    REQUIRE(run_both_until([&] { return a.alive_count() == 3 && b.alive_count() == 3 && witness.queued() == 0; }));
    key_owners owners{a};
    bool has_come = false;
    owners.on_moved([&](auto const& moved) { has_come |= std::ranges::count(moved.came("key", 3), b.id()) != 0; });
    REQUIRE(run_both_until([&] { return has_come; })); // as one of the first owners
    has_come = false;

    b.leave(asio::detached);
    REQUIRE(eventually(loop, [&] { return !b.running(); }));
    b = start_b();
    REQUIRE(eventually(loop, [&] { return b.knows_members() && witness.queued() == 0; }));
    CHECK(run_both_until([&] { return has_come; })); // both changes wait in the socket of `a`
}

TEST_CASE("a returned member counts as new for the keys it owns, and not as departed") {
    peerkit::rendezvous all;
    for (unsigned char const first : std::array<unsigned char, 2>{1, 2}) all.add(node_id{{std::byte{first}}});
    auto const order = all.of("key", 2);
    peerkit::net::moved_keys const moved{all, all, {order[1]}};
    CHECK(moved.came("key", 1).empty());
    CHECK(moved.came("key", 2) == std::vector{order[1]});
    CHECK(moved.went("key", 2).empty());
}

TEST_CASE("placement respects the weight and zone labels") {
    cluster s;
    key_owners labelled{s.nodes[3], {}, {.weight_label = "weight", .zone_label = "zone"}};
    for (std::size_t i = 0; i < 4; ++i) {
        REQUIRE(s.nodes[i].edit([&](peerkit::description& self) {
            self.labels = {{"weight", i == 0 ? "0" : "2"}, {"zone", i == 1 ? "b" : "a"}};
        }));
    }
    auto const is_placed = [&] {
        for (int key = 0; key < 100; ++key) {
            auto const two = labelled.of(std::to_string(key), 2);
            if (std::ranges::count(two, s.nodes[0].id()) != 0 || std::ranges::count(two, s.nodes[1].id()) != 1)
                return false;
        }
        return true;
    };
    CHECK(eventually(s.loop, is_placed));
}
