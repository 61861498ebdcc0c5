// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of sim/cpu.hpp, on its own and in a world of toy nodes.
#include <support/sim/cpu.hpp>

#include <doctest/doctest.h>

#include "sim/toy_node.hpp"

#include <chrono>
#include <cstdint>
#include <map>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct three_machines : sim::detail::cpu_scheduler {
    using wakeups = std::map<sim::node_index, duration>;

    three_machines() : cpu_scheduler{3ms} {
        for (int i = 0; i < 3; ++i) add();
    }
    wakeups run() {
        wakeups woken;
        for (time_point now = next_time(); now != never; now = next_time()) {
            if (sim::node_index const i = take_runnable(now); i != sim::nobody) woken[i] = now.time_since_epoch();
        }
        return woken;
    }
};

/// Node 1 has worked for 10 ms at a hundredth of a core, so it waits for about a second.
struct starved_pair : toy::world {
    starved_pair() : toy::world{{.seed = 2}, toy::make} {
        auto& cpu = sim::cpu_of(*this, {.input = 10ms});
        spawn_many(2);
        run_for(5s);
        cpu.set_limit(1, 10);
        call(1, [](toy::node& n, time_point, gossip::outbox& out) {
            n.logs = true;
            n.dial(7, sim::population<toy::node>::endpoint_of(0), out);
        });
    }
};

} // namespace

TEST_CASE("a machine waits once it owes a time slice, until its limit has paid for all of it") {
    three_machines cpu;
    cpu.set_limit(0, 100, {});
    CHECK_FALSE(cpu.is_limited(1));
    CHECK_FALSE(cpu.charge(0, 2ms, {}));
    CHECK(cpu.charge(0, 2ms, {}));
    CHECK(cpu.run() == three_machines::wakeups{{0, 40ms}});
}

TEST_CASE("machines share the host equally, and none uses more than a core") {
    three_machines cpu;
    cpu.set_host_limit(2000, {});
    CHECK(cpu.charge(0, 4ms, {}));
    CHECK(cpu.charge(1, 10ms, {}));
    CHECK(cpu.charge(2, 20ms, {}));
    CHECK(cpu.run() == three_machines::wakeups{{0, 6ms}, {1, 12ms}, {2, 22ms}});
}

TEST_CASE("the stricter of a machine's limit and its share of the host applies") {
    three_machines cpu;
    cpu.set_host_limit(100, {});
    cpu.set_limit(0, 10, {});
    cpu.set_limit(1, 1000, {});
    CHECK(cpu.charge(0, 5ms, {}));
    CHECK(cpu.charge(1, 5ms, {}));
    CHECK(cpu.run() == three_machines::wakeups{{0, 500ms}, {1, 100ms}});
}

TEST_CASE("a changed limit applies to the remaining debt, and a process that ends owes nothing") {
    three_machines cpu;
    cpu.set_host_limit(200, {});
    CHECK(cpu.charge(0, 10ms, {}));
    CHECK(cpu.charge(1, 10ms, {}));
    cpu.end_run(1, time_point{50ms});
    cpu.set_host_limit(500, time_point{50ms});
    CHECK(cpu.run() == three_machines::wakeups{{0, 60ms}});
}

TEST_CASE("a key is agreed once for each pair of runs") {
    three_machines cpu;
    CHECK(cpu.agrees_key(0, 1));
    CHECK_FALSE(cpu.agrees_key(0, 1));
    cpu.end_run(1, {});
    CHECK(cpu.agrees_key(0, 1));
}

TEST_CASE("without a limit, work is counted but changes nothing") {
    toy::world cheap{{.seed = 2}, toy::make};
    toy::world costly{{.seed = 2}, toy::make};
    auto const& cpu = sim::cpu_of(cheap);
    sim::cpu_of(costly, {.input = 1s});
    for (toy::world* const w : {&cheap, &costly}) {
        w->spawn_many(4);
        w->run_for(10s);
    }
    CHECK(cheap.trace_hash() == costly.trace_hash());
    sim::node_statistics const& counts = cheap.statistics(1);
    CHECK(cpu.time_used(1) == 30us * counts.calls + 15us * counts.datagrams_sent);
    CHECK(cpu.time_used() > cpu.time_used(1));
}

TEST_CASE("a saturated host does the work that its limit allows, and recovers when the limit is lifted") {
    toy::world w{{.seed = 2}, toy::make};
    sim::cpu_of(w, {.input = 2ms}).set_host_limit(10);
    w.spawn_many(8);
    w.run_for(100s);
    CHECK(sim::cpu_of(w).time_used() > 950ms);
    CHECK(sim::cpu_of(w).time_used() < 1050ms);
    CHECK(w.node(0).ticked_late > 1s);
    sim::cpu_of(w).set_host_limit(0);
    w.run_for(0s);
    for (sim::node_index i = 0; i < w.size(); ++i) CHECK_FALSE(sim::cpu_of(w).is_waiting(i));
}

TEST_CASE("waiting for the CPU is not a pause, and the kernel completes TCP handshakes meanwhile") {
    starved_pair w;
    w.run_for(500ms);
    CHECK(sim::cpu_of(w).is_waiting(1));
    CHECK_FALSE(w.paused(1));
    CHECK_FALSE(w.resume(1));
    CHECK(w.open_streams(0) == 1);
    CHECK(w.node(1).log.empty());
    sim::cpu_of(w).set_limit(1, 0);
    w.run_for(0s);
    CHECK(w.node(1).logged("opened 7") == 1);
    CHECK(w.violation_count() == 0);
}

TEST_CASE("a paused node stays suspended when its turn on the CPU comes") {
    starved_pair w;
    REQUIRE(w.pause(1));
    w.run_for(5s);
    CHECK_FALSE(sim::cpu_of(w).is_waiting(1));
    CHECK(w.node(1).log.empty());
    REQUIRE(w.resume(1));
    w.run_for(0s);
    CHECK_FALSE(w.node(1).log.empty());
}
