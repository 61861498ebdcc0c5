// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Order, coalescing and overflow in the queue of a coroutine handler.
#include <peerkit/io/detail/handler_queue.hpp>

#include "unit/net/support.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>

using namespace net_test;
namespace net = peerkit::net;
using net::detail::handler_queue;

namespace {

struct traced_queue {
    handler_queue::call append(std::string text) {
        return [this, text = std::move(text)] {
            trace += text;
            return asio::awaitable<void>{};
        };
    }
    std::string run() {
        run_ready(loop);
        return std::exchange(trace, {});
    }

    asio::io_context loop;
    std::string trace;
    std::shared_ptr<handler_queue> queue = std::make_shared<handler_queue>(
        handler_queue::options{.spawn = [this](asio::awaitable<void> work) { spawn_on(loop, std::move(work)); },
                               .is_open = [] { return true; },
                               .on_overflow = [this](std::size_t dropped) { return append(std::to_string(dropped)); },
                               .capacity = 3});
};

} // namespace

TEST_CASE_FIXTURE(traced_queue, "a call replaces the waiting one with its key, and its cost") {
    queue->push(append("a"), 2, "key");
    queue->push(append("b"), 1);
    queue->push(append("c"), 2, "key");
    CHECK(run() == "cb");
    queue->push(append("d"), 2, "key");
    CHECK(run() == "d");
}

TEST_CASE_FIXTURE(traced_queue, "a full queue reports the oldest calls as dropped, in their place") {
    for (char const* text : {"a", "b", "c", "d", "a"}) queue->push(append(text), 1, text);
    CHECK(run() == "2cda");
}
