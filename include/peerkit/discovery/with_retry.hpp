// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that repeats another one when it fails.
#ifndef PEERKIT_DISCOVERY_WITH_RETRY_HPP
#define PEERKIT_DISCOVERY_WITH_RETRY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `with_retry`.
struct retry_options {
    /// Upper limit of the first random delay. It doubles with each retry, up to `cap`. Zero: no delays.
    duration base = std::chrono::milliseconds{500};
    duration cap = std::chrono::seconds{10}; ///< largest upper limit of a delay
    unsigned attempts = 4;                   ///< runs in total, including the first one
};

/// Runs a strategy again when it failed, after a random delay. The last attempt determines the result; each failure
/// before it becomes a notice.
///
/// A node looks for peers again and again anyway. Use this for sources that often fail once and then work.
///
/// @par Example
/// @code
/// config.discovery = discovery::with_retry{discovery::mdns::create(), {.attempts = 3}, seeded_rng{seed}};
/// @endcode
template <typename Strategy, typename Random = seeded_rng>
class with_retry : public detail::wrapper<with_retry<Strategy, Random>, Strategy> {
    static_assert(check_rng<Random>());

public:
    /// Takes over the strategy. Give each node another `rng`, so that they do not retry at the same time.
    with_retry(Strategy inner, retry_options options, Random rng) noexcept
        : base{std::move(inner)}, options_{options}, rng_{std::move(rng)} {
        options_.cap = std::max(options_.cap, duration::zero());
        options_.base = std::clamp(options_.base, duration::zero(), options_.cap);
        options_.attempts = std::max(options_.attempts, 1U);
    }

    /// Starts a run with the first attempt.
    [[nodiscard]] step begin(time_point now) {
        attempt_ = 1;
        bound_ = options_.base;
        return base::begin(now);
    }

private:
    using base = detail::wrapper<with_retry, Strategy>;
    friend base;

    [[nodiscard]] step go_on(std::optional<nested_end> ended, time_point now, step out) {
        if (!ended) return out;
        if (ended->answer || attempt_ >= options_.attempts) return this->end(std::move(*ended), std::move(out));
        ++attempt_;
        duration const delay = uniform(rng_, bound_);
        bound_ = bound_ > options_.cap / 2 ? options_.cap : bound_ * 2;
        out.notices().push_back({notice::severity::warning, ended->answer.error(), told()});
        this->wake_at(saturating_add(now, delay), out);
        return out;
    }
    [[nodiscard]] std::optional<nested_end> wake(time_point now, step& out) { return this->begin_inner(now, out); }
    [[nodiscard]] std::string told() const {
        return std::string{this->name()} + " is retried, attempt " + std::to_string(attempt_) + " of " +
               std::to_string(options_.attempts);
    }

    retry_options options_;
    Random rng_;
    unsigned attempt_ = 0;
    duration bound_{}; ///< of the next delay
};

/// Accepts the result of `create` in place of a strategy; see `checked`.
template <typename Strategy, typename Random = seeded_rng>
with_retry(Strategy, retry_options, Random) -> with_retry<detail::strategy_for<Strategy>, Random>;

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
