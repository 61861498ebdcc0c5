// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The neighbours on the ring with which this node exchanges heartbeats.
#ifndef PEERKIT_GOSSIP_DETAIL_DETECTION_WATCH_LIST_HPP
#define PEERKIT_GOSSIP_DETAIL_DETECTION_WATCH_LIST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/detection/witnesses.hpp>
#include <peerkit/membership/member_table.hpp>

#include <array>
#include <cstddef>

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
    PEERKIT_DECL void rebuild(membership::member_table const& table, short_id self, time_point now) noexcept;
    PEERKIT_DECL void heard(short_id key, time_point now) noexcept;
    /// Adds `gap` to all times, because the node slept so long and could not hear anybody.
    PEERKIT_DECL void postpone(duration gap) noexcept;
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

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/detection/watch_list.ipp>
#endif

#endif
