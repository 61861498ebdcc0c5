// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Whether a replica reaches its root, and when it tries again.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_ROOT_CONTACT_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_ROOT_CONTACT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Knows whether the root answers. After a failure, the replica tries again after `first`, then after twice that time,
/// and so on up to `most`, each changed by up to 20 % at random. Not thread-safe.
class root_contact {
public:
    root_contact(duration first, duration most, time_point now) noexcept
        : first_{first}, most_{most}, last_{now}, retry_at_{now} {}

    [[nodiscard]] bool there() const noexcept { return there_; }
    /// Returns when the root answered last, or the start.
    [[nodiscard]] time_point last() const noexcept { return last_; }
    /// Returns whether to send a request now.
    [[nodiscard]] bool may_try(time_point now) const noexcept { return there_ || now >= retry_at_; }
    /// Returns when to try again; `never` while the root answers.
    [[nodiscard]] time_point retry_at() const noexcept { return there_ ? never : retry_at_; }

    void answered(time_point now) noexcept {
        there_ = true;
        last_ = std::max(last_, now);
        pause_ = duration::zero();
    }
    /// If several requests fail together, only the first one counts.
    template <Rng R>
    void failed(time_point now, R& rng) noexcept {
        if (!may_try(now)) return;
        there_ = false;
        pause_ = pause_ == duration::zero() ? first_ : std::min(pause_ > most_ / 2 ? most_ : pause_ * 2, most_);
        retry_at_ = saturating_add(now, jitter(rng, pause_, 20));
    }

private:
    duration first_, most_, pause_{};
    time_point last_, retry_at_;
    bool there_ = false;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
