// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The sweep: seeds that once went wrong, and the same course for the same plan.
#include "sweep.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "support.hpp"

using namespace sweep;

TEST_CASE("seeds that once went wrong go well") {
    std::ifstream in{std::string{PEERKIT_TEST_DATA} + "/../sim/seeds.txt"};
    std::size_t lived = 0;
    for (std::string line; std::getline(in, line);) {
        std::istringstream words{line};
        std::uint64_t seed = 0;
        std::string what;
        sim::plan_bounds bounds;
        if (!(words >> seed >> bounds.nodes_most >> what)) continue;
        REQUIRE((what == "all" || what == "hosts" || what == "faults"));
        bounds.hosts = what != "faults";
        bounds.handovers = what == "all";
        ++lived;
        sim::verdict const v = run(sim::plan::draw(seed, bounds));
        INFO("tests/sim/run --seeds " << seed << " --nodes " << bounds.nodes_most << (what == "all" ? "" : " --" + what)
                                      << "\n"
                                      << v.report);
        CHECK(v.what == "");
    }
    CHECK(lived >= 4);
}

TEST_CASE("the same plan takes the same course, whoever watches") {
    auto const p = sim::plan::draw(7);
    CHECK(run(p).trace_hash == run(p).trace_hash);
}
