// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Backs off the membership protocol under overload.
#ifndef PEERKIT_GOSSIP_DETECTION_LOAD_FACTOR_HPP
#define PEERKIT_GOSSIP_DETECTION_LOAD_FACTOR_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/tunables.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The factor by which a node stretches all its membership timers.
///
/// With fixed timers, overload is a metastable failure (Bronson et al., HotOS 2021): late acks cause accusations, whose
/// gossip and signatures make more acks late. So the factor doubles while the stretched timers cannot absorb the
/// delays, and then halves every `hold_periods`.
///
/// Only saturation counts: the node is late again as soon as it has caught up. Between mere stalls it runs at full
/// speed, so it postpones its timers by each stall instead, and detects failures in bounded running time.
///
/// Slow members have no effect, except during a mass join. A fair scheduler then starves the nodes that are verifying
/// the newcomers, while those that cause the load see no late timers, and doubling would react only after they had all
/// accused each other. So three slow members raise the factor at once. How far, and for how long that remains
/// possible, is in proportion to the number of newcomers. A small mass join has a low factor, with which a starved host
/// needs longer to absorb it. It therefore lasts `mass_join_periods` on a node whose own timers are late.
///
/// Members that are merely silent may have failed instead, so the factor that they cause is provisional. Unless a
/// member turns out to be slow within one hold, it returns to 1 and silence counts no more. Otherwise churn would feed
/// on itself: failures that are detected late look like growth.
class load_factor {
public:
    static constexpr int hold_periods = 10;
    /// A cluster that grows by this many members within `mass_join_periods` is in a mass join.
    static constexpr std::size_t mass_join_size = 16;
    static constexpr int mass_join_periods = 120;
    /// This many newcomers add 1 to the factor, and a period to the time that a mass join outlasts the last of them.
    static constexpr unsigned newcomers_per_step = 4;

    /// The longest delay that unstretched timers absorb. With it at both ends, an ack arrives as helpers are asked.
    [[nodiscard]] static constexpr duration tolerance(tunables const& tuning) noexcept {
        return std::max(tuning.probe_period / 4, duration{1});
    }

    [[nodiscard]] unsigned value() const noexcept { return value_; }
    [[nodiscard]] duration stretch(duration time) const noexcept { return time * duration::rep{value_}; }
    [[nodiscard]] bool is_mass_join(time_point now) const noexcept { return now < mass_join_until_; }

    /// Handles a timer that was late by more than `tolerance`.
    void on_late_timer(duration delay, time_point now, tunables const& tuning) noexcept {
        time_point const start = now - delay;
        // A saturated node's packets have been queueing since the first delay.
        bool const is_saturated = start - tolerance(tuning) <= late_until_;
        if (!is_saturated) late_since_ = start;
        late_until_ = now;
        if (now < small_join_limit_) mass_join_until_ = mass_join_limit_ = small_join_limit_;
        duration const absorbed = stretch(tolerance(tuning));
        if (is_saturated && now - late_since_ > absorbed / 2)
            hold_at(now - late_since_ > absorbed ? value_ * 2 : value_, now, tuning);
    }

    /// Handles a member that is new to this node, and brings the live ones to `members`.
    void on_join(std::size_t members, time_point now, tunables const& tuning) noexcept {
        duration const window = tuning.probe_period * mass_join_periods;
        if (now >= baseline_until_) {
            baseline_until_ = now + window;
            baseline_ = members;
            growth_ = 0;
            if (silence_ == silence::means_failure) silence_ = silence::untested;
        }
        if (members < baseline_ + std::max<std::size_t>(mass_join_size, growth_ + 1)) return;
        growth_ = static_cast<unsigned>(members - baseline_);
        duration const length = std::min(tuning.probe_period * (growth_ / newcomers_per_step), window);
        mass_join_limit_ = std::max(mass_join_limit_, now + length);
        small_join_limit_ = growth_ / newcomers_per_step < highest_in_mass_join(tuning) ? now + window : now;
        mass_join_until_ = std::max(mass_join_until_, std::min(now + 2 * hold(tuning), mass_join_limit_));
    }

    /// Handles a member that has failed a probe or become a suspect.
    void on_silent_member(short_id member, time_point now, tunables const& tuning) noexcept {
        if (!is_third_slow(member, now, tuning) || silence_ != silence::untested) return;
        if (value_ == 1) silence_ = silence::provisional;
        raise_for_mass_join(now, tuning);
    }
    /// Handles a member that acked too late or refuted a suspicion, or this node if its timer was late. Unlike a silent
    /// member it has not crashed, so it prolongs the mass join.
    void on_slow_member(short_id member, time_point now, tunables const& tuning) noexcept {
        silence_ = silence::untested;
        if (is_third_slow(member, now, tuning)) raise_for_mass_join(now, tuning);
        if (is_mass_join(now) && value_ > 1) mass_join_until_ = mass_join_limit_;
    }

    /// Handles a member's closed port, which suggests that members are silent because they have crashed.
    void on_crash(time_point now) noexcept {
        mass_join_until_ = std::min(mass_join_until_, now);
        if (silence_ == silence::provisional) next_ = now;
    }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    void tick(time_point now, tunables const& tuning) noexcept {
        bool const was_mistaken = silence_ == silence::provisional;
        if (was_mistaken) silence_ = silence::means_failure;
        hold_at(was_mistaken ? 1 : value_ / 2, now, tuning);
    }

private:
    /// What this node makes of silent members.
    enum class silence : std::uint8_t { untested, provisional, means_failure };
    struct sighting {
        short_id member{};
        time_point at = time_point::min();
    };

    [[nodiscard]] static duration hold(tunables const& tuning) noexcept { return tuning.probe_period * hold_periods; }
    /// Three quarters of the default limit still let a healthy node detect a failure within a minute.
    [[nodiscard]] static unsigned highest_in_mass_join(tunables const& tuning) noexcept {
        return (3U * tuning.max_load_factor + 3U) / 4U;
    }

    /// Notes a slow or silent member during a mass join, and returns whether there have recently been three.
    [[nodiscard]] bool is_third_slow(short_id member, time_point now, tunables const& tuning) noexcept {
        if (!is_mass_join(now)) return false;
        auto* const known = std::ranges::find(slow_.data(), &slow_.back(), member, &sighting::member);
        std::rotate(slow_.data(), known, known + 1);
        slow_.front() = {member, now};
        return slow_.back().at >= now - stretch(hold(tuning));
    }
    void raise_for_mass_join(time_point now, tunables const& tuning) noexcept {
        hold_at(std::max(value_, std::min(growth_ / newcomers_per_step, highest_in_mass_join(tuning))), now, tuning);
    }
    void hold_at(unsigned value, time_point now, tunables const& tuning) noexcept {
        value_ = std::min<unsigned>(value, tuning.max_load_factor);
        next_ = value_ > 1 ? now + hold(tuning) : never;
    }

    unsigned value_ = 1;
    silence silence_ = silence::untested;
    time_point next_ = never;
    time_point late_since_{};
    time_point late_until_ = time_point::min();
    std::size_t baseline_ = 0; ///< the number of members from which growth is measured
    unsigned growth_ = 0;      ///< the highest, once it amounts to a mass join
    time_point baseline_until_{};
    time_point mass_join_until_{}; ///< at most two holds after the last newcomer, unless members are slow
    time_point mass_join_limit_{};
    time_point small_join_limit_{};  ///< a late timer before this prolongs the mass join until then
    std::array<sighting, 3> slow_{}; ///< the latest distinct members, newest first
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
