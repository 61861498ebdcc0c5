// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of batches of changed members, without a node.
#include <peerkit/node/io/change_feed.hpp>

#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <memory>
#include <vector>

using namespace std::chrono_literals;
using peerkit::gossip::event_kind;
using peerkit::net::change_feed;

TEST_CASE("a feed batches several changes into one call, and makes none once closed") {
    asio::io_context loop;
    std::vector<std::size_t> batches;
    auto const feed = std::make_shared<change_feed>(
        loop.get_executor(), [&](auto batch) { batches.push_back(batch.size()); },
        peerkit::gossip::member_changes::options{.quiet = 20ms});
    std::array<std::byte, peerkit::node_id::size> key{};
    for (int i = 1; i <= 3; ++i) {
        key[0] = static_cast<std::byte>(i);
        feed->push({.kind = event_kind::member_up, .subject = peerkit::node_id::from_bytes(key)});
    }
    CHECK(net_test::runs_out(loop));
    CHECK(batches == std::vector<std::size_t>{3});
    feed->push({.kind = event_kind::member_dead, .subject = peerkit::node_id::from_bytes(key)});
    feed->close();
    CHECK(net_test::runs_out(loop));
    CHECK(batches.size() == 1);
}
