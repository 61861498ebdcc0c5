// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: state with the application's own merge function.
#include "support.hpp"

#include <peerkit/net/shared_state.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/seeds.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string>

using namespace scenario;
using peerkit::data::data_error;
namespace net = peerkit::net;
namespace sim = peerkit::sim;

namespace {

/// A grow-only set of lines.
struct line_set {
    std::set<std::string> lines;
    std::size_t merged_bytes = 0;

    [[nodiscard]] std::string local_state() const {
        std::string text;
        for (std::string const& line : lines) text.append(line) += '\n';
        return text;
    }
    void merge(peerkit::byte_view bytes) {
        if (peerkit::as_text(bytes) == "poison") throw std::runtime_error{"bad update"};
        merged_bytes += bytes.size();
        std::istringstream in{std::string{peerkit::as_text(bytes)}};
        for (std::string line; std::getline(in, line);) lines.insert(line);
    }
};

struct set_app {
    explicit set_app(net::node_base& node, peerkit::data::shared_state_options const& options = {})
        : shared{net::or_throw(net::shared_state::open(node, "set", state, options))} {}
    [[nodiscard]] peerkit::result<void> add(std::string const& line) {
        return shared.publish(line.substr(0, 20), line);
    }

    line_set state;
    net::shared_state shared;
};
struct bystander {
    explicit bystander(net::node_base&) {}
};

struct set_cluster : sim::cluster {
    explicit set_cluster(node_index count, std::uint64_t seed = 1) : sim::cluster{seed}, apps{deploy<set_app>(count)} {
        run_until_ready();
    }
    sim::deployment<set_app> apps;
};

} // namespace

TEST_CASE("replicas converge after losses, crashes, joins and partitions, and keep all that was flushed") {
    for (std::uint64_t const seed : sim::seeds(full() ? 300 : 15)) {
        INFO("seed ", seed);
        constexpr node_index count = 6;
        set_cluster world{count, seed};
        std::mt19937_64 random{seed};
        std::set<std::string> flushed;
        for (int step = 0; step < 25; ++step) {
            auto const i = static_cast<node_index>(random() % count);
            std::string const line = std::to_string(step) + std::string(random() % 3000, 'x');
            CHECK(world.apps[i].add(line));
            switch (random() % 6) {
            case 0: world.net().partition({{i, (i + 1) % count}}); break;
            case 1: world.net().heal(); break;
            case 2: world.net().set_default({.loss = percent(static_cast<unsigned>(random() % 30))}); break;
            case 3: world.pause_for(i, 1s * (random() % 100)); break;
            case 4:
                world.net().heal();
                world.run_until_ready();
                if (world.run(i, world[i].flush(30s))) flushed.insert(line);
                world.crash(i);
                world.restart(i);
                break;
            default: break;
            }
            world.run_for(1s * (random() % 90));
            (void)world.run_until([&] { return !world.paused(i); }, 2min, 1s);
        }
        world.net().heal();
        world.net().set_default({});
        world.run_until_ready();
        world.run_for(2min);
        for (node_index i = 1; i < count; ++i) CHECK(world.apps[i].state.lines == world.apps[0].state.lines);
        for (std::string const& line : flushed) CHECK(world.apps[0].state.lines.contains(line));
    }
}

