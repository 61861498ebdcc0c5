// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What this node knows of members by its own experience: round trips, when each sent something last, and from where.
#ifndef PEERKIT_GOSSIP_MEMBERS_CONTACT_LOG_HPP
#define PEERKIT_GOSSIP_MEMBERS_CONTACT_LOG_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/last_heard.hpp>
#include <peerkit/gossip/members/round_trips.hpp>

#include <algorithm>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Round trips of all members and when each was last heard, and from that the time to wait for an answer.
struct contact_log {
    round_trips trips{};
    last_heard heard{};

    void measured(slot at, duration taken) {
        trips.note(at, taken);
        taken += taken / 4;
        longest_ -= longest_ / 64;
        usual_ -= usual_ / 64;
        if (at != slowest_) usual_ = std::max(usual_, std::min(taken, longest_));
        if (taken < longest_) return;
        longest_ = taken;
        slowest_ = at;
    }
    /// How long to wait for an answer of that member: by its own round trips (RFC 6298), and no longer than for the
    /// slowest. For a member that was not measured, as long as for the second slowest, so that no single member delays
    /// the detection of other crashes. Zero before the first measurement.
    [[nodiscard]] duration timeout(slot at) const noexcept {
        auto const known = trips.estimate(at);
        return known ? std::min(known->timeout(), longest_) : usual_;
    }

    /// Picks an alive member that was heard in the last few seconds, by reservoir sampling, or returns `no_slot`.
    template <typename Rng>
    [[nodiscard]] slot pick_responsive(member_table const& table, time_point now, Rng& rng) const noexcept {
        slot chosen = no_slot;
        std::uint64_t candidates = 0;
        table.for_each_live([&](slot at, member const& row) {
            auto const last = heard.find(at, now);
            if (row.state != member_state::alive || !last || now - *last > 2 * last_heard::step) return;
            if (uniform(rng, ++candidates) == 0) chosen = at;
        });
        return chosen;
    }

    /// Takes back a member's round trips, which have turned out to be stalls. `end` is above all slots.
    void discard_trips(slot at, slot end) noexcept {
        trips.forget(at);
        duration longest{};
        for (slot other = 0; other < end; ++other) {
            if (auto const known = trips.estimate(other)) longest = std::max(longest, known->timeout());
        }
        longest_ = std::min(longest_, longest);
        usual_ = std::min(usual_, longest);
    }
    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept {
        trips.expect(at);
        heard.expect(at);
    }
    /// The slot is another member's from now on.
    void forget(slot at) noexcept {
        trips.forget(at);
        heard.forget(at);
    }

private:
    duration longest_{}; ///< about the longest round trip of late, and a quarter more
    duration usual_{};   ///< the same without the member that had it
    slot slowest_ = no_slot;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
