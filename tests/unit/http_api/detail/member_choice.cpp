// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which members a request chooses.
#include <peerkit/http_api/detail/member_choice.hpp>

#include "unit/http_api/generated_members.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

using peerkit::net::member_choice;

namespace {

member_choice choice_of(std::string const& parameters) {
    auto const target = peerkit::request_target::parse("/members?" + parameters);
    REQUIRE(target);
    peerkit::parameter_reader from{*target};
    member_choice choice = member_choice::read(from);
    REQUIRE_FALSE(from.finish());
    return choice;
}

} // namespace

TEST_CASE("parameters become a query over members") {
    auto const target = peerkit::request_target::parse("/members?role=db,web&name=db*&capability=ssd&service=sql&"
                                                       "passing&stable&departed=yes&nearest=3&filter=zone%3Da");
    REQUIRE(target);
    peerkit::parameter_reader from{*target};
    auto const choice = member_choice::read(from);
    CHECK_FALSE(from.finish());
    CHECK(choice.query.role == "db,web");
    CHECK(choice.query.name == "db*");
    CHECK(choice.query.capability == "ssd");
    CHECK(choice.query.service == "sql");
    CHECK(choice.query.passing);
    CHECK(choice.query.stable);
    CHECK(choice.query.departed);
    CHECK_FALSE(choice.query.labels.empty());
    CHECK(choice.nearest == 3);
    CHECK_FALSE(choice.explain);
}

TEST_CASE("a parameter that cannot be read is refused by its name, and never means all members") {
    for (std::string const name :
         {"filter", "name", "role", "passing", "nearest", "explain", "id", "impaired", "fliter"}) {
        auto const target = peerkit::request_target::parse("/members?" + name + "===");
        REQUIRE(target);
        peerkit::parameter_reader from{*target};
        (void)member_choice::read(from);
        auto const fault = from.finish();
        REQUIRE(fault);
        CHECK(fault->why.find(name) != std::string::npos);
    }
}

TEST_CASE("the index selects the same members as a scan") {
    using peerkit::gossip::member_view;
    auto const cluster = api_test::generated_members(400);
    auto const all = cluster.members({.departed = true});
    std::string const id = all[7].id().to_string();
    for (std::string const states : {"alive", "suspect", "dead,left", "suspect,left", "alive,suspect,dead,left"}) {
        for (std::string const& prefix :
             std::vector<std::string>{"", "0", "f", "abcdef01", "abcdef017", id.substr(0, 5), id}) {
            for (std::string const filter : {"", "&impaired", "&role=db", "&name=db3,db9", "&name=db1*&impaired"}) {
                std::string const parameters =
                    ("state=" + states).append(prefix.empty() ? "" : "&id=").append(prefix).append(filter);
                CAPTURE(parameters);
                member_choice const choice = choice_of(parameters);
                std::multiset<peerkit::node_id> chosen, expected;
                choice.for_each(cluster, [&](member_view const& m) { chosen.insert(m.id()); });
                for (member_view const& m : all) {
                    if (filter.ends_with("impaired") && m.impairment() == peerkit::gossip::impairment::none) continue;
                    if (states.find(to_string(m.state())) != std::string::npos && choice.query.matches(m) &&
                        m.id().to_string().starts_with(prefix))
                        expected.insert(m.id());
                }
                CHECK(chosen == expected);
            }
        }
    }
    for (auto const state : {peerkit::membership::member_state::dead, peerkit::membership::member_state::left}) {
        auto const has_role = [&](member_view const& m) { return m.state() == state && m.record().has_role("db"); };
        CHECK(choice_of("role=db").count(cluster, state) ==
              static_cast<std::size_t>(std::ranges::count_if(all, has_role)));
    }
}

TEST_CASE("the nearest members are other members, in the order of their RTTs") {
    auto const cluster = api_test::generated_members(400);
    std::vector<peerkit::duration> nearest, all;
    choice_of("nearest=3").for_each(cluster, [&](auto const& m) {
        nearest.push_back(m.round_trip().value().smoothed);
    });
    for (auto const& m : cluster.members({.others = true, .unsuspected = true})) {
        if (auto const rtt = m.round_trip()) all.push_back(rtt->smoothed);
    }
    std::ranges::sort(all);
    all.resize(3);
    CHECK(nearest == all);
}
