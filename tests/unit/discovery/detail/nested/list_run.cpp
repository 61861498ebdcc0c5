// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how a list of strategies runs, for a list whose length is known at run time.
#include <peerkit/discovery/detail/nested.hpp>

#include "support/run_strategy.hpp"
#include "support/scripted_strategy.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace discovery = peerkit::discovery;
using discovery::any_strategy;
using discovery::discovery_error;
using discovery::detail::list_order;
using discovery::detail::list_strategy;
using namespace std::chrono_literals;
using namespace peerkit_test;

namespace {

using some = list_strategy<discovery::detail::strategy_vector>;
static_assert(discovery::check_strategy<some>());

std::vector<any_strategy> three() {
    std::vector<any_strategy> all;
    all.emplace_back(scripted("a", {fails(discovery_error::timed_out, 1s)}));
    all.emplace_back(scripted("b", {finds({somebody("two", 2)}, 2s)}));
    all.emplace_back(scripted("c", {finds({somebody("three", 3)}, 4s)}));
    return all;
}

TEST_CASE("strategies run one after the other until one finds a peer") {
    some list{list_order::first_of, three()};
    CHECK(list.name() == "first_of");
    auto const report = run(list, silence);
    CHECK(names(report) == std::vector<std::string>{"two"});
    CHECK(report.took == 250ms + 2s);
}

TEST_CASE("strategies run at the same time, and their candidates come in the order of the list") {
    some list{list_order::all_of, three()};
    CHECK(list.name() == "all_of");
    auto const report = run(list, silence);
    CHECK(names(report) == std::vector<std::string>{"two", "three"});
    CHECK(report.took == 4s);
}

TEST_CASE("all strategies have their last run at the same time, also those that were not tried") {
    for (list_order const order : {list_order::first_of, list_order::all_of}) {
        std::vector<any_strategy> both;
        for (auto const time : {2s, 3s}) {
            auto leaves = scripted("a", {finds({})});
            leaves.parting = finds({}, time);
            both.emplace_back(std::move(leaves));
        }
        some list{order, std::move(both)};
        CHECK(run_farewell(list, silence).took == 3s);
    }
}

TEST_CASE("an empty list fails, and does not wait") {
    some list{list_order::all_of, std::vector<any_strategy>{}};
    CHECK(run(list, silence).answer.error() == discovery_error::all_failed);
}

} // namespace
