// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Wrong callbacks and completion tokens get one sentence each.
// expect: peerkit: the last argument is not a completion token
// expect: peerkit: a completion handler cannot be a coroutine
// expect: peerkit: this coroutine handler must return asio::awaitable<void>
// expect: peerkit: the handler has the wrong parameters
// expect: (?:peerkit: this callback cannot be a coroutine.*?){8}
#include <peerkit/net/thread_map.hpp>
#include <peerkit/net/thread_owners.hpp>
#include <peerkit/net/thread_partitioned_map.hpp>
#include <peerkit/net/thread_pubsub.hpp>
#include <peerkit/net/thread_replicated_map.hpp>

#include <chrono>

using namespace peerkit;

#if PEERKIT_COMPILE_FAIL
using callback_result = asio::awaitable<void>;
using watcher_result = asio::awaitable<int>;
using watcher_argument = int;
constexpr int timeout = 5;
#else
using callback_result = void;
using watcher_result = asio::awaitable<void>;
using watcher_argument = net::map_change;
constexpr std::chrono::seconds timeout{5};
#endif

/// A compiler reports each instantiation once, so `Use` tells otherwise equal ones apart.
template <int Use = 0>
struct callback {
    template <typename... Args>
    callback_result operator()(Args const&...) const;
};
watcher_result with_result(net::map_change const&);
void with_argument(watcher_argument const&);

void on_executor(net::node& node, net::partitioned_map& map) {
    (void)node.request(node.id(), "time", "", timeout);
    map.get("key", callback{});
    (void)map.watch("", with_result);
    (void)map.watch("", with_argument);
    (void)node.follow_self(callback{});
}

void polled(net::node_thread& node) {
    (void)net::node_thread::start({}, callback{});
    node.on_event(callback<1>{});
    (void)net::thread_pubsub::open(node)->subscribe("", callback{});
    (void)net::thread_replicated_map::open(node, "m")->watch("", callback{});
    (void)net::thread_partitioned_map::open(node, "m")->watch("", callback<1>{});
    net::thread_map{node, "m"}.on_change(callback{});
    net::thread_owners{node}.on_moved(callback{});
}
