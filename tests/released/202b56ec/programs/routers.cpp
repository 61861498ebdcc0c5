// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Simulated routers and relays.
#include "../../d8fd2c26/programs/check.hpp"

#include <peerkit/sim/default_world.hpp>
#include <peerkit/sim/routers.hpp>

#include <chrono>

using namespace peerkit;
using namespace std::chrono_literals;

int main() {
    sim::default_nodes nodes;
    nodes.relay_limits.streams = 16;
    sim::default_world world{sim::options_for(nodes, 42), nodes};
    sim::router_index const provider = world.add_router({.ports = sim::port_choice::random});
    world.put_behind(1, world.add_router({.ports = sim::port_choice::kept, .mapping_lasts = 20s, .behind = provider}));
    world.put_behind(2, world.add_router({.ports = sim::port_choice::random}));
    world.put_behind(3, sim::no_router);
    world.make_relay(0);
    world.spawn_many(4);
    auto const meet = [&] { return world.run_until([&] { return world.all_see_all(); }, 2min).has_value(); };
    need(meet() && world.hidden(1) && !world.hidden(3), "nodes behind routers join");
    world.run_for(1min);

    bool arrived = false;
    world.on_deliver([&](sim::node_index at, gossip::delivery const&, byte_view) { arrived = arrived || at == 2; });
    world.call(1, [&](auto& node, time_point now, gossip::outbox& out) {
        need(node.request(world.id_of(2), "ask", as_bytes("x"), 10s, now, out).has_value(), "one asks the other");
    });
    world.run_for(10s);
    need(arrived && world.node(0).counters().bytes_relayed > 0, "the request goes through the relay");

    world.restart_routers(1);
    world.silence_streams(2);
    world.run_for(1min);
    need(meet() && world.violations().empty(), "they stay members when routers restart");
    return checked();
}
