// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: members that are alive but unreliable, as applications and operators see them.
#include "support.hpp"

#include <peerkit/net/key_owners.hpp>
#include <peerkit/sim/scenarios.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <vector>

using namespace scenario;
using peerkit::gossip::impairment;
namespace net = peerkit::net;

namespace {

struct sharded_app {
    explicit sharded_app(net::node_base& node) : owners{node, {.stable = true}} {}
    net::key_owners owners;
};

struct gray_cluster : peerkit::sim::cluster {
    explicit gray_cluster(node_index count, peerkit::sim::app_options const& options = {})
        : peerkit::sim::cluster{1}, apps{deploy<sharded_app>(count, options)} {
        run_until_ready();
        run_for(30s);
    }
    void stall(node_index i, duration lasts) {
        peerkit::sim::detail::alternate(*this, 2s, lasts, [this, i](auto) { pause_for(i, 1s); });
    }
    [[nodiscard]] bool all_say(node_index subject, impairment reason) {
        for (node_index i = 0; i < size(); ++i) {
            if ((*this)[i].find(id_of(subject))->impairment != reason) return false;
        }
        return true;
    }
    [[nodiscard]] std::set<peerkit::node_id> owners_at(node_index observer) {
        std::set<peerkit::node_id> owners;
        for (int key = 0; key < 200; ++key) owners.insert(apps[observer].owners.of(std::to_string(key)).at(0));
        return owners;
    }
    [[nodiscard]] std::string troubles_of(node_index i) {
        std::string text;
        for (auto const& trouble : (*this)[i].troubles()) text += trouble.message() + "\n";
        return text;
    }

    peerkit::sim::deployment<sharded_app> apps;
};

} // namespace

TEST_CASE("all nodes leave an impaired member out of the stable ones, until it has been well for a minute") {
    constexpr node_index sick = 7;
    gray_cluster world{8};
    CHECK(world.owners_at(sick).size() == 8);
    impairment reason{};
    SUBCASE("stalling") {
        reason = impairment::stalling;
        world.stall(sick, 3min);
    }
    SUBCASE("lossy") {
        reason = impairment::lossy;
        peerkit::sim::silence_for(world, sick, percent(80), 3min);
    }
    SUBCASE("flapping") {
        reason = impairment::flapping;
        peerkit::sim::flap(world, sick, 20s, 3min);
    }
    world.run_for(190s);
    CHECK(world.all_say(sick, reason));
    for (node_index i = 0; i < 8; ++i) {
        CHECK(world[i].ids().size() == 8);
        CHECK(world[i].ids({.stable = true}).size() == 7);
        CHECK(world.owners_at(i).size() == 7);
        CHECK_FALSE(world.owners_at(i).contains(world.id_of(sick)));
    }
    world.run_for(1min);
    CHECK(world.all_say(sick, impairment::none));
    for (node_index i = 0; i < 8; ++i) CHECK(world.owners_at(i).size() == 8);
}

TEST_CASE("keys keep their owners when all members are impaired") {
    gray_cluster world{4};
    for (node_index i = 0; i < 4; ++i) world.stall(i, 1min);
    world.run_for(70s);
    for (node_index i = 0; i < 4; ++i) {
        CHECK(world[i].ids({.stable = true}).empty());
        CHECK(world.owners_at(i).size() == 4);
    }
}

TEST_CASE("a member with a flap penalty is declared dead as fast as any other if its port is closed") {
    for (bool const is_killed : {false, true}) {
        cluster world{10};
        peerkit::sim::flap(world, 7, 6s, 30s);
        world.run_for(1min);
        CHECK((is_killed ? world.crash(7) : world.power_off(7)));
        CHECK(world.run_until([&] { return world.gone(7); }, 5s).has_value() == is_killed);
    }
}

TEST_CASE("failures right after a mass join are detected in time, and crashes are not mistaken for overload") {
    for (node_index const size : {24U, 60U, 100U}) {
        for (std::uint64_t seed = 1; seed <= (full() ? 100 : 400 / size); ++seed) {
            for (bool const is_killed : {false, true}) {
                cluster world{0, seed};
                world.spawn_many(size);
                REQUIRE(world.run_until([&] { return world.node(0).engine().alive_count() == size; }, 10s));
                world.run_for(2s);
                auto const survivors = static_cast<node_index>(size / 4 + 7 * seed % (size / 2));
                for (node_index i = survivors; i < size; ++i) CHECK((is_killed ? world.crash(i) : world.power_off(i)));
                auto const all_know = [&] {
                    for (node_index i = 0; i < survivors; ++i) {
                        if (world.node(i).engine().alive_count() != survivors) return false;
                    }
                    return true;
                };
                INFO(size, " nodes, seed ", seed, is_killed ? ", killed" : ", powered off");
                CHECK(world.run_until(all_know, is_killed ? 10s : 60s, 100ms));
            }
        }
    }
}

