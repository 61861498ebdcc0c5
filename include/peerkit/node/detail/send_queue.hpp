// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Requests and reliable messages that wait until their node has room for them.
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
namespace node {

/// Sends to one member begin in their order. A member gets a place only while it has fewer than are free: one that
/// does not answer holds half of the places at most, a second one a quarter, and the others go on.
///
/// The receiver of a *nested* request makes requests of its own before it responds. If nested requests could take all
/// of two nodes' places, the nodes would deadlock. They therefore queue separately, and leave some places free.
template <typename Send>
class send_queue {
public:
    using ticket = std::uint64_t;

    struct destination {
        // NOLINTNEXTLINE(*-explicit-*)
        destination(short_id to, std::size_t places_to_leave = 0) noexcept : member{to}, reserve{places_to_leave} {}

        short_id member;
        std::size_t reserve; ///< nonzero for nested requests

        friend auto operator<=>(destination const&, destination const&) = default;
    };

    explicit send_queue(std::size_t most_bytes) noexcept : most_bytes_{most_bytes} {}

    [[nodiscard]] bool empty() const noexcept { return waiting_.empty(); }
    /// Whether a send of that size may wait as well.
    [[nodiscard]] bool fits(std::size_t bytes) const noexcept { return bytes <= most_bytes_ - bytes_; }
    /// Whether a send may begin without waiting, if the node has `free` places.
    [[nodiscard]] bool may_begin(destination to, std::size_t free) const {
        auto const found = lanes_.find(to);
        if (found == lanes_.end()) return to.reserve < free;
        return found->second.tickets.empty() && to.reserve + found->second.under_way < free;
    }

    /// Adds a send that `fits`.
    ticket push(destination to, std::size_t bytes, time_point deadline, Send send) {
        ticket const made = ++last_;
        waiting_.emplace(made, entry{std::move(send), to, bytes, deadline});
        deadlines_.emplace(deadline, made);
        bytes_ += bytes;
        change_lane(to, [made](lane& of) { of.tickets.insert(made); });
        return made;
    }
    /// Removes a send that waits, and returns it.
    Send take(ticket which) {
        auto taken = waiting_.extract(which);
        entry& e = taken.mapped();
        deadlines_.erase({e.deadline, which});
        bytes_ -= e.bytes;
        change_lane(e.to, [which](lane& of) { of.tickets.erase(which); });
        return std::move(e.send);
    }
    [[nodiscard]] Send& at(ticket which) { return waiting_.at(which).send; }
    /// Calls `f(Send const&)` for each send that waits.
    template <typename F>
    void for_each(F&& f) const {
        for (auto const& [which, waiting] : waiting_) f(waiting.send);
    }

    /// The send to begin next: the oldest for the member that has the fewest under way. None if no member gets a place.
    [[nodiscard]] std::optional<ticket> next(std::size_t free) const {
        if (turns_.empty() || turns_.begin()->first >= free) return std::nullopt;
        return turns_.begin()->second;
    }
    /// A send whose time is over; none if there is none.
    [[nodiscard]] std::optional<ticket> expired(time_point now) const {
        if (next_deadline() > now) return std::nullopt;
        return deadlines_.begin()->second;
    }
    [[nodiscard]] time_point next_deadline() const noexcept {
        return deadlines_.empty() ? never : deadlines_.begin()->first;
    }

    /// A send to that member has taken a place, or has given it back.
    /// @{
    void on_begun(destination to) {
        change_lane(to, [](lane& of) { ++of.under_way; });
    }
    void on_ended(destination to) {
        change_lane(to, [](lane& of) { --of.under_way; });
    }
    /// @}

private:
    struct entry {
        Send send;
        destination to;
        std::size_t bytes;
        time_point deadline;
    };
    /// The sends to one member.
    struct lane {
        std::set<ticket> tickets;
        std::size_t under_way = 0;
    };

    template <typename Change>
    void change_lane(destination to, Change change) {
        lane& of = lanes_[to];
        if (!of.tickets.empty()) turns_.erase({to.reserve + of.under_way, *of.tickets.begin()});
        change(of);
        if (!of.tickets.empty())
            turns_.emplace(to.reserve + of.under_way, *of.tickets.begin());
        else if (of.under_way == 0)
            lanes_.erase(to);
    }

    std::size_t most_bytes_;
    std::size_t bytes_ = 0;
    ticket last_ = 0;
    std::map<ticket, entry> waiting_;
    std::map<destination, lane> lanes_;
    std::set<std::pair<std::size_t, ticket>> turns_; ///< of each lane with tickets: its sends under way, its first
    std::set<std::pair<time_point, ticket>> deadlines_;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
