// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that repeats its last good answer when another one fails.
#ifndef PEERKIT_DISCOVERY_KEEP_LAST_GOOD_HPP
#define PEERKIT_DISCOVERY_KEEP_LAST_GOOD_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `keep_last_good`.
struct keep_options {
    duration max_age = std::chrono::hours{24}; ///< after this time the last good answer is no longer used
};

/// Runs a strategy; if it fails, answers with the candidates of its last good run and reports the failure as a notice.
/// An empty answer is no failure. The last good answer is kept in memory only.
///
/// @par Example
/// @code
/// config.discovery = discovery::keep_last_good{discovery::tailscale::create({}), {.max_age = 1h}};
/// @endcode
template <typename Strategy>
class keep_last_good : public detail::wrapper<keep_last_good<Strategy>, Strategy> {
public:
    /// Takes over the strategy.
    explicit keep_last_good(Strategy inner, keep_options options = {}) noexcept
        : base{std::move(inner)}, options_{options} {}

    /// Starts a run.
    [[nodiscard]] step begin(time_point now) {
        offers_kept_ = usable(now);
        return base::begin(now);
    }
    /// Returns the inner strategy's partial answer, or at first the last good one, so that a `first_of` does not fall
    /// back while this source is merely slow. See `partial_answer_of`.
    [[nodiscard]] std::vector<candidate> take_partial_answer() {
        std::vector<candidate> found = base::take_partial_answer();
        if (std::exchange(offers_kept_, false) && found.empty()) return kept_;
        return found;
    }

private:
    using base = detail::wrapper<keep_last_good, Strategy>;
    friend base;

    [[nodiscard]] step go_on(std::optional<nested_end> ended, time_point now, step out) {
        if (!ended) return out;
        offers_kept_ = false;
        result<std::vector<candidate>>& answer = ended->answer;
        if (!answer) {
            if (!usable(now)) return this->end(std::move(*ended), std::move(out));
            out.notices().push_back({notice::severity::warning, answer.error(),
                                     std::string{this->name()} + " failed; keeping the last good result: " +
                                         std::to_string(kept_.size()) + " candidates"});
            answer = kept_;
        } else {
            kept_ = *answer;
            since_ = now;
        }
        return this->end(std::move(*ended), std::move(out));
    }
    [[nodiscard]] bool usable(time_point now) const noexcept {
        return !kept_.empty() && now - since_ <= options_.max_age;
    }

    keep_options options_;
    std::vector<candidate> kept_; ///< empty: nothing to fall back on
    time_point since_{};          ///< when it was found
    bool offers_kept_ = false;
};

/// Accepts the result of `create` in place of a strategy; see `checked`.
template <typename Strategy>
keep_last_good(Strategy, keep_options = {}) -> keep_last_good<detail::strategy_for<Strategy>>;

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
