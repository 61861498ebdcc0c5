// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how topics and maps live and end with their node.
#include <peerkit/data/io/data_link.hpp>

#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <doctest/doctest.h>

#include <optional>
#include <vector>

#include "unit/net/nodes.hpp"

using namespace net_test;
using peerkit::net::net_error;
using peerkit::net::replicated_map;

TEST_CASE("a name is free again when its map is destroyed") {
    three_nodes s;
    {
        auto const first = replicated_map::open(s.a, "m");
        CHECK(replicated_map::open(s.a, "m").error() == peerkit::data::data_error::name_in_use);
    }
    CHECK(replicated_map::open(s.a, "m"));
}

TEST_CASE("a map can be read after its node is destroyed, and takes no write") {
    asio::io_context loop;
    std::optional<node> own = make(loop.get_executor(), quick("own"));
    auto map = replicated_map::open(*own, "m").value();
    REQUIRE(own->start());
    REQUIRE(map.set("k", "v"));
    own.reset();
    loop.run();
    CHECK(map.get("k") == "v");
    CHECK(map.set("k", "w").error() == net_error::stopped);
}

TEST_CASE("calls that wait end when their map is destroyed") {
    three_nodes s;
    std::vector<peerkit::error> ends;
    auto const note = [&](auto const& how) { ends.push_back(how.error()); };
    {
        auto map = replicated_map::open(s.a, "m").value();
        auto parts = peerkit::net::partitioned_map::open(s.a, "p", {.timeout = 1h}).value();
        REQUIRE(map.set("k", "v"));
        map.confirm(1, 1h, note);
        parts.set("k", "v", note);
        s.loop.poll();
    }
    REQUIRE(eventually(s.loop, [&] { return ends.size() == 2; }));
    CHECK(ends == std::vector<peerkit::error>(2, net_error::stopped));
}
