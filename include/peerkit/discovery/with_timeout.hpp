// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that limits the time of another one.
#ifndef PEERKIT_DISCOVERY_WITH_TIMEOUT_HPP
#define PEERKIT_DISCOVERY_WITH_TIMEOUT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Runs a strategy with a time limit. After that time, the run ends with the partial answer of a `first_of`, `all_of`
/// or `keep_last_good` if there is one. Otherwise it fails with `timed_out` and what the strategy has found so far is
/// lost. Strategies with an option `bound`, such as `dns_pattern`, keep it: prefer that option.
///
/// @par Example
/// @code
/// config.discovery = discovery::with_timeout{discovery::tailscale::create({}), 5s};
/// @endcode
template <typename Strategy>
class with_timeout : public detail::wrapper<with_timeout<Strategy>, Strategy> {
public:
    /// Takes over the strategy. `duration::max()` means no limit.
    with_timeout(Strategy inner, duration limit) noexcept
        : base{std::move(inner)}, limit_{std::max(limit, duration::zero())} {}

    /// Starts a run, and its time limit.
    [[nodiscard]] step begin(time_point now) {
        partial_.clear();
        step out = base::begin(now);
        if (time_point const at = saturating_add(now, limit_); !out.ended() && at != never) this->wake_at(at, out);
        return out;
    }
    /// Returns the inner strategy's partial answer; see `partial_answer_of`.
    [[nodiscard]] std::vector<candidate> take_partial_answer() {
        std::vector<candidate> found = base::take_partial_answer();
        if (!found.empty()) partial_ = found;
        return found;
    }

private:
    using base = detail::wrapper<with_timeout, Strategy>;
    friend base;

    [[nodiscard]] step go_on(std::optional<nested_end> ended, time_point, step out) {
        return ended ? this->end(std::move(*ended), std::move(out)) : std::move(out);
    }
    [[nodiscard]] std::optional<nested_end> wake(time_point now, step& out) {
        static_cast<void>(take_partial_answer());
        if (partial_.empty()) return nested_end{fail(too_late())};
        out.notices().push_back(
            {notice::severity::warning, too_late(), std::string{this->name()} + " returns the peers found so far"});
        // An abandoned run leaves no watches, so poll instead: a registration may need renewing.
        return nested_end{std::exchange(partial_, {}), {wait_until{saturating_add(now, detail::rerun_interval)}}};
    }
    [[nodiscard]] error too_late() const noexcept {
        auto const ms = std::chrono::duration_cast<std::chrono::milliseconds>(limit_).count();
        return {discovery_error::timed_out, static_cast<std::uint64_t>(ms)};
    }

    duration limit_;
    std::vector<candidate> partial_; ///< the latest partial answer of this run
};

/// Accepts the result of `create` in place of a strategy; see `checked`.
template <typename Strategy>
with_timeout(Strategy, duration) -> with_timeout<detail::strategy_for<Strategy>>;

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
