// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of net::node_base: nodes of different policies behind one type.
#include <peerkit/net/node_base.hpp>

#include "support/scratch_directory.hpp"
#include "unit/net/nodes.hpp"

#include <peerkit/gossip/contact_error.hpp>

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <stdexcept>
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

TEST_CASE("a ban affects only the member that set it, and unban lets the node rejoin") {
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

TEST_CASE("a request fails immediately when its receiver is banned") {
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

TEST_CASE("creating a node fails if its allow file is unreadable") {
    asio::io_context loop;
    tests::scratch_directory const scratch;
    node_config config = quick("a");
    config.allow_file = scratch.path("missing");
    auto const created = node::create(loop.get_executor(), std::move(config));
    REQUIRE_FALSE(created);
    CHECK(created.error().system_code() == std::errc::no_such_file_or_directory);
}

TEST_CASE("force_leave removes a stopped member from the whole cluster") {
    three_nodes s;
    s.c.stop();
    REQUIRE(s.a.force_leave(s.c.id()));
    CHECK(names(s.a) == names_list{"a", "b"});
    CHECK(eventually(s.loop, [&] { return names(s.b) == names_list{"a", "b"}; }));
    CHECK(s.a.force_leave(s.a.id()).error() == peerkit::gossip::contact_error::is_this_node);
}

TEST_CASE("edit accepts a function that returns nothing") {
    three_nodes s;
    REQUIRE(s.b.edit([](peerkit::description& self) { self.roles = {"worker"}; }));
    CHECK(eventually(s.loop, [&] { return s.a.ids({.role = "worker"}) == std::vector{s.b.id()}; }));
}

TEST_CASE("a query selects members by an entry's key or value") {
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

TEST_CASE("a node's stop signal outlives the node") {
    asio::io_context loop;
    std::optional<node> alone = make(loop.get_executor(), quick("alone"));
    auto const stop = alone->stopping();
    REQUIRE(alone->start());
    CHECK_FALSE(stop->stopped());
    alone.reset();
    CHECK(stop->stopped());
}

TEST_CASE("contain turns an exception into a notice that names the function") {
    three_nodes s;
    std::string text;
    s.a.on_notice([&](peerkit::discovery::notice const& notice) { text = notice.text; });
    s.a.contain("the parser", [] { throw std::runtime_error{"no number"}; });
    CHECK(text == "the parser failed: no number");
    CHECK(s.a.check_running());
}

TEST_CASE("individual requests can opt in to queueing for a slot") {
    three_nodes s;
    s.b.on_topic("echo", [](peerkit::gossip::incoming const& m) { return std::string{m.text()}; });
    peerkit::net::outgoing_request const queued_request{
        .to = s.b.id(), .topic = "echo", .timeout = 1min, .waits = true};
    int ended = 0;
    int answered = 0;
    for (int i = 0; i < 1000; ++i) {
        s.a.request(queued_request, [&](auto const& answer) {
            ++ended;
            if (answer) ++answered;
        });
    }
    REQUIRE(eventually(s.loop, [&] { return ended == 1000; }));
    CHECK(answered == 1000);
}

TEST_CASE("all members agree on a node's session id") {
    three_nodes s;
    REQUIRE(s.a.run_of(s.a.id()));
    CHECK(s.b.run_of(s.a.id()) == s.a.run_of(s.a.id()));
    CHECK(s.b.run_of(s.a.id()) != s.b.run_of(s.c.id()));
    CHECK_FALSE(s.b.run_of(peerkit::node_id{}));
}

TEST_CASE("a node refuses requests whose handler was removed") {
    three_nodes s;
    s.a.on_topic("time", [](peerkit::gossip::incoming const&) { return "noon"; });
    REQUIRE(s.a.has_handler("time"));
    s.a.remove_handler("time");
    CHECK_FALSE(s.a.has_handler("time"));
    auto const answer = result_of(s.loop, s.b.request(s.a.id(), "time", "", 1min));
    REQUIRE_FALSE(answer);
    CHECK(answer.error() == peerkit::gossip::gossip_error::request_refused);
}

TEST_CASE("a node advertises only the addresses that the application allows") {
    asio::io_context loop;
    auto const create = [&](bool allows_loopback) {
        node_config config = quick("a");
        config.listen.address = peerkit::ip_address::v4(0, 0, 0, 0);
        config.may_advertise = [allows_loopback](peerkit::net::interface_address const& nic) {
            return allows_loopback && nic.address.is_loopback();
        };
        return node::create(loop.get_executor(), std::move(config));
    };
    CHECK(create(false).error() == peerkit::net::net_error::no_address);
    auto const local = create(true);
    REQUIRE(local);
    for (auto const& advertised : local->advertised()) CHECK(advertised.address.is_loopback());
}
