// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Backs off the membership protocol on an overloaded node.
#ifndef PEERKIT_GOSSIP_DETAIL_DETECTION_LOAD_FACTOR_HPP
#define PEERKIT_GOSSIP_DETAIL_DETECTION_LOAD_FACTOR_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/tunables.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The factor by which a node stretches all its membership timers.
///
/// With fixed timers, overload is a metastable failure (Bronson et al., HotOS 2021): late acks cause accusations, whose
/// gossip and signatures make more acks late. So the factor doubles with each delay that the stretched timers cannot
/// absorb, and halves every `hold_periods` without a delay that calls for it. An isolated delay, such as one garbage
/// collection, changes nothing.
class load_factor {
public:
    static constexpr int hold_periods = 5;

    /// The longest delay that unstretched timers absorb. With it at both ends, an ack arrives as helpers are asked.
    [[nodiscard]] static constexpr duration tolerance(tunables const& tuning) noexcept {
        return std::max(tuning.probe_period / 4, duration{1});
    }

    [[nodiscard]] unsigned value() const noexcept { return value_; }
    [[nodiscard]] duration stretch(duration time) const noexcept { return time * duration::rep{value_}; }

    /// Reports a timer or an ack that was late by `delay`, which exceeds `tolerance`.
    void on_delay(duration delay, time_point now, tunables const& tuning) noexcept {
        duration const hold = tuning.probe_period * hold_periods;
        duration const absorbed = stretch(tolerance(tuning));
        bool const is_repeated = value_ > 1 || now - delay <= repeats_until_;
        repeats_until_ = now + hold;
        if (is_repeated && delay > absorbed) value_ = std::min<unsigned>(value_ * 2, tuning.max_load_factor);
        if (value_ > 1 && delay > absorbed / 2) next_ = now + hold;
    }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    void tick(time_point now, tunables const& tuning) noexcept {
        value_ /= 2;
        next_ = value_ > 1 ? now + tuning.probe_period * hold_periods : never;
    }

private:
    unsigned value_ = 1;
    time_point next_ = never;
    time_point repeats_until_ = time_point::min(); ///< a delay that begins by then is not an isolated one
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
