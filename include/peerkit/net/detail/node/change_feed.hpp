// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Calls a function with batches of changed members.
#ifndef PEERKIT_NET_DETAIL_NODE_CHANGE_FEED_HPP
#define PEERKIT_NET_DETAIL_NODE_CHANGE_FEED_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/convert.hpp>
#include <peerkit/net/system.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/error.hpp>

#include <functional>
#include <memory>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Calls a handler with batches of changed members, until `close`.
class change_feed : public std::enable_shared_from_this<change_feed> {
public:
    using handler = std::function<void(std::span<gossip::member_change const>)>; ///< `changes_handler`

    change_feed(asio::any_io_executor const& executor, handler tell, gossip::member_changes::options const& chosen)
        : timer_{executor}, tell_{std::move(tell)}, changes_{chosen} {}

    void push(gossip::event const& e) {
        changes_.add(e, timer_.now());
        if (changes_.due() != never && !waiting_) wait();
    }
    void close() {
        tell_ = nullptr;
        timer_.cancel();
    }

private:
    void wait() {
        waiting_ = true;
        timer_.expires_at(changes_.due());
        timer_.async_wait([self = shared_from_this()](asio::error_code) { self->look(); });
    }
    PEERKIT_DECL void look();

    node_timer timer_;
    handler tell_;
    gossip::member_changes changes_;
    bool waiting_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/change_feed.ipp>
#endif

#endif
