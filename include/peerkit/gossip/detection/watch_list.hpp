// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The neighbours on the ring with which this node exchanges heartbeats.
#ifndef PEERKIT_GOSSIP_DETECTION_WATCH_LIST_HPP
#define PEERKIT_GOSSIP_DETECTION_WATCH_LIST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detection/witnesses.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/ring.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// The three members before this node on the ring, whom it sends heartbeats, and the three behind it, with the time
/// each was last heard. In a cluster of up to four everybody watches everybody. Suspects beat and are listened to.
class watch_list {
public:
    static constexpr std::size_t most = 3;
    /// Members came or went; to be rebuilt with the next period.
    void stale() noexcept { known_ = false; }
    [[nodiscard]] bool known() const noexcept { return known_; }
    /// Chooses again among all members. Those that were watched before keep the time when they were last heard; for new
    /// ones it is `now`.
    void rebuild(membership::member_table const& table, short_id self, time_point now) noexcept {
        watch_list const before = *this;
        *this = {};
        std::uint64_t const own = ring_place(self, 0);
        table.for_each_live([&](membership::slot, membership::member const& row) {
            if (row.key == self) return;
            std::uint64_t const place = ring_place(row.key, 0);
            watchers_.offer(row.key, own - place);
            watched_.offer(row.key, place - own);
        });
        heard_.fill(now);
        for (std::size_t i = 0; i < before.watched_.size(); ++i) heard(before.watched_[i], before.heard_[i]);
        known_ = true;
    }
    void heard(short_id key, time_point now) noexcept {
        for (std::size_t i = 0; i < watched_.size(); ++i) {
            if (watched_[i] == key) heard_[i] = now;
        }
    }
    /// Adds `gap` to all times, because the node slept so long and could not hear anybody.
    void postpone(duration gap) noexcept {
        for (time_point& last : heard_) last = saturating_add(last, gap);
    }
    /// Calls `f(key)` for everybody to send a heartbeat to.
    template <typename F>
    void for_each_watcher(F&& f) const {
        for (std::size_t i = 0; i < watchers_.size(); ++i) f(watchers_[i]);
    }
    /// Calls `f(key)` for everybody unheard for longer than `silence`; each is given as much time again.
    template <typename F>
    void for_each_silent(duration silence, time_point now, F&& f) {
        for (std::size_t i = 0; i < watched_.size(); ++i) {
            if (now - heard_[i] <= silence) continue;
            heard_[i] = now;
            f(watched_[i]);
        }
    }

private:
    detail::lowest_ranked<most> watchers_;
    detail::lowest_ranked<most> watched_;
    std::array<time_point, most> heard_{}; ///< of each of `watched_`
    bool known_ = false;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
