// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios of NAT traversal: relays, connection reversal and UDP hole punching.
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

#include "nat_cluster.hpp"
#include "random_entries.hpp"
#include "random_topics.hpp"
#include "random_traffic.hpp"
#include "sweep.hpp"

using namespace scenario;
using peerkit::gossip::contact_error;
using peerkit::gossip::gossip_error;

namespace {

constexpr std::array all_routers{port_choice::kept, port_choice::random, port_choice::untranslated};

std::string explanation_of(nat_cluster& c, node_index at, node_index member) {
    return to_text(c[at].explain(c.id_of(member)).value());
}

} // namespace

// ---- Through a relay -----------------------------------------------------------------------------------------------

TEST_CASE("two members behind NAT and their relay exchange requests and broadcasts of all sizes") {
    for (port_choice const first_nat : all_routers) {
        for (port_choice const second_nat : all_routers) {
            CAPTURE(first_nat);
            CAPTURE(second_nat);
            nat_cluster c{{.ports = {first_nat, second_nat}}};
            c.start();
            c.exchange_all_sizes();
            c.finish();
            CHECK(c.failures() == 0);
            CHECK(c.broadcasts_missing() == 0);
            CHECK(c.suspicions() == 0);
            for (node_index i = 0; i < c.size(); ++i) CHECK(c[i].troubles().empty());
        }
    }
}

TEST_CASE("members are reachable behind double NAT and behind a shared NAT") {
    for (port_choice const ports : all_routers) {
        CAPTURE(ports);
        nat_cluster c{{.public_nodes = 2, .behind_nat = 5}};
        auto const provider = c.add_router({.ports = ports});
        auto const shared = c.add_router({.behind = provider});
        for (node_index const i : {2U, 3U}) c.put_behind(i, shared);
        c.put_behind(4, c.add_router({.ports = port_choice::random, .behind = provider}));
        c.put_behind(5, provider);
        c.start(1min);
        c.exchange_all_sizes();
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.broadcasts_missing() == 0);
        CHECK(c.deaths() == 0);
    }
}

TEST_CASE("a cluster works even if its members behind NAT are configured as relays too") {
    nat_cluster c{{.relays = 5, .behind_nat = 4, .ports = {port_choice::random, port_choice::kept}}};
    c.start();
    c.exchange_all_sizes();
    c.finish();
    CHECK(c.failures() == 0);
    CHECK(c.broadcasts_missing() == 0);
}

TEST_CASE("the largest datagram payload fits through a relay") {
    nat_cluster c{{}};
    c.start();
    c.apps.call(1, 2, {.kind = tests::call_kind::message, .size = peerkit::limits::datagram_payload});
    c.apps.call(1, 2, {.size = peerkit::limits::datagram_payload, .answer_size = peerkit::limits::datagram_payload});
    c.finish();
    for (auto const& call : c.apps.history().calls) CHECK(call.handler_runs == 1);
    CHECK(c[0].counters().streams_relayed == 0);
}