TEST_CASE("two nodes that never run at the same time detect the failure of the third") {
    for (duration offset = 4s; offset <= 6s; offset += 100ms) {
        gray_cluster world{3};
        for (node_index const i : {0U, 1U}) {
            peerkit::sim::detail::alternate(world, 10s, 4min, [&world, i](auto) { world.pause_for(i, 5s); });
            world.run_for(offset);
        }
        world.run_for(2min);
        world.power_off(2);
        auto const is_dead_at = [&](node_index i) {
            return world[i].find(world.id_of(2))->state == member_state::dead;
        };
        CHECK(world.run_until([&] { return is_dead_at(0) && is_dead_at(1); }, 90s));
    }
}

TEST_CASE("a node that reaches only the seed soon learns of a departure whose gossip it missed") {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        cluster world{24, seed};
        for (node_index i = 1; i < 23; ++i) {
            world.net().cut(i, 23);
            world.net().cut(23, i);
        }
        world.run_for(1min);
        peerkit::sim::isolate_for(world, 23, 2s);
        world.leave(5);
        CHECK(world.run_until([&] { return !world.counts(23, 5); }, 25s));
    }
}

TEST_CASE("both ends of a broken link name each other, and nobody is suspected") {
    gray_cluster world{3};
    world.net().cut(0, 2);
    world.net().cut(2, 0);
    world.run_for(1min);
    auto const complaint = [&](node_index about) {
        return world.endpoint_of(about).to_string() + " answers only through other members";
    };
    CHECK(world.troubles_of(0).starts_with(complaint(2)));
    CHECK(world.troubles_of(2).starts_with(complaint(0)));
    CHECK(world.troubles_of(1).empty());
    CHECK(world.statistics().count(event_kind::member_suspected) == 0);
    world.net().restore();
    world.run_for(1min);
    CHECK(world.troubles_of(0).empty());
}

TEST_CASE("a lossy member that answers over TCP is not reported as being behind a firewall") {
    gray_cluster world{8};
    peerkit::sim::silence_for(world, 7, percent(80), 10min);
    REQUIRE(world.run_until([&] { return world.all_say(7, impairment::lossy); }, 3min, 1s));
    std::uint64_t const warnings = world.statistics().count(event_kind::datagrams_blocked);
    world.run_for(5min);
    CHECK(world.statistics().count(event_kind::datagrams_blocked) == warnings);
}

TEST_CASE("a node that no member has room for is not ready, and both sides name the limit") {
    peerkit::sim::app_options options;
    options.configure = [](net::node_config& config, node_index) { config.tunables.max_members = 16; };
    gray_cluster world{16, options};
    node_index const newcomer = world.spawn();
    for (int minute = 0; minute < 10; ++minute) {
        world.run_for(1min);
        CHECK_FALSE(world[newcomer].ready());
        CHECK(world[newcomer].alive_count() == 1);
        CHECK(world.troubles_of(newcomer).find("has no room for another member") != std::string::npos);
        CHECK(world.troubles_of(0).find("the member table is full, with 16 members") != std::string::npos);
        CHECK(world[0].ready());
    }
    world.leave(5);
    CHECK(world.run_until([&] { return world[newcomer].ready() && world[newcomer].alive_count() == 16; }, 2min, 1s));
    world.crash(6);
    world.run_for(10s);
    CHECK(world.troubles_of(0).find("the member table is full") == std::string::npos);
}

TEST_CASE("a node that has no room for a live member's entries names the limit") {
    peerkit::sim::app_options options;
    options.configure = [](net::node_config& config, node_index i) {
        if (i == 0) config.tunables.max_entry_bytes = std::size_t{64} << 10U;
    };
    gray_cluster world{4, options};
    for (node_index i = 1; i < 4; ++i) {
        for (int key = 0; key < 50; ++key) CHECK(world[i].put(std::to_string(key), std::string(700, 'x')));
    }
    world.run_for(1min);
    CHECK(world.troubles_of(0).find("raise max_entry_bytes") != std::string::npos);
    CHECK(world.troubles_of(1).empty());
}
