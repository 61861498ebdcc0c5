// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: what an application that follows the membership is told, under random faults.
#include "support.hpp"

#include <peerkit/discovery/static_list.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/seeds.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

using namespace scenario;
using peerkit::node_id;
using peerkit::net::net_error;
namespace discovery = peerkit::discovery;
namespace net = peerkit::net;
namespace sim = peerkit::sim;

namespace {

constexpr int key_count = 40;

struct follower {
    explicit follower(net::node_base& local) : node{local}, owners{local}, by_name{local, {}, {.by_name = true}} {
        owners.on_moved([this](net::moved_keys const& moved) {
            for (int key = 0; key < key_count; ++key) {
                if (moved.came(std::to_string(key)) == std::vector{node.id()}) taken.insert(key);
                if (moved.went(std::to_string(key)) == std::vector{node.id()}) taken.erase(key);
            }
        });
        watch = node.watch({.entry = "ready=yes"}, [this](std::vector<net::member_info> const& members) {
            ++watch_calls;
            watched = sessions_of(members);
        });
        node.on_changes([this](std::span<peerkit::gossip::member_change const> batch) { changes += batch.size(); });
        node.on_event([this](peerkit::gossip::event const&) {
            for (net::entry_info const& entry : node.entries_with("session"))
                stale_entries += entry.text() != std::to_string(*node.run_of(entry.owner)) ? 1 : 0;
        });
        node.on_entry("ready",
                      [this](net::entry_change const& c) { is_ready[c.owner] = !c.erased && c.text() == "yes"; });
        net::or_throw(node.put("ready", "no"));
    }
    void warm_up() {
        net::or_throw(node.put_for_session("ready", "yes"));
        net::or_throw(node.put_for_session("session", std::to_string(*node.run_of(node.id()))));
    }
    [[nodiscard]] std::map<node_id, std::uint64_t> sessions_of(std::vector<net::member_info> const& members) const {
        std::map<node_id, std::uint64_t> sessions;
        for (net::member_info const& member : members) sessions[member.id] = *node.run_of(member.id);
        return sessions;
    }

    net::node_base& node;
    net::key_owners owners, by_name;
    std::set<int> taken;
    std::map<node_id, std::uint64_t> watched;
    std::map<node_id, bool> is_ready;
    std::size_t watch_calls = 0, changes = 0;
    int stale_entries = 0;
    net::subscription watch;
};

struct slow_strategy {
    int* resumed;

    [[nodiscard]] static std::string_view name() noexcept { return "slow"; }
    [[nodiscard]] static discovery::step begin(peerkit::time_point now) {
        return discovery::step::ask(discovery::wait_until{.at = now + 30s});
    }
    [[nodiscard]] discovery::step resume(discovery::ticket, discovery::outcome const&, peerkit::time_point) const {
        ++*resumed;
        return discovery::step::found({});
    }
};

sim::app_options with_identity() {
    return {.configure = [](net::node_config& config, node_index) { config.identity_file = "/identity"; }};
}

} // namespace

