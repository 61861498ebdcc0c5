// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of yes and no.
#include <peerkit/core/detail/flag_text.hpp>

#include <doctest/doctest.h>

#include <string_view>

using peerkit::parse_flag;

TEST_CASE("yes and no are read in every spelling, in upper and lower case") {
    static_assert(parse_flag("yes") == true);
    for (std::string_view const text : {"yes", "true", "on", "1", "y", "t", "enable", "enabled", "TRUE", "Yes", "oN"})
        CHECK(parse_flag(text) == true);
    for (std::string_view const text :
         {"no", "false", "off", "0", "n", "f", "disable", "disabled", "FALSE", "No", "oFF"}) {
        CHECK(parse_flag(text) == false);
    }
}

TEST_CASE("another word is neither yes nor no") {
    for (std::string_view const text : {"", "2", "ye", "yess", "tru", "yes ", " no", "enables", "00"}) {
        CAPTURE(text);
        CHECK(parse_flag(text) == std::nullopt);
    }
}
