// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of changes that wait for poll.
#include <peerkit/data/maps/io/polled_changes.hpp>

#include <peerkit/net/partitioned_map.hpp>

#include <doctest/doctest.h>

#include <string>

#include "unit/net/threads.hpp"

using namespace net_test;
using peerkit::net::partitioned_map;

TEST_CASE("a watcher that its map refuses is refused on the calling thread") {
    using changes = peerkit::net::detail::polled_changes<node, partitioned_map>;
    pair_of_threads s;
    auto const map = changes::remote::make(s.a, [](node& n) { return partitioned_map::open(n, "m"); }).value();
    std::string const prefix(peerkit::data::most_key + 1, 'p');
    CHECK(changes::watch(map, prefix, {}).error() == peerkit::data::data_error::key_too_long);
}
