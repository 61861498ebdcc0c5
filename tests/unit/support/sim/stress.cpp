// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of sim/stress.hpp and of snapshots, with toy nodes.
#include <support/sim/stress.hpp>

#include <support/sim/plan.hpp>

#include <doctest/doctest.h>

#include "sim/toy_node.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct stressed_toys : toy::world {
    explicit stressed_toys(std::size_t count) : toy::world{{.seed = 4}, toy::make} {
        sim::snapshots_of(*this).allow(1);
        spawn_many(count);
        run_for(10s);
    }
};

} // namespace

TEST_CASE("short-lived nodes have all ended for good when their time is over") {
    stressed_toys w{2};
    sim::short_lives(w, 12, 17s);
    w.run_for(8s);
    CHECK(w.running() > 2);
    w.run_for(9s);
    sim::put_right(w);
    CHECK(w.size() == 14);
    CHECK(w.running() == 2);
}

TEST_CASE("a node that flaps between deaf and well receives only in its good spells") {
    stressed_toys w{3};
    sim::flap_deaf(w, 1, 3s, 12s);
    w.run_for(100ms);
    auto const before = w.statistics(1).datagrams_received;
    w.run_for(2800ms);
    CHECK(w.statistics(1).datagrams_received == before);
    w.run_for(3s);
    CHECK(w.statistics(1).datagrams_received > before);
}

TEST_CASE("heavy-tailed outages have the given median, and a few are far longer") {
    stressed_toys w{2};
    sim::heavy_tailed_outages(w, 1, 2s, 1h);
    std::vector<duration> outages;
    while (auto const outage = w.run_until([&] { return !w.net().is_cut(0, 1); }, 1h, 100ms)) {
        outages.push_back(*outage);
        if (!w.run_until([&] { return w.net().is_cut(0, 1); }, 11s, 100ms)) break;
    }
    std::ranges::sort(outages);
    CHECK(outages[outages.size() / 2] > 1500ms);
    CHECK(outages[outages.size() / 2] < 2500ms);
    CHECK(outages.back() > 20s);
}

TEST_CASE("a mass failure leaves one node in twenty, and at least two") {
    for (std::size_t const survivors : {2U, 4U}) {
        stressed_toys w{survivors == 2 ? 10U : 84U};
        sim::fail_most(w, sim::failure_mode::powered_off, 5s);
        CHECK(w.running() == survivors);
        w.run_for(5s);
        CHECK(w.running() == w.size());
    }
}

TEST_CASE("starvation limits the CPU for a while") {
    stressed_toys w{3};
    sim::starve(w, 1, 1, 5s);
    CHECK(sim::cpu_of(w).is_limited(1));
    CHECK_FALSE(sim::cpu_of(w).is_limited(0));
    sim::starve_host(w, 100, 5s);
    CHECK(sim::cpu_of(w).is_limited(0));
    w.run_for(5s);
    CHECK_FALSE(sim::cpu_of(w).is_limited(1));
}

TEST_CASE("a reverted node forgets what it learnt after the snapshot, and learns it again") {
    for (auto const clock : {sim::revert_clock::shows_gap, sim::revert_clock::hides_gap}) {
        stressed_toys w{3};
        time_point const taken_at = w.clock_of(1);
        sim::revert_after(w, 1, clock, 20s);
        sim::node_index const late = w.spawn();
        w.run_for(20s - 1ns);
        REQUIRE(w.counts(1, late));
        w.run_for(1ns);
        CHECK_FALSE(w.counts(1, late));
        CHECK(w.counts(1, 2));
        CHECK(sim::snapshots_of(w).reverted_at(1) == w.elapsed());
        CHECK(w.clock_of(1) - taken_at == (clock == sim::revert_clock::shows_gap ? 20s : 0s));
        w.run_for(10s);
        CHECK(w.counts(1, late));
        w.check_all();
        CHECK(w.violation_count() == 0);
    }
}

TEST_CASE("the streams in a snapshot break after the revert") {
    stressed_toys w{2};
    w.call(1, [&](toy::node& n, time_point, gossip::outbox& out) {
        n.logs = true;
        n.dial(7, w.endpoint_of(0), out);
    });
    w.run_for(1s);
    sim::revert_after(w, 1, sim::revert_clock::shows_gap, 1s);
    w.run_for(2s);
    CHECK(w.open_streams(1) == 0);
    CHECK(std::ranges::any_of(w.node(1).log, [](std::string const& line) { return line.starts_with("closed 7"); }));
}

TEST_CASE("a snapshot has to be allowed, and is good for one revert within its run") {
    stressed_toys w{2};
    CHECK_FALSE(sim::snapshots_of(w).take(0));
    CHECK_FALSE(sim::snapshots_of(w).revert(1));
    CHECK(sim::snapshots_of(w).take(1));
    CHECK(sim::snapshots_of(w).revert(1));
    CHECK_FALSE(sim::snapshots_of(w).revert(1));
    REQUIRE((w.crash(1) && w.restart(1) && sim::snapshots_of(w).take(1)));
    REQUIRE((w.crash(1) && w.restart(1)));
    CHECK_FALSE(sim::snapshots_of(w).revert(1));
}

TEST_CASE("stress only adds to the plan of a seed, and eight seeds cover all its kinds") {
    std::string programs;
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
        sim::plan stressed = sim::plan::draw(seed, {.stress = true});
        programs += stressed.code();
        std::erase_if(stressed.incidents, [](auto const& i) { return i.what >= sim::incident_kind::short_lives; });
        CHECK(stressed.incidents == sim::plan::draw(seed).incidents);
        CHECK(sim::plan::draw(seed).costed_incidents().empty());
    }
    for (std::string const kind : {"short_lives", "go_deaf", "flap_deaf", "heavy_tailed_outages", "fail_most", "starve",
                                   "starve_host", "revert"})
        CHECK(programs.find("sim::incident_kind::" + kind + ",") != std::string::npos);
    CHECK(programs.find("sim::snapshots_of(world).allow(") != std::string::npos);
}
