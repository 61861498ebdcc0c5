// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reading a part of a line, and of what is said of refused labels. peers_text.cpp has the grammar.
#include <peerkit/discovery/detail/peer_words.hpp>

#include "support/peer_entry_text.hpp"

#include <doctest/doctest.h>

#include <string_view>

namespace discovery = peerkit::discovery;

TEST_CASE("what is said of a label names its limit") {
    using peerkit::core_error;
    CHECK(discovery::detail::peer_advice("", {core_error::too_long, 40, "label key"}) ==
          "a label key is limited to 31 bytes, and this one has 40");
    CHECK(discovery::detail::peer_advice("", {core_error::too_long, 200, "label value"}) ==
          "a label value is limited to 127 bytes, and this one has 200");
    CHECK(discovery::detail::peer_advice("", {core_error::too_long, 17, "labels"}) ==
          "a peer can have at most 16 labels");
}

TEST_CASE("only the part of the text that is asked for is read, with its line and offset") {
    constexpr std::string_view text = "a, [b:0 c zone=x], d";
    discovery::detail::peers_found found{8};
    discovery::detail::peer_words words{text, 7000, found};
    words.read(4, 16, 3);
    auto const list = found.take();
    REQUIRE(list);
    REQUIRE(list->entries.size() == 1);
    CHECK(to_string(list->entries[0]) == "c:7000 zone=x");
    REQUIRE(list->refused.size() == 1);
    CHECK(list->refused[0].text == "b:0");
    CHECK(list->refused[0].offset == 4);
    CHECK(list->refused[0].line == 3);
}
