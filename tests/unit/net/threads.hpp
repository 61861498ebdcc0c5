// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Nodes on threads of their own, for tests.
#ifndef PEERKIT_TESTS_UNIT_NET_THREADS_HPP
#define PEERKIT_TESTS_UNIT_NET_THREADS_HPP

#include <peerkit/net/node_thread.hpp>

#include "unit/net/nodes.hpp"

#include <doctest/doctest.h>

#include <utility>
#include <vector>

namespace net_test {

using peerkit::net::node_thread;

inline node_thread start_thread(node_config config) {
    return peerkit::net::or_throw(node_thread::start(std::move(config)));
}

/// Calls `poll` of these nodes until something is true.
template <typename Done>
bool polled_until(std::vector<node_thread*> const& nodes, Done done) {
    auto const end = steady::now() + patience;
    while (!done()) {
        if (steady::now() > end) return false;
        for (node_thread* n : nodes) n->poll(5ms);
    }
    return true;
}

struct pair_of_threads {
    node_thread a = start_thread(quick("a"));
    node_thread b = start_next("b");

    pair_of_threads() {
        REQUIRE(becomes_true([&] { return a.members()->size() == 2 && b.members()->size() == 2; }));
    }
    [[nodiscard]] node_thread start_next(char const* name) {
        return start_thread(quick(name, {a.call([](node& n) { return n.local(); })}));
    }
};

} // namespace net_test

#endif
