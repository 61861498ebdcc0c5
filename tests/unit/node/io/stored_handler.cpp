// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Operations use the associated allocator of their handler.
#include <peerkit/node/io/stored_handler.hpp>

#include "unit/net/counting_allocator.hpp"
#include "unit/net/support.hpp"

#include <peerkit/net/async_call.hpp>

#include <asio/bind_allocator.hpp>
#include <doctest/doctest.h>

#include <optional>

using namespace net_test;
namespace net = peerkit::net;

TEST_CASE("a handler is stored with its allocator, and the memory is free before the handler runs") {
    int blocks = 0;
    std::optional<int> blocks_in_handler;
    {
        asio::io_context loop;
        net::async_call<void>(
            loop.get_executor(), [](net::completer<void> const& done) { done({}); },
            asio::bind_allocator(counting_allocator<char>{blocks},
                                 [&](peerkit::result<void>) { blocks_in_handler = blocks; }));
        CHECK(blocks > 0);
        SUBCASE("the operation completes") {
            loop.run();
            CHECK(blocks_in_handler == 0);
        }
        SUBCASE("the event loop is destroyed first") { CHECK_FALSE(blocks_in_handler); }
    }
    CHECK(blocks == 0);
}
