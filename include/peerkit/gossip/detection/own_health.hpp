// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's diagnosis of its own gray failures.
#ifndef PEERKIT_GOSSIP_DETECTION_OWN_HEALTH_HPP
#define PEERKIT_GOSSIP_DETECTION_OWN_HEALTH_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/impairment.hpp>
#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/gossip/tunables.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Exponential decay of a flap penalty, as in BGP route flap damping (RFC 2439), with a half-life of an hour. It
/// interpolates linearly between halvings, because floating point would make simulations platform-dependent.
[[nodiscard]] constexpr duration decayed_penalty(duration penalty, duration age) noexcept {
    constexpr duration half_life = std::chrono::hours{1};
    constexpr duration::rep steps = 1024;
    if (age >= half_life * 32) return {};
    penalty /= duration::rep{1} << age / half_life;
    return penalty - penalty * (age % half_life * steps / half_life) / (2 * steps);
}

/// Decides what this node announces in its `health_block`.
///
/// An observer cannot tell a member's outage from its own, but the member can. It therefore counts an outage only if
/// others accused it *and* it has evidence of its own: it was paused, none of its probes were answered, or most of the
/// cluster vanished. The majority side of a network partition has no such evidence, and nobody can smear a member.
class own_health {
public:
    /// An impairment ends after this many probe periods without symptoms.
    static constexpr int recovery_periods = 60;

    /// Handles a timer that was late by more than `load_factor::tolerance`.
    void on_stall(time_point now, tunables const& tuning) noexcept {
        if (stalls_.back() >= now - recovery_time(tuning)) stalling_until_ = now + recovery_time(tuning);
        stalls_ = {now, stalls_.front()};
    }
    /// Handles a timer that was late by more than `tunables::pause_gap`.
    void on_pause(duration gap, time_point now, tunables const& tuning) noexcept {
        last_ack_ += gap;
        on_absence(gap, now, tuning);
    }

    /// Handles any ack for a probe.
    void on_ack(time_point now, tunables const& tuning) noexcept {
        note_silence(now, tuning);
        last_ack_ = now;
        failures_ = 0;
    }
    void on_probe_failed() noexcept { ++failures_; }

    /// Handles a periodic probe that succeeded after `lost` direct pings. One that failed says nothing about loss,
    /// because its subject may be down.
    /// @param others the number of other live members
    void on_probe_succeeded(short_id subject, int lost, bool is_direct, std::size_t others, time_point now,
                            tunables const& tuning) noexcept {
        link* const known = std::ranges::find(links_.data(), &links_.back(), subject, &link::subject);
        if (known->subject != subject || now - known->updated > recovery_time(tuning)) *known = {subject};
        std::rotate(links_.data(), known, known + 1);
        links_.front().add(lost, is_direct, now);

        if (lost != 0 && is_lossy(others, now, tuning)) lossy_until_ = now + recovery_time(tuning);
    }

    /// Handles a member that was suspected or dead for `absence`, and is back without a restart.
    /// @param alive the number of alive members, with that one and this node
    void on_return(duration absence, std::size_t alive, time_point now, tunables const& tuning) noexcept {
        if (now >= counting_returns_until_) {
            counting_returns_until_ = now + 2 * evidence_time(tuning);
            returns_ = 0;
        }
        // A suspicion begins about two periods into an outage.
        if (++returns_ * 2 > alive) on_absence(absence + 2 * tuning.probe_period, now, tuning);
    }

    /// Handles an accusation that this node refutes.
    void on_accused(time_point now, tunables const& tuning) noexcept {
        accused_until_ = now + evidence_time(tuning);
        note_silence(now, tuning);
        count_outage(now, tuning);
    }

    [[nodiscard]] health_block diagnosis(time_point now, tunables const& tuning) const noexcept {
        health_block block;
        if (now < flapping_until_) block.reason = impairment::flapping;
        if (now < lossy_until_) block.reason = impairment::lossy;
        if (now < stalling_until_) block.reason = impairment::stalling;
        // A penalty below the shortest suspicion timeout has no effect.
        if (outages_ != 0 && decayed_penalty(penalty_, now - recovered_) > tuning.suspicion_min) {
            block.outages = outages_;
            block.last_outage_ms = milliseconds(last_outage_);
            block.penalty_ms = milliseconds(penalty_);
        }
        return block;
    }

private:
    /// The recent direct pings to one member.
    struct link {
        short_id subject{};
        time_point updated{};
        int lost = 0, acked = 0;

