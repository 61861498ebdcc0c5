// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of choosing names.
#include <peerkit/core/detail/name_list.hpp>

#include <doctest/doctest.h>

#include <array>
#include <string>
#include <string_view>

using peerkit::core_error;
using peerkit::in_name_list;
using peerkit::parse_name_list;

TEST_CASE("a list has its names, and those that match one of its patterns") {
    CHECK(in_name_list("db1", "db1"));
    CHECK_FALSE(in_name_list("db1", "db"));
    CHECK_FALSE(in_name_list("db", "db1"));
    CHECK(in_name_list("db1,db2", "db2"));
    CHECK(in_name_list("web,db*", "db2"));
    CHECK(in_name_list("*", "db2"));
    CHECK(in_name_list("d?2", "db2"));
    CHECK_FALSE(in_name_list("d?", "db2"));
    CHECK(in_name_list("*b*2", "db12"));
    CHECK_FALSE(in_name_list("", "db1"));
    CHECK(peerkit::has_one_of("web,db", std::array<std::string_view, 2>{"cache", "db"}));
    CHECK_FALSE(peerkit::has_one_of("web,db", std::array<std::string_view, 1>{"cache"}));
}

TEST_CASE("a list is read as people separate and quote names") {
    for (std::string const text : {"db1,web*", " db1 , web* ", "db1 web*", "db1;web*;", "db1|web*", "\"db1\",'web*'",
                                   "[db1, web*]", "\"db1,web*\""}) {
        CAPTURE(text);
        CHECK(parse_name_list(text, 63, "name") == "db1,web*");
    }
}

TEST_CASE("a text that no name can match is refused with the place") {
    auto const refused = [](std::string_view text, core_error why, std::size_t position) {
        CAPTURE(text);
        auto const read = parse_name_list(text, 4, "name");
        REQUIRE_FALSE(read);
        CHECK(read.error() == why);
        CHECK(read.error().position() == position);
    };
    refused("", core_error::empty, 0);
    refused(" , ", core_error::empty, 0);
    refused("db, !web", core_error::bad_character, 4);
    refused("a=b", core_error::bad_character, 1);
    refused("db,cache", core_error::too_long, 5);
}
