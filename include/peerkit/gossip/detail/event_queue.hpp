// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A queue of events for a consumer that may be slower than the node.
#ifndef PEERKIT_GOSSIP_DETAIL_EVENT_QUEUE_HPP
#define PEERKIT_GOSSIP_DETAIL_EVENT_QUEUE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A queue of a limited number of events. If it is full, `push` drops the oldest event, and the next `pop` returns the
/// event `lagged`, whose `count` is the number of dropped events. After that, a program should read the list of members
/// again. Not thread safe. Programs with a `net::node` call its function `events`, which has such a queue inside.
///
/// @par Example
/// @code
/// gossip::event_queue queue{100};
/// for (gossip::event const& e : out.events()) queue.push(e);
/// while (auto const e = queue.pop()) log(to_string(e->kind));
/// @endcode
class event_queue {
public:
    /// @param most the greatest number of events in the queue; 0 counts as 1
    explicit event_queue(std::size_t most) : most_{std::max<std::size_t>(most, 1)} {}

    /// Appends an event.
    void push(event const& e) {
        if (waiting_.size() >= most_) {
            waiting_.pop_front();
            if (dropped_ != std::numeric_limits<std::uint32_t>::max()) ++dropped_;
        }
        waiting_.push_back(e);
    }
    /// Removes and returns the oldest event; nothing if the queue is empty.
    [[nodiscard]] std::optional<event> pop() {
        if (waiting_.empty()) return std::nullopt;
        event next;
        if (dropped_ != 0) {
            next.kind = event_kind::lagged;
            next.count = dropped_;
            dropped_ = 0;
            return next;
        }
        next = waiting_.front();
        waiting_.pop_front();
        return next;
    }
    /// Returns true if there are no events.
    [[nodiscard]] bool empty() const noexcept { return waiting_.empty(); }
    /// Returns the number of events, `lagged` not included.
    [[nodiscard]] std::size_t size() const noexcept { return waiting_.size(); }

private:
    std::size_t most_;
    std::deque<event> waiting_;
    std::uint32_t dropped_ = 0;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
