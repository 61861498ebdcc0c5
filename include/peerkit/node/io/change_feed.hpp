// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Debounces membership events into batches of changes.
#ifndef PEERKIT_NODE_IO_CHANGE_FEED_HPP
#define PEERKIT_NODE_IO_CHANGE_FEED_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/error.hpp>

#include <functional>
#include <memory>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Drives `gossip::member_changes` with a timer, and passes each due batch to a handler until `close`.
class change_feed : public std::enable_shared_from_this<change_feed> {
public:
    using handler = std::function<void(std::span<gossip::member_change const>)>; ///< `changes_handler`
    /// Returns whether an event counts as an update of its subject.
    using filter = bool (*)(gossip::event const&);

    /// @param is_update null for the changes that `gossip::member_changes` collects by itself
    change_feed(asio::any_io_executor const& executor, handler on_batch, gossip::member_changes::options const& options,
                filter is_update = nullptr)
        : timer_{executor}, on_batch_{std::move(on_batch)}, changes_{options}, is_update_{is_update} {}

    [[nodiscard]] bool is_closed() const noexcept { return !on_batch_; }
    void push(gossip::event const& event) {
        if (is_update_ == nullptr)
            changes_.add(event, timer_.now());
        else if (is_update_(event))
            changes_.add({.kind = gossip::event_kind::member_updated, .subject = event.subject}, timer_.now());
        if (changes_.due() != never && !is_armed_) arm_timer();
    }
    void close() {
        on_batch_ = nullptr;
        timer_.cancel();
    }

private:
    void arm_timer() {
        is_armed_ = true;
        timer_.expires_at(changes_.due());
        timer_.async_wait([self = shared_from_this()](asio::error_code) { self->on_timer(); });
    }
    void on_timer() {
        is_armed_ = false;
        if (!on_batch_) return;
        if (changes_.due() > timer_.now()) return arm_timer(); // later events have postponed the batch
        auto const batch = changes_.take();
        auto const on_batch = on_batch_; // a copy, because the handler may close this feed
        if (!batch.empty()) on_batch(batch);
    }

    node_timer timer_;
    handler on_batch_;
    gossip::member_changes changes_;
    filter is_update_;
    bool is_armed_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
