// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: members behind address translation are reached through relays, by dialling back, and directly.
#include <peerkit/gossip/explanation.hpp>
#include <peerkit/node/trouble.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "hidden_cluster.hpp"
#include "random_entries.hpp"
#include "random_topics.hpp"
#include "random_traffic.hpp"
#include "sweep.hpp"

using namespace scenario;
using peerkit::gossip::contact_error;
using peerkit::gossip::gossip_error;

namespace {

constexpr std::array all_routers{port_choice::kept, port_choice::random, port_choice::untranslated};

std::string explanation_of(hidden_cluster& c, node_index at, node_index member) {
    return to_text(c[at].explain(c.id_of(member)).value());
}

} // namespace

// ---- Through a relay -----------------------------------------------------------------------------------------------

TEST_CASE("with a relay, two homes and a server exchange requests and broadcasts of all sizes") {
    for (port_choice const one : all_routers) {
        for (port_choice const two : all_routers) {
            CAPTURE(one);
            CAPTURE(two);
            hidden_cluster c{{.ports = {one, two}}};
            c.start();
            c.everything_once();
            c.finish();
            CHECK(c.failures() == 0);
            CHECK(c.broadcasts_missing() == 0);
            CHECK(c.suspicions() == 0);
            for (node_index i = 0; i < c.size(); ++i) CHECK(c[i].troubles().empty());
        }
    }
}

TEST_CASE("members are reached behind two routers in a row, and when they share a router") {
    for (port_choice const ports : all_routers) {
        CAPTURE(ports);
        hidden_cluster c{{.open = 2, .hidden = 5}};
        auto const provider = c.add_router({.ports = ports});
        auto const shared = c.add_router({.behind = provider});
        for (node_index const i : {2U, 3U}) c.put_behind(i, shared);
        c.put_behind(4, c.add_router({.ports = port_choice::random, .behind = provider}));
        c.put_behind(5, provider);
        c.start(1min);
        c.everything_once();
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.broadcasts_missing() == 0);
        CHECK(c.deaths() == 0);
    }
}

TEST_CASE("a cluster works if the setting for a relay is given to its hidden members as well") {
    hidden_cluster c{{.relays = 5, .hidden = 4, .ports = {port_choice::random, port_choice::kept}}};
    c.start();
    c.everything_once();
    c.finish();
    CHECK(c.failures() == 0);
    CHECK(c.broadcasts_missing() == 0);
}

TEST_CASE("the largest message that fits a datagram passes a relay") {
    hidden_cluster c{{}};
    c.start();
    c.apps.call(1, 2, {.kind = tests::call_kind::message, .size = peerkit::limits::datagram_payload});
    c.apps.call(1, 2, {.size = peerkit::limits::datagram_payload, .answer_size = peerkit::limits::datagram_payload});
    c.finish();
    for (auto const& call : c.apps.history().calls) CHECK(call.handler_runs == 1);
    CHECK(c[0].counters().streams_relayed == 0);
}