        void add(int lost_now, bool is_acked, time_point now) noexcept {
            if (lost + acked > 16) lost /= 2, acked /= 2;
            lost += lost_now;
            acked += is_acked ? 1 : 0;
            updated = now;
        }
    };

    [[nodiscard]] static duration recovery_time(tunables const& tuning) noexcept {
        return tuning.probe_period * recovery_periods;
    }
    /// An accusation and an absence this close together are the same outage.
    [[nodiscard]] static duration evidence_time(tunables const& tuning) noexcept { return tuning.probe_period * 3; }
    [[nodiscard]] static std::uint32_t milliseconds(duration time) noexcept {
        return static_cast<std::uint32_t>(std::min<duration>(time, std::chrono::hours{24}) /
                                          std::chrono::milliseconds{1});
    }

    /// The worst link may be the other end's fault. Most of the others must lose half of their pings, and together 5 in
    /// 7. For hysteresis, 3 in 5 are enough once this node is lossy.
    [[nodiscard]] bool is_lossy(std::size_t others, time_point now, tunables const& tuning) const noexcept {
        std::span const judged = std::span{links_}.first(std::clamp<std::size_t>(others, 2, links_.size()));
        link const& worst = *std::ranges::max_element(judged, {}, [](link const& l) { return l.lost - l.acked; });
        int lost = 0, acked = 0;
        std::size_t bad = 0;
        for (link const& l : judged) {
            if (&l == &worst || l.subject == short_id{} || now - l.updated > recovery_time(tuning)) continue;
            lost += l.lost;
            acked += l.acked;
            bad += l.lost >= l.acked ? 1 : 0;
        }
        return bad >= std::min(judged.size() - 1, links_.size() - 2) &&
               2 * lost >= (now < lossy_until_ ? 3 : 5) * acked;
    }

    void note_silence(time_point now, tunables const& tuning) noexcept {
        if (failures_ > 1) on_absence(now - last_ack_, now, tuning); // one is more likely the subject's fault
    }

    void on_absence(duration length, time_point now, tunables const& tuning) noexcept {
        absence_ = now < absent_until_ ? std::max(absence_, length) : length;
        absent_until_ = now + evidence_time(tuning);
        count_outage(now, tuning);
    }

    /// Each outage adds twice its length to the penalty.
    void count_outage(time_point now, tunables const& tuning) noexcept {
        if (now >= accused_until_ || now >= absent_until_) return;
        accused_until_ = absent_until_ = {};
        time_point const start = now - absence_;
        // While it can hear but not be heard, a node is accused again and again during the same outage.
        bool const is_new = outages_ == 0 || start > recovered_;
        duration const added = is_new ? absence_ : now - recovered_;
        if (is_new && outages_ != 0 && start - recovered_ < recovery_time(tuning))
            flapping_until_ = now + recovery_time(tuning);
        if (is_new && outages_ != 255) ++outages_;
        penalty_ = decayed_penalty(penalty_, now - recovered_);
        // Damping could not have bridged a longer outage.
        if (absence_ <= tuning.max_flap_penalty + tuning.suspicion_min + 2 * tuning.probe_period)
            penalty_ = std::min(penalty_ + 2 * added, tuning.max_flap_penalty);
        last_outage_ = absence_;
        recovered_ = now;
    }

    time_point stalling_until_{}, lossy_until_{}, flapping_until_{};
    std::array<time_point, 2> stalls_{time_point::min(), time_point::min()}; ///< the latest, newest first
    std::array<link, 5> links_{}; ///< to the latest distinct members, newest first

    time_point last_ack_{};
    unsigned failures_ = 0; ///< of probes, since `last_ack_`
    time_point counting_returns_until_{};
    std::size_t returns_ = 0;
    time_point accused_until_{}, absent_until_{};
    duration absence_{};

    std::uint8_t outages_ = 0;
    duration last_outage_{};
    duration penalty_{}; ///< at the time `recovered_`
    time_point recovered_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
