// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Splits a simulated cluster of twenty nodes and heals it, in virtual time. The exit status is 0 if it healed.
//
//   simulate_partition [seed]
#include <peerkit/sim/default_world.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <exception>
#include <iomanip>
#include <iostream>
#include <string_view>

namespace gossip = peerkit::gossip;
namespace sim = peerkit::sim;
using namespace std::chrono_literals;

constexpr sim::node_index half = 10;

int main(int argc, char** argv) try {
    std::uint64_t const seed = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1;
    sim::default_nodes const nodes;
    sim::default_world world{sim::options_for(nodes, seed), nodes};

    std::size_t deaths = 0;
    std::size_t returns = 0;
    bool was_split = false;
    world.on_event([&](sim::node_index, gossip::event const& event) {
        if (event.kind == gossip::event_kind::member_dead) ++deaths;
        if (event.kind == gossip::event_kind::member_up && was_split) ++returns;
    });

    auto const print = [&](std::string_view text) {
        std::cout << std::setw(12) << sim::trace::seconds(world.elapsed()) << " s  " << text << '\n';
    };
    auto const all_see_all = [&] { return world.all_see_all(); };
    auto const each_half_is_dead_for_the_other = [&] { return deaths == 2 * half * half; };

    print("20 nodes start; all discover the first one");
    world.spawn_many(2 * half);
    if (!world.run_until(all_see_all, 1min)) {
        std::cout << "they did not find each other\n";
        return EXIT_FAILURE;
    }
    print("all see all");
    world.run_for(10s);

    was_split = true;
    for (sim::node_index node = 0; node < half; ++node) {
        world.net().set_group(node, 1);
    }
    print("the network is cut: ten nodes on either side");
    if (!world.run_until(each_half_is_dead_for_the_other, 5min)) {
        std::cout << "the halves went on hoping\n";
        return EXIT_FAILURE;
    }
    print("each side has given up the other");
    world.run_for(10min);
    print("ten minutes later: still two clusters of ten");

    world.net().heal();
    print("the network is whole again");
    if (!world.run_until(all_see_all, 5min)) {
        std::cout << "it did not heal\n";
        return EXIT_FAILURE;
    }
    print("all see all");

    std::cout << '\n' << deaths << " deaths were announced and " << returns << " members came back; ";
    std::cout << world.statistics().datagrams_sent << " datagrams, " << world.violations().size() << " violations; ";
    std::cout << "seed " << seed << ", trace ";
    std::cout << std::hex << std::setfill('0') << std::setw(16) << world.trace_hash() << '\n';
    return world.violations().empty() ? EXIT_SUCCESS : EXIT_FAILURE;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
