// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Congestion control for broadcasts: keeps all senders together within what each receiver can take.
#ifndef PEERKIT_GOSSIP_MESSAGING_BROADCAST_PACER_HPP
#define PEERKIT_GOSSIP_MESSAGING_BROADCAST_PACER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Paces this node's broadcasts by the load of the whole cluster. It needs no messages, because every member receives
/// every broadcast and so measures the same load.
///
/// The load is the backlog of a virtual queue. Each broadcast adds its *cost*, the time for which it occupies the
/// cluster's capacity, and the queue drains in real time. Once the backlog exceeds a tolerance, a sender leaves a pause
/// after each of its own broadcasts. The pause grows with the backlog until the total rate matches the capacity, but
/// only to the cost times the number of members, so no sender can push another below an equal share.
class broadcast_pacer {
public:
    static constexpr duration max_tolerance = std::chrono::seconds{10};

    void on_received(duration cost, time_point now) noexcept {
        backlog_ = std::min(backlog(now) + std::min(cost, max_excess), max_tolerance + max_excess);
        updated_ = now;
    }
    void on_sent(duration cost, time_point now) noexcept {
        on_received(cost, now);
        last_cost_ = std::min(cost, max_excess);
        last_sent_ = now;
    }

    /// How much longer this node must wait before it sends again. Zero while the backlog is within `tolerance`.
    [[nodiscard]] duration wait(duration tolerance, std::size_t members, time_point now) const noexcept {
        if (backlog(now) <= tolerance) return duration::zero();
        duration::rep const excess = std::min(backlog(now) - tolerance, max_excess) / std::chrono::milliseconds{1};
        // Squaring keeps the backlog at a few seconds, whether two members compete or ten thousand.
        constexpr duration::rep one_sender = 64;
        duration const pause = std::min(last_cost_ * (excess * excess) / (one_sender * one_sender),
                                        last_cost_ * static_cast<duration::rep>(members));
        return std::max(pause - (now - last_sent_), duration::zero());
    }

private:
    static constexpr duration max_excess = std::chrono::seconds{8};

    [[nodiscard]] duration backlog(time_point now) const noexcept {
        if (now >= updated_ + backlog_) return duration::zero();
        // It also decays, so that members agree again after one has missed part of the load. Otherwise that one would
        // keep more than its share for as long as the congestion lasts.
        constexpr duration::rep decay_milliseconds = 16'000;
        duration const elapsed = std::max(now - updated_, duration::zero());
        duration const decay = elapsed * (backlog_ / std::chrono::milliseconds{1}) / decay_milliseconds;
        return std::max(backlog_ - elapsed - decay, duration::zero());
    }

    duration backlog_{}; ///< at `updated_`
    time_point updated_{};
    duration last_cost_{};
    time_point last_sent_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
