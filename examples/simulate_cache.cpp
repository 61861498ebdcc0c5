// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests the cache of cache.hpp through crashes, a network partition and a graceful shutdown. See docs/testing.md.
#include "cache.hpp"

#include <peerkit/simnet/cluster.hpp>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <string>

namespace sim = peerkit::sim;
using namespace std::chrono_literals;

/// Four caches in a simulated cluster.
struct cache_fixture {
    static constexpr int key_count = 30;

    explicit cache_fixture(std::uint64_t seed) : cluster{seed} { run_until_balanced(); }

    void run_until_balanced() {
        auto const all_balanced = [this] {
            for (sim::node_index machine = 0; machine < cluster.size(); ++machine) {
                if (cluster.up(machine) && !caches[machine].is_balanced(cluster.running())) return false;
            }
            return true;
        };
        cluster.check(cluster.run_until(all_balanced, 2min).has_value(), "rebalancing stalled");
    }

    void set_all(sim::node_index machine, std::string const& value) {
        for (int key = 0; key < key_count; ++key) {
            auto const reply = cluster.run(machine, caches[machine].execute("set", std::to_string(key) + ' ' + value));
            cluster.check(reply == "ok", "a write failed: " + reply);
        }
    }

    void expect_all(sim::node_index machine, std::string const& value) {
        for (int key = 0; key < key_count; ++key) {
            auto const reply = cluster.run(machine, caches[machine].execute("get", std::to_string(key)));
            cluster.check(reply == value, "expected '" + value + "', but read '" + reply + "'");
        }
    }

    sim::cluster cluster;
    sim::deployment<example::cache> caches = cluster.deploy<example::cache>(4);
};

void values_survive_successive_crashes(std::uint64_t seed) {
    cache_fixture test{seed};
    test.set_all(0, "red");
    test.cluster.crash(0);
    test.expect_all(2, "red"); // reads fail over to the other replica

    test.cluster.run_for(15s); // every key gets a second replica again
    test.cluster.crash(1);
    test.expect_all(2, "red");
}

void the_last_write_wins_after_a_partition(std::uint64_t seed) {
    cache_fixture test{seed};
    test.cluster.net().partition({{3}});
    test.cluster.run_for(30s);
    test.set_all(0, "green");
    test.cluster.run_for(1s);
    test.set_all(3, "blue");
    test.expect_all(2, "green");

    test.cluster.net().heal();
    test.cluster.run_for(1min);
    test.expect_all(2, "blue");
}

void values_survive_when_both_replicas_leave(std::uint64_t seed) {
    cache_fixture test{seed};
    test.set_all(0, "red");
    test.cluster.leave(0);
    test.cluster.leave(1);
    test.cluster.run_for(15s);
    test.cluster.check(test.cluster.running() == 2, "a shutdown stalled");
    test.expect_all(2, "red");
}

int main() try {
    for (std::uint64_t const seed : sim::seeds(5)) {
        values_survive_successive_crashes(seed);
        the_last_write_wins_after_a_partition(seed);
        values_survive_when_both_replicas_leave(seed);
    }
    std::cout << "passed\n";
    return EXIT_SUCCESS;
} catch (std::exception const& problem) {
    std::cerr << problem.what() << '\n';
    return EXIT_FAILURE;
}
