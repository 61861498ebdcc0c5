// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of node::node_logic: a node with its policies; what it does is tested with node_core.
#include <peerkit/node/node_logic.hpp>

#include <doctest/doctest.h>

#include <concepts>
#include <utility>

#include <support/stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {
using logic = node::node_logic<fake_policies<gossip::allow_list>>;
} // namespace

TEST_CASE("a node has the policies that it was made with") {
    puppet const listed{1}, unlisted{2};
    basic_stage<logic> s{logic::options{}, gossip::allow_list{{listed.id()}}};
    REQUIRE(s.start());
    CHECK((*s).handler().admits(listed.id()));
    CHECK_FALSE((*s).handler().admits(unlisted.id()));
}

TEST_CASE("a node goes on working after it was moved") {
    puppet const listed{1};
    basic_stage<logic> s{logic::options{}, gossip::allow_list{{listed.id()}}};
    REQUIRE(s.start());
    logic moved{std::move(*s)};
    CHECK(moved.running());
    CHECK(moved.id() == moved.engine().id());
    gossip::outbox out;
    moved.leave(s.now(), out);
    CHECK_FALSE(moved.running());
}
