// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of entries as text; peers_text.cpp reads them back.
#include <peerkit/discovery/peer_entry.hpp>

#include "support/peer_entry_text.hpp"

#include <doctest/doctest.h>

namespace discovery = peerkit::discovery;

TEST_CASE("an entry is printed with its labels, in quotes where they are needed") {
    discovery::peer_entry const entry{*peerkit::endpoint::parse("db1"),
                                      {{"zone", "a"}, {"note", "a;b"}, {"said", "\"x\\"}, {"none", ""}}};
    CHECK(to_string(entry) == R"(db1:9000 zone=a note="a;b" said="\"x\\" none=)");
}

TEST_CASE("a refused entry without advice of its own gets that of its error") {
    auto const why = peerkit::endpoint::parse("db1:x").error();
    CHECK(to_string(discovery::refused_entry{0, 0, "db1:x", why, 3}) ==
          "line 3: \"db1:x\": 'x' is not a port: write a number from 1 to 65535 after the ':'");
}