TEST_CASE("a hidden member whose description leaves no room to name its relays is reached") {
    hidden_layout layout{.open = 3, .relays = 3};
    layout.nodes.describe = [](peerkit::sim::birth const& b, peerkit::description& d) {
        for (char key = 'a'; b.index >= 3 && key < 'h'; ++key)
            d.labels.push_back({std::string(1, key), std::string(125, 'x')});
    };
    hidden_cluster c{layout};
    c.start();
    REQUIRE_FALSE(c.path(3, 4).hidden);
    c.everything_once();
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("a relay carries requests between two members whose link is cut") {
    hidden_cluster c{{.open = 3, .hidden = 0}};
    c.start();
    c.net().cut(1, 2);
    for (std::size_t const size : {100U, 3'000U}) c.calls(1, 2, 5, 20s, {.size = size});
    c.calls(2, 1, 5, 20s, {});
    c.run_for(15s);
    CHECK(c.path(1, 2).kind == path_kind::relayed);
    c.net().heal();
    c.finish();
    CHECK(c.failures() == 0);
    CHECK(c.path(1, 2).kind == path_kind::direct);
}

TEST_CASE("the loss of a relay costs requests less than three seconds, and gets no hidden member accused") {
    for (std::uint64_t seed = 1; seed <= (full() ? 100U : 8U); ++seed) {
        CAPTURE(seed);
        hidden_cluster c{{.open = 3, .relays = 3, .hidden = 6, .seed = seed}};
        c.net().set_default({.latency_min = 10ms, .latency_max = 20ms});
        c.start();
        for (std::size_t const size : {100U, 20'000U}) c.calls(3, 4, 20, 15s, {.size = size, .timeout = 10s});
        c.calls(4, 3, 20, 15s, {.answer_size = 20'000, .timeout = 10s});
        c.run_for(5s + std::chrono::milliseconds{seed * 131});
        node_index const lost = c.relay_between(3, 4);
        REQUIRE((seed % 2 == 0 ? c.crash(lost) : c.power_off(lost)));
        c.run_for(30s);
        for (node_index i = 3; i < c.size(); ++i) CHECK(c[i].counters().refutations == 0);
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.slowest_call() < 3s);
    }
}

TEST_CASE("requests go on after a router has forgotten its mappings") {
    for (port_choice const ports : all_routers) {
        CAPTURE(ports);
        hidden_cluster c{{.ports = {ports}}};
        c.start();
        for (std::size_t const size : {100U, 20'000U}) c.calls(1, 2, 10, 15s, {.size = size});
        c.after(5s, [&] { c.restart_routers(2); });
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.deaths() == 0);
    }
}

TEST_CASE("a hidden member that restarts is reached again") {
    hidden_cluster c{{}};
    c.start();
    REQUIRE(c.crash(2));
    REQUIRE(c.restart(2));
    c.run_for(5s);
    c.everything_once();
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("a hidden member that crashes is declared dead") {
    hidden_cluster c{{.open = 2, .relays = 2, .hidden = 6}};
    c.start();
    REQUIRE(c.power_off(5));
    CHECK(c.run_until([&] { return c.gone(5); }, 10s));
    CHECK(c.deaths() == 7);
}

TEST_CASE("a relay slows large requests down to the budget of their sender, and probes still pass") {
    constexpr std::uint32_t budget = 200'000;
    hidden_layout layout{};
    layout.nodes.relay_limits.bytes_per_second = budget;
    hidden_cluster c{layout};
    c.start();
    std::uint64_t const before = c.bytes_relayed();
    SUBCASE("over connections") { c.calls(1, 2, 20, 20s, {.size = 50'000}); }
    SUBCASE("in datagrams") { c.calls(1, 2, 2'000, 20s, {.kind = tests::call_kind::message, .size = 900}); }
    c.run_for(20s);
    CHECK(c.bytes_relayed() - before > budget * 18);
    CHECK(c.bytes_relayed() - before < budget * 23);
    c.finish();
    CHECK(c.suspicions() == 0);
}

// ---- Without a relay -----------------------------------------------------------------------------------------------

TEST_CASE("a member that accepts no connection dials back for large requests and broadcasts") {
    for (port_choice const ports : all_routers) {
        CAPTURE(ports);
        hidden_cluster c{{.relays = 0, .hidden = 1, .ports = {ports}}};
        c.start();
        c.everything_once();
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.broadcasts_missing() == 0);
    }
}

TEST_CASE("a large broadcast of one home reaches the other one through the server, which is no relay") {
    hidden_cluster c{{.relays = 0}};
    c.start();
    c.apps.broadcast(1, 20'000);
    c.finish();
    CHECK(c.broadcasts_missing() == 0);
}

TEST_CASE("a node that has no path to a live member says so, and what to do") {
    hidden_cluster c{{.relays = 0}};
    c.start();
    for (std::size_t const size : {100U, 3'000U}) c.apps.call(1, 2, {.size = size});
    c.run_for(6s);
    for (auto const& call : c.apps.history().calls) CHECK(call.failed_with(gossip_error::no_path));
    CHECK(c.path(1, 2).kind == path_kind::none);
    CHECK(c.path(1, 0).kind == path_kind::direct);
    CHECK(explanation_of(c, 1, 2).find("this node has no path to it. Enable relaying") != std::string::npos);
    auto const troubles = c[1].troubles();
    CHECK(std::any_of(troubles.begin(), troubles.end(),
                      [](auto const& t) { return t.why == contact_error::no_relay && t.nodes == "n2"; }));
    CHECK(c.deaths() == 0);
}

TEST_CASE("the trouble ends when a member becomes a relay, and returns when it stops") {
    hidden_cluster c{{.relays = 0}};
    c.start();
    auto const announce = [&](std::vector<std::string> const& capabilities) {
        REQUIRE(c[0].edit([&](peerkit::description& self) { self.capabilities = capabilities; }));
        c.run_for(30s);
    };
    announce({std::string{peerkit::gossip::relay_capability}});
    CHECK(c[1].troubles().empty());
    CHECK(explanation_of(c, 1, 2).find("reached through the relay n0") != std::string::npos);
    announce({});
    CHECK(c.path(1, 2).kind == path_kind::none);
}

// ---- Direct paths --------------------------------------------------------------------------------------------------

TEST_CASE("two members change to a direct path if both routers keep ports, and lose or repeat no message") {
    for (port_choice const ports : {port_choice::kept, port_choice::untranslated}) {
        CAPTURE(ports);
        hidden_cluster c{{.hidden = 40, .ports = {ports}}};
        c.net().set_default({.latency_min = 10ms, .latency_max = 20ms});
        c.start(2min);
        node_index to = 2;
        while (c.path(1, to).kind != path_kind::relayed) REQUIRE(++to < c.size());
        c.calls(1, to, 200, 5s, {.kind = tests::call_kind::message});
        c.calls(1, to, 200, 5s, {});
        c.run_for(1s);
        CHECK(c.path(1, to).kind == path_kind::direct);
        CHECK(c.path(to, 1).kind == path_kind::direct);
        c.finish();
        auto const& calls = c.apps.history().calls;
        CHECK(std::all_of(calls.begin(), calls.end(), [](auto const& call) { return call.handler_runs == 1; }));
    }
}

TEST_CASE("a busy member loses no message that is still on its way through the relay when a direct path opens") {
    hidden_cluster c{{.hidden = 40, .ports = {port_choice::kept}}};
    c.net().set_default({.latency_min = 100ms, .latency_max = 100ms});
    c.start(2min);
    node_index to = 2;
    while (c.path(1, to).kind != path_kind::relayed) REQUIRE(++to < c.size());
    c.calls(1, to, 2'000, 2s, {.kind = tests::call_kind::message});
    c.run_for(1s);
    REQUIRE(c.path(1, to).kind == path_kind::direct);
    c.finish();
    auto const& calls = c.apps.history().calls;
    CHECK(std::count_if(calls.begin(), calls.end(), [](auto const& call) { return call.handler_runs != 1; }) == 0);
}

TEST_CASE("many small requests keep to a direct path, although a connection would go through the relay") {
    hidden_cluster c{{.ports = {port_choice::kept}}};
    c.net().set_default({.latency_min = 10ms, .latency_max = 10ms});
    c.start();
    std::uint64_t const before = c.bytes_relayed();
    c.calls(1, 2, 5'000, 5s, {});
    c.run_for(5s);
    CHECK(c.bytes_relayed() - before < 10'000);
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("two members stay with the relay if a router chooses ports at random") {
    hidden_cluster c{{.ports = {port_choice::kept, port_choice::random}}};
    c.start();
    c.calls(1, 2, 10, 1min, {});
    c.run_for(1min);
    CHECK(c.path(1, 2).kind == path_kind::relayed);
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("two members behind one router send even large requests past the relay") {
    hidden_cluster c{{}};
    auto const home = c.add_router({.ports = port_choice::random});
    for (node_index const i : {1U, 2U}) c.put_behind(i, home);
    c.start();
    std::uint64_t const before = c.bytes_relayed();
    c.calls(1, 2, 10, 10s, {.size = 50'000});
    c.finish();
    CHECK(c.failures() == 0);
    CHECK(c.bytes_relayed() - before < 200'000);
}

// ---- Whole clusters ------------------------------------------------------------------------------------------------

TEST_CASE("a cluster without translation sends the same packets whether it has relays or not") {
    auto const packets = [](node_index relays) {
        hidden_layout layout{.open = 8, .relays = relays, .hidden = 0};
        // A capability of the same length, so that records have the same size.
        layout.nodes.describe = [relays](peerkit::sim::birth const& b, peerkit::description& d) {
            if (relays == 0 && b.index < 2) d.capabilities.emplace_back("peerkit/other");
        };
        hidden_cluster c{layout};
        c.start();
        c.everything_once();
        c.finish();
        CHECK(c.bytes_relayed() == 0);
        return std::pair{c.statistics().datagrams_sent, c.statistics().dials};
    };
    CHECK(packets(2) == packets(0));
}

TEST_CASE("3 public and 12 hidden members answer every request and get every broadcast, and none is declared dead") {
    hidden_cluster c{{.open = 3, .relays = 3, .hidden = 12, .ports = {port_choice::kept, port_choice::random}}};
    c.net().set_default({.latency_min = 5ms, .latency_max = 40ms, .loss = percent(1)});
    c.start();
    duration const lasts = full() ? duration{24h} : duration{10min};
    auto const any = [&](std::uint64_t below) { return static_cast<node_index>(peerkit::uniform(c.rng(), below)); };
    auto const any_size = [&] { return std::array<std::size_t, 4>{100, 100, 900, 3'000}[any(4)]; };
    c.apps.repeat(2, lasts, [&] {
        c.apps.call(any(15), any(15), {.size = any_size(), .answer_size = any_size(), .timeout = 10s});
    });
    peerkit::sim::detail::alternate(c, 5s, lasts, [&](std::uint32_t) { c.apps.broadcast(any(15), any_size()); });
    c.run_for(lasts);
    c.finish();
    CHECK(c.failures() == 0);
    CHECK(c.broadcasts_missing() == 0);
    CHECK(c.deaths() == 0);
}

TEST_CASE("none is declared dead when a hundred hidden members join through one relay in a second") {
    for (std::uint64_t seed = 1; seed <= (full() ? 20U : 1U); ++seed) {
        CAPTURE(seed);
        hidden_cluster c{{.hidden = 100, .seed = seed}};
        c.net().set_default({.latency_min = 5ms, .latency_max = 40ms, .loss = percent(1)});
        c.start(5s);
        CHECK(c.deaths() == 0);
    }
}

TEST_CASE("a relay through which sixty members join sends more than a node may of its own, and breaks no limit") {
    namespace sim = peerkit::sim;
    sim::default_nodes const nodes;
    auto const options = sim::options_for(nodes, 1);
    sim::default_world world{options, nodes};
    world.make_relay(0);
    for (node_index i = 1; i <= 60; ++i) world.put_behind(i, world.add_router({.ports = port_choice::random}));
    world.spawn_many(61, 100ms);

    std::uint64_t most_in_a_period = 0;
    for (int period = 0; period < 5; ++period) {
        std::uint64_t const before = period == 0 ? 0 : world.node(0).counters().bytes_sent;
        world.run_for(options.invariants.period);
        most_in_a_period = std::max(most_in_a_period, world.node(0).counters().bytes_sent - before);
    }

    REQUIRE(most_in_a_period > options.invariants.datagram_bytes);
    CHECK(world.violations().empty());
}

TEST_CASE("membership holds behind routers under random faults") {
    for (std::uint64_t seed = 1; seed <= (full() ? 300U : 6U); ++seed) {
        INFO("tests/sim/run --routers --nodes 16 --seeds " << seed);
        CHECK(sweep::run(peerkit::sim::plan::draw(seed, {.nodes_most = 16, .routers = true})).what == "");
    }
}

TEST_CASE("request, entry and pub/sub guarantees hold behind NAT under random faults") {
    using namespace sweep;
    std::array const kinds{std::pair{"--traffic", &run_with_traffic}, std::pair{"--entries", &run_with_entries},
                           std::pair{"--topics", &run_with_topics}};
    for (auto const& kind : kinds) {
        for (std::uint64_t seed = 1; seed <= (full() ? 60U : 2U); ++seed) {
            INFO("tests/sim/run --routers " << std::string{kind.first} << " --seeds " << seed);
            CHECK(kind.second(plan_for_traffic(seed, 8, true)).what == "");
        }
    }
}
