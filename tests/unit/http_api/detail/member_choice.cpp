// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which members a request chooses.
#include <peerkit/http_api/detail/member_choice.hpp>

#include <doctest/doctest.h>

#include <string>

using peerkit::net::member_choice;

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
    for (std::string const name : {"filter", "name", "role", "passing", "nearest", "explain", "fliter"}) {
        auto const target = peerkit::request_target::parse("/members?" + name + "===");
        REQUIRE(target);
        peerkit::parameter_reader from{*target};
        (void)member_choice::read(from);
        auto const fault = from.finish();
        REQUIRE(fault);
        CHECK(fault->why.find(name) != std::string::npos);
    }
}
