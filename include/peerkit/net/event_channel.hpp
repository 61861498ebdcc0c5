// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A subscription to the events of a node, and the functions that a node calls with events.
#ifndef PEERKIT_NET_EVENT_CHANNEL_HPP
#define PEERKIT_NET_EVENT_CHANNEL_HPP

#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/convert.hpp>

#include <asio/awaitable.hpp>
#include <asio/co_spawn.hpp>
#include <asio/error.hpp>
#include <asio/use_awaitable.hpp>

#include <memory>
#include <optional>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The type of the function that a node calls for every event; see `node_base::on_event`.
using event_handler = plain_function<gossip::event const&>;

/// Keeps a function that a node calls for every event, until this object is destroyed or reset; see
/// `node_base::add_event_handler`.
using event_listener = std::shared_ptr<event_handler const>;

/// The type of the function that a node calls with batches of changed members; see `node_base::on_changes`.
using changes_handler = plain_function<std::span<gossip::member_change const>>;

class event_channel;

/// A subscription to the events of a node, made by `node_base::events`.
///
/// Events wait in a queue until the consumer reads them, so a slow consumer does not delay the node. If the queue is
/// full, the oldest events are dropped, but other events never displace a membership change. The consumer then gets an
/// event of the kind `lagged`, whose `count` is the number of dropped events, and should read the list of members
/// again. Use a subscription from one coroutine at a time, on any executor.
///
/// @par Example
/// @code
/// asio::awaitable<void> watch(net::event_subscription events) {
///     while (auto e = co_await events.next()) log(to_string(e->kind));
/// }
/// asio::co_spawn(pool, watch(node.events()), asio::detached); // may block on the threads of `pool`
/// @endcode
class event_subscription {
public:
    /// Makes a subscription from the queue of a node. Programs call `node_base::events`.
    PEERKIT_DECL explicit event_subscription(std::shared_ptr<event_channel> from) noexcept;

    /// Waits for the next event and returns it. Returns none when the node has stopped and all events were read. The
    /// coroutine continues on its own executor. A cancelled call throws `operation_aborted` and consumes no event.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<std::optional<gossip::event>> next();

private:
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<std::optional<gossip::event>> read(
        std::shared_ptr<event_channel> channel);

    std::shared_ptr<event_channel> channel_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/event_channel.ipp>
#endif

#endif