TEST_CASE("a member behind NAT is reachable even if its record has no space to name its relays") {
    nat_layout layout{.public_nodes = 3, .relays = 3};
    layout.nodes.describe = [](peerkit::sim::birth const& b, peerkit::description& d) {
        for (char key = 'a'; b.index >= 3 && key < 'h'; ++key)
            d.labels.push_back({std::string(1, key), std::string(125, 'x')});
    };
    nat_cluster c{layout};
    c.start();
    REQUIRE_FALSE(c.path(3, 4).hidden);
    c.exchange_all_sizes();
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("a relay carries requests between two members whose link is cut") {
    nat_cluster c{{.public_nodes = 3, .behind_nat = 0}};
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

TEST_CASE("losing a relay delays requests by under three seconds, and no member behind NAT is suspected") {
    for (std::uint64_t seed = 1; seed <= (full() ? 100U : 8U); ++seed) {
        CAPTURE(seed);
        nat_cluster c{{.public_nodes = 3, .relays = 3, .behind_nat = 6, .seed = seed}};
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

TEST_CASE("requests continue after a NAT loses its mappings") {
    for (port_choice const ports : all_routers) {
        CAPTURE(ports);
        nat_cluster c{{.ports = {ports}}};
        c.start();
        for (std::size_t const size : {100U, 20'000U}) c.calls(1, 2, 10, 15s, {.size = size});
        c.after(5s, [&] { c.restart_routers(2); });
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.deaths() == 0);
    }
}

TEST_CASE("a member behind NAT is reachable again after a restart") {
    nat_cluster c{{}};
    c.start();
    REQUIRE(c.crash(2));
    REQUIRE(c.restart(2));
    c.run_for(5s);
    c.exchange_all_sizes();
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("a member behind NAT that crashes is declared dead") {
    nat_cluster c{{.public_nodes = 2, .relays = 2, .behind_nat = 6}};
    c.start();
    REQUIRE(c.power_off(5));
    CHECK(c.run_until([&] { return c.gone(5); }, 10s));
    CHECK(c.deaths() == 7);
}

TEST_CASE("a relay throttles a sender to its rate limit, and probes still pass") {
    constexpr std::uint32_t budget = 200'000;
    nat_layout layout{};
    layout.nodes.relay_limits.bytes_per_second = budget;
    nat_cluster c{layout};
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

TEST_CASE("a member that accepts no connections dials back for large requests and broadcasts") {
    for (port_choice const ports : all_routers) {
        CAPTURE(ports);
        nat_cluster c{{.relays = 0, .behind_nat = 1, .ports = {ports}}};
        c.start();
        c.exchange_all_sizes();
        c.finish();
        CHECK(c.failures() == 0);
        CHECK(c.broadcasts_missing() == 0);
    }
}

TEST_CASE("without a relay, a large broadcast crosses two NATs by way of a public member") {
    nat_cluster c{{.relays = 0}};
    c.start();
    c.apps.broadcast(1, 20'000);
    c.finish();
    CHECK(c.broadcasts_missing() == 0);
}

TEST_CASE("a node with no path to a live member reports the problem and its remedy") {
    nat_cluster c{{.relays = 0}};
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

TEST_CASE("the no_relay problem clears when a member becomes a relay, and the path is lost when it stops") {
    nat_cluster c{{.relays = 0}};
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

TEST_CASE("hole punching succeeds between port-preserving NATs, without losing or duplicating messages") {
    for (port_choice const ports : {port_choice::kept, port_choice::untranslated}) {
        CAPTURE(ports);
        nat_cluster c{{.behind_nat = 40, .ports = {ports}}};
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

TEST_CASE("messages in flight through the relay survive the switch to a direct path") {
    nat_cluster c{{.behind_nat = 40, .ports = {port_choice::kept}}};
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

TEST_CASE("a flood of small requests stays on the direct path if TCP would go through the relay") {
    nat_cluster c{{.ports = {port_choice::kept}}};
    c.net().set_default({.latency_min = 10ms, .latency_max = 10ms});
    c.start();
    std::uint64_t const before = c.bytes_relayed();
    c.calls(1, 2, 5'000, 5s, {});
    c.run_for(5s);
    CHECK(c.bytes_relayed() - before < 10'000);
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("two members stay on the relay if one NAT randomises ports") {
    nat_cluster c{{.ports = {port_choice::kept, port_choice::random}}};
    c.start();
    c.calls(1, 2, 10, 1min, {});
    c.run_for(1min);
    CHECK(c.path(1, 2).kind == path_kind::relayed);
    c.finish();
    CHECK(c.failures() == 0);
}

TEST_CASE("two members behind the same NAT bypass the relay, even for large requests") {
    nat_cluster c{{}};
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

TEST_CASE("a cluster without NAT sends the same packets with or without relays") {
    auto const packets = [](node_index relays) {
        nat_layout layout{.public_nodes = 8, .relays = relays, .behind_nat = 0};
        // A capability of the same length, so that records have the same size.
        layout.nodes.describe = [relays](peerkit::sim::birth const& b, peerkit::description& d) {
            if (relays == 0 && b.index < 2) d.capabilities.emplace_back("peerkit/other");
        };
        nat_cluster c{layout};
        c.start();
        c.exchange_all_sizes();
        c.finish();
        CHECK(c.bytes_relayed() == 0);
        return std::pair{c.statistics().datagrams_sent, c.statistics().dials};
    };
    CHECK(packets(2) == packets(0));
}

TEST_CASE("3 public members and 12 behind NAT lose no request or broadcast, and none is declared dead") {
    nat_cluster c{
        {.public_nodes = 3, .relays = 3, .behind_nat = 12, .ports = {port_choice::kept, port_choice::random}}};
    c.net().set_default({.latency_min = 5ms, .latency_max = 40ms, .loss = percent(1)});
    c.start();
    duration const span = full() ? duration{24h} : duration{10min};
    auto const any = [&](std::uint64_t below) { return static_cast<node_index>(peerkit::uniform(c.rng(), below)); };
    auto const any_size = [&] { return std::array<std::size_t, 4>{100, 100, 900, 3'000}[any(4)]; };
    c.apps.repeat(2, span, [&] {
        c.apps.call(any(15), any(15), {.size = any_size(), .answer_size = any_size(), .timeout = 10s});
    });
    peerkit::sim::detail::alternate(c, 5s, span, [&](std::uint32_t) { c.apps.broadcast(any(15), any_size()); });
    c.run_for(span);
    c.finish();
    CHECK(c.failures() == 0);
    CHECK(c.broadcasts_missing() == 0);
    CHECK(c.deaths() == 0);
}

TEST_CASE("no member is declared dead when 100 behind NAT join through one relay in a second") {
    for (std::uint64_t seed = 1; seed <= (full() ? 20U : 1U); ++seed) {
        CAPTURE(seed);
        nat_cluster c{{.behind_nat = 100, .seed = seed}};
        c.net().set_default({.latency_min = 5ms, .latency_max = 40ms, .loss = percent(1)});
        c.start(5s);
        CHECK(c.deaths() == 0);
    }
}

TEST_CASE("relayed traffic for 60 joining members does not count against the relay's own traffic limit") {
    namespace sim = peerkit::sim;
    sim::default_nodes const nodes;
    auto const options = sim::options_for(nodes, 1);
    sim::default_world world{options, nodes};
    world.make_relay(0);
    for (node_index i = 1; i <= 60; ++i) world.put_behind(i, world.add_router({.ports = port_choice::random}));
    world.spawn_many(61, 100ms);

    std::uint64_t peak_bytes = 0;
    for (int period = 0; period < 5; ++period) {
        std::uint64_t const before = period == 0 ? 0 : world.node(0).counters().bytes_sent;
        world.run_for(options.invariants.period);
        peak_bytes = std::max(peak_bytes, world.node(0).counters().bytes_sent - before);
    }

    REQUIRE(peak_bytes > options.invariants.datagram_bytes);
    CHECK(world.violations().empty());
}

TEST_CASE("membership invariants hold behind NAT under random faults") {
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