TEST_CASE("handlers end up with what queries report, and never see an entry of an earlier session") {
    for (std::uint64_t const seed : sim::seeds(full() ? 500 : 25)) {
        INFO("seed ", seed);
        constexpr node_index count = 5;
        sim::cluster world{seed};
        auto const apps = world.deploy<follower>(count, seed % 4 != 0 ? with_identity() : sim::app_options{});
        std::mt19937_64 random{seed};
        for (int step = 0; step < 20; ++step) {
            auto const i = static_cast<node_index>(random() % count);
            switch (world.up(i) ? random() % 6 : 6) {
            case 0: world.net().partition({{i}}); break;
            case 1: world.net().heal(); break;
            case 2: world.power_off(i); break;
            case 3: world.crash(i); [[fallthrough]];
            case 6: world.restart(i); break;
            default: apps[i].warm_up();
            }
            world.run_for(1ms * (random() % (random() % 2 == 0 ? 500 : 30'000)));
            for (node_index k = 0; k < count; ++k) CHECK((!world.up(k) || apps[k].stale_entries == 0));
        }
        world.run_for(3min);
        for (node_index i = 0; i < count; ++i) {
            if (!world.up(i)) continue;
            follower& app = apps[i];
            for (int key = 0; key < key_count; ++key)
                CHECK(app.taken.contains(key) == app.owners.has(std::to_string(key)));
            CHECK(app.watched == app.sessions_of(world[i].members({.entry = "ready=yes"})));
            for (node_id const& id : world[i].ids({.others = true}))
                CHECK(app.is_ready[id] == app.watched.contains(id));
        }
    }
}

TEST_CASE("a quick restart reaches watches and batches, and ends only the session's entries") {
    sim::cluster world{1};
    auto const apps = world.deploy<follower>(3, with_identity());
    CHECK(apps[0].watch_calls == 1);
    world.run_for(10s);
    node_id const id = world[2].id();
    CHECK(world[0].ids({.entry = "ready=no"}).size() == 3);
    apps[2].warm_up();
    CHECK(world[2].put("kept", "1"));
    int calls = 0;
    auto const watch = world[0].watch({}, [&](auto const&) { ++calls; });
    world.run_for(10s);
    CHECK(apps[0].watched.size() == 1);
    CHECK(calls == 1);

    apps[0].changes = 0;
    world.crash(2);
    world.restart(2);
    world.run_for(1min);
    CHECK(calls == 2);
    CHECK(apps[0].changes == 1);
    CHECK(apps[0].watched.empty());
    for (node_index i = 0; i < 3; ++i) {
        CHECK_FALSE(world[i].get(id, "session"));
        CHECK(world[i].get(id, "kept"));
    }
}

TEST_CASE("a node without an identity file gets its keys back if names are hashed") {
    sim::cluster world{1};
    auto const apps = world.deploy<follower>(4);
    world.run_until_ready();
    auto const keys_of_last = [&](node_index observer) {
        std::set<int> keys;
        for (int key = 0; key < 200; ++key) {
            if (apps[observer].by_name.of(std::to_string(key)).at(0) == world[3].id()) keys.insert(key);
        }
        return keys;
    };
    std::set<int> const before = keys_of_last(3);
    CHECK(before.size() > 25);
    node_id const old_id = world[3].id();
    world.power_off(3);
    world.restart(3);
    world.run_for(1s);
    REQUIRE(world[3].id() != old_id);
    for (node_index i = 0; i < 4; ++i) CHECK(keys_of_last(i) == before);
}

TEST_CASE("the membership settles two periods after its last change") {
    sim::cluster world{1};
    world.deploy<follower>(3);
    CHECK(world.run(1, world[1].async_settled(1s)).error() == net_error::not_settled);
    CHECK(world.run(1, world[1].async_settled(5s)));
    CHECK(world[1].alive_count() == 3);
    world.power_off(2);
    REQUIRE(world.run_until([&] { return world[0].count(member_state::suspect) == 1; }, 10s));
    CHECK(world.run(0, world[0].async_settled(30s)));
    CHECK(world[0].alive_count() == 2);
}

TEST_CASE("a node joins through a replaced strategy, and drops the old one's candidates") {
    sim::cluster world{1};
    world.deploy<follower>(2, {.configure = [](net::node_config& config, node_index) {
                               config.discovery = discovery::static_list::create("192.0.2.1");
                           }});
    CHECK(world.run(1, world[1].async_joined(20s)).error() == net_error::not_joined);
    CHECK_FALSE(world[1].set_discovery(discovery::static_list::create("n0:0:bad")));
    CHECK(world[1].set_discovery(discovery::static_list::create("192.0.2.2")));
    CHECK(world[1].set_discovery(discovery::static_list::create("n0")));
    CHECK(world.run(1, world[1].async_joined(2s)));
    world.run_for(1min);
    for (net::candidate_info const& candidate : world[1].candidates())
        CHECK(candidate.addresses.at(0) == world.endpoint_of(0));
}

TEST_CASE("a strategy that is replaced during a slow run is never resumed, and does not delay its successor") {
    for (duration const replaced_after : {0ms, 1ms, 2000ms, 29999ms}) {
        CAPTURE(replaced_after.count());
        int resumed = 0;
        sim::cluster world{1};
        world.deploy<follower>(2, {.configure = [&](net::node_config& config, node_index i) {
                                   if (i == 1) config.discovery = slow_strategy{&resumed};
                               }});
        world.run_for(replaced_after);
        CHECK(world[1].set_discovery(discovery::static_list::create("n0")));
        world.run_for(1s);
        CHECK(world[1].candidates().size() == 1);
        world.run_for(1min);
        CHECK(resumed == 0);
    }
}

TEST_CASE("the address of a machine is known before it is deployed") {
    sim::cluster world{1};
    peerkit::ip_endpoint const expected = world.endpoint_of(2);
    world.deploy<follower>(3);
    CHECK(world[2].advertised().at(0).address == expected.address);
}
