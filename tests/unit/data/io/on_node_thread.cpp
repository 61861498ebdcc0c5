// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of objects on the thread of a node.
#include <peerkit/data/io/on_node_thread.hpp>

#include <peerkit/net/pubsub.hpp>

#include <doctest/doctest.h>

#include "unit/net/threads.hpp"

using namespace net_test;
using remote = peerkit::net::detail::on_node_thread<node, peerkit::net::pubsub>;

TEST_CASE("an object on a node's thread exists until its owner is destroyed") {
    node_thread own = start_thread(quick("own"));
    auto const open = [&] { return remote::make(own, [](node& n) { return peerkit::net::pubsub::open(n); }); };
    auto first = open().value();
    CHECK(first->call([](auto&) { return std::this_thread::get_id(); }) != std::this_thread::get_id());
    CHECK(open().error() == peerkit::data::data_error::name_in_use);
    first.reset();
    CHECK(open());
}
