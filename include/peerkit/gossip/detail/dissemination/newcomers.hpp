// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counts how fast new members come, and remembers the latest ones.
#ifndef PEERKIT_GOSSIP_DETAIL_DISSEMINATION_NEWCOMERS_HPP
#define PEERKIT_GOSSIP_DETAIL_DISSEMINATION_NEWCOMERS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The backlog grows by one with each new member, and shrinks by one in each `interval`.
class newcomers : part_names {
public:
    enum class pace : std::uint8_t {
        few,   ///< gossip brings each of them to all members
        many,  ///< a member may miss one
        flood, ///< more than gossip can carry
    };

    /// The largest backlog of `pace::few`, and that of `pace::many`.
    static constexpr std::size_t most_few = storm / 4, most_many = storm;
    /// A flood is over after so many intervals without a new member, however large it was.
    static constexpr std::size_t calm = 20;

    /// Counts new members, and returns the pace at which they come.
    [[nodiscard]] pace count(std::size_t members, time_point now, duration interval) noexcept {
        auto const time_for = [&](std::size_t backlog) { return interval * static_cast<duration::rep>(backlog); };
        constexpr std::size_t most = most_many + calm;
        duration const left = std::max(empty_at_, now) - now;
        duration const backlog = std::min(left + time_for(std::min(members, most)), time_for(most));
        empty_at_ = now + backlog;
        return backlog > time_for(most_many) ? pace::flood : backlog > time_for(most_few) ? pace::many : pace::few;
    }

    /// A new member was queued.
    void remember(wire::record_key const& queued) {
        if (latest_.size() == most_many) latest_.erase(latest_.begin());
        latest_.push_back(queued);
    }
    /// Returns up to `most_many` of them, the latest ones.
    [[nodiscard]] std::span<wire::record_key const> latest() const noexcept {
        return {latest_.begin(), latest_.size()};
    }
    void forget_latest() noexcept { latest_.clear(); }

private:
    time_point empty_at_{}; ///< when the backlog is zero
    membership::detail::plain_vector<wire::record_key> latest_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
