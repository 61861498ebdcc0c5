// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of collecting the entries of a list up to a limit.
#include <peerkit/discovery/detail/peers_found.hpp>

#include <doctest/doctest.h>

#include <string>

namespace discovery = peerkit::discovery;
using discovery::detail::peers_found;
using peerkit::core_error;

namespace {

discovery::peer_entry entry(char const* text) { return {*peerkit::endpoint::parse(text), {}}; }

} // namespace

TEST_CASE("entries beyond the limit are counted, refused ones included") {
    peers_found found{2};
    CHECK(found.empty());
    found.add(entry("a"));
    found.refuse({2, 1, "b:0"}, core_error::bad_port, "advice");
    peers_found full = found;
    CHECK(full.take()->size() == 2);
    found.add(entry("c"));
    found.refuse({8, 2, "d:0"}, core_error::bad_port, "advice");
    auto const list = found.take();
    REQUIRE_FALSE(list);
    CHECK(list.error() == discovery::discovery_error::too_large);
    CHECK(list.error().message().find(": 4; the limit is 2 (entries)") != std::string::npos);
}

TEST_CASE("an entry that is taken back leaves no doubt behind, and its number to the next one") {
    peers_found found{4};
    found.add(entry("a"));
    found.doubt({3, 1, "b"}, core_error::bad_port, "advice");
    found.add(entry("b"));
    found.take_back();
    found.refuse({3, 1, "b 9100"}, core_error::bad_port, "advice");
    auto const list = found.take();
    REQUIRE(list);
    CHECK(list->entries.size() == 1);
    CHECK(list->doubtful.empty());
    REQUIRE(list->refused.size() == 1);
    CHECK(list->refused[0].index == 1);
}

TEST_CASE("of a refused entry, 128 bytes of its first line are kept") {
    peers_found found{4};
    found.refuse({0, 1, "left\nright"}, core_error::bad_port, "advice");
    std::string const wide(200, 'x');
    found.refuse({11, 3, wide}, core_error::bad_port, "advice");
    auto const list = found.take();
    REQUIRE(list);
    CHECK(list->refused[0].text == "left");
    CHECK(list->refused[1].text == wide.substr(0, 128));
}
