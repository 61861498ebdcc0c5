// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A queue for a consumer that may be slower than the node, and the reports of what it has missed.
#ifndef PEERKIT_NODE_IO_BOUNDED_QUEUE_HPP
#define PEERKIT_NODE_IO_BOUNDED_QUEUE_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/io/error.hpp>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A bounded FIFO queue. If it is full, `push` drops the oldest item, and the next `pop` returns a report of how many
/// were dropped. Not thread safe.
template <typename Item>
class bounded_queue {
public:
    /// @param capacity 0 counts as 1
    /// @param on_overflow returns the item that stands in for the dropped ones
    bounded_queue(std::size_t capacity, Item (*on_overflow)(std::size_t dropped))
        : capacity_{std::max<std::size_t>(capacity, 1)}, on_overflow_{on_overflow} {}

    void push(Item const& item) {
        items_.push_back(item);
        if (items_.size() <= capacity_) return;
        items_.pop_front();
        ++dropped_;
    }
    /// Removes and returns the overflow report, or else the oldest item; nothing if the queue is empty.
    [[nodiscard]] std::optional<Item> pop() {
        if (items_.empty()) return std::nullopt;
        if (dropped_ != 0) return on_overflow_(std::exchange(dropped_, 0U));
        std::optional<Item> oldest{std::move(items_.front())};
        items_.pop_front();
        return oldest;
    }
    [[nodiscard]] bool empty() const noexcept { return items_.empty(); }
    /// Returns the number of items, including the overflow report.
    [[nodiscard]] std::size_t size() const noexcept { return items_.size() + (dropped_ != 0 ? 1U : 0U); }

private:
    std::size_t capacity_;
    Item (*on_overflow_)(std::size_t);
    std::deque<Item> items_;
    std::size_t dropped_ = 0;
};

/// Returns the warning that stands in for the calls that a slow handler has missed.
[[nodiscard]] inline discovery::notice slow_handler_warning(std::string const& name, std::size_t dropped) {
    return {discovery::notice::severity::warning,
            {net_error::handler_lagged, dropped},
            name + " is too slow and missed " + std::to_string(dropped) + " calls",
            true};
}

[[nodiscard]] inline discovery::notice lagged_notice(std::size_t dropped) {
    return slow_handler_warning("the notice handler", dropped);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
