// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides when a node registers at a registry and when it renews its registration.
#ifndef PEERKIT_REGISTRY_DETAIL_ENROLLMENT_HPP
#define PEERKIT_REGISTRY_DETAIL_ENROLLMENT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/client_options.hpp>
#include <peerkit/registry/protocol.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Random delays after failures. Their upper limit doubles with each failure.
///
/// @par Example
/// @code
/// registry::jittered_backoff pause{500ms, 30s};
/// auto first = pause.next(rng);  // 0 to 500 ms
/// auto second = pause.next(rng); // 0 to 1 s
/// @endcode
class jittered_backoff {
public:
    /// Starts with the upper limit `first`, which grows to `most`.
    jittered_backoff(duration first, duration most) noexcept : first_{first}, most_{most}, bound_{first} {}
    /// Starts again with the first upper limit, after a success.
    void reset() noexcept { bound_ = first_; }
    /// Returns the next delay.
    template <Rng R>
    [[nodiscard]] duration next(R& rng) noexcept {
        duration const pause = uniform(rng, bound_);
        bound_ = bound_ > most_ / 2 ? most_ : bound_ * 2;
        return pause;
    }

private:
    duration first_, most_, bound_;
};

/// Whether this node is registered.
enum class enrollment_state : std::uint8_t {
    unregistered, ///< no registry knows this node
    registering,  ///< the registration was sent but not yet confirmed
    registered,
    lost, ///< a registry has lost the registration, or none has answered for the time to live
};

/// Decides when `client` registers this node or renews its registration: after a third of the time to live, changed by
/// up to 10 % at random. Not thread-safe.
///
/// @par Example
/// @code
/// registry::enrollment own{registry::client_options{}};
/// auto what = own.due(incarnation, now); // registry::enrollment::task::enroll
/// @endcode
class enrollment {
public:
    /// What to do at the registry.
    enum class task : std::uint8_t { nothing, enroll, renew };

    /// Limits for the time to live that a registry sets.
    /// @{
    static constexpr duration least_time_to_live = std::chrono::seconds{1},
                              longest_time_to_live = std::chrono::hours{24};
    /// @}

    /// Uses the times of `o`.
    explicit enrollment(client_options const& o) noexcept
        : wished_{o.time_to_live}, pause_{o.backoff_first, o.backoff_most} {}

    /// Returns what to do now. `incarnation` is that of this node's announcement.
    [[nodiscard]] task due(std::uint64_t incarnation, time_point now) noexcept {
        if (state_ == enrollment_state::registered && incarnation_ == incarnation)
            return now >= next_ ? task::renew : task::nothing;
        // A newer announcement does not wait for the renewal, but for the end of a pause it does.
        bool const news = state_ == enrollment_state::registered && !paused_;
        return news || now >= next_ ? task::enroll : task::nothing;
    }
    /// Returns when to call `due` again, unless the announcement changes before.
    [[nodiscard]] time_point next() const noexcept { return next_; }

    /// Records that this incarnation is being registered.
    void begins(std::uint64_t incarnation) noexcept {
        saying_ = incarnation;
        said_ = true;
        if (state_ != enrollment_state::registered) state_ = enrollment_state::registering;
    }
    /// Records that the registry has accepted or renewed the registration.
    template <Rng R>
    void succeeded(known const& what, time_point now, R& rng) noexcept {
        if (state_ == enrollment_state::registering) ++generation_;
        state_ = enrollment_state::registered;
        incarnation_ = saying_;
        duration const given = what.time_to_live > duration::zero() ? what.time_to_live : wished_;
        duration const life = std::clamp(given, least_time_to_live, longest_time_to_live);
        duration const interval = what.interval > duration::zero() ? std::min(what.interval, life) : life / 3;
        next_ = saturating_add(now, jitter(rng, interval, 10));
        until_ = saturating_add(now, life);
        paused_ = false;
        pause_.reset();
    }
    /// Records that no registry has accepted the registration. The next try comes after a random delay.
    template <Rng R>
    void failed(time_point now, R& rng) noexcept {
        if (state_ == enrollment_state::registering) state_ = enrollment_state::unregistered;
        unreachable(now);
        next_ = saturating_add(now, pause_.next(rng));
        paused_ = true;
    }
    /// Records that no registry has answered.
    void unreachable(time_point now) noexcept {
        if (state_ == enrollment_state::registered && now >= until_) lost(now);
    }
    /// Records that the registry does not know this node. It is registered again at once.
    void lost(time_point now) noexcept {
        state_ = enrollment_state::lost;
        next_ = now;
        paused_ = false;
    }
    /// Records that a run was abandoned, so that it is unknown whether the registry got the last request.
    void cut_off() noexcept {
        if (state_ == enrollment_state::registering) state_ = enrollment_state::unregistered;
    }
    /// Records that the node leaves.
    void leave() noexcept {
        state_ = enrollment_state::unregistered;
        next_ = time_point::min();
        paused_ = false;
        said_ = false;
    }

    /// Returns whether this node is registered.
    [[nodiscard]] enrollment_state state() const noexcept { return state_; }
    /// Returns true if a registry may know this node.
    [[nodiscard]] bool maybe_known() const noexcept { return said_; }
    /// Returns how often this node became registered, the first time included.
    [[nodiscard]] std::uint64_t generation() const noexcept { return generation_; }

private:
    duration wished_;
    jittered_backoff pause_;
    enrollment_state state_ = enrollment_state::unregistered;
    std::uint64_t generation_ = 0;
    std::uint64_t incarnation_ = 0; ///< that is known there
    std::uint64_t saying_ = 0;
    time_point next_ = time_point::min();
    time_point until_ = time_point::min();
    bool paused_ = false;
    bool said_ = false; ///< that this node is there, since it last left
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
