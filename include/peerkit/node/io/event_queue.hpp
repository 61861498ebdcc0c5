// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A queue of events in which nothing displaces a membership change.
#ifndef PEERKIT_NODE_IO_EVENT_QUEUE_HPP
#define PEERKIT_NODE_IO_EVENT_QUEUE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// How many items an event queue holds.
struct event_capacity {
    static constexpr std::size_t default_others = 1024;

    /// Leaves room for every member to come up, be suspected, die and be removed before the consumer reads anything.
    [[nodiscard]] static constexpr event_capacity for_members(std::size_t max_members,
                                                              std::size_t others = default_others) noexcept {
        return {std::max(4 * max_members, others), others};
    }

    std::size_t membership = default_others;
    std::size_t others = default_others;
};

/// A FIFO queue with one limit for membership changes and another for the rest. An item that exceeds its limit
/// displaces the oldest of its own kind. A limit of 0 counts as 1. Not thread safe.
template <typename Item>
class two_lane_queue {
public:
    explicit two_lane_queue(event_capacity capacity) noexcept : capacity_{capacity} {}

    void push(Item item, bool is_membership) {
        std::deque<numbered>& lane = is_membership ? membership_ : others_;
        if (!lane.empty() && lane.size() >= (is_membership ? capacity_.membership : capacity_.others)) {
            lane.pop_front();
            ++dropped_;
        }
        lane.push_back({next_number_++, std::move(item)});
    }
    /// Removes and returns the oldest item. The queue must not be empty.
    [[nodiscard]] Item pop() {
        bool const is_membership_next =
            others_.empty() || (!membership_.empty() && membership_.front().number < others_.front().number);
        std::deque<numbered>& lane = is_membership_next ? membership_ : others_;
        Item oldest = std::move(lane.front().item);
        lane.pop_front();
        return oldest;
    }
    [[nodiscard]] std::size_t size() const noexcept { return membership_.size() + others_.size(); }
    [[nodiscard]] bool empty() const noexcept { return size() == 0; }
    /// The number of items that were displaced since the last `take_dropped`.
    [[nodiscard]] std::size_t dropped() const noexcept { return dropped_; }
    std::size_t take_dropped() noexcept { return std::exchange(dropped_, 0U); }

private:
    struct numbered {
        std::uint64_t number = 0;
        Item item;
    };

    event_capacity capacity_;
    std::deque<numbered> membership_, others_;
    std::uint64_t next_number_ = 0;
    std::size_t dropped_ = 0;
};

/// Returns the event that stands in for those that a slow consumer has missed.
[[nodiscard]] inline gossip::event lagged_event(std::size_t dropped) {
    return {.kind = gossip::event_kind::lagged,
            .count = static_cast<std::uint32_t>(std::min<std::size_t>(dropped, UINT32_MAX))};
}

/// The events that wait for one consumer, preceded by a `lagged` event if any were displaced. Not thread safe.
class event_queue {
public:
    explicit event_queue(event_capacity capacity = {}) noexcept : events_{capacity} {}

    void push(gossip::event const& event) { events_.push(event, gossip::is_membership_change(event.kind)); }
    /// Returns nothing if the queue is empty.
    [[nodiscard]] std::optional<gossip::event> pop() {
        if (events_.empty()) return std::nullopt;
        std::size_t const dropped = events_.take_dropped();
        return dropped != 0 ? lagged_event(dropped) : events_.pop();
    }
    [[nodiscard]] bool empty() const noexcept { return events_.empty(); }
    /// Returns the number of events, including the `lagged` one.
    [[nodiscard]] std::size_t size() const noexcept { return events_.size() + (events_.dropped() != 0 ? 1U : 0U); }

private:
    two_lane_queue<gossip::event> events_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
