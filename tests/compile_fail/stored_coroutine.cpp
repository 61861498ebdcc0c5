// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The library's handler types refuse a coroutine, which they would never run.
// expect: peerkit: this handler type cannot hold a coroutine
#include <peerkit/net/event_channel.hpp>

#include <asio/awaitable.hpp>

using namespace peerkit;

void store_event_handler(net::event_handler& stored) {
#if PEERKIT_COMPILE_FAIL
    stored = [](gossip::event const&) -> asio::awaitable<void> { co_return; };
#else
    stored = [](gossip::event const&) { return 1; };
    stored = std::function<void(gossip::event const&)>{};
    stored = nullptr;
    stored = {};
#endif
}
