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

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The factor by which a node stretches all its membership timers.
///
/// With fixed timers, overload is a metastable failure (Bronson et al., HotOS 2021): late acks cause accusations, whose
/// gossip and signatures make more acks late. So the factor doubles while the stretched timers cannot absorb the
/// delays, and then halves every `hold_periods`. An isolated delay, such as one garbage collection, changes nothing.
///
/// A fair scheduler starves only the busiest nodes, such as a seed, while all the others cause the load. So slow
/// members raise the factor too, but only several together: one must not slow down the cluster.
class load_factor {
public:
    static constexpr int hold_periods = 10;

    /// The longest delay that unstretched timers absorb. With it at both ends, an ack arrives as helpers are asked.
    [[nodiscard]] static constexpr duration tolerance(tunables const& tuning) noexcept {
        return std::max(tuning.probe_period / 4, duration{1});
    }

    [[nodiscard]] unsigned value() const noexcept { return value_; }
    [[nodiscard]] duration stretch(duration time) const noexcept { return time * duration::rep{value_}; }
    /// Whether this node's own timers have been late repeatedly, and recently.
    [[nodiscard]] bool is_overloaded(time_point now) const noexcept { return now < overloaded_until_; }

    /// Handles a timer that was late by more than `tolerance`.
    void on_late_timer(duration delay, time_point now, tunables const& tuning) noexcept {
        time_point const start = now - delay;
        bool const is_repeated = start - hold(tuning) <= late_until_;
        // A node that is late again at once is saturated, and its packets have been queueing since the first time.
        if (start - tolerance(tuning) > late_until_) late_since_ = start;
        late_until_ = now;
        if (!is_repeated) return;
        overloaded_until_ = now + hold(tuning);
        duration const absorbed = stretch(tolerance(tuning));
        if (now - late_since_ > absorbed)
            raise(now, tuning);
        else if (now - late_since_ > absorbed / 2)
            next_ = now + hold(tuning);
    }

    /// Handles a member that acked after its probe had failed, or refuted a suspicion while it was overloaded.
    void on_slow_member(short_id member, time_point now, tunables const& tuning) noexcept {
        auto* const known = std::ranges::find(slow_.data(), &slow_.back(), member, &sighting::member);
        std::rotate(slow_.data(), known, known + 1);
        slow_.front() = {member, now};
        // A burst, as when a paused host resumes, counts once.
        if (slow_.back().at >= now - hold(tuning) && raised_ <= now - tuning.probe_period) raise(now, tuning);
    }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    void tick(time_point now, tunables const& tuning) noexcept {
        value_ /= 2;
        next_ = value_ > 1 ? now + hold(tuning) : never;
    }

private:
    struct sighting {
        short_id member{};
        time_point at = time_point::min();
    };

    [[nodiscard]] static duration hold(tunables const& tuning) noexcept { return tuning.probe_period * hold_periods; }
    void raise(time_point now, tunables const& tuning) noexcept {
        value_ = std::min<unsigned>(value_ * 2, tuning.max_load_factor);
        raised_ = now;
        if (value_ > 1) next_ = now + hold(tuning);
    }

    unsigned value_ = 1;
    time_point next_ = never;
    time_point raised_ = time_point::min();
    time_point late_since_{};
    time_point late_until_ = time_point::min();
    time_point overloaded_until_ = time_point::min();
    std::array<sighting, 3> slow_{}; ///< the latest distinct members, newest first
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
