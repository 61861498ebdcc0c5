// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Measures the join rate, to detect a mass join.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_NEWCOMERS_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_NEWCOMERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A leaky bucket: each new member adds one to the backlog, which drains by one per `interval`. It also remembers the
/// latest joins, so that `updates` can withdraw them from its queue when they turn out to be the start of a flood.
class newcomers : part_names {
public:
    enum class pace : std::uint8_t {
        few,   ///< gossip delivers every join to every member
        many,  ///< a member may miss a join
        flood, ///< more than gossip can carry
    };

    /// The largest backlogs that count as `pace::few` and `pace::many`.
    static constexpr std::size_t max_few = storm / 4, max_many = storm;
    /// The backlog is capped, so that a flood of any size ends after this many intervals without a join.
    static constexpr std::size_t cooldown_intervals = 20;

    /// Adds `members` to the backlog and returns the resulting pace.
    [[nodiscard]] pace count(std::size_t members, time_point now, duration interval) noexcept {
        auto const drain_time = [&](std::size_t backlog) { return interval * static_cast<duration::rep>(backlog); };
        constexpr std::size_t capacity = max_many + cooldown_intervals;
        duration const remaining = std::max(empty_at_, now) - now;
        duration const backlog = std::min(remaining + drain_time(std::min(members, capacity)), drain_time(capacity));
        empty_at_ = now + backlog;
        return backlog > drain_time(max_many) ? pace::flood : backlog > drain_time(max_few) ? pace::many : pace::few;
    }

    void remember(wire::record_key const& queued) {
        if (latest_.size() == max_many) latest_.erase(latest_.begin());
        latest_.push_back(queued);
    }
    /// The last `max_many` remembered joins, oldest first.
    [[nodiscard]] std::span<wire::record_key const> latest() const noexcept {
        return {latest_.begin(), latest_.size()};
    }
    void forget_latest() noexcept { latest_.clear(); }

private:
    time_point empty_at_{}; ///< when the backlog will have drained
    membership::detail::plain_vector<wire::record_key> latest_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