TEST_CASE("a replica is ready only once it has the state, and equal states are never transferred") {
    set_cluster world{3};
    world.deploy<bystander>(5);
    for (int i = 0; i < 100; ++i) world.apps[0].state.lines.insert(std::to_string(i) + std::string(50'000, 'x'));
    REQUIRE(world.run_until([&] { return world.apps[1].state.lines.size() + world.apps[2].state.lines.size() == 200; },
                            5min, 1s));

    auto const late = world.deploy<set_app>(1);
    CHECK_FALSE(world[8].ready());
    CHECK(world.run(8, late[8].shared.async_ready(30s)));
    CHECK(late[8].state.lines.size() == 100);
    CHECK(world[8].ready());

    auto const merged = [&] {
        return world.apps[0].state.merged_bytes + world.apps[1].state.merged_bytes + world.apps[2].state.merged_bytes +
               late[8].state.merged_bytes;
    };
    std::size_t const before = merged();
    world.run_for(2min);
    CHECK(merged() == before);
}

TEST_CASE("a node that cannot reach its seeds has no ready replica, and delivers its updates when it joins") {
    set_cluster world{2};
    world.net().partition({{0, 1}});
    auto const late = world.deploy<set_app>(1);
    CHECK(late[2].add("early"));
    CHECK(world.run(2, late[2].shared.async_ready(1min)).error() == data_error::not_ready);
    CHECK_FALSE(world[2].ready());
    CHECK_FALSE(world.run(2, world[2].flush(5s)));
    world.net().heal();
    world.run_until_ready();
    CHECK(world.run(2, world[2].flush(5s)));
    CHECK(world.apps[0].state.lines.contains("early") + world.apps[1].state.lines.contains("early") != 0);
}

TEST_CASE("an update replaces an unsent one with its key, and the limits are errors") {
    set_cluster world{2};
    world.run_for(10s);
    net::shared_state& shared = world.apps[0].shared;
    for (char const* update : {"old", "new"}) CHECK(shared.publish("key", update));
    for (char const* update : {"one", "two"}) CHECK(shared.publish("", update));
    CHECK_THROWS((void)shared.publish("", "poison"));
    world.run_for(1s);
    CHECK(world.apps[1].state.lines == std::set<std::string>{"new", "one", "two"});

    CHECK(shared.publish("", std::string(61'438, 'x')).error() == data_error::value_too_large);
    peerkit::result<void> outcome;
    for (int i = 0; outcome && i < 1000; ++i) outcome = shared.publish("", std::string(61'437, 'x'));
    CHECK(outcome.error() == data_error::queue_full);
    line_set other;
    CHECK(net::shared_state::open(world[0], "set", std::ref(other)).error() == data_error::name_in_use);
    CHECK_FALSE(net::shared_state::open(world[0], std::string(50, 'n'), other));
}

TEST_CASE("when flush or leave succeeds, three other replicas or all have merged every update") {
    for (std::uint64_t const seed : sim::seeds(full() ? 200 : 16)) {
        INFO("seed ", seed);
        auto const count = static_cast<node_index>(2 + seed % 4);
        bool const is_leaving = seed / 4 % 2 != 0;
        std::size_t const updates = seed % 3 == 0 ? 120 : 1 + seed % 10;
        set_cluster world{count, seed};
        world.deploy<bystander>(3);
        world.run_for(10s);
        for (std::size_t i = 0; i < updates; ++i)
            REQUIRE(world.apps[0].add(std::to_string(i) + std::string(50'000, 'x')));
        if (is_leaving)
            CHECK(world.run(0, world[0].leave()));
        else
            CHECK(world.run(0, world[0].flush(30s)));
        node_index complete = 0;
        for (node_index i = 1; i < count; ++i) complete += world.apps[i].state.lines.size() == updates ? 1U : 0U;
        CHECK(complete >= std::min<node_index>(3, count - 1));
    }
}

TEST_CASE("members without a replica do not confirm updates, and a leave right after a partition delivers them") {
    set_cluster world{2};
    world.deploy<bystander>(3);
    world.run_for(10s);
    world.net().partition({{1}});
    CHECK(world.apps[0].add("unshared"));
    CHECK(world.run(0, world[0].flush(2min)).error() == net::net_error::not_delivered);
    world.net().heal();
    REQUIRE(world.run_until([&] { return world[0].alive_count() == 5; }, 2min, 1ms));
    CHECK(world.run(0, world[0].leave()));
    CHECK(world.apps[1].state.lines.contains("unshared"));
    CHECK(world.apps[1].add("of the last replica"));
    world.run_for(10s);
    CHECK(world.run(1, world[1].leave()));
}

TEST_CASE("a state above the limit is reported on both sides") {
    sim::cluster world{1};
    auto const make = [](net::node_base& node) {
        return std::make_unique<set_app>(node, peerkit::data::shared_state_options{.max_state_bytes = 1000});
    };
    auto const apps = world.deploy(2, make);
    world.run_until_ready();
    apps[0].state.lines.insert(std::string(1000, 'x'));
    world.run_for(1min);
    for (node_index i = 0; i < 2; ++i) CHECK(world[i].troubles().at(0).why == data_error::state_too_large);
    CHECK(apps[1].state.lines.empty());
    apps[0].state.lines = {"small"};
    world.run_for(1min);
    CHECK(world[0].troubles().empty());
    CHECK(apps[1].state.lines.contains("small"));
}

TEST_CASE("a closed replica never calls its object, and its name can be opened again") {
    set_cluster world{2};
    auto first = std::make_unique<line_set>();
    line_set second, remote;
    std::optional local{net::or_throw(net::shared_state::open(world[0], "other", *first))};
    auto peer = net::or_throw(net::shared_state::open(world[1], "other", remote));
    world.run_for(1ms);
    local.reset();
    first.reset();
    CHECK(peer.publish("", "line"));
    world.run_for(10s);
    local = net::or_throw(net::shared_state::open(world[0], "other", second));
    CHECK(world.run(0, local->async_ready(10s)));
    CHECK(second.lines.contains("line"));
}
