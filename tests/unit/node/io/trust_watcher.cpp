// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reloading a running node's access files.
#include <peerkit/node/io/trust_watcher.hpp>

#include "support/scratch_directory.hpp"
#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

using namespace net_test;
using names_list = std::vector<std::string>;

TEST_CASE("a node reloads its allow and deny files, and logs invalid lines") {
    asio::io_context loop;
    tests::scratch_directory const scratch;
    node b = make(loop.get_executor(), quick("b"));
    node c = make(loop.get_executor(), quick("c", {b.local()}));
    scratch.write("allow", b.id().to_string() + "\n");
    scratch.write("deny", "");
    node_config config = quick("a", {b.local()});
    config.allow_file = scratch.path("allow");
    config.deny_file = scratch.path("deny");
    node a = make(loop.get_executor(), std::move(config));
    names_list warnings;
    a.on_notice([&](peerkit::discovery::notice const& n) { warnings.push_back(to_string(n)); });
    for (node* n : {&a, &b, &c}) REQUIRE(n->start());
    REQUIRE(warnings.size() == 1);
    CHECK(warnings[0].find("do not admit its own id, " + a.id().to_string()) != std::string::npos);
    REQUIRE(eventually(loop, [&] { return b.alive_count() == 3 && a.alive_count() > 1; }));
    CHECK(names(a) == names_list{"a", "b"});

    scratch.write("allow", a.id().to_string() + "\n" + b.id().to_string() + "\n" + c.id().to_string() + "  # new\n");
    CHECK(eventually(loop, [&] { return a.alive_count() == 3; }));
    scratch.write("allow", "c\n" + a.id().to_string() + "\n" + b.id().to_string() + "\n" + c.id().to_string());
    CHECK(eventually(loop, [&] { return warnings.size() == 2; }));
    CHECK(warnings[1].find("allow:1: \"c\": write") != std::string::npos);
    scratch.write("deny", b.id().to_string());
    CHECK(eventually(loop, [&] { return names(a) == names_list{"a", "c"}; }));
}
