// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A fair queue of requests and reliable messages that are waiting for a request slot.
#ifndef PEERKIT_NODE_DETAIL_SEND_QUEUE_HPP
#define PEERKIT_NODE_DETAIL_SEND_QUEUE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// Fair queueing with one FIFO lane per destination. A lane may take a slot only while it holds fewer than remain free,
/// so an unresponsive member ties up at most half of the slots, a second one a quarter, and other traffic continues.
///
/// The receiver of a *nested* request makes requests of its own before it responds. If nested requests could take all
/// of two nodes' slots, the nodes would deadlock. They therefore have their own lanes, which leave some slots free.
template <typename Send>
class send_queue {
public:
    using ticket = std::uint64_t;

    struct destination {
        // NOLINTNEXTLINE(*-explicit-*)
        destination(short_id to, std::size_t reserved_slots = 0) noexcept : member{to}, reserve{reserved_slots} {}

        short_id member;
        std::size_t reserve; ///< slots to leave free; nonzero for nested requests

        friend auto operator<=>(destination const&, destination const&) = default;
    };

    explicit send_queue(std::size_t max_bytes) noexcept : max_bytes_{max_bytes} {}

    [[nodiscard]] bool empty() const noexcept { return waiting_.empty(); }
    /// Whether a send of this size stays within the queue's byte limit.
    [[nodiscard]] bool fits(std::size_t bytes) const noexcept { return bytes <= max_bytes_ - bytes_; }
    /// Whether a send may bypass the queue. It never overtakes one in its own lane.
    [[nodiscard]] bool may_begin(destination to, std::size_t free_slots) const {
        auto const found = lanes_.find(to);
        if (found == lanes_.end()) return to.reserve < free_slots;
        return found->second.tickets.empty() && to.reserve + found->second.in_flight < free_slots;
    }

    /// Queues a send. Requires `fits(bytes)`.
    ticket push(destination to, std::size_t bytes, time_point deadline, Send send) {
        ticket const id = ++last_ticket_;
        waiting_.emplace(id, entry{std::move(send), to, bytes, deadline});
        deadlines_.emplace(deadline, id);
        bytes_ += bytes;
        update_lane(to, [id](lane& target) { target.tickets.insert(id); });
        return id;
    }
    /// Removes and returns a queued send.
    Send take(ticket id) {
        auto extracted = waiting_.extract(id);
        entry& queued = extracted.mapped();
        deadlines_.erase({queued.deadline, id});
        bytes_ -= queued.bytes;
        update_lane(queued.to, [id](lane& target) { target.tickets.erase(id); });
        return std::move(queued.send);
    }
    [[nodiscard]] Send& at(ticket id) { return waiting_.at(id).send; }
    /// Calls `f(Send const&)` for each queued send, oldest first.
    template <typename F>
    void for_each(F&& f) const {
        for (auto const& [id, waiting] : waiting_) f(waiting.send);
    }

    /// Returns the oldest send of the least loaded lane, or nothing if no lane may take a slot.
    [[nodiscard]] std::optional<ticket> next(std::size_t free_slots) const {
        if (ready_.empty() || ready_.begin()->first >= free_slots) return std::nullopt;
        return ready_.begin()->second;
    }
    /// Returns the send with the earliest deadline, if that has passed.
    [[nodiscard]] std::optional<ticket> expired(time_point now) const {
        if (next_deadline() > now) return std::nullopt;
        return deadlines_.begin()->second;
    }
    [[nodiscard]] time_point next_deadline() const noexcept {
        return deadlines_.empty() ? never : deadlines_.begin()->first;
    }

    /// Records that a send has taken or released a slot, whether or not it was queued first.
    /// @{
    void on_begun(destination to) {
        update_lane(to, [](lane& target) { ++target.in_flight; });
    }
    void on_ended(destination to) {
        update_lane(to, [](lane& target) { --target.in_flight; });
    }
    /// @}

private:
    struct entry {
        Send send;
        destination to;
        std::size_t bytes;
        time_point deadline;
    };
    struct lane {
        std::set<ticket> tickets;
        std::size_t in_flight = 0;
    };

    /// Applies `change` to a lane, keeps `ready_` in step, and drops the lane once it is idle.
    template <typename Change>
    void update_lane(destination to, Change change) {
        lane& target = lanes_[to];
        if (!target.tickets.empty()) ready_.erase({to.reserve + target.in_flight, *target.tickets.begin()});
        change(target);
        if (!target.tickets.empty())
            ready_.emplace(to.reserve + target.in_flight, *target.tickets.begin());
        else if (target.in_flight == 0)
            lanes_.erase(to);
    }

    std::size_t max_bytes_;
    std::size_t bytes_ = 0;
    ticket last_ticket_ = 0;
    std::map<ticket, entry> waiting_;
    std::map<destination, lane> lanes_;
    std::set<std::pair<std::size_t, ticket>> ready_; ///< (reserve + in flight, oldest ticket) per non-empty lane
    std::set<std::pair<time_point, ticket>> deadlines_;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
