// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of net::node_base: nodes of different policies behind one type.
#include <peerkit/net/node_base.hpp>

#include "support/scratch_directory.hpp"
#include "unit/net/nodes.hpp"

#include <peerkit/gossip/contact_error.hpp>

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

using namespace net_test;

namespace {

using names_list = std::vector<std::string>;

} // namespace

TEST_CASE("code that takes a node_base works with sealed and open nodes") {
    asio::io_context loop;
    node sealed = make(loop.get_executor(), quick("sealed"));
    node_config config = quick("open");
    config.key.reset();
    auto open = peerkit::net::open_node::create(loop.get_executor(), std::move(config));
    REQUIRE(open);
    peerkit::net::node_base* const nodes[] = {&sealed, &*open};
    for (peerkit::net::node_base* const n : nodes) {
        REQUIRE(n->start());
        CHECK(n->alive_count() == 1);
        CHECK(n->members().front().is_self);
        n->stop();
        CHECK_FALSE(n->running());
    }
    CHECK(runs_out(loop, 10s));
}

TEST_CASE("a node that one member bans stays with the others, and comes back once it is unbanned") {
    three_nodes s;
    REQUIRE(s.a.ban(s.c.id()));
    CHECK(names(s.a) == names_list{"a", "b"});
    CHECK_FALSE(s.a.find(s.c.id()));
    CHECK(s.a.access().banned().size() == 1);
    bool back = false;
    CHECK_FALSE(eventually(s.loop, [&] { return back = back || s.a.alive_count() == 3; }, 2s));
    CHECK(s.b.alive_count() == 3);
    REQUIRE(s.a.unban(s.c.id()));
    CHECK(eventually(s.loop, [&] { return s.a.alive_count() == 3 && s.c.alive_count() == 3; }));
}

TEST_CASE("a request fails at once when its receiver is banned") {
    three_nodes s;
    std::optional<peerkit::result<std::vector<std::byte>>> got;
    bool received = false;
    REQUIRE(s.b.on_message("slow", [&](peerkit::gossip::incoming const&) { received = true; })); // leaves it open
    s.a.request(s.b.id(), "slow", {}, 1h, [&](peerkit::result<std::vector<std::byte>> answer) { got = answer; });
    REQUIRE(eventually(s.loop, [&] { return received; }));
    REQUIRE_FALSE(got);
    REQUIRE(s.a.ban(s.b.id()));
    REQUIRE(eventually(s.loop, [&] { return got.has_value(); }));
    CHECK(got->error() == peerkit::gossip::gossip_error::not_admitted);
}

TEST_CASE("a node follows its files of allowed and banned nodes, and says what is wrong with a line") {
    asio::io_context loop;
    tests::scratch_directory const scratch;
    node b = make(loop.get_executor(), quick("b"));
    node c = make(loop.get_executor(), quick("c", {b.local()}));
    scratch.write("allow", b.id().to_string() + "\n");
    scratch.write("deny", "");
    node_config config = quick("a", {b.local()});
    config.allow_file = scratch.path("allow");
    config.deny_file = scratch.path("deny");
    node a = make(loop.get_executor(), std::move(config));
    names_list told;
    a.on_notice([&](peerkit::discovery::notice const& n) { told.push_back(to_string(n)); });
    for (node* n : {&a, &b, &c}) REQUIRE(n->start());
    REQUIRE(told.size() == 1);
    CHECK(told[0].find("do not admit the node itself, " + a.id().to_string()) != std::string::npos);
    REQUIRE(eventually(loop, [&] { return b.alive_count() == 3 && a.alive_count() > 1; }));
    CHECK(names(a) == names_list{"a", "b"});

    scratch.write("allow", a.id().to_string() + "\n" + b.id().to_string() + "\n" + c.id().to_string() + "  # new\n");
    CHECK(eventually(loop, [&] { return a.alive_count() == 3; }));
    scratch.write("allow", "c\n");
    CHECK(eventually(loop, [&] { return told.size() == 2; }));
    CHECK(told[1].find("allow:1: \"c\": write") != std::string::npos);
    scratch.write("deny", b.id().to_string());
    CHECK(eventually(loop, [&] { return names(a) == names_list{"a", "c"}; }));
}

TEST_CASE("a node is not made if its list of allowed nodes cannot be used") {
    asio::io_context loop;
    tests::scratch_directory const scratch;
    node_config config = quick("a");
    config.allow_file = scratch.path("missing");
    auto const made = node::create(loop.get_executor(), std::move(config));
    REQUIRE_FALSE(made);
    CHECK(made.error().system_code() == std::errc::no_such_file_or_directory);
}

TEST_CASE("a member that no longer runs is removed everywhere when one member forces it to leave") {
    three_nodes s;
    s.c.stop();
    REQUIRE(s.a.force_leave(s.c.id()));
    CHECK(names(s.a) == names_list{"a", "b"});
    CHECK(eventually(s.loop, [&] { return names(s.b) == names_list{"a", "b"}; }));
    CHECK(s.a.force_leave(s.a.id()).error() == peerkit::gossip::contact_error::is_this_node);
}

TEST_CASE("every function that was added for events is called, until its listener is destroyed") {
    three_nodes s;
    std::string order;
    s.a.on_event([&](event const&) { order += '3'; });
    auto first = s.a.add_event_handler([&](event const&) { order += '1'; });
    auto const second = s.a.add_event_handler([&](event const&) { order += '2'; });
    REQUIRE(s.a.update(peerkit::description{s.a.self()}));
    REQUIRE(s.b.put("key", "value"));
    REQUIRE(eventually(s.loop, [&] { return !order.empty(); }));
    CHECK(order.substr(0, 3) == "123");
    first.reset();
    order.clear();
    REQUIRE(s.b.put("key", "another value"));
    REQUIRE(eventually(s.loop, [&] { return !order.empty(); }));
    CHECK(order.substr(0, 2) == "23");
}

TEST_CASE("the function of edit need not return anything") {
    three_nodes s;
    REQUIRE(s.b.edit([](peerkit::description& self) { self.roles = {"worker"}; }));
    CHECK(eventually(s.loop, [&] { return s.a.ids({.role = "worker"}) == std::vector{s.b.id()}; }));
}

TEST_CASE("a query selects members by the key or the value of an entry") {
    three_nodes s;
    REQUIRE(s.a.put("shard/7", "a=b"));
    REQUIRE(s.b.put("shard/7", ""));
    REQUIRE(eventually(s.loop, [&] { return s.c.ids({.entry = "shard/7"}).size() == 2; }));
    CHECK(s.c.ids({.entry = "shard/7=a=b"}) == std::vector{s.a.id()});
    CHECK(s.c.ids({.entry = "shard/7="}) == std::vector{s.b.id()});
    CHECK(s.c.ids({.entry = "shard/"}).empty());
    REQUIRE(s.a.erase("shard/7"));
    CHECK(s.a.ids({.entry = "shard/7=a=b"}).empty());
}
